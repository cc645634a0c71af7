// test/release/library-updates.test.ts uses real Pulumi and Docker.
import assert from "node:assert/strict";
import { existsSync } from "node:fs";
import { setImmediate as nextTurn } from "node:timers/promises";
import * as pulumi from "@pulumi/pulumi";
import { programUpdate } from "../../../components/program/update-steps";
import { programPlan } from "../../../core/records/program-record";
import { diffWithStack } from "../../../core/update/assessment";
import type { ClusterChange, Deployed } from "../../../core/model/cluster-change";
import { replace } from "../../helpers/replace";
import { until } from "../../helpers/until";
import { useFakeMachine } from "../fake/machine";
import { planAfter, planOf, specOf } from "../plan/edits";
import { deployedWith, onHosts, ownership } from "../plan/requests";
import * as apply from "../../../core/change/apply";
import * as resume from "../../../core/change/resume";
import * as inState from "../../../core/inventory/deployed";
import type { ClusterPlan } from "../../../core/model/plan";

const deployed = deployedWith(planOf({}));
const finished = { begun: 4, finished: 4 };
const unfinished = { begun: 5, finished: 4 };

describe("a program's part in an update", () => {
  const machine = useFakeMachine("test");
  const note = "test-note";
  const steps = (): string[] =>
    machine.changes.map((call) => call.replace(/ --label \S+| --force| --volumes|docker /g, ""));

  /** Leaves what an interrupted update does: its note, and a container that the stack lacks. */
  function addOrphan({ labels }: ClusterPlan, host: string): void {
    machine.add(note, { kind: "volume", labels: { ...labels, "mesos-matrix.existing": "" } }, host);
    machine.add("test-agent-9", { labels }, host);
  }

  /** around-pulumi.test.ts has the steps before and after Pulumi, which are only noted here. */
  async function updating(
    before: Deployed | undefined,
    settings: object,
    updates = finished,
    lost?: string[],
    {
      dangers = [],
      down = [],
      refreshesApps,
    }: { dangers?: object[]; down?: object[]; refreshesApps?: true } = {},
  ) {
    const said: string[] = [];
    const noting =
      (step: string) =>
      (_: unknown, { isRetry }: { isRetry: boolean }) =>
        Promise.resolve(void machine.changes.push(isRetry ? `${step} a retry` : step));
    replace(resume, "resumeNodes", (plan, _, work) => noting("prepare")(plan, work as apply.UpdateOptions));
    replace(apply, "settleNodes", noting("finish"));
    const checks = replace(apply, "checkNodes", () => ({ ready: true }));
    replace(apply, "finishApps", noting("check the apps after"));
    replace(inState, "readUpdates", () => ({ ...updates, dockerIds: new Set<string>(), note }));
    const plan = before?.plan ? planAfter(before.plan, settings) : planOf(settings);
    const after = { spec: specOf(settings), ownership, plan, ...(lost && { lost }) };
    const update = await programUpdate(
      {
        before,
        after,
        dangers,
        diff: diffWithStack(before, after),
        ownIds: { identities: [ownership.run] },
      } as unknown as ClusterChange,
      down as never,
      { onProgress: (line) => said.push(line), refreshesApps },
    );
    const outcome = {
      checked: plan.readiness.nodes,
      containerIds: Object.fromEntries(plan.containers.map(({ key }) => [key, key])),
    };
    return { update, said, plan, outcome, checks };
  }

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
      const { update, said } = await updating(before, settings, updates, lost && [...lost]);
      assert.deepEqual([update.number, said.join().includes("did not finish")], expected);
      assert.equal(update.begin !== undefined, expected[0] > updates.begun);
    });

  it("counts an update that deletes only an app's data, so that its code fits no later one", async () => {
    const { update } = await updating(deployed, {}, finished, undefined, {
      dangers: [{ id: "data-deleted" }],
    });
    assert.equal(update.number, finished.begun + 1);
  });

  const orders = [
    [
      "records a new cluster before it creates anything",
      undefined,
      true,
      [
        "volume create test-reservation",
        `volume create ${note}`,
        "volume rm test-reservation",
        `volume rm ${note}`,
        "finish",
      ],
    ],
    [
      "prepares and finishes a change of an existing one",
      deployed,
      true,
      ["prepare", `volume create ${note}`, `volume rm ${note}`, "finish"],
    ],
    ["touches nothing unless Pulumi really updates the cluster", deployed, false, []],
  ] as const;
  for (const [title, before, begins, expected] of orders)
    it(title, async () => {
      const { update, plan, outcome } = await updating(before, { agents: [{ count: 2 }] });
      const journal = machine.file("mesos-matrix/stacks/test/drills/a.json", {});
      if (begins) await update.begin!();
      const isNew = before === undefined;
      assert.deepEqual([programPlan("test") !== undefined, existsSync(journal)], [isNew, !isNew]);
      await update.noteContainers("local");
      await update.containersRecorded();
      assert.equal((await update.applied(plan, outcome))?.update, 5);
      assert.deepEqual([steps(), machine.namesOn("local")], [expected, []]);
    });

  it("stores no update that left out a container, and finishes it only if its check covers all nodes", async () => {
    const { update, plan, outcome } = await updating(deployed, { agents: [{ count: 2 }] });
    await update.begin!();
    assert.equal(await update.applied(plan, { containerIds: {}, checked: [] }), undefined);
    assert.ok(!steps().includes("finish"));
    assert.equal(await update.applied(plan, { ...outcome, containerIds: {} }), undefined);
    assert.ok(steps().includes("finish"));
  });

  const app = { id: "/web", cmd: "sleep 1", cpus: 0.1, mem: 32 };
  const marathon = "1.8.244";
  const withApp = deployedWith(planOf({ marathon, apps: [app] }));
  it("has steps for an app that changes, and for new images of the apps", async () => {
    const edited = await updating(withApp, { marathon, apps: [{ ...app, cmd: "sleep 2" }] });
    const refreshed = await updating(withApp, { marathon, apps: [app] }, finished, undefined, {
      refreshesApps: true,
    });
    const unchanged = await updating(withApp, { marathon, apps: [app] });
    const withoutApps = await updating(deployed, {}, finished, undefined, { refreshesApps: true });
    assert.deepEqual(
      [edited, refreshed, unchanged, withoutApps].map(({ update }) => update.number),
      [5, 5, 4, 4],
    );
  });

  for (const [state, number, lines] of [
    ["stopped", 5, ["db of test is stopped, and the update starts it"]],
    ["missing", 4, []],
  ] as const)
    it(`has ${number === 5 ? "" : "no "}steps for a container that is ${state}`, async () => {
      const down = [{ node: { key: "db" }, state }];
      const { update, said } = await updating(deployed, {}, finished, undefined, { down });
      assert.deepEqual([update.number, said], [number, lines]);
    });

  it("looks for no orphans in a cluster's first update", async () => {
    const { update, plan } = await updating(undefined, {}, { begun: 0, finished: 0 });
    addOrphan(plan, "local");
    await update.begin!();
    assert.deepEqual(steps(), ["volume create test-reservation"]);
  });

  const stopped = [{ node: { key: "db" }, state: "stopped" }];
  for (const [title, settings, more, expected] of [
    ["Pulumi has just done so", { agents: [{ count: 2 }] }, {}, 0],
    ["one was stopped", { agents: [{ count: 2 }] }, { down: stopped }, 1],
    ["Pulumi has had no reason to", {}, { dangers: [{ id: "data-deleted" }] }, 1],
  ] as [string, object, object, number][])
    it(`${expected === 0 ? "does not check" : "checks"} the nodes if ${title}`, async () => {
      const { update, plan, outcome, checks } = await updating(deployed, settings, finished, undefined, more);
      await update.begin!();
      await update.applied(plan, outcome);
      assert.equal(checks.length, expected);
    });

  it("stores no update after which a node does not come back", async () => {
    const { update, plan, outcome } = await updating(deployed, {}, unfinished);
    replace(apply, "settleNodes", () => ({ message: "agent-1 is silent" }));
    await update.begin!();
    await assert.rejects(update.applied(plan, outcome), /agent-1 is silent/);
  });

  it("checks the apps only once Pulumi has deployed them", async () => {
    const { update } = await updating(deployed, {}, unfinished);
    await update.begin!();
    const id = Promise.withResolvers<string>();
    update.stored({ id: pulumi.output(id.promise) } as never);
    await nextTurn();
    assert.deepEqual(steps(), ["prepare a retry"]);
    id.resolve("all-apps");
    await until("the check", () => steps()[1]);
    assert.deepEqual(steps(), ["prepare a retry", "check the apps after a retry"]);
  });

  it("tells the user and the steps that it is a retry, and names the orphans that it removes", async () => {
    const { update, said, plan, outcome } = await updating(deployed, {}, unfinished);
    addOrphan(plan, "local");
    machine.add("test-net", { kind: "network" });
    await update.begin!();
    await update.applied(plan, outcome);
    assert.deepEqual(
      [steps()[0], steps().at(-1), machine.namesOn("local")],
      ["prepare a retry", "finish a retry", []],
    );
    assert.deepEqual(said, [
      "the last update of test did not finish, so its nodes may differ from its plan",
      "removed test-agent-9, which an interrupted update had left",
    ]);
  });

  it("records the plan on this machine once Pulumi has stored it", async () => {
    const { update, said } = await updating(deployed, {});
    update.stored({ id: pulumi.output("all-apps") } as never);
    await nextTurn();
    assert.deepEqual([programPlan("test")?.cluster, steps(), said], ["test", [], []]);
  });

  it("clears all ssh hosts, but releases its name on each only when that host's turn comes", async () => {
    const { update, plan } = await updating(undefined, onHosts(1, 2, 3));
    const hosts = ["h1", "h2", "h3"];
    for (const host of hosts) addOrphan(plan, host);
    await update.begin!();
    await update.noteContainers("h2");
    const untouched = ["test-reservation"];
    assert.deepEqual(
      hosts.map((host) => machine.namesOn(host)),
      [untouched, [note], untouched],
    );
  });
});
