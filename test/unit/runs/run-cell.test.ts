// The worker's side of an attempt: which facts reach the judge, and what then happens to the cluster.
import assert from "node:assert/strict";
import { mock } from "node:test";
import * as removal from "../../../automation/clusters/removal/remove-cluster";
import * as engineStops from "../../../automation/runs/machines/engine-stop";
import * as evidence from "../../../automation/observation/evidence/keep";
import type { Cell } from "../../../automation/runs/cell/cell";
import { cleanUp, chooseCleanup } from "../../../automation/runs/cell/cleanup";
import * as clusters from "../../../automation/runs/cell/cluster";
import * as companions from "../../../automation/runs/cell/companions/companions";
import { outcomeOf } from "../../../automation/runs/cell/judge";
import { runCell } from "../../../automation/runs/cell/run";
import * as tests from "../../../automation/runs/test/test";
import * as containers from "../../../automation/runs/test/user-containers";
import { runnerDiedReason } from "../../../automation/worker/protocol";
import { PreconditionError } from "../../../core/base/errors";
import * as records from "../../../core/records/cluster-record";
import * as leases from "../../../core/lifetime/lease";
import { factsOf, plain } from "./attempt-facts";
import { bare, callsOf, cellWith, interrupted, useCells, withContainer } from "./cell-scene";

const passed = factsOf();
const failed = factsOf({ code: 1 });
const warm = { warm: { leader: "master-1" } };
const keepsFailed = { keep: { passed: false, failed: true } };
const keepsAll = { keep: { passed: true, failed: true } };
const notReady = { up: { kind: "not-ready", message: "no leader" }, isTestable: false };
const upgrade = { to: "1.11.0", steps: [], over: true, failure: undefined };
const name = bare.plan.cluster;

describe("the cleanup of a cell's cluster", () => {
  useCells();
  const orphaned = { signal: AbortSignal.abort(runnerDiedReason) };
  for (const [what, cell, job, facts, finalState] of [
    ["it passed", {}, keepsFailed, passed, "remove"],
    ["it failed", {}, {}, failed, "remove"],
    ["it failed, and failures are kept", {}, keepsFailed, failed, "keep"],
    ["it passed, and all are kept", {}, { ...warm, ...keepsAll }, passed, "keep"],
    ["it is warm", {}, warm, failed, "reuse"],
    ["it is warm, but not ready", notReady, warm, failed, "remove"],
    ["it is warm, and was upgraded in place", {}, warm, { ...passed, upgrade }, "reuse"],
    [
      "it is warm, and has new containers",
      {},
      warm,
      { ...passed, upgrade: { ...upgrade, replaced: true } },
      "remove",
    ],
    [
      "it is warm, and its engine restarted",
      {},
      warm,
      { ...failed, engineStop: { kind: "restarted" } },
      "remove",
    ],
    ["its engine restarted", {}, keepsAll, { ...failed, engineStop: { kind: "restarted" } }, "keep"],
    ["its engine stopped", {}, keepsAll, { ...failed, engineStop: { kind: "stopped" } }, "remove"],
    ["the run was interrupted", interrupted, keepsAll, failed, "remove"],
    ["the runner died", orphaned, warm, failed, "abandon"],
    ["it was never tested", { ...orphaned, isUnused: true }, keepsAll, failed, "remove"],
  ] as const)
    it(`is ${finalState} if ${what}`, () => {
      assert.equal(chooseCleanup(cellWith(cell, job), outcomeOf(facts, plain)), finalState);
    });
});

describe("cleanUp", () => {
  useCells();
  const stopped = { kind: "stopped" } as const;

  /** @param remove what the removal does */
  async function clean(
    cell: object,
    job: object,
    facts = passed,
    remove = (): Promise<string[]> => Promise.resolve([]),
  ) {
    const calls: string[] = [];
    const log =
      (what: string) =>
      (...args: unknown[]) =>
        Promise.resolve(calls.push(`${what} ${JSON.stringify(args)}`));
    mock.method(leases, "keepCluster", log("keep"));
    mock.method(records, "recordCluster", (after: object) => calls.push(`record ${after === bare}`));
    mock.method(records, "changeRecord", log("change"));
    mock.method(removal, "removeCluster", (which: string) => {
      calls.push(`remove ${which}`);
      return remove();
    });
    const events = { endTurn: () => calls.push("end turn"), progress: (phase: string) => calls.push(phase) };
    const captures = { [Symbol.asyncDispose]: () => Promise.resolve(void calls.push("end captures")) };
    return {
      ended: await cleanUp(cellWith({ ...events, ...cell }, job), outcomeOf(facts, plain), captures),
      calls,
    };
  }

  const removed = { kept: false, left: [], engineStop: undefined, interrupted: false };
  const removing = ["destroy", "end captures", `remove ${name}`];
  const reused = { kept: false, warm: true, left: [] };
  for (const [what, cell, job, facts, ended, calls] of [
    ["ends the turn before it removes a cluster", {}, {}, passed, removed, ["end turn", ...removing]],
    ["has no turn to end for an unused cluster", { isUnused: true }, {}, passed, removed, removing],
    [
      "notes an interruption",
      interrupted,
      {},
      passed,
      { ...removed, interrupted: true },
      ["end turn", ...removing],
    ],
    ["leaves a warm cluster alone", {}, warm, passed, reused, []],
    [
      "records the original plan of a warm cluster that was upgraded",
      {},
      warm,
      { ...passed, upgrade },
      reused,
      ["record true", `change ["${name}",{"applied":true}]`],
    ],
    [
      "keeps a cluster with the test's variables, but not its secrets",
      {},
      { ...keepsAll, test: { env: { A: "1", B: { fromEnv: "TOKEN" } } } },
      passed,
      { kept: true, left: [] },
      [`keep ["${name}",{"A":"1"}]`],
    ],
    [
      "touches nothing if the runner died",
      { signal: AbortSignal.abort(runnerDiedReason) },
      {},
      passed,
      { kept: false, left: [] },
      [],
    ],
  ] as const)
    it(what, async () => {
      mock.method(engineStops, "findEngineStop", () => Promise.resolve(stopped));
      assert.deepEqual(await clean(cell, job, facts), { ended, calls });
    });

  const fails = () => Promise.reject(new Error("busy"));
  const onStopped = [engineStops.leftOnStoppedEngine(name)];
  for (const [what, remove, known, found, left, engineStop] of [
    ["what a removal leaves", () => Promise.resolve(["volume v"]), undefined, stopped, ["volume v"], stopped],
    [
      "a removal that throws",
      fails,
      undefined,
      undefined,
      [`all of ${name} (busy; remove it with: mesos-matrix down ${name})`],
      undefined,
    ],
    ["an engine that stopped during the removal", fails, undefined, stopped, onStopped, stopped],
    ["an engine that had stopped before", fails, stopped, undefined, onStopped, stopped],
  ] as const)
    it(`reports ${what}`, async () => {
      mock.method(engineStops, "findEngineStop", () => Promise.resolve(found));
      const { ended } = await clean({}, {}, { ...failed, engineStop: known }, remove);
      assert.deepEqual(ended, { ...removed, left, engineStop });
    });
});

describe("runCell", () => {
  useCells();
  const kept = { cause: { id: "unknown", text: "" }, story: [], warnings: [] };
  const warning = { id: "rule", text: "of a companion" };

  interface World {
    readonly test?: object | Error;
    readonly startFailure?: object | Error;
    readonly found?: object;
    readonly engineStop?: object;
  }

  async function run(cell: Cell, { test = passed.test, startFailure, found, engineStop }: World = {}) {
    const calls: string[] = [];
    const step =
      <T>(what: string, result: T) =>
      () => {
        calls.push(what);
        return result instanceof Error ? Promise.reject(result) : Promise.resolve(result);
      };
    const announce = ({ verdict }: { verdict: string }) => calls.push(`announce ${verdict}`);
    mock.method(clusters, "getCluster", () => Promise.resolve({ ...cell, announce }));
    const companion = {
      start: step("start", startFailure),
      onCommand: () => calls.push("command"),
      afterCommand: step("after", undefined),
      end: () => ({ warnings: [warning], builds: ["a build"], ...found }),
    };
    mock.method(companions, "companionsOf", () =>
      Promise.resolve(new companions.Companions([companion as never])),
    );
    mock.method(tests, "runTest", async (_: Cell, hooks: Record<string, (line?: object) => unknown>) => {
      hooks.onStart!();
      await hooks.onEnd!();
      if (test instanceof Error) throw test;
      return test;
    });
    mock.method(engineStops, "findEngineStop", step("check engine", engineStop));
    const keep = mock.method(evidence, "keepEvidence", async (source: { stopContainers?: () => unknown }) => {
      calls.push("evidence");
      await source.stopContainers?.();
      return kept;
    });
    mock.method(containers, "stopContainersOf", step("stop containers", "stopped"));
    mock.method(removal, "removeCluster", step("remove", []));
    mock.method(leases, "keepCluster", step("keep", undefined));
    const outcome = await runCell(cell.job, cell);
    return { outcome, calls: calls.join(", ").replace("start, command, after", "test"), keep };
  }

  const unhealthy = { kind: "not-ready", message: "db is unhealthy" };
  const saved = "evidence, remove";
  for (const [what, cell, world, exitCode, calls] of [
    ["the test passes", {}, { engineStop: { kind: "stopped" } }, 0, "test, announce passed, remove"],
    ["the test fails", {}, { test: failed.test! }, 5, `test, check engine, announce failed, ${saved}`],
    [
      "the engine stops",
      {},
      { test: failed.test!, engineStop: { kind: "stopped" } },
      3,
      `test, check engine, announce error, ${saved}`,
    ],
    [
      "the test cannot be started",
      {},
      { test: new PreconditionError("no java") },
      3,
      `test, check engine, announce error, ${saved}`,
    ],
    [
      "running the test throws",
      {},
      { test: new Error("oops") },
      1,
      `test, check engine, announce error, ${saved}`,
    ],
    [
      "a companion finds a crash",
      {},
      { found: { ownCrash: { program: "p", error: "e" } } },
      1,
      `test, check engine, announce error, ${saved}`,
    ],
    [
      "a companion fails to start",
      {},
      { startFailure: unhealthy },
      4,
      `start, check engine, announce not-ready, ${saved}`,
    ],
    [
      "a companion's start throws",
      {},
      { startFailure: new Error("oops") },
      1,
      `start, check engine, announce error, ${saved}`,
    ],
    ["the cluster is not ready", notReady, {}, 4, `check engine, announce not-ready, ${saved}`],
    [
      "a prerequisite is missing",
      { ...notReady, up: { kind: "precondition", message: "no image" } },
      {},
      3,
      "announce error, remove",
    ],
    ["a cluster that started ahead is not ready", { ...notReady, isUnused: true }, {}, 4, "remove"],
    ["the run is interrupted", interrupted, {}, 130, `test, announce interrupted, ${saved}`],
    ["another process has the stack", { up: { kind: "locked", message: "locked" } }, {}, 3, ""],
  ] as const)
    it(`ends with ${exitCode} if ${what}`, async () => {
      const ran = await run(cellWith(cell), world);
      assert.deepEqual([ran.outcome.judged.exitCode, ran.calls], [exitCode, calls]);
      assert.equal(ran.outcome.evidence, calls.includes("evidence") ? kept : undefined);
    });

  for (const [what, job, world, calls] of [
    ["stops them after a pass", warm, {}, "announce passed, stop containers"],
    [
      "stops them while it saves evidence",
      warm,
      { test: failed.test! },
      "announce failed, evidence, stop containers",
    ],
    ["leaves them running in a kept cluster", keepsAll, {}, "announce passed, keep"],
    [
      "cannot stop them without an engine",
      {},
      { test: failed.test!, engineStop: { kind: "stopped" } },
      "announce error, evidence, remove",
    ],
  ] as const)
    it(`with the user's containers, ${what}`, async () => {
      const ran = await run(cellWith({}, job, withContainer), world);
      assert.equal(ran.calls.replace(/^.*(?=announce)/, ""), calls);
      assert.equal(ran.outcome.evidence, calls.includes("evidence") ? kept : undefined);
    });

  for (const [contact, seenBefore, seenAfter, untested] of [
    ["framework", false, true, undefined],
    ["none", false, false, undefined],
    ["none", true, true, true],
  ] as const)
    it(`shares and uses what the run knows of frameworks: ${contact} here, ${seenBefore ? "one" : "none"} elsewhere`, async () => {
      const cell = cellWith();
      if (seenBefore) cell.frameworkSeen.abort();
      const { outcome } = await run(cell, { test: factsOf({ contact }).test! });
      assert.deepEqual([cell.frameworkSeen.signal.aborted, outcome.judged.untested], [seenAfter, untested]);
    });

  it("passes on the companions' builds, and their warnings", async () => {
    const { outcome } = await run(cellWith());
    assert.deepEqual([outcome.builds, outcome.warnings], [["a build"], [warning]]);
  });

  it("drops those warnings if the engine stopped, which explains them", async () => {
    const broken = await run(cellWith(), { test: failed.test!, engineStop: { kind: "stopped" } });
    assert.deepEqual(broken.outcome.warnings, []);
  });

  it("gives the evidence the test's outcome, and the steps and claims of its drill", async () => {
    const result = { claims: [], lanes: [] };
    const drill = { name: "agent-lost", steps: [{ text: "killed" }], result };
    const { keep } = await run(cellWith(), { test: failed.test!, found: { drill } });
    const [, up, test, , steps, claims] = callsOf(keep)[0]!;
    assert.partialDeepStrictEqual(test, { command: ["true"], outcome: { code: 1 }, drill: result });
    assert.deepEqual([up, steps, claims], [{ kind: "ready" }, drill.steps, []]);
  });
});
