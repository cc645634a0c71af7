import { mkdirSync, rmSync } from "node:fs";
import * as path from "node:path";
import { aborted } from "../../../engine/aborted";
import { errorMessage } from "../../../engine/error-message";
import { failureMessage } from "../../../engine/failure";
import { noteLine } from "../../../config/compatibility/review";
import type { CellSpec, ClusterSpec, RuleNote, TestSpec } from "../../../config/spec";
import { upgradedCluster } from "../../../config/test-upgrade";
import type { ClusterChange, Deployed } from "../../../plan/cluster-change";
import type { SecretFilter } from "../../../plan/hidden/filter";
import type { Ownership, PlanInputs } from "../../../plan/inputs";
import { LABEL } from "../../../plan/labels";
import type { Turn } from "../schedule";
import { hideInResult, sweepFolder } from "../sweep";
import type { Checkout, WarmClusters } from "../warm/warm-clusters";
import { clearForAttempt } from "./attempt-folders";
import { cellImages } from "./images";
import { outcomeOf, withCleanup } from "./judge";
import { keptFiles } from "./kept-files";
import { CellRecord, steadyClock } from "../results/timeline";
import { removeCluster } from "../../cluster/remove";
import { listenToEngine, type Listening } from "../../evidence/engine-events";
import { findEngineStop, leftOnStoppedEngine } from "../../evidence/engine-stop";
import { keepEvidence } from "../../evidence/keep";
import { mergeByTime } from "../../evidence/story";
import { after as later } from "../../inventory/expiry";
import { newOwnership } from "../../inventory/ownership";
import type { CellBasics } from "../results/cell-basics";
import type { CellResult } from "../../report/run-report";
import { type Warning, warningFields, warningsWith } from "../../report/warnings";
import { cellSecrets, generatedSecrets } from "../../system/secrets";
import { endLeftoverProcesses } from "../../system/leftover-processes";
import { planChange } from "../../cluster/change";
import { readRecord } from "../../inventory/cluster-record";
import { readDeployed } from "../../inventory/deployed";
import { targetPlatform } from "../../hosts/platform";
import { resolveImages } from "../../images/resolve";
import type {
  CellJob,
  CellOutcome,
  ClusterUpgrade,
  Judged,
  Keep,
  Phase,
  Progress,
  VerdictPolicy,
} from "../../worker/protocol";
import type { WorkerPool } from "../../worker/pool";
import { withSignalForwarding } from "../../worker/spawn";

/** The progress callback and abort signals for an attempt, and the run's workers. */
export interface AttemptOptions {
  readonly workers: WorkerPool;
  /** The run's filter, which takes over what each cell learns, and the key for its marks. */
  readonly filter: SecretFilter;
  readonly key: string;
  readonly onProgress: (progress: Progress) => void;
  readonly signal: AbortSignal;
  readonly giveUp: AbortSignal;
}

/** A cell that is ready to start. */
export interface AttemptedCell {
  readonly cell: CellSpec;
  readonly about: CellBasics;
  readonly images: PlanInputs["images"] | undefined;
  readonly run: string;
  readonly test: TestSpec;
  readonly testImage: string | undefined;
  readonly libmesos: CellJob["libmesos"];
  readonly recorder?: CellJob["recorder"];
  /** The folder for the cell's evidence. */
  readonly folder: string;
  /** Which attempt this is, counted from 1. */
  readonly attempt: number;
  readonly policy: VerdictPolicy;
  readonly keep: Keep;
  /** With `--reuse`, the warm clusters that provide the cell's cluster. */
  readonly warm?: WarmClusters | undefined;
  readonly turn: Turn;
  /** How many seconds the cell may have to wait if it starts ahead of its turn. */
  readonly longestWait: number;
}

/** Runs a cell once, in a worker process. Returns the timings, the verdict and the output files. */
export async function attemptCell(attempted: AttemptedCell, options: AttemptOptions): Promise<CellResult> {
  const { cell, about, folder } = attempted;
  const record = new CellRecord(steadyClock);
  const restoreEarlier = clearForAttempt(folder, attempted.attempt);
  const first = await startCell(attempted, record, options);
  const isUnused = attempted.turn.isAhead && !record.has("test");
  const { outcome, checkout, images } = isUnused
    ? await startInTurn(first, attempted, record, options)
    : first;
  restoreEarlier();
  const { verdict, reason, exitCode, ...marks } = withCleanup(outcome.judged, outcome);
  const { evidence, builds } = outcome;
  const { test, upgrade, drill } = outcome.facts;
  const { project, ...basics } = about;
  const times = record.end();
  const files = keptFiles(folder, verdict, options.filter);
  // Keep the schema's field order, so that reading and rewriting a report does not change it.
  const result: CellResult = {
    ...basics,
    images,
    ...(builds.length === 0 ? {} : { builds }),
    ...(project === undefined ? {} : { project }),
    verdict,
    reason,
    exitCode,
    cause: verdict === "interrupted" ? null : (evidence?.cause ?? null),
    kept: outcome.kept,
    ...(checkout === undefined
      ? {}
      : { cluster: checkout.change.after.spec.name, reused: checkout.leader !== undefined }),
    attempts: [],
    ...times,
    events: mergeByTime(times.events, [
      ...(evidence?.story ?? []),
      ...(upgrade?.steps ?? []),
      ...(drill?.steps ?? []),
    ]),
    testTail: files.testTail,
    tests: test?.tests ?? null,
    ...(test === undefined || test.unread.length === 0 ? {} : { unreadJunit: test.unread }),
    ...(drill?.result === undefined ? {} : { drill: drill.result }),
    logs: files.logs,
    evidence: files.evidence,
    ...warningFields([
      ...cell.warnings.map(ruleWarning),
      ...(test?.warnings ?? []),
      ...outcome.warnings,
      ...warningsWith("incomplete-evidence", evidence?.warnings),
    ]),
    ...(test?.contact === undefined ? {} : { contact: test.contact }),
    ...(test === undefined || test.reach.gap !== undefined ? {} : { reached: test.reach.seen }),
    ...marks,
  };
  return hideInResult(result, options.filter);
}

function ruleWarning(note: RuleNote): Warning {
  return { id: note.allowed ? "allowed-rule" : "rule", text: noteLine(note) };
}

/** An attempt's outcome, and what was prepared for it before it ended. */
interface Started {
  readonly outcome: CellOutcome;
  readonly checkout: Checkout | undefined;
  readonly images: CellResult["images"];
}

/**
 * Continues with a cell whose cluster started ahead, but was not tested. Whatever went wrong may be due to starting
 * early, so it is not judged: the cell starts again in its turn, unless it is skipped.
 */
async function startInTurn(
  first: Started,
  attempted: AttemptedCell,
  record: CellRecord,
  options: AttemptOptions,
): Promise<Started> {
  const { turn, about, folder } = attempted;
  const { judged, left } = first.outcome;
  const report = reporter(record, options);
  const decided = AbortSignal.any([turn.given, turn.skipped]);
  if (!decided.aborted) report("turn", "");
  await aborted(decided);
  if (turn.skipped.aborted) {
    const skipped = { judged: turn.skipped.reason as Judged, evidence: undefined, interrupted: false };
    return { ...first, outcome: { ...first.outcome, ...skipped }, images: [] };
  }
  if (options.signal.aborted) return first;
  const why = `the cluster that started ahead of its turn was replaced: ${judged.reason.split("\n")[0] ?? ""}`;
  report("create", why);
  // The engine may be back by now. Whatever still remains is reported with the new cluster, which has the same name.
  if (left.length > 0 && first.checkout === undefined) await removeCluster(about.name).catch(() => undefined);
  // The first cluster's logs and events would pass for evidence about the second.
  rmSync(folder, { recursive: true, force: true });
  const second = await startCell({ ...attempted, turn: { ...turn, isAhead: false } }, record, options);
  const warnings: Warning[] = [{ id: "replaced-cluster", text: why }, ...second.outcome.warnings];
  return { ...second, outcome: { ...second.outcome, warnings } };
}

function reporter(record: CellRecord, options: AttemptOptions): (phase: Phase, text: string) => void {
  return (phase, text) => {
    record.progress(phase, text);
    options.onProgress({ kind: "progress", phase, text });
  };
}

/** Plans the cell's cluster, or checks out a warm one, and has a worker run the cell. */
async function startCell(
  attempted: AttemptedCell,
  record: CellRecord,
  options: AttemptOptions,
): Promise<Started> {
  const { cell, about, images, test, testImage, libmesos, recorder, folder, policy, keep } = attempted;
  if (images === undefined) throw new Error(`${about.displayName} is to start without images`);
  const { isAhead } = attempted.turn;
  const ownership = ownershipOf(attempted);
  let checkout: Checkout | undefined;
  let engine: Listening | undefined;
  let found: CellResult["images"] = [];
  let outcome: CellOutcome;
  try {
    const names = [about.name, about.displayName];
    options.filter.declare(cellSecrets(cell.cluster, test)).publish(names);
    // Plan the cluster just before the cell starts, so that its subnet and ports are not reserved for the whole run.
    const say = (text: string): void => {
      options.onProgress({ kind: "progress", phase: "create", text });
    };
    const planAs = (name: string, ownership: Ownership, deployed?: Deployed): Promise<ClusterChange> =>
      planChange({ ...cell.cluster, name }, { deployed, ownership, images, say, signal: options.signal });
    checkout = await attempted.warm?.checkOut(cell, planAs, {
      signal: options.signal,
      onProgress: reporter(record, options),
    });
    // A cell's name is unique to its run, so any existing cluster of that name is from an earlier attempt.
    const deployed = readRecord(about.name) === undefined ? undefined : await readDeployed(about.name);
    const change = checkout?.change ?? (await planAs(about.name, ownership, deployed));
    const { spec } = change.after;
    options.filter.declare(generatedSecrets(spec));
    // Start a separate Docker event listener for a warm cluster. The run's listener would miss its events,
    // because a warm cluster is labelled with a different run id.
    if (checkout !== undefined)
      engine = listenToEngine(`${LABEL.cluster}=${spec.name}`, path.dirname(folder), path.basename(folder));
    const warm = checkout === undefined ? undefined : { leader: checkout.leader };
    found = cellImages(change.after);
    const upgrade =
      test.upgrade === undefined ? {} : { upgrade: await upgradeOf(spec, test.upgrade, options) };
    const job = { change, test, testImage, libmesos, recorder, policy, keep, warm, ...upgrade };
    outcome = await workerOutcome(
      { kind: "cell", ...job, out: folder, drill: cell.drill, key: options.key, names, isAhead },
      attempted.turn,
      record,
      options,
    );
  } catch (error) {
    const message = `the cell could not be started (${errorMessage(error)})`;
    outcome = outcomeOf(
      { up: { kind: "precondition", message }, interrupted: options.signal.aborted },
      policy,
    );
  } finally {
    engine?.stop();
  }
  checkout?.end(outcome);
  return { outcome, checkout, images: found };
}

function ownershipOf({ cell, run, test, turn, longestWait }: AttemptedCell): Ownership {
  const temporary = { kind: "process", run, cell: cell.displayName, testSeconds: test.timeout } as const;
  const ownership = newOwnership(cell.cluster, temporary);
  // The expiry is a label, which cannot be changed once the wait is over.
  return turn.isAhead && ownership.expires !== undefined
    ? { ...ownership, expires: later(new Date(ownership.expires), longestWait) }
    : ownership;
}

/** Plans the cell's upgrade. The required images were already fetched with the cell's own. */
async function upgradeOf(
  cluster: ClusterSpec,
  { to, after }: NonNullable<TestSpec["upgrade"]>,
  { signal }: AttemptOptions,
): Promise<ClusterUpgrade> {
  const spec = upgradedCluster(cluster, to);
  const platform = await targetPlatform(spec, signal);
  return { spec, after, images: await resolveImages(spec, { say: () => undefined, signal, platform }) };
}

/**
 * Runs the cell's worker, and always returns an outcome. If the worker dies, the cell gets an error and its
 * resources are removed here.
 */
async function workerOutcome(
  job: CellJob,
  turn: Turn,
  record: CellRecord,
  options: AttemptOptions,
): Promise<CellOutcome> {
  const { spec, plan } = job.change.after;
  const log = path.join(job.out, "cell.log");
  mkdirSync(job.out, { recursive: true });
  const { filter } = options;
  const onProgress = (news: Progress): void => {
    const { text, output } = news;
    const progress = {
      ...news,
      text: filter.text(text),
      ...(output && { output: { ...output, lines: output.lines.map((line) => filter.text(line)) } }),
    };
    record.progress(progress.phase, progress.text);
    options.onProgress(progress);
  };
  const worker = options.workers.start(job, log, onProgress, {
    onLearned: (learned) => filter.adopt(learned),
    turn: turn.given,
    onJudged: turn.end,
  });
  const end = await withSignalForwarding(worker, options);
  if ("answer" in end) return end.answer;
  // The worker did not get to filter its files.
  const warnings = warningsWith("unfiltered-file", sweepFolder(job.out, filter, job.test.junit));
  if (end.killed) endLeftoverProcesses(spec.name);
  if (end.killed) return { ...outcomeOf({ up: { kind: "ready" }, interrupted: true }, job.policy), warnings };
  const message = `the cell's process ended unexpectedly (${end.died})\nsee ${log}`;
  const up = { kind: "error" as const, message };
  const engineStop = await findEngineStop(plan);
  const outcome = outcomeOf({ up, engineStop, interrupted: false }, job.policy);
  const evidence = await keepEvidence({ plan, out: job.out, engineStop }, up, undefined, filter);
  record.progress("destroy", engineStop === undefined ? message : "");
  const left = await removeCluster(spec.name).catch((error: unknown) => [
    engineStop === undefined ? failureMessage(error) : leftOnStoppedEngine(spec.name),
  ]);
  return { ...outcome, evidence, left, warnings };
}
