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
import { readSnapshot, readUpdates } from "../../../core/inventory/deployed";
import { deleteDrillJournal } from "../../../core/inventory/fault-log";
import { releaseName, reserveName } from "../../../core/inventory/name-reservation";
import { recordProgramPlan } from "../../../core/inventory/program-record";
import { diffWithStack } from "../../../core/plan/assessment";
import type { ClusterChange, Deployed } from "../../../core/plan/cluster-change";
import { restoreFunctions, standIn } from "../../helpers/stand-in";
import { planAfter, planOf, specOf } from "../plan/edits";
import { deployedWith, onHosts, ownership } from "../plan/requests";
import { withHosts } from "../../../core/engine/hosts";

const deployed = deployedWith(planOf({}));
const finished = { begun: 4, finished: 4 };
const unfinished = { begun: 5, finished: 4 };

async function updating(before: Deployed | undefined, settings: object, updates = finished, lost?: string[]) {
  const steps: string[] = [];
  const said: string[] = [];
  const effects = [
    recordProgramPlan,
    deleteDrillJournal,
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
  standIn(readSnapshot, () => undefined);
  standIn(readUpdates, () => ({ ...updates, dockerIds: [] }));
  const plan = before?.plan ? planAfter(before.plan, settings) : planOf(settings);
  const after = { spec: specOf(settings), ownership, plan, ...(lost && { lost }) };
  const update = await programUpdate(
    { before, after, diff: diffWithStack(before, after) } as unknown as ClusterChange,
    (line) => said.push(line),
  );
  const outcome = {
    checked: plan.readiness.nodes,
    containerIds: Object.fromEntries(plan.containers.map(({ key }) => [key, key])),
  };
  return { update, steps, said, plan, outcome };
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
      ["reserveName", "recordProgramPlan", "deleteDrillJournal", ...clearing],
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

  const app = { id: "/web", cmd: "sleep 1", cpus: 0.1, mem: 32 };
  const marathon = "1.8.244";
  const withApp = deployedWith(planOf({ marathon, apps: [app] }));
  for (const [title, apps, hasSteps] of [
    ["an app that only changes", [{ ...app, cmd: "sleep 2" }], false],
    [
      "an app that becomes a group, which Pulumi would not remove",
      [{ id: "/web", apps: [{ ...app, id: "/web/a" }] }],
      true,
    ],
  ] as const)
    it(`has ${hasSteps ? "" : "no "}steps for ${title}`, async () => {
      assert.equal((await updating(withApp, { marathon, apps })).update.begin !== undefined, hasSteps);
    });

  it("tells the user and the steps that it is a retry, and names the orphans that it removes", async () => {
    const { update, said, plan, outcome } = await updating(deployed, {}, unfinished);
    standIn(removeOrphans, () => Promise.resolve(["test-agent-9"]));
    const calls = [readyToChange, finishUpdate, removeOrphanedNetwork].map((step) =>
      standIn(step, () => Promise.resolve()),
    );
    await update.begin!();
    await update.applied(plan, outcome);
    assert.deepEqual(
      calls.map(([call]) => (call![1] as { isRetry?: boolean }).isRetry ?? call![1]),
      [true, true, "test-net"],
    );
    assert.deepEqual(said, [
      "the last update of test did not finish, so its nodes may differ from its plan",
      "removed test-agent-9, which an interrupted update had left",
    ]);
  });

  it("records the plan on this machine once Pulumi has stored it", async () => {
    const { update, steps, said } = await updating(deployed, {});
    update.stored();
    assert.deepEqual([steps, said], [["recordProgramPlan"], []]);
  });

  it("clears each ssh host, and releases its name there, only when that host's turn comes", async () => {
    const { update, steps, plan } = await updating(undefined, onHosts(1, 2, 3));
    standIn(reserveName, () => Promise.resolve(plan.hosts));
    const visits = standIn(withHosts, () => Promise.resolve());
    const released = standIn(releaseName, () => Promise.resolve());
    await update.begin!();
    assert.deepEqual([visits.length, steps.includes("removeOrphans")], [0, false]);
    await update.clearHost("h2");
    await update.noteContainers("h2");
    const second = [plan.hosts[1]];
    assert.deepEqual([visits.map(([hosts]) => hosts), released], [[second, second], [["test", second]]]);
  });
});
