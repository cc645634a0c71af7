// The worker is replaced, and so are the steps that wait for Mesos and Marathon. test/e2e/up.test.ts runs them.
import assert from "node:assert/strict";
import { mock } from "node:test";
import type { Caller } from "../../../automation/operations/caller";
import { applyUp, planUp, type UpRequest } from "../../../automation/operations/up";
import type { UpJob } from "../../../automation/worker/protocol";
import { ownershipIn } from "../../../core/model/identity";
import type { ClusterPlan } from "../../../core/model/plan";
import { readRecord, recordCluster } from "../../../core/records/cluster-record";
import { holdersOf } from "../../../core/records/holds/hold";
import { replace } from "../../helpers/replace";
import { withEnv } from "../../helpers/with-env";
import { useFakeMachine } from "../fake/machine";
import { planOf, specOf } from "../plan/edits";
import { ownership } from "../plan/requests";
import { recordOf, resource, stateOf, team } from "../state/fixtures";
import * as abandoned from "../../../automation/operations/abandoned";
import * as inStages from "../../../automation/clusters/update/in-stages";
import * as planner from "../../../core/change/change";
import * as proof from "../../../automation/clusters/update/prove-again";
import * as workers from "../../../automation/worker/spawn";
import type { UpOutcome } from "../../../core/model/cluster-change";

const apps = [{ id: "/web", container: { docker: { image: "nginx" } }, cpus: 0.1, mem: 32 }];
const settings = { marathon: "1.8.244", apps, containers: { db: { image: "postgres" } } };
const given = { file: "cluster.yaml" } as UpRequest["given"];
const ready = { kind: "ready", leader: "master-1" } as const;

/** How the existing cluster's settings differ from the file's. */
const deployed = { containers: {} };
const unchanged = {};
const expiring = { ...deployed, ttl: "1m" };
const needsStages = { agents: [{ env: { GLOG_v: "1" } }] };

interface World {
  readonly deployed?: object;
  /** Whether the cluster's objects have been removed. */
  readonly isGone?: boolean;
  readonly record?: "missing" | "outdated";
  readonly outcome?: UpOutcome;
  /** Whether the worker records the plan, as it does before it starts Pulumi. Default: true. */
  readonly begins?: boolean;
  readonly isOvertaken?: boolean;
  readonly died?: string;
}

describe("mesos-matrix up", () => {
  const machine = useFakeMachine("test");
  beforeEach(() => {
    machine.hasImages = true;
    process.env.PULUMI_BACKEND_URL = team;
    for (const plugin of ["docker", "command"]) machine.program(`bin/pulumi-resource-${plugin}`, "");
  });

  /** Deploys a cluster whose stack is in a shared backend. */
  async function deploy({ deployed, record, isGone }: World, caller: Caller): Promise<ClusterPlan> {
    const { plan } = (await planUp(specOf({ ...settings, ...deployed }), { given: undefined }, caller)).change
      .after;
    const outputs = { stdin: JSON.stringify(plan.readiness) };
    const check = resource("command:local:Command", "test/ready", { outputs });
    machine.addStack("test", { resources: [...stateOf(plan).resources, check] }, team);
    if (isGone !== true) machine.deploy(plan);
    if (record !== "missing")
      machine.record(recordOf(record === "outdated" ? { ...plan, apps: [] } : plan, { backend: team }));
    return plan;
  }

  /** Plans and applies a request, and returns the steps that could change something, in order. */
  async function up(request: Partial<UpRequest>, world: World = {}) {
    const lines: string[] = [];
    const report =
      (kind: string) =>
      (line = "") =>
        void lines.push(`${kind} ${line}`.trim());
    const caller = {
      signal: new AbortController().signal,
      onProgress: report("say"),
      warn: report("warn"),
      working: report("working"),
      rest: report("rest"),
    } as unknown as Caller;
    const before = world.deployed && (await deploy(world, caller));
    lines.length = 0;

    const steps = new Set<string>();
    const holds: Record<string, string[]> = {};
    const step =
      <T>(name: string, answer: T) =>
      (): T => {
        if (readRecord("test")?.given !== undefined) steps.add("record");
        holds[name] = holdersOf("test").map(({ purpose }) => purpose);
        steps.add(name);
        return answer;
      };
    const outcome = world.outcome ?? ready;
    const jobs = replace(workers, "startWorker", (job) => {
      if (world.begins !== false) recordCluster((job as UpJob).change.after);
      return step("worker", {})();
    });
    replace(workers, "withSignalForwarding", () =>
      world.died === undefined ? { answer: outcome } : { died: world.died },
    );
    replace(proof, "proveAgain", step("check", outcome));
    const staged = replace(inStages, "applyInStages", step("stages", outcome));
    machine.on(/^docker volume create .* test-until-/, step("extend", undefined));

    const planned = await planUp(specOf(settings), { given, ...request }, caller);
    if (world.isOvertaken === true) machine.addStack("test", stateOf(planned.change.after.plan), team);
    const applied = await applyUp(planned, caller);
    if (readRecord("test")?.given !== undefined) steps.add("record");
    return {
      before,
      planned,
      applied,
      steps: [...steps],
      holds,
      lines,
      staged: staged[0]?.[2],
      onNews: jobs[0]?.[1] as (news: { text: string; warning?: boolean }) => void,
      job: jobs[0]?.[0] as UpJob | undefined,
    };
  }

  it("refuses another project's cluster on Google Cloud before it changes the rule that admits ssh", async () => {
    const plan = { ...planOf({}), origin: "acme/other:test.yaml" };
    const outputs = { project: "p", name: "mesos-test-ssh", sourceRanges: [] };
    const rule = resource("gcp:compute/firewall:Firewall", "mesos-test/firewall-ssh", { outputs });
    machine.addStack("test", { resources: [...stateOf(plan).resources, rule] }, team);
    const target = { kind: "gcp", region: "europe-west1", sshFrom: ["192.0.2.1/32"] };
    const spec = { ...specOf({ target }), nameFrom: machine.at("test.yaml") };
    const caller = { onProgress: () => undefined, working: () => undefined } as unknown as Caller;
    await assert.rejects(
      planUp(spec, { given: undefined }, caller),
      /the cluster test belongs to acme\/other/,
    );
  });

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
      { deployed, isGone: true },
      { keep: false, isTemporary: true, isToStay: false },
    ],
  ] as const;
  for (const [title, request, world, expected] of lives)
    it(`${expected.isTemporary ? "ties" : "does not tie"} ${title} to its process`, async () => {
      const { mock: found } = mock.method(abandoned, "deployedUnlessAbandoned");
      const { planned, job } = await up(request, world);
      const isToStay = found.calls.at(-1)!.arguments[1];
      assert.deepEqual({ keep: planned.keep, isTemporary: planned.isTemporary, isToStay }, expected);
      assert.deepEqual(
        [ownershipIn(planned.change.after.plan).owner !== undefined, job?.keepFailed],
        [expected.isTemporary, expected.keep],
      );
    });

  it("keeps an existing cluster's labels, and passes the flags on to the planner", async () => {
    const { mock: planning } = mock.method(planner, "planChange");
    const { before, planned, job } = await up(
      { refreshImages: true, fixedPorts: true, isUpgrade: true },
      { deployed },
    );
    const options = planning.calls.at(-1)!.arguments[1];
    assert.deepEqual(
      [
        planned.change.after.plan.labels,
        options.refresh,
        options.fixedPorts,
        options.inStages,
        job?.refreshesApps,
      ],
      [before!.labels, true, true, true, true],
    );
    await up({});
    const plain = planning.calls.at(-1)!.arguments[1];
    assert.deepEqual([plain.refresh, plain.inStages], [false, false]);
  });

  it("gives --ttl to a cluster that never expired, and keeps its labels", async () => {
    const { before, after } = (await up({ ttl: 60 }, { deployed })).planned.change;
    assert.deepEqual([after.plan.lifetime?.ttl, after.plan.labels], [60, before?.plan?.labels]);
  });

  it("updates a cluster whose ttl is removed, and says so", async () => {
    const { job, lines } = await up({}, { deployed: { ttl: "1m" } });
    const { before, after } = job!.change;
    assert.deepEqual([after.plan.lifetime, after.plan.labels], [{}, before?.plan?.labels]);
    assert.equal(lines.at(-1), "say test no longer expires");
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
  const ways = [
    ["runs Pulumi for a change", {}, { deployed }, ["worker", "record"], "ready"],
    ["only checks an unchanged cluster", {}, { deployed: unchanged }, ["check", "record"], "ready"],
    ["does so without a record too", {}, { deployed: unchanged, record: "missing" }, ["check"], "ready"],
    [
      "runs Pulumi if a colleague's change has outdated the record",
      {},
      { deployed: unchanged, record: "outdated" },
      ["worker", "record"],
      "ready",
    ],
    [
      "upgrades in one update if it has no stages",
      { isUpgrade: true },
      { deployed },
      ["worker", "record"],
      "ready",
    ],
    [
      "upgrades in stages otherwise",
      { isUpgrade: true },
      { deployed: needsStages },
      ["stages", "record"],
      "ready",
    ],
    ["uses no stages for other updates", {}, { deployed: needsStages }, ["worker", "record"], "ready"],
    [
      "does not upgrade a cluster that another command has changed",
      { isUpgrade: true },
      { deployed: needsStages, isOvertaken: true },
      [],
      "locked",
    ],
    [
      "records the file of a failed update that has begun",
      {},
      { deployed, outcome: failed },
      ["worker", "record"],
      "not-ready",
    ],
    [
      "keeps the earlier file if it has not",
      {},
      { deployed, outcome: failed, begins: false },
      ["worker"],
      "not-ready",
    ],
    [
      "extends an existing cluster",
      { ttl: 60 },
      { deployed: expiring },
      ["worker", "record", "extend"],
      "ready",
    ],
    ["does not extend a new one", { ttl: 60 }, {}, ["worker", "record"], "ready"],
    [
      "does not extend one that failed",
      { ttl: 60 },
      { deployed: expiring, outcome: failed, begins: false },
      ["worker"],
      "not-ready",
    ],
  ] as const;
  for (const [title, request, world, expected, kind] of ways)
    it(title, async () => {
      const { steps, applied } = await up(request, world);
      assert.deepEqual([steps, applied.up.kind], [expected, kind]);
    });

  it("returns the plan that the worker used, if it had to choose another subnet", async () => {
    const moved = { spec: specOf({}), ownership, plan: planOf({}) };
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
    using _env = withEnv({ PULUMI_HOME: machine.path, PULUMI_IGNORE_AMBIENT_PLUGINS: "true" });
    machine.on(/^pulumi plugin install/, {});
    await up({});
    assert.deepEqual(
      machine.pulumiCalls.flatMap((call) => /^plugin install resource (\w+)/.exec(call)?.[1] ?? []),
      ["docker", "command"],
    );
  });

  it("lets --ttl override the file, and records the file", async () => {
    const { planned, lines } = await up({ ttl: 600 }, { deployed: expiring });
    const record = readRecord("test");
    assert.deepEqual([planned.spec.ttl, record?.given], [600, given]);
    assert.deepEqual(lines, [
      "working looking for the images of test",
      "working updating test",
      "rest",
      `say test lives until ${record?.extended}`,
    ]);
  });

  it("holds the cluster through all stages of an upgrade", async () => {
    const { holds, staged } = await up({ isUpgrade: true }, { deployed: needsStages });
    assert.deepEqual([holds.stages, holdersOf("test")], [["update"], []]);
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
