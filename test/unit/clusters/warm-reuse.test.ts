import assert from "node:assert/strict";
import { matchingChange } from "../../../automation/clusters/warm/reuse";
import type { ClusterChange } from "../../../core/model/cluster-change";
import { useFakeMachine } from "../fake/machine";
import { planOf } from "../plan/edits";

describe("a warm cluster, for a cell that may need it for ten minutes,", () => {
  const machine = useFakeMachine();
  const settings = { mesos: "1.11.0" };

  for (const [title, minutesLeft, wanted, expected] of [
    ["is reused if it outlasts the cell", 11, settings, true],
    ["is not reused if it would expire during the test", 9, settings, false],
    ["is not reused if the cell has other settings", 11, { ...settings, agents: [{ count: 3 }] }, false],
  ] as const)
    it(title, async () => {
      const plan = planOf(settings);
      const expires = new Date(Date.now() + minutesLeft * 60_000).toISOString();
      machine.addRecord(plan.cluster, { plan, ownership: { run: "0a1b2c3d", expires } });
      const change = { after: { plan: planOf(wanted) } } as ClusterChange;
      const found = await matchingChange(plan.cluster, () => Promise.resolve(change), 600);
      assert.equal(found !== undefined, expected);
    });
});
