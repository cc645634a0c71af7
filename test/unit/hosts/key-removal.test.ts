import assert from "node:assert/strict";
import { existsSync, mkdirSync } from "node:fs";
import { accessFolder, programPlan, recordProgramPlan } from "../../../core/records/program-record";
import { planCluster } from "../../../core/plan/cluster";
import { useFakeMachine } from "../fake/machine";
import { clusterSpec, planInputs } from "../fixtures";

describe("the program that pulumi destroy runs", () => {
  const machine = useFakeMachine();
  /** Runs it, and lists what remains of a program's cluster. */
  async function remaining(): Promise<string[]> {
    recordProgramPlan(planCluster(clusterSpec({ name: "c" }), planInputs()));
    const keys = accessFolder("c");
    mkdirSync(keys);
    assert.equal(
      (await machine.node(require.resolve("../../../automation/hosts/forget-keys-main"), "c")).code,
      0,
    );
    return [...(programPlan("c") === undefined ? [] : ["plan"]), ...(existsSync(keys) ? ["keys"] : [])];
  }

  it("deletes the plan and the keys of a cluster that is gone", async () => {
    assert.deepEqual(await remaining(), []);
  });

  it("keeps the plan of a cluster that still runs", async () => {
    machine.add("c-master-1");
    assert.deepEqual(await remaining(), ["plan"]);
  });

  it("keeps the plan if the engine cannot be asked", async () => {
    machine.fail(/^docker/, "");
    assert.deepEqual(await remaining(), ["plan"]);
  });
});
