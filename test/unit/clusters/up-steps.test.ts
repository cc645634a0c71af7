// planChange and the worker are replaced, because only the choice of steps matters here. test/e2e/up.test.ts runs them.
import assert from "node:assert/strict";
import type { Caller } from "../../../automation/operations/caller";
import { applyUp, planUp, type UpRequest } from "../../../automation/operations/up";
import type { UpJob } from "../../../automation/worker/protocol";
import type { Deployed } from "../../../core/model/cluster-change";
import type { ClusterPlan } from "../../../core/model/plan";
import { replace } from "../../helpers/replace";
import { useFakeMachine } from "../fake/machine";
import { planOf, specOf } from "../plan/edits";
import { deployedWith, ownership } from "../plan/requests";
import * as abandoned from "../../../automation/operations/abandoned";
import * as appImages from "../../../core/change/app-images";
import * as clusterRecord from "../../../core/records/cluster-record";
import * as holding from "../../../core/records/holds/hold";
import * as inStages from "../../../automation/clusters/update/in-stages";
import * as inState from "../../../core/inventory/deployed";
import * as lease from "../../../core/lifetime/lease";
import * as planner from "../../../core/change/change";
import * as plugins from "../../../core/pulumi/plugins";
import * as proof from "../../../automation/clusters/update/prove-again";
import * as workers from "../../../automation/worker/spawn";
import type { UpOutcome } from "../../../core/pulumi/up-outcome";

const settings = { marathon: "1.8.244", apps: [{ id: "/web", cmd: "sleep 1", cpus: 0.1, mem: 32 }] };
const plan = planOf(settings);
const deployed = deployedWith(plan);
const expiring = deployedWith(plan, { ownership: { ...ownership, expires: "2030-01-01T00:00:00Z" } });
const ready = { kind: "ready", leader: "master-1" } as const;

interface World {
  readonly deployed?: Deployed;
  readonly unchanged?: boolean;
  readonly recorded?: ClusterPlan;
  readonly outcome?: UpOutcome;
  readonly stages?: number;
  readonly isOvertaken?: boolean;
  readonly appProblem?: string;
  readonly died?: string;
}

/** Plans and applies a request, and returns the steps that could change something. */
async function up(request: Partial<UpRequest>, world: World = {}) {
  const steps: string[] = [];
  const step =
    <T>(name: string, answer: T) =>
    (): T => (steps.push(name), answer);
  const outcome = world.outcome ?? ready;
  const installed = replace(plugins, "installPlugins", () => undefined);
  const holds = replace(holding, "holdCluster", () => ({ [Symbol.dispose]: () => undefined }));
  const lines: string[] = [];
  const report =
    (kind: string) =>
    (line = "") =>
      void lines.push(`${kind} ${line}`.trim());
  replace(inState, "localPlan", () => world.recorded);
  replace(inState, "unchangedStack", () => (world.isOvertaken === true ? undefined : {}));
  replace(inStages, "findStages", () => Array.from({ length: world.stages ?? 0 }, () => ({})));
  replace(workers, "withSignalForwarding", () =>
    world.died === undefined ? { answer: outcome } : { died: world.died },
  );
  const found = replace(abandoned, "deployedUnlessAbandoned", () => world.deployed);
  const planning = replace(planner, "planChange", (spec, options) => ({
    before: options.deployed,
    after: { spec, plan },
    diff: { changes: [], operations: [] },
    unchanged: world.unchanged === true,
  }));
  const jobs = replace(workers, "startWorker", step("startWorker", {}));
  replace(proof, "proveAgain", step("proveAgain", outcome));
  const staged = replace(inStages, "applyInStages", step("applyInStages", outcome));
  replace(appImages, "pullOnHosts", step("pullOnHosts", undefined));
  replace(appImages, "restartOutdatedApps", step("restartOutdatedApps", world.appProblem));
  const records = replace(clusterRecord, "changeRecord", step("changeRecord", undefined));
  replace(lease, "extendCluster", step("extendCluster", "tomorrow"));
  const caller = {
    signal: new AbortController().signal,
    onProgress: report("say"),
    warn: report("warn"),
    working: report("working"),
    rest: report("rest"),
  } as unknown as Caller;
  const planned = await planUp(specOf(settings), { given: undefined, ...request }, caller);
  const applied = await applyUp(planned, caller);
  return {
    planned,
    applied,
    steps,
    installed,
    holds,
    lines,
    records,
    staged: staged[0]?.[2],
    onNews: jobs[0]?.[1] as (news: { text: string; warning?: boolean }) => void,
    isToStay: found[0]![1],
    options: planning[0]![1],
    job: jobs[0]?.[0] as UpJob | undefined,
  };
}

describe("mesos-matrix up", () => {
  const machine = useFakeMachine("test");

  const lives = [
    ["a new cluster", {}, {}, { keep: false, isTemporary: false, isToStay: true }],
    ["a new cluster for a test", { hasTest: true }, {}, { keep: false, isTemporary: true, isToStay: false }],
    [
      "such a cluster with --keep",
      { hasTest: true, keep: true },
      {},
      { keep: true, isTemporary: false, isToStay: true },
    ],
    [
      "an existing cluster that runs a test",
      { hasTest: true },
      { deployed },
      { keep: true, isTemporary: false, isToStay: false },
    ],
    [
      "a cluster of which nothing is left",
      { hasTest: true },
      { deployed: { ...deployed, ownership: undefined } },
      { keep: false, isTemporary: true, isToStay: false },
    ],
  ] as const;
  for (const [title, request, world, expected] of lives)
    it(`${expected.isTemporary ? "ties" : "does not tie"} ${title} to its process`, async () => {
      const { planned, isToStay, options, job } = await up(request, world);
      assert.deepEqual({ keep: planned.keep, isTemporary: planned.isTemporary, isToStay }, expected);
      assert.deepEqual(
        [options.ownership.owner !== undefined, job?.keepFailed],
        [expected.isTemporary, expected.keep],
      );
    });

  it("keeps an existing cluster's labels, and passes the flags on to the planner", async () => {
    const { options } = await up({ refreshImages: true, fixedPorts: true, isUpgrade: true }, { deployed });
    assert.deepEqual(
      [options.ownership, options.refresh, options.fixedPorts, options.inStages],
      [deployed.ownership, true, true, true],
    );
    const plain = (await up({}, { deployed })).options;
    assert.deepEqual([plain.refresh, plain.inStages], [false, false]);
  });

  it("refuses --ttl for a cluster that never expires", async () => {
    await assert.rejects(up({ ttl: 60 }, { deployed }), /was created without a ttl/);
  });

  for (const [title, request, world, expected] of [
    ["a new cluster's test", { hasTest: true }, {}, true],
    ["a new cluster without a test", {}, {}, undefined],
    ["an existing cluster's test", { hasTest: true }, { deployed }, undefined],
  ] as const)
    it(`${expected ? "leaves" : "does not leave"} the start of the user's containers to ${title}`, async () => {
      const { job, applied } = await up(request, world);
      assert.deepEqual([job?.startsContainers, applied.isFresh], [expected, !("deployed" in world)]);
    });

  const failed = { kind: "not-ready", message: "no" } as const;
  const other = planOf({});
  const ways = [
    ["runs Pulumi for a change", {}, { deployed }, ["startWorker", "changeRecord"], "ready"],
    [
      "only checks an unchanged cluster",
      {},
      { deployed, unchanged: true, recorded: plan },
      ["proveAgain", "changeRecord"],
      "ready",
    ],
    [
      "does so without a record too",
      {},
      { deployed, unchanged: true },
      ["proveAgain", "changeRecord"],
      "ready",
    ],
    [
      "runs Pulumi if a colleague's change has outdated the record",
      {},
      { deployed, unchanged: true, recorded: other },
      ["startWorker", "changeRecord"],
      "ready",
    ],
    [
      "upgrades in one update if it has no stages",
      { isUpgrade: true },
      { deployed },
      ["startWorker", "changeRecord"],
      "ready",
    ],
    [
      "upgrades in stages otherwise",
      { isUpgrade: true },
      { deployed, stages: 2 },
      ["applyInStages", "changeRecord"],
      "ready",
    ],
    [
      "uses no stages for other updates",
      {},
      { deployed, stages: 2 },
      ["startWorker", "changeRecord"],
      "ready",
    ],
    [
      "does not upgrade a cluster that another command has changed",
      { isUpgrade: true },
      { deployed, stages: 2, isOvertaken: true, recorded: plan },
      [],
      "locked",
    ],
    [
      "records the file of a failed update that has begun",
      {},
      { deployed, outcome: failed, recorded: plan },
      ["startWorker", "changeRecord"],
      "not-ready",
    ],
    [
      "keeps the earlier file if it has not",
      {},
      { deployed, outcome: failed, recorded: other },
      ["startWorker"],
      "not-ready",
    ],
    [
      "extends an existing cluster",
      { ttl: 60 },
      { deployed: expiring },
      ["startWorker", "changeRecord", "extendCluster"],
      "ready",
    ],
    ["does not extend a new one", { ttl: 60 }, {}, ["startWorker", "changeRecord"], "ready"],
    [
      "does not extend one that failed",
      { ttl: 60 },
      { deployed: expiring, outcome: failed },
      ["startWorker"],
      "not-ready",
    ],
    [
      "restarts apps with new images after the update",
      { refreshImages: true },
      { deployed },
      ["pullOnHosts", "startWorker", "changeRecord", "restartOutdatedApps"],
      "ready",
    ],
    [
      "fails if they do not come back",
      { refreshImages: true },
      { deployed, appProblem: "no" },
      ["pullOnHosts", "startWorker", "changeRecord", "restartOutdatedApps"],
      "not-ready",
    ],
    [
      "restarts none after a failed update",
      { refreshImages: true },
      { deployed, outcome: failed },
      ["pullOnHosts", "startWorker"],
      "not-ready",
    ],
  ] as const;
  for (const [title, request, world, expected, kind] of ways)
    it(title, async () => {
      const { steps, applied } = await up(request, world);
      assert.deepEqual([steps, applied.up.kind], [expected, kind]);
    });

  it("returns the plan that the worker used, if it had to choose another subnet", async () => {
    const moved = { spec: specOf({}), ownership, plan: other };
    assert.equal((await up({}, { outcome: { ...ready, moved } })).applied.prepared, moved);
  });

  it("refuses a warm or busy cluster, and queries the engine, before it plans", async () => {
    machine.withoutEngine = ["local"];
    await assert.rejects(up({}), /no Docker engine answers/);
    machine.file("mesos-matrix/locks/test.1.fault", {
      process: "1.1@elsewhere",
      since: new Date(),
      work: "drill",
    });
    await assert.rejects(up({}), /test is in use/);
    machine.file("mesos-matrix/stacks/test/blueprint.json", {});
    await assert.rejects(up({}), /created by run --reuse/);
  });

  it("installs the plugins of the target", async () => {
    assert.deepEqual((await up({})).installed[0]?.[0], ["local"]);
  });

  it("lets --ttl override the file, and records the file", async () => {
    const given = { file: "cluster.yaml" } as UpRequest["given"];
    const { planned, records, lines } = await up({ ttl: 60, given }, { deployed: expiring });
    assert.deepEqual([planned.spec.ttl, records], [60, [["test", { given }]]]);
    assert.deepEqual(lines, [
      "working looking for the images of test",
      "working updating test",
      "rest",
      "say test lives until tomorrow",
    ]);
  });

  it("holds the cluster through all stages of an upgrade, and while it restarts apps", async () => {
    const { holds, staged } = await up({ isUpgrade: true, refreshImages: true }, { deployed, stages: 2 });
    assert.deepEqual(holds, [
      ["test", "update"],
      ["test", "update", { nested: true }],
    ]);
    assert.equal(staged?.to, "1.11.0");
  });

  it("shows the worker's warnings and progress, and fails if it dies", async () => {
    const { applied, lines, onNews, job } = await up({}, { died: "SIGKILL" });
    for (const news of [{ text: "" }, { text: "a" }, { text: "b", warning: true }]) onNews(news);
    assert.deepEqual(lines.slice(1), ["working starting test", "rest", "working a", "warn b"]);
    assert.deepEqual(
      [job?.kind, applied.up],
      ["up", { kind: "error", message: "the worker process ended unexpectedly (SIGKILL)" }],
    );
  });
});
