// The runner's side of one attempt at a cell: it plans the cluster, and gives the job to a worker.
// ../cell/run.ts continues there.
import { mkdirSync, rmSync } from "node:fs";
import * as path from "node:path";
import { aborted } from "../../../engine/aborted";
import { errorMessage } from "../../../engine/error-message";
import { failureMessage } from "../../../engine/failure";
import type { TestSpec } from "../../../config/spec";
import { upgradedCluster } from "../../../config/test-upgrade";
import type { ClusterChange, Deployed } from "../../../plan/cluster-change";
import type { Ownership } from "../../../plan/inputs";
import type { PreparedCluster } from "../../../plan/prepared-cluster";
import { LABEL } from "../../../plan/labels";
import { planChange } from "../../clusters/change/change";
import { removeCluster } from "../../clusters/removal/remove";
import { listenToEngine, type Listening } from "../../observation/evidence/engine-events";
import { findEngineStop, leftOnStoppedEngine } from "../../observation/evidence/engine-stop";
import { keepEvidence } from "../../observation/evidence/keep";
import { targetPlatform } from "../../clusters/hosts/platform";
import { resolveImages } from "../../clusters/images/resolve";
import { readRecord } from "../../clusters/inventory/cluster-record";
import { readDeployed } from "../../clusters/inventory/deployed";
import { after as later } from "../../clusters/inventory/expiry";
import { newOwnership } from "../../clusters/inventory/ownership";
import type { CellResult } from "../../report/run-report";
import { type Warning, warningsWith } from "../../report/warnings";
import { endLeftoverProcesses, endSparedProcesses } from "../../system/leftover-processes";
import { cellSecrets, generatedSecrets } from "../../system/secrets";
import type {
  CellJob,
  CellOutcome,
  ClusterUpgrade,
  Judged,
  Phase,
  Progress,
  VerdictPolicy,
} from "../../worker/protocol";
import { withSignalForwarding } from "../../worker/spawn";
import type { PreparedRun } from "../prepare-run";
import type { QueuedMatrixCell } from "../scheduling/queued-cells";
import { CellTimeline, steadyClock } from "../results/timeline";
import type { Turn } from "../scheduling/schedule";
import { hideInResult, hideInFolder } from "../hide-secrets";
import type { ClusterPlanner } from "../../clusters/warm/reuse";
import type { Checkout } from "../../clusters/warm/warm-clusters";
import { clearForAttempt } from "./attempt-folders";
import { followAttempt } from "./attempt-progress";
import { resultOf, type Ended } from "./attempt-result";
import { cellImages } from "./images";
import { cellSetup } from "./setup";
import { outcomeOf } from "../cell/judge";

interface Attempt extends QueuedMatrixCell {
  readonly run: PreparedRun;
  /** Counted from 1. */
  readonly number: number;
  readonly turn: Turn;
  /** The folder for the cell's evidence. */
  readonly folder: string;
  readonly timeline: CellTimeline;
  /** Aborts if the run is interrupted, or no longer needs this cell. */
  readonly signal: AbortSignal;
  readonly onProgress: (progress: Progress) => void;
}

/** Runs a cell once, in a worker process. Returns the timings, the verdict and the output files. */
export async function attemptCell(
  run: PreparedRun,
  queued: QueuedMatrixCell,
  number: number,
  turn: Turn,
): Promise<CellResult> {
  if (number > 1) run.emit({ kind: "retry", cell: queued.displayName, attempt: number });
  const folder = path.join(run.record.out, queued.about.name);
  const timeline = new CellTimeline(steadyClock);
  using followed = followAttempt(run, queued, turn);
  const { signal, onProgress } = followed;
  const attempt = { ...queued, run, number, turn, folder, timeline, signal, onProgress };
  const restoreEarlier = clearForAttempt(folder, number);
  const first = await startCell(attempt);
  const ended = turn.isAhead && !timeline.has("test") ? await startInTurn(attempt, first) : first;
  restoreEarlier();
  if (queued.cell.isBaseline === true)
    run.baselineFacts.set(queued.about.name, ended.outcome.facts.drill?.baseline);
  return hideInResult(resultOf(attempt, ended), run.filter);
}

/** Plans the cell's cluster, or checks out a warm or shared one, and has a worker run the cell. */
async function startCell(attempt: Attempt): Promise<Ended> {
  const { run, cell, about, signal } = attempt;
  const images = run.images.images.get(attempt.source);
  if (typeof images !== "object") throw new Error(`${about.displayName} is to start without images`);
  const ownership = ownershipOf(attempt);
  let checkout: Checkout | undefined;
  let engine: Listening | undefined;
  let found: CellResult["images"] = [];
  let setup: CellResult["setup"];
  let outcome: CellOutcome;
  try {
    run.filter.declare(cellSecrets(cell.cluster, run.test)).publish([about.name, about.displayName]);
    // Plan the cluster just before the cell starts, so that its subnet and ports are not reserved for the whole run.
    const say = (text: string): void => attempt.onProgress({ kind: "progress", phase: "create", text });
    const isRecorded = run.images.recorder !== undefined;
    const planAs = (name: string, ownership: Ownership, deployed?: Deployed): Promise<ClusterChange> =>
      planChange({ ...cell.cluster, name }, { deployed, ownership, images, isRecorded, say, signal });
    checkout = await checkOut(attempt, planAs);
    // A cell's name is unique to its run, so any existing cluster of that name is from an earlier attempt.
    const deployed = readRecord(about.name) === undefined ? undefined : await readDeployed(about.name);
    const change = checkout?.change ?? (await planAs(about.name, ownership, deployed));
    const { spec } = change.after;
    run.filter.declare(generatedSecrets(spec));
    // Start a separate Docker event listener for a warm cluster. The run's listener would miss its events,
    // because a warm cluster is labelled with a different run id.
    if (run.warm !== undefined)
      engine = listenToEngine(`${LABEL.cluster}=${spec.name}`, run.record.out, () => about.name);
    found = cellImages(change.after);
    setup = cellSetup(change.after, run.test);
    outcome = await runInWorker(attempt, await jobOf(attempt, change, checkout));
  } catch (error) {
    const message = `the cell could not be started (${errorMessage(error)})`;
    outcome = outcomeOf(
      { up: { kind: "precondition", message }, interrupted: signal.aborted },
      policyOf(run),
    );
  } finally {
    engine?.stop();
  }
  checkout?.end(outcome);
  return { outcome, checkout, images: found, setup };
}

/** Returns undefined if the cell gets a cluster of its own. */
function checkOut(attempt: Attempt, planAs: ClusterPlanner): Promise<Checkout | undefined> {
  const { run, cell, about, source, signal } = attempt;
  const progress = { signal, onProgress: (phase: Phase, text: string) => report(attempt, phase, text) };
  if (run.warm !== undefined) return run.warm.checkOut(cell, planAs, progress);
  return run.shared.checkOut({ name: about.name, family: run.families.get(source) }, planAs, progress);
}

async function jobOf(
  attempt: Attempt,
  change: ClusterChange,
  checkout: Checkout | undefined,
): Promise<CellJob> {
  const { run, cell, about, source, signal } = attempt;
  const { test, images, options } = run;
  // A failed cluster is not kept if a retry follows, because the retry needs the same resources.
  const isLast = attempt.number > options.retries;
  return {
    ...{ kind: "cell", change, test, out: attempt.folder, key: run.key, policy: policyOf(run) },
    ...{ testImage: images.testImage, libmesos: images.libmesos.get(source), recorder: images.recorder },
    ...{ drill: cell.drill, isBaseline: cell.isBaseline, expected: cell.expected },
    ...(test.upgrade && { upgrade: await upgradeOf(change.after, test.upgrade, signal) }),
    names: [about.name, cell.displayName],
    keep: { passed: options.keep === "always", failed: options.keep !== "never" && isLast },
    warm: checkout && { leader: checkout.leader },
    isAhead: attempt.turn.isAhead,
  };
}

/** Always returns an outcome. If the worker dies, the cell gets an error and its resources are removed here. */
async function runInWorker(attempt: Attempt, job: CellJob): Promise<CellOutcome> {
  const { run, turn, timeline, signal } = attempt;
  const { filter } = run;
  const { spec, plan } = job.change.after;
  const log = path.join(job.out, "cell.log");
  mkdirSync(job.out, { recursive: true });
  const onProgress = (news: Progress): void => {
    timeline.progress(news.phase, news.text);
    attempt.onProgress(news);
  };
  const worker = run.workers.start(job, log, onProgress, {
    onLearned: (learned) => filter.adopt(learned),
    frameworkSeen: run.frameworkSeen,
    turn: turn.given,
    onJudged: (judged) => {
      // The next test may start at once, and must not meet a daemon of this one.
      const finished = run.record.finishedClusters().filter((name) => !run.shared.isTaken(name));
      if (run.warm === undefined) endSparedProcesses([...finished, spec.name]);
      turn.end(judged);
    },
  });
  const end = await withSignalForwarding(worker, { signal, giveUp: run.options.giveUp });
  if ("answer" in end) return end.answer;
  // The worker did not get to filter its files.
  const warnings = warningsWith("unfiltered-file", hideInFolder(job.out, filter, job.test.junit));
  if (end.killed) endLeftoverProcesses(spec.name);
  if (end.killed) return { ...outcomeOf({ up: { kind: "ready" }, interrupted: true }, job.policy), warnings };
  const message = `the cell's process ended unexpectedly (${end.died})\nsee ${log}`;
  const up = { kind: "error" as const, message };
  const engineStop = await findEngineStop(plan);
  const outcome = outcomeOf({ up, engineStop, interrupted: false }, job.policy);
  const evidence = await keepEvidence({ plan, out: job.out, engineStop }, up, undefined, filter);
  timeline.progress("destroy", engineStop === undefined ? message : "");
  const left = await removeCluster(spec.name).catch((error: unknown) => [
    engineStop === undefined ? failureMessage(error) : leftOnStoppedEngine(spec.name),
  ]);
  return { ...outcome, evidence, left, warnings };
}

/**
 * Continues with a cell whose cluster started ahead, but was not tested. Whatever went wrong may be due to starting
 * early, so it is not judged: the cell starts again in its turn, unless it is skipped.
 */
async function startInTurn(attempt: Attempt, first: Ended): Promise<Ended> {
  const { turn, about, folder } = attempt;
  const { judged, left } = first.outcome;
  const decided = AbortSignal.any([turn.given, turn.skipped]);
  if (!decided.aborted) report(attempt, "turn", "");
  await aborted(decided);
  if (turn.skipped.aborted) {
    const skipped = { judged: turn.skipped.reason as Judged, evidence: undefined, interrupted: false };
    return { ...first, outcome: { ...first.outcome, ...skipped }, images: [] };
  }
  if (attempt.signal.aborted) return first;
  const why = `the cluster that started ahead of its turn was replaced: ${judged.reason.split("\n")[0] ?? ""}`;
  report(attempt, "create", why);
  // The engine may be back by now. Whatever still remains is reported with the new cluster, which has the same name.
  if (left.length > 0 && first.checkout === undefined) await removeCluster(about.name).catch(() => undefined);
  // The first cluster's logs and events would pass for evidence about the second.
  rmSync(folder, { recursive: true, force: true });
  const second = await startCell({ ...attempt, turn: { ...turn, isAhead: false } });
  const warnings: Warning[] = [{ id: "replaced-cluster", text: why }, ...second.outcome.warnings];
  return { ...second, outcome: { ...second.outcome, warnings } };
}

function report({ timeline, onProgress }: Attempt, phase: Phase, text: string): void {
  timeline.progress(phase, text);
  onProgress({ kind: "progress", phase, text });
}

function policyOf({ test, options }: PreparedRun): VerdictPolicy {
  return { ...test, strict: options.strict };
}

function ownershipOf({ run, cell, turn }: Attempt): Ownership {
  const testSeconds = run.test.timeout;
  const ownership = newOwnership(cell.cluster, {
    kind: "process",
    run: run.id,
    cell: cell.displayName,
    testSeconds,
  });
  if (!turn.isAhead || ownership.expires === undefined) return ownership;
  // The expiry is a label, which cannot be changed once the wait is over. The cells before this one may need all of
  // their attempts.
  const longestWait = (run.options.retries + 1) * (cell.cluster.readyTimeout + testSeconds);
  return { ...ownership, expires: later(new Date(ownership.expires), longestWait) };
}

/** Plans the cell's upgrade. The required images were already fetched with the cell's own. */
async function upgradeOf(
  { spec: cluster, plan }: PreparedCluster,
  upgrade: NonNullable<TestSpec["upgrade"]>,
  signal: AbortSignal,
): Promise<ClusterUpgrade> {
  const spec = upgradedCluster(cluster, upgrade);
  const platform = await targetPlatform(spec, signal);
  const images = await resolveImages(spec, { say: () => undefined, signal, platform, kept: plan.images });
  return { spec, to: upgrade.to, after: upgrade.after, images };
}
