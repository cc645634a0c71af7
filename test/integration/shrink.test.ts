import assert from "node:assert/strict";
import { labelled, vendorMesos } from "../helpers/harness";
import { addressOf, leadingState } from "../helpers/mesos";
import { consentIn } from "../helpers/consent";
import { TestStack } from "../helpers/stack";

const cluster = async (masters: number, agents: number): Promise<Record<string, unknown>> => ({
  mesos: await vendorMesos("1.11.0"),
  timings: "fast",
  masters: { count: masters },
  agents: [{ count: agents, resources: "cpus:1;mem:128" }],
});

describe("pulumi up with fewer masters and agents", function () {
  const stack = new TestStack();
  before(async () => {
    stack.configure(await cluster(3, 2));
    await stack.init();
    await stack.must("up", "--yes", "--skip-preview");
  });
  after(async () => {
    await stack[Symbol.asyncDispose]();
  });

  it("needs consent, and then stops the surplus nodes before replacing the remaining nodes", async () => {
    stack.configure(await cluster(1, 1));
    const refused = await stack.pulumi("up", "--yes", "--skip-preview");
    assert.match(refused.stdout, /deletes stored data, so it was refused[^]*explain registry-loss/);
    assert.notEqual(refused.code, 0);
    const consent = `mesos-matrix:confirm=${consentIn(refused.stdout) ?? ""}`;
    await stack.must("up", "--yes", "--skip-preview", "--config", consent);
    const state = await leadingState([await addressOf(`${stack.name}-master-1`, 5050)]);
    assert.deepEqual(
      state?.slaves.filter((slave) => slave.active).map((slave) => slave.hostname),
      [(await addressOf(`${stack.name}-agent-1`, 5051)).split(":")[0]],
    );
    assert.deepEqual(
      (await labelled(`mesos-matrix.cluster=${stack.name}`)).filter((name) =>
        /master-[23]|agent-2/.test(name),
      ),
      [],
    );
  });
});
