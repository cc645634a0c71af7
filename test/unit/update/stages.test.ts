import assert from "node:assert/strict";
import { applyInStages } from "../../../automation/clusters/update/in-stages";
import * as planning from "../../../core/change/change";
import type { Stage } from "../../../core/update/changes/stages";
import type { ClusterChange, UpOutcome } from "../../../core/model/cluster-change";
import { replace } from "../../helpers/replace";
import { useFakeMachine } from "../fake/machine";
import { planOf, specOf } from "../state/fixtures";

describe("an upgrade in stages", () => {
  useFakeMachine();
  const change = {
    before: { applied: planOf() },
    after: { spec: specOf(), plan: planOf() },
  } as ClusterChange;
  const stages = [
    { keys: ["master-1"], replaces: false },
    { keys: ["agent-1"], replaces: true },
    { keys: ["agent-2"], replaces: true },
  ] as Stage[];
  const first = "holds agent-1,agent-2";
  const rollback = "holds agent-1,agent-2, restores agent-1";

  /** The updates end as `kinds` says, and later ones are ready. The update that fails with `error` is interrupted. */
  async function upgrade(...kinds: UpOutcome["kind"][]): Promise<{ updates: string[]; outcome: string }> {
    const updates: string[] = [];
    const interruption = new AbortController();
    const options = { to: "1.11.0", onStep: (): void => undefined, signal: interruption.signal };
    const planned = replace(planning, "planChange", () => change);
    const apply = (): Promise<UpOutcome> => {
      const { keys, restored } = planned.at(-1)![1].heldBack!;
      const kind = kinds[updates.length] ?? "ready";
      updates.push(`holds ${keys.join()}${restored === undefined ? "" : `, restores ${restored.join()}`}`);
      if (kind === "error") interruption.abort();
      return Promise.resolve({ kind, message: `update ${updates.length}` });
    };
    const end = await applyInStages(change, stages, { ...options, apply });
    return { updates, outcome: end.kind === "ready" ? "ready" : `${end.kind}: ${end.message}` };
  }

  const table: readonly [string, UpOutcome["kind"][], string[], RegExp][] = [
    ["holds back the nodes of later stages", [], [first, "holds agent-2", "holds "], /^ready$/],
    ["stops after a change in place that fails", ["not-ready"], [first], /^not-ready: update 1$/],
    [
      "rolls back only the new containers that fail",
      ["ready", "not-ready"],
      [first, "holds agent-2", rollback],
      /^not-ready: .*agent-1 .* was rolled back:\nupdate 2$/,
    ],
    [
      "reports a rollback that fails too",
      ["ready", "not-ready", "precondition"],
      [first, "holds agent-2", rollback],
      /^not-ready: .*could not be rolled back:\nupdate 2\nupdate 3$/,
    ],
    [
      "rolls nothing back on a locked stack",
      ["ready", "locked"],
      [first, "holds agent-2"],
      /^locked: update 2$/,
    ],
    [
      "rolls nothing back after an interruption",
      ["ready", "error"],
      [first, "holds agent-2"],
      /^error: update 2$/,
    ],
  ];
  for (const [what, kinds, expected, result] of table)
    it(what, async () => {
      const { updates, outcome } = await upgrade(...kinds);
      assert.deepEqual(updates, expected);
      assert.match(outcome, result);
    });
});
