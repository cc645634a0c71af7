// The companions that change a cluster while its test runs, and the outcomes that they give the judge.
import assert from "node:assert/strict";
import { readdirSync, readFileSync } from "node:fs";
import * as path from "node:path";
import { mock } from "node:test";
import { setTimeout as pause } from "node:timers/promises";
import * as stages from "../../../automation/clusters/update/in-stages";
import * as updates from "../../../automation/clusters/update/up";
import * as baselines from "../../../automation/drills/baseline";
import * as gates from "../../../automation/drills/gate/open";
import { clusterNotReady } from "../../../automation/drills/moment";
import * as drills from "../../../automation/drills/perform";
import * as sites from "../../../automation/drills/running-cluster";
import * as sightings from "../../../automation/drills/moment";
import * as steps from "../../../automation/drills/claims/outcome/step-outcome";
import * as observers from "../../../automation/drills/claims/outcome/observer";
import * as witnesses from "../../../automation/drills/claims/witness";
import { aboutMessage, drillDuringTest } from "../../../automation/runs/cell/companions/drill";
import { TestStatus } from "../../../automation/runs/cell/companions/status";
import { upgradeDuringTest } from "../../../automation/runs/cell/companions/upgrade";
import { aborted } from "../../../core/base/wait";
import * as planner from "../../../core/change/change";
import type { DrillSpec } from "../../../core/model/spec/drill-spec";
import * as hosts from "../../../core/connection/host-links";
import * as records from "../../../core/records/cluster-record";
import * as deployed from "../../../core/inventory/deployed";
import * as ask from "../../../core/observation/ask";
import * as observations from "../../../core/observation/observe";
import * as rollout from "../../../core/readiness/rollout/rollout";
import { factsOf } from "./attempt-facts";
import { bare, callsOf, cellWith, interrupted, prepared, useCells } from "./cell-scene";

/** Lets all the work finish that does not wait for the test. At most, it waits for an earlier timer of 0 s. */
const settle = () => pause(0);

const filesIn = (folder: string): string[] =>
  readdirSync(folder).map((file) => `${file}: ${readFileSync(path.join(folder, file), "utf8").trim()}`);

describe("an upgrade during a test", () => {
  useCells();
  const to = "1.9.0";
  const recreated = prepared("masters: { count: 3 }\nagents: [{ count: 2, attributes: { rack: a } }]");
  const ready = { kind: "ready" };
  const done = { to, over: true, failure: undefined };

  interface World {
    /** The planned cluster, and the one that runs if that is not the cell's. */
    readonly after?: typeof bare;
    readonly applied?: typeof bare;
    readonly stageCount?: number;
    readonly change?: (signal: AbortSignal) => Promise<object | undefined>;
    /** The version that the nodes report in the end. */
    readonly version?: string;
    readonly delay?: number;
  }

  async function upgrade(world: World) {
    const {
      after = bare,
      applied,
      stageCount = 0,
      change = () => Promise.resolve(undefined),
      version = "1.11.0",
    } = world;
    const calls: string[] = [];
    const apply =
      (name: string, otherwise?: object) =>
      async (...args: unknown[]) => {
        calls.push(name);
        return (await change((args.at(-1) as { signal: AbortSignal }).signal)) ?? otherwise;
      };
    mock.method(deployed, "readDeployed", () => Promise.resolve(undefined));
    mock.method(planner, "planChange", () =>
      Promise.resolve({ after, before: applied && { applied: applied.plan } }),
    );
    mock.method(rollout, "rollOut", apply("in place"));
    mock.method(stages, "findStages", () => Promise.resolve(Array.from({ length: stageCount })));
    mock.method(stages, "applyInStages", apply("in stages", ready));
    mock.method(updates, "bringUp", apply("at once", ready));
    mock.method(records, "recordCluster", () => calls.push("record"));
    mock.method(hosts, "withHosts", (_: unknown, work: () => unknown) => work());
    const agents = bare.plan.readiness.nodes.filter(({ role }) => role === "agent");
    mock.method(observations, "observe", () => Promise.resolve(agents.map((node) => ({ node, version }))));

    const cell = cellWith();
    const spec = { to, spec: after.spec, images: {}, after: world.delay ?? 0 };
    const companion = upgradeDuringTest(cell, spec, new TestStatus(cell));
    companion.onCommand?.();
    await settle();
    const { steps: events, ...outcome } = (await companion.end(factsOf())).upgrade!;
    return { outcome, calls: calls.join(", "), files: filesIn(cell.job.out), events };
  }

  const stopped = (failure: string | undefined) => ({ to, over: false, failure });
  const replaced = { replaced: true };
  for (const [what, world, outcome, calls] of [
    ["is over once Mesos has changed in place", {}, done, "in place, record"],
    ["replaces nodes at once without stages", { after: recreated }, { ...done, ...replaced }, "at once"],
    ["replaces them in stages", { after: recreated, stageCount: 2 }, { ...done, ...replaced }, "in stages"],
    ["starts from the plan that was applied", { applied: recreated }, { ...done, ...replaced }, "at once"],
    [
      "stops with the rollout",
      { change: () => Promise.resolve({ message: "no leader" }) },
      stopped("no leader"),
      "in place",
    ],
    [
      "stops with a failed update",
      { after: recreated, change: () => Promise.resolve({ kind: "error", message: "no image" }) },
      { ...stopped("no image"), ...replaced },
      "at once",
    ],
    [
      "names three tasks whose own executors did not survive",
      {
        change: () => Promise.resolve({ message: "m", missing: ["a", "b", "c", "d"], byOwnExecutors: true }),
      },
      { ...stopped("a\nb\nc"), byOwnExecutors: true },
      "in place",
    ],
    [
      "fails if nodes were left behind",
      { version: "1.4.3" },
      stopped("agent-1 still runs 1.4.3, agent-2 still runs 1.4.3"),
      "in place",
    ],
    ["has not failed if the test ends before it begins", { delay: 60 }, stopped(undefined), ""],
    [
      "has not failed if the test ends first",
      { change: (signal: AbortSignal) => aborted(signal).then(() => Promise.reject(new Error("aborted"))) },
      stopped(undefined),
      "in place",
    ],
  ] as const)
    it(what, async () => {
      const found = await upgrade(world);
      assert.equal(
        found.events.some(({ text }) => text.startsWith("all nodes become")),
        calls === "at once",
      );
      assert.deepEqual([found.outcome, found.calls], [outcome, calls]);
      assert.deepEqual(found.files, outcome.over ? [`upgraded: ${to}`] : []);
      if (outcome.over)
        assert.partialDeepStrictEqual(found.events.at(-1), {
          source: "upgrade",
          text: `every node is Mesos ${to}`,
        });
    });

  it("reports an error, and that containers may have been replaced", async () => {
    const { outcome } = await upgrade({ after: recreated, change: () => Promise.reject(new Error("oops")) });
    assert.deepEqual([outcome.over, outcome.replaced], [false, true]);
    assert.match(outcome.failure ?? "", /oops/);
  });

  it("has no outcome if the test never started", async () => {
    const cell = cellWith();
    const companion = upgradeDuringTest(
      cell,
      { to, spec: bare.spec, images: {}, after: 0 },
      new TestStatus(cell),
    );
    assert.deepEqual(await companion.end(factsOf()), { upgrade: undefined });
  });
});

describe("a drill during a test", () => {
  useCells();
  const name = "leader-dies";
  const timed = { name, when: "task-running", recovery: 30 } as unknown as DrillSpec;
  const atMessage = {
    ...timed,
    when: { kind: "call", type: "KILL", occurrence: 1, delivery: "before" },
  } as unknown as DrillSpec;
  const result = { claims: [{ id: "leader" }] };
  const recorded = { recording: {} };
  const disposable = { [Symbol.dispose]: () => undefined };

  interface World {
    readonly drill?: DrillSpec;
    readonly cell?: object;
    readonly job?: object;
    readonly hasLeader?: boolean;
    readonly setUp?: () => Promise<object>;
    readonly perform?: () => Promise<object>;
  }

  async function accompany({
    drill = timed,
    hasLeader = true,
    setUp = () => Promise.resolve({}),
    perform = () => Promise.resolve({ name, result }),
    ...world
  }: World) {
    const calls: string[] = [];
    mock.method(observers, "observerOf", () => disposable);
    mock.method(witnesses, "witnessOf", () => disposable);
    mock.method(sightings, "momentsIn", () => disposable);
    mock.method(ask, "findLeader", () => Promise.resolve(hasLeader ? {} : undefined));
    mock.method(sites, "withSite", async (...args: unknown[]) =>
      (args[3] as (site: object) => unknown)(await setUp()),
    );
    mock.method(gates, "openGate", () =>
      Promise.resolve({
        gate: { release: () => calls.push("release") },
        [Symbol.asyncDispose]: () => calls.push("close"),
      }),
    );
    const performed = mock.method(drills, "performDrill", () => {
      calls.push("fault");
      return perform();
    });
    mock.method(
      baselines,
      "observeBaseline",
      async (_: unknown, __: unknown, how: { isSecond: boolean; finish: () => unknown }) => {
        calls.push("baseline");
        await how.finish();
        return { isSecond: how.isSecond };
      },
    );
    mock.method(steps, "StepOutcome", function () {
      return {
        judge: (finish: () => Promise<void>) =>
          finish().then(() => ({ outcome: "failed", message: "differs" })),
      };
    });

    const cell = cellWith(world.cell, world.job);
    const companion = drillDuringTest(cell, drill, new TestStatus(cell));
    await companion.start?.();
    await settle();
    calls.push("command");
    companion.onCommand?.();
    await settle();
    const { steps: _, when: __, ...outcome } = (await companion.end(factsOf())).drill!;
    await companion[Symbol.asyncDispose]?.();
    return { outcome, calls: calls.join(", "), files: filesIn(cell.job.out), performed, companion };
  }

  const expected = { expected: { outcome: {}, seconds: 10, isSwept: true } };
  for (const [what, world, outcome, calls] of [
    ["waits for the test's command", { cell: recorded }, { result }, "command, fault"],
    [
      "at a message is armed before the command",
      { drill: atMessage },
      { result },
      "fault, release, command, close",
    ],
    [
      "at a message is missed without a leader",
      { drill: atMessage, hasLeader: false },
      { missed: clusterNotReady },
      "command",
    ],
    [
      "has no fault in a baseline",
      { cell: recorded, job: { isBaseline: true } },
      { baseline: { isSecond: false } },
      "command, baseline",
    ],
    [
      "knows the second baseline",
      { cell: recorded, job: { isBaseline: true, isSecondBaseline: true } },
      { baseline: { isSecond: true } },
      "command, baseline",
    ],
    [
      "observes no baseline without a record",
      { job: { isBaseline: true } },
      { baseline: undefined },
      "command",
    ],
    ["compares nothing without a record", { job: expected }, { result }, "command, fault"],
    [
      "compares nothing without a fault",
      { cell: recorded, job: expected, perform: () => Promise.resolve({ name, missed: "m" }) },
      { missed: "m" },
      "command, fault",
    ],
  ] as const)
    it(what, async () => {
      const found = await accompany(world);
      assert.deepEqual([found.outcome, found.calls], [{ name, ...outcome }, calls]);
      assert.deepEqual(found.files, [`drilled: ${name}`]);
    });

  for (const [waive, claim] of [
    [undefined, "outcome failed"],
    [["outcome"], "outcome skipped"],
  ] as const)
    it(`adds the claim about a step's outcome${waive ? ", which may be waived" : ""}`, async () => {
      const { outcome } = await accompany({
        drill: { ...timed, ...(waive && { waive }) },
        cell: recorded,
        job: expected,
      });
      const [own, added] = outcome.result?.claims ?? [];
      assert.deepEqual([own, `${added?.id} ${added?.outcome}`], [result.claims[0], claim]);
    });

  it("neither compares nor signals the test if the run is interrupted", async () => {
    const { outcome, files } = await accompany({ cell: { ...recorded, ...interrupted }, job: expected });
    assert.deepEqual([outcome, files], [{ name, result }, []]);
  });

  for (const step of ["setUp", "perform"])
    it(`reports an error in its step "${step}", and still lets the test run to its end`, async () => {
      const { outcome, files } = await accompany({ [step]: () => Promise.reject(new Error("no iptables")) });
      assert.match(outcome.error ?? "", /no iptables/);
      assert.equal(files.length, 1);
    });

  for (const [what, job, options] of [
    [
      "as long as the test runs",
      {},
      { needsFramework: true, momentSeconds: Infinity, cell: { isSwept: false } },
    ],
    ["as long as the baseline took", expected, { momentSeconds: 40, cell: { isSwept: true } }],
    ["without a framework if the test has none", { test: { framework: false } }, { needsFramework: false }],
  ] as const)
    it(`waits for its moment ${what}`, async () => {
      assert.partialDeepStrictEqual(callsOf((await accompany({ job })).performed)[0]![3], options);
    });

  for (const [what, undone, expected] of [
    ["no fault has begun", undefined, false],
    ["the fault has been undone", () => Promise.resolve(undefined), true],
    ["undoing it failed", () => Promise.reject(new Error("no iptables")), false],
  ] as const)
    it(`${expected ? "lets" : "does not let"} the user's containers blame its fault if ${what}`, async () => {
      const { companion, performed } = await accompany({});
      const { cell } = callsOf(performed)[0]![3] as { cell: { onFault: (undone: Promise<unknown>) => void } };
      if (undone !== undefined) cell.onFault(undone());
      assert.equal(await companion.afterFault(), expected);
    });

  const partial = { expected: { isPartial: true } };
  for (const [what, job, drill, fields] of [
    ["nothing if it has no message", partial, timed, ""],
    ["nothing in a baseline", { isBaseline: true }, atMessage, ""],
    ["its moment", {}, atMessage, "when"],
    ["that its sweep is partial", partial, atMessage, "when partial"],
    ["that the user accepts that", partial, { ...atMessage, waivesCoverage: true }, "when waived"],
  ] as const)
    it(`tells the judge ${what}`, () => {
      const { when, coverage = "" } = aboutMessage(job as never, drill);
      assert.equal(`${when === undefined ? "" : "when"} ${coverage}`.trim(), fields);
    });
});
