// Whole attempts in the runner, with a scripted worker: which verdict counts if its machine fails, or it started ahead.
import assert from "node:assert/strict";
import { existsSync } from "node:fs";
import { mock } from "node:test";
import { setImmediate as tick } from "node:timers/promises";
import * as evidence from "../../../automation/observation/evidence/keep";
import type { Judged } from "../../../automation/report/judged-cell";
import { attemptCell } from "../../../automation/runs/attempt/attempt";
import { Lease } from "../../../automation/runs/attempt/lease";
import { outcomeOf } from "../../../automation/runs/cell/judge";
import * as probes from "../../../automation/runs/machines/engine-probe";
import type { CellJob, CellOutcome, Phase, Progress } from "../../../automation/worker/protocol";
import type { CellLink } from "../../../automation/worker/spawn";
import * as changes from "../../../core/change/change";
import type { ClusterSpec } from "../../../core/model/spec/spec";
import { keyedFilter } from "../../../core/redaction/redact";
import * as processes from "../../../core/system/leftover-processes";
import { replace } from "../../helpers/replace";
import { samplePlan } from "../fixtures";
import { onHosts } from "../hosts/shared-hosts";
import { factsOf, lenient, plain } from "./attempt-facts";
import { bare } from "./cell-scene";
import { useSpanningRun } from "./spanning-run";

const passed = outcomeOf(factsOf(), plain);
const failed = outcomeOf(factsOf({ code: 1 }), plain);
const unverified = outcomeOf(factsOf({ reach: { seen: false, gap: "no capture" } }), lenient);
const notReady = outcomeOf({ up: { kind: "not-ready", message: "no leader" }, interrupted: false }, plain);

interface Worker extends CellLink {
  readonly job: CellJob;
  readonly enter: (phase: Phase) => void;
}

/** Without an outcome, the worker hangs, and must be killed at once. */
type Script = (worker: Worker) => unknown;

describe("an attempt", () => {
  const { machines, run, hostsFor } = useSpanningRun();
  let told: string[];
  let fault: probes.EngineFault | undefined;
  let given: AbortController;
  let skipped: AbortController;

  beforeEach(() => {
    told = [];
    fault = undefined;
    given = new AbortController();
    skipped = new AbortController();
    replace(changes, "planChange", (spec) => ({ after: { spec, plan: samplePlan(spec) } }));
    replace(processes, "endLeftoverProcesses", () => ({}));
    replace(processes, "endSparedProcesses", () => undefined);
    replace(probes, "probeEngine", () => fault);
    replace(evidence, "keepEvidence", () => ({}));
  });
  afterEach(() => mock.timers.reset());

  function startWorker(script: Script, job: CellJob, onProgress: (news: Progress) => void, link: CellLink) {
    const { promise: ended, resolve, reject } = Promise.withResolvers();
    const enter = (phase: Phase): void => onProgress({ kind: "progress", phase, text: "" });
    machines.file(`${job.out}/master-1.log`, "");
    tick()
      .then(() => script({ ...link, job, enter }))
      .then((answer) => (answer ? resolve({ answer }) : tick().then(() => assert.fail("it was not killed"))))
      .catch(reject);
    return { ended, abort: () => undefined, kill: () => resolve({ died: "SIGKILL", killed: true }) };
  }

  /** Returns the verdict, the exit code and the reason, or the machine because of which the cell runs again. */
  async function attempt(
    cluster: ClusterSpec,
    scripts: Script[],
    { isAhead = false, isRunOn = false, keep = "never", retries = 0, number = 1 } = {},
  ): Promise<string> {
    const none = new Map();
    const pool = cluster.target.kind === "ssh" || isRunOn ? await hostsFor(onHosts("a", 2)) : undefined;
    const whole = {
      ...run,
      ...(isRunOn ? { remote: pool, machine: pool?.all[0], cells: [] } : { hosts: pool }),
      test: { command: ["true"], env: {}, timeout: 60 },
      options: { ...run.options, superseded: new AbortController().signal, keep, retries },
      filter: keyedFilter("k"),
      record: { out: machines.at("out"), finishedClusters: () => [] },
      images: { images: new Map([[0, {}]]), keyLogs: none, testImages: none, libmesos: none },
      shared: { checkOut: () => undefined },
      families: none,
      sharedFolders: [],
      workers: {
        start: (job: CellJob, _: string, onProgress: (news: Progress) => void, link: CellLink) =>
          startWorker(scripts.shift()!, job, onProgress, link),
      },
    };
    const cell = { cluster, displayName: "a", warnings: [] };
    const queued = {
      cell,
      about: { name: "a", displayName: "a" },
      displayName: "a",
      source: 0,
      overlap: "none",
    };
    const ended = await attemptCell(whole as never, queued as never, number, {
      isAhead,
      given: given.signal,
      skipped: skipped.signal,
      enter: () => undefined,
      queued: () => 0,
      announce: ({ verdict }) => told.push(verdict),
      end: () => told.push("next"),
    });
    assert.equal(scripts.length, 0);
    if ("lostMachine" in ended) return `again, because of ${ended.lostMachine}`;
    assert.equal(ended.machine, pool && "h1");
    return `${ended.verdict} ${ended.exitCode}: ${ended.reason}`;
  }

  /** Runs the test, announces its verdict, and ends its turn, as far as there are steps. */
  const after =
    (outcome: CellOutcome, steps: 1 | 2 | 3, then: Script): Script =>
    async (worker) => {
      const checks = mock.method(Lease.prototype, "disturbed");
      worker.enter("test");
      if (steps > 1) worker.onJudged(outcome.judged);
      if (steps > 2) worker.onTurnEnd(outcome);
      // The host works until the runner has had its answer.
      for (const { result } of checks.mock.calls) await result;
      return then(worker);
    };
  const finishes = (outcome: CellOutcome): Script => after(outcome, 3, () => outcome);
  const quiet =
    (phase: Phase, seconds: number, outcome?: CellOutcome): Script =>
    async ({ enter }) => {
      fault = { hangs: true, why: "it hangs" };
      mock.timers.enable({ apis: ["setTimeout"] });
      enter(phase);
      mock.timers.tick(seconds * 1000);
      mock.timers.reset();
      return tick(outcome);
    };
  const hangs = quiet("destroy", 30);

  describe("on a host", () => {
    const lose: Script = () => run.hosts!.all[0]!.lose("it is gone");
    const again = /^again, because of h1$/;
    const rows: Record<string, readonly [Script, RegExp, string]> = {
      "shows a pass at once": [finishes(passed), /^passed 0/, "passed,next"],
      "shows an unverified one once the host has answered": [
        finishes(unverified),
        /^passed 0/,
        "passed,next",
      ],
      "holds a failure back until its cluster is removed": [finishes(failed), /^failed 5/, ""],
      "runs again if the host is lost during the test": [after(failed, 1, lose), again, ""],
      "keeps a pass if it is lost after the test": [after(passed, 2, lose), /^passed 0: $/, "passed"],
      "keeps a failure too": [after(failed, 2, lose), /^failed 5: .*code 1\nits logs were lost/, ""],
      "keeps the logs if it is lost during the removal": [after(failed, 3, lose), /^failed 5: .*code 1$/, ""],
      "runs again if the engine turns out to hang after a failure": [after(failed, 3, hangs), again, ""],
      "keeps a pass even then": [after(passed, 3, hangs), /^passed 0: $/, "passed,next"],
    };
    for (const [title, [script, expected, shown]] of Object.entries(rows))
      it(title, async () => {
        assert.match(await attempt(onHosts("a", 2), [script]), expected);
        assert.deepEqual([told.join(), existsSync(machines.at("out/a"))], [shown, expected !== again]);
      });
  });

  it("runs again if its machine of runOn is lost", async () => {
    const script = after(failed, 1, () => run.hosts!.all[0]!.lose("it is gone"));
    assert.equal(await attempt(bare.spec, [script], { isRunOn: true }), "again, because of h1");
  });

  describe("on this machine", () => {
    const left = "could not be removed: ";
    const rows: Record<string, readonly [Script, RegExp]> = {
      "lacks a prerequisite if the engine hangs": [
        hangs,
        RegExp(`^error 3: the Docker engine stopped.*\n${left}`),
      ],
      "probes the engine only after half a minute": [quiet("destroy", 29, passed), /^passed 0/],
      "does not probe it because of a quiet test": [quiet("test", 300, passed), /^passed 0/],
      "does not pass if its removal has failed": [
        after(passed, 3, () => ({ ...passed, left: ["v"] })),
        /^error 1: could not be removed: v$/,
      ],
      "keeps a failure that came before": [after(failed, 3, hangs), RegExp(`^failed 5: .*code 1\n${left}`)],
      "does not pass with its cluster left": [after(passed, 3, hangs), RegExp(`^error 3: .*\n${left}`)],
    };
    for (const [title, [script, expected]] of Object.entries(rows))
      it(title, async () => assert.match(await attempt(bare.spec, [script]), expected));

    it("shows a failure at once", async () => {
      assert.match(await attempt(bare.spec, [finishes(failed)]), /^failed 5/);
      assert.deepEqual(told, ["failed", "next"]);
    });

    for (const [keep, number, kept] of [
      ["never", 2, { passed: false, failed: false }],
      ["on-failure", 1, { passed: false, failed: false }],
      ["on-failure", 2, { passed: false, failed: true }],
      ["always", 1, { passed: true, failed: false }],
      ["always", 2, { passed: true, failed: true }],
    ] as const)
      it(`tells its worker what --keep ${keep} keeps in attempt ${number} of 2`, async () => {
        let asked: CellJob["keep"] | undefined;
        const script: Script = ({ job }) => ((asked = job.keep), passed);
        await attempt(bare.spec, [script], { keep, retries: 1, number });
        assert.deepEqual(asked, kept);
      });

    it("lacks a prerequisite if its cluster cannot be planned", async () => {
      replace(changes, "planChange", () => Promise.reject(new Error("no subnet")));
      assert.equal(await attempt(bare.spec, []), "error 3: the cell could not be started (no subnet)");
    });
  });

  describe("that started ahead of its turn", () => {
    const skip: Judged = { verdict: "skipped", reason: "--fail-fast", exitCode: 0 };

    it("keeps the verdict of its test", async () => {
      given.abort();
      assert.match(await attempt(bare.spec, [finishes(failed)], { isAhead: true }), /^failed 5/);
    });

    it("gets a new cluster in its turn if the first was not ready", async () => {
      const first: Script = () => {
        setImmediate(() => given.abort());
        return notReady;
      };
      const second: Script = (worker) => {
        assert.deepEqual([worker.job.isAhead, given.signal.aborted], [false, true]);
        return finishes(passed)(worker);
      };
      assert.match(await attempt(bare.spec, [first, second], { isAhead: true }), /^passed 0/);
    });

    it("is skipped, and not judged, if its turn never comes", async () => {
      skipped.abort(skip);
      assert.equal(await attempt(bare.spec, [() => notReady], { isAhead: true }), "skipped 0: --fail-fast");
    });
  });
});
