// Stand-ins answer for the stack and the engine. test/integration/library-updates.test.ts uses real ones.
import assert from "node:assert/strict";
import { programUpdate } from "../../../components/program/update-steps";
import { finishUpdate } from "../../../core/change/after-change";
import { readyToChange } from "../../../core/change/before-change";
import {
  beginCreation,
  endCreation,
  removeOrphanedNetwork,
  removeOrphans,
} from "../../../core/engine/orphans";
import { readRemains, readUpdates } from "../../../core/inventory/deployed";
import { forgetDrills } from "../../../core/inventory/fault-log";
import { releaseName, reserveName } from "../../../core/inventory/name-reservation";
import { recordProgramPlan } from "../../../core/inventory/program-record";
import { diffWithStack } from "../../../core/plan/assessment";
import type { ClusterChange, Deployed } from "../../../core/plan/cluster-change";
import { restoreFunctions, standIn } from "../../helpers/stand-in";
import { planAfter, planOf, specOf } from "../plan/edits";
import { deployedWith, ownership } from "../plan/requests";

const deployed = deployedWith(planOf({}));
const finished = { begun: 4, finished: 4 };
const unfinished = { begun: 5, finished: 4 };

async function updating(before: Deployed | undefined, settings: object, updates = finished, lost?: string[]) {
  const steps: string[] = [];
  const effects = [
    recordProgramPlan,
    forgetDrills,
    readyToChange,
    removeOrphanedNetwork,
    beginCreation,
    releaseName,
    endCreation,
    finishUpdate,
  ];
  for (const step of effects) standIn(step, () => Promise.resolve(steps.push(step.name)));
  for (const step of [reserveName, removeOrphans])
    standIn(step, () => (steps.push(step.name), Promise.resolve([])));
  standIn(readRemains, () => undefined);
  standIn(readUpdates, () => ({ ...updates, dockerIds: [] }));
  const plan = before?.plan ? planAfter(before.plan, settings) : planOf(settings);
  const after = { spec: specOf(settings), ownership, plan, ...(lost && { lost }) };
  const update = await programUpdate(
    { before, after, diff: diffWithStack(before, after) } as unknown as ClusterChange,
    () => undefined,
  );
  const outcome = {
    checked: plan.readiness.nodes,
    containerIds: Object.fromEntries(plan.containers.map(({ key }) => [key, key])),
  };
  return { update, steps, plan, outcome };
}

describe("a program's part in an update", () => {
  afterEach(restoreFunctions);

  const rows = [
    ["a new cluster", undefined, {}, finished, undefined, [5, false]],
    ["no change", deployed, {}, finished, undefined, [4, false]],
    ["a change of no container", deployed, { readyTimeout: "9m" }, finished, undefined, [4, false]],
    ["another agent", deployed, { agents: [{ count: 2 }] }, finished, undefined, [5, false]],
    [
      "a flag that changes in place",
      deployed,
      { flags: { logging_level: "WARNING" } },
      finished,
      undefined,
      [5, false],
    ],
    [
      "apps that Pulumi does not know",
      { ...deployed, untrackedApps: [] },
      {},
      finished,
      undefined,
      [5, false],
    ],
    ["a node that lost its disk", deployed, {}, finished, ["agent-1"], [5, false]],
    ["a retry", deployed, {}, unfinished, undefined, [6, true]],
    ["a retry of the first update", undefined, {}, unfinished, undefined, [6, false]],
  ] as const;
  for (const [title, before, settings, updates, lost, expected] of rows)
    it(`has ${expected[0] > updates.begun ? "" : "no "}steps for ${title}`, async () => {
      const { update } = await updating(before, settings, updates, lost && [...lost]);
      assert.deepEqual([update.number, update.isRetry], expected);
      assert.equal(update.begin !== undefined, expected[0] > updates.begun);
    });

  const clearing = [
    "readyToChange",
    "removeOrphans",
    "removeOrphanedNetwork",
    "beginCreation",
    "releaseName",
    "endCreation",
  ];
  const orders = [
    [
      "records a new cluster before it creates anything",
      undefined,
      true,
      ["reserveName", "recordProgramPlan", "forgetDrills", ...clearing],
    ],
    [
      "prepares and finishes a change of an existing one",
      deployed,
      true,
      ["reserveName", ...clearing, "finishUpdate"],
    ],
    ["touches nothing unless Pulumi really updates the cluster", deployed, false, []],
  ] as const;
  for (const [title, before, begins, expected] of orders)
    it(title, async () => {
      const { update, steps, plan, outcome } = await updating(before, { agents: [{ count: 2 }] });
      if (begins) await update.begin!();
      await update.clearHost("local");
      await update.noteContainers("local");
      await update.containersRecorded();
      assert.equal((await update.applied(plan, outcome))?.update, 5);
      assert.deepEqual(steps, expected);
    });

  it("neither finishes nor stores an update that left out a container", async () => {
    const { update, steps, plan, outcome } = await updating(deployed, { agents: [{ count: 2 }] });
    await update.begin!();
    assert.equal(await update.applied(plan, { ...outcome, containerIds: {} }), undefined);
    assert.ok(!steps.includes("finishUpdate"));
  });
});
