import assert from "node:assert/strict";
import { cli, labelled, vendorMesos } from "../../helpers/harness";
import { TestStack } from "../../helpers/stack";
import { withImages } from "../../helpers/with-images";
import { inOrder } from "../../helpers/in-order";

const cluster = async (version: string, agents: number): Promise<Record<string, unknown>> => ({
  mesos: await vendorMesos(version),
  timings: "fast",
  ttl: "8h",
  agents: [{ count: agents, resources: "cpus:1;mem:512", attributes: { rack: "a" } }],
});

describe("pulumi up", function () {
  inOrder(this);
  const stack = new TestStack();

  withImages();
  before(async () => {
    stack.configure(await cluster("1.4.3", 2));
    await stack.init();
  });
  after(async () => {
    await stack[Symbol.asyncDispose]();
  });

  it("returns once the cluster is ready", async () => {
    const text = await stack.must("up", "--yes", "--skip-preview");
    const url = /master-1: "(http:\/\/127\.0\.0\.1:\d+)"/.exec(text)?.[1];
    assert.ok(url, text);
    const state = (await (await fetch(`${url}/state`)).json()) as {
      activated_slaves: number;
      version: string;
    };
    assert.equal(state.activated_slaves, 2);
    assert.equal(state.version, "1.4.3");
  });

  it("creates a stack that `mesos-matrix preview --stack` can inspect", async () => {
    const previewArgs = [
      "preview",
      "--stack",
      `organization/mesos-matrix/${stack.name}`,
      "--detailed-exitcode",
    ];
    const none = await cli(previewArgs);
    assert.equal(none.code, 0, none.stdout + none.stderr);
    assert.match(none.stdout, /against what is deployed: no change$/m);
    stack.configure(await cluster("1.4.3", 3));
    const { code, stdout, stderr } = await cli(previewArgs);
    assert.equal(code, 10, stdout + stderr);
    assert.match(stdout, /: 1 change; nothing is lost$/m);
    assert.match(stdout, /^\* Add agent-3 \(agents\[0\]\.count 2 -> 3\)$/m);
  });

  it("leaves nothing behind after destroy", async () => {
    await stack.must("destroy", "--yes", "--skip-preview");
    assert.deepEqual(await labelled(`mesos-matrix.cluster=${stack.name}`), []);
  });
});
