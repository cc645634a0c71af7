import assert from "node:assert/strict";
import { typeAndName } from "../../core/model/logical-names";
import { docker } from "../../core/engine/docker";
import { labelled, vendorMesos } from "../helpers/harness";
import { addressOf, leadingState } from "../helpers/mesos";
import { subscribeOnce } from "../helpers/small-frameworks";
import { changes, TestStack } from "../helpers/stack";
import { readNode, writeNode } from "../helpers/zookeeper-client";
import { withImages } from "../helpers/with-images";
import { inOrder } from "../helpers/in-order";

const cluster = async (version: string, agents: number): Promise<Record<string, unknown>> => ({
  mesos: await vendorMesos(version),
  timings: "fast",
  ttl: "8h",
  agents: [{ count: agents, resources: "cpus:1;mem:512", attributes: { rack: "a" } }],
});

describe("pulumi up on a stack that is running", function () {
  inOrder(this);
  const stack = new TestStack();
  const ids = async (): Promise<Record<string, string>> => {
    const filter = ["--filter", `label=mesos-matrix.cluster=${stack.name}`];
    const text = await docker(["container", "ls", "--no-trunc", ...filter, "--format", "{{.Names}} {{.ID}}"]);
    const pairs = text
      .split("\n")
      .filter(Boolean)
      .map((line) => line.split(" "));
    return Object.fromEntries(
      pairs.map(([name = "", id]) => [name.slice(stack.name.length + 1), id]),
    ) as Record<string, string>;
  };
  const master = (): Promise<string> => addressOf(`${stack.name}-master-1`, 5050);

  withImages();
  before(async () => {
    stack.configure(await cluster("1.4.3", 2));
    await stack.init();
    await stack.must("up", "--yes", "--skip-preview");
  });
  after(async () => {
    await stack[Symbol.asyncDispose]();
  });

  it("changes nothing on a second run", async () => {
    const events = await stack.must("up", "--yes", "--skip-preview", "--json");
    assert.deepEqual(Object.keys(changes(events)), ["same"]);
    // Check that no RPC responses were logged, because the Pulumi SDK's debug log would include their
    // secrets. The root stack resource is exempt, because it is registered before our program runs and has no
    // secrets yet.
    const logged = events.split("\n").filter((line) => line.includes("RPC finished"));
    assert.deepEqual(
      logged.filter((line) => !/RegisterResource RPC finished: [^;]*\[pulumi:pulumi:Stack\]/.test(line)),
      [],
    );
    assert.deepEqual(Object.keys(changes(await stack.must("refresh", "--yes", "--skip-preview", "--json"))), [
      "same",
    ]);
    const preview = JSON.parse(await stack.must("preview", "--json")) as {
      changeSummary: Record<string, number>;
    };
    assert.deepEqual(Object.keys(preview.changeSummary), ["same"]);
  });

  it("adds a third agent without touching the other containers", async () => {
    const before = await ids();
    stack.configure(await cluster("1.4.3", 3));
    const preview = JSON.parse(await stack.must("preview", "--json")) as {
      steps: { op: string; urn: string }[];
    };
    const touched = preview.steps.filter((s) => s.op !== "same" && s.urn.includes("docker:index/container"));
    assert.deepEqual(
      touched.map((s) => [s.op, typeAndName(s.urn)[1]]),
      [["create", "agent-3"]],
    );
    assert.ok(
      preview.steps.some((s) => s.urn.endsWith("/ready") && s.op !== "same"),
      "readiness is checked again",
    );
    await stack.must("up", "--yes", "--skip-preview");
    const { "agent-3": added, ...others } = await ids();
    assert.ok(added);
    assert.deepEqual(others, before);
    assert.equal((await leadingState([await master()]))?.slaves.length, 3);
  });

  it("keeps ZooKeeper data and agent ids when the Mesos version changes", async () => {
    const before = await ids();
    const agentIds = (await leadingState([await master()]))?.slaves.map((s) => s.id).sort();
    const frameworkId = await subscribeOnce(await master());
    const zookeeper = await addressOf(`${stack.name}-zookeeper-1`, 2181);
    await writeNode(zookeeper, "/planted", "by the test");

    stack.configure(await cluster("1.8.1", 3));
    await stack.must("up", "--yes", "--skip-preview");
    const now = await ids();
    assert.equal(now["zookeeper-1"], before["zookeeper-1"]);
    for (const key of ["master-1", "agent-1", "agent-2", "agent-3"])
      assert.notEqual(now[key], before[key], key);
    const state = await leadingState([await master()]);
    assert.equal(state?.version, "1.8.1");
    assert.deepEqual(state.slaves.map((s) => s.id).sort(), agentIds);
    assert.equal(await subscribeOnce(await master(), frameworkId), frameworkId);
    assert.equal(await readNode(zookeeper, "/planted"), "by the test");
  });

  it("leaves nothing of these updates behind after destroy", async () => {
    await stack.must("destroy", "--yes", "--skip-preview");
    assert.deepEqual(await labelled(`mesos-matrix.cluster=${stack.name}`), []);
  });

  it("reports all config errors with their positions before starting anything", async () => {
    stack.configureText(
      [
        "config:",
        "  mesos-matrix:cluster:",
        '    mesos: { version: "1.99.0", image: simulator }',
        "    masters: { count: 0 }",
        "    agentz: []",
        "",
      ].join("\n"),
    );
    const { code, stdout, stderr } = await stack.pulumi("up", "--yes", "--skip-preview");
    const text = stdout + stderr;
    assert.notEqual(code, 0);
    assert.match(text, new RegExp(`Pulumi\\.${stack.name}\\.yaml:3:\\d+: .*1\\.99\\.0`));
    assert.match(text, new RegExp(`Pulumi\\.${stack.name}\\.yaml:4:\\d+: .*masters\\.count`));
    assert.match(
      text,
      new RegExp(`Pulumi\\.${stack.name}\\.yaml:5:\\d+: .*agentz.*\\n +did you mean agents`),
    );
    assert.doesNotMatch(text, /at Object\.|node:internal/);
    assert.deepEqual(await labelled(`mesos-matrix.cluster=${stack.name}`), []);
  });
});
