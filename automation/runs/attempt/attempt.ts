// The runner's side of one attempt at a cell: it plans the cluster, and gives the job to a worker.
// ../cell/run.ts continues there.
import { existsSync, mkdirSync, renameSync, rmSync } from "node:fs";
import * as path from "node:path";
import { aborted } from "../../../core/base/wait";
import { errorMessage } from "../../../core/base/errors";
import type { PreparedCluster } from "../../../core/model/cluster-change";
import { LABEL } from "../../../core/model/labels";
import { listenToEngine } from "../../observation/evidence/engine-events";
import type { CellResult } from "../../report/run-report";
import type { Warning } from "../../report/warnings";
import { cellSecrets, generatedSecrets } from "../../../core/system/secrets";
import type { CellOutcome, JudgedAttempt, Progress } from "../../worker/protocol";
import { withSignalForwarding } from "../../worker/spawn";
import { outcomeOf } from "../cell/judge";
import { endFinishedDaemons } from "../prepare/finished-daemons";
import { redactResult } from "../results/redact-results";
import { CellTimeline, steadyClock } from "../results/timeline";
import type { QueuedMatrixCell } from "../scheduling/queued-cells";
import type { LostAttempt, Turn } from "../scheduling/schedule";
import { followAttempt } from "./attempt-progress";
import { clusterFields, type Ended, resultOf } from "./attempt-result";
import { planOrCheckOut, type AttemptCluster } from "./cluster";
import { type Attempt, reportProgress, type RunOnEngine } from "./context";
import { jobOf, policyOf } from "./job";
import { removeInWorker } from "./removal";
import { cellSetup } from "./setup";
import { Lease } from "./lease";
import { ifCounts, settleLease } from "./setback";
import { StallWatch } from "./stall";
import { endLeftoverProcesses } from "../../../core/system/leftover-processes";
import { isPass, type Judged } from "../../report/judged-cell";
import { leftOnStoppedEngine } from "../machines/engine-stop";

/** Runs a cell once, in a worker process. Returns the timings, the verdict and the output files. */
export async function attemptCell(
  run: RunOnEngine,
  queued: QueuedMatrixCell,
  number: number,
  turn: Turn,
): Promise<CellResult | LostAttempt> {
  if (number > 1) run.emit({ kind: "retry", cell: queued.displayName, attempt: number });
  const folder = path.join(run.record.out, queued.about.name);
  const timeline = new CellTimeline(steadyClock);
  const lease = new Lease(run.remote ?? run.hosts, queued, run.options.signal);
  using followed = followAttempt(run, queued, turn, lease);
  const { signal, onProgress } = followed;
  const attempt = {
    ...queued,
    cell: withEngineWarnings(run, queued),
    run,
    number,
    turn,
    lease,
    folder,
    timeline,
    signal,
    onProgress,
  };
  const restoreEarlierAttempts = clearForAttempt(folder, number);
  const first = await planAndRun(attempt);
  const isUnused = turn.isAhead && !timeline.has("test");
  const ended = isUnused && "outcome" in first ? await runAgainInTurn(attempt, first) : first;
  // Its logs would pass for evidence about the cell's next cluster.
  if ("lostMachine" in ended) rmSync(folder, { recursive: true, force: true });
  restoreEarlierAttempts();
  if ("lostMachine" in ended) return ended;
  if (queued.cell.isBaseline === true)
    run.baselineFacts.set(queued.about.name, ended.outcome.facts.drill?.baseline);
  return redactResult(resultOf(attempt, ended), run.filter);
}

/** Some rules depend on the engine, which is chosen only now if the run has several. */
function withEngineWarnings(
  { machine, cells }: RunOnEngine,
  { cell, source }: QueuedMatrixCell,
): Attempt["cell"] {
  const reviewed = machine && cells.find(({ index }) => index === source)?.cell;
  return reviewed === undefined ? cell : { ...cell, warnings: reviewed.warnings };
}

/** Plans the cell's cluster, has a worker run the cell, and checks that no machine is the cause of its verdict. */
async function planAndRun(attempt: Attempt): Promise<Ended | LostAttempt> {
  const { run, cell, about, lease } = attempt;
  const images = run.images.images.get(attempt.source);
  if (typeof images !== "object") throw new Error(`${about.displayName} is to start without images`);
  lease.take(run.machine === undefined ? [] : [run.machine]);
  let cluster: AttemptCluster;
  try {
    run.filter.declare(cellSecrets(cell.cluster, run.test)).publish([about.name, about.displayName]);
    cluster = await planOrCheckOut(attempt, images);
  } catch (error) {
    const outcome = await settleLease(attempt, notStarted(attempt, error), undefined);
    return "lostMachine" in outcome ? outcome : { outcome, checkout: undefined, images: [] };
  }
  const { change, checkout } = cluster;
  await using _stay = cluster.stay;
  // Start a separate Docker event listener for a warm cluster. The run's listener would miss its events,
  // because a warm cluster is labelled with a different run id.
  const label = `${LABEL.cluster}=${change.after.spec.name}`;
  const engine = run.warm && listenToEngine(label, run.record.out, () => about.name);
  const ofWorker = await runInWorker(attempt, cluster).catch((error: unknown) => notStarted(attempt, error));
  engine?.stop();
  checkout?.end(ofWorker);
  const outcome = await settleLease(attempt, ofWorker, change.after);
  if ("lostMachine" in outcome) return outcome;
  const setup = cellSetup(change.after, run.test);
  return { outcome, checkout, images: cellImages(change.after), setup, hosts: lease.name };
}

/** Sends the job to a worker, and passes the worker's news on to the run. */
async function runInWorker(attempt: Attempt, cluster: AttemptCluster): Promise<CellOutcome> {
  const { run, turn, timeline, signal, displayName, lease } = attempt;
  const { spec, plan } = cluster.change.after;
  run.filter.declare(generatedSecrets(spec));
  const job = await jobOf(attempt, cluster);
  const log = path.join(job.out, "cell.log");
  mkdirSync(job.out, { recursive: true });
  const { lost } = lease;
  lost.throwIfAborted();
  await using stall = new StallWatch(attempt, plan);
  const onProgress = (news: Progress): void => {
    stall.onProgress(news.phase);
    timeline.progress(news.phase, news.text);
    attempt.onProgress(news);
  };
  let announced: Judged | undefined;
  let beforeRemoval: JudgedAttempt | undefined;
  const worker = run.workers.start(job, log, onProgress, {
    onLearned: (learned) => run.filter.adopt(learned),
    frameworkSeen: run.frameworkSeen,
    turn: turn.given,
    onJudged: (verdict) => {
      announced = verdict;
      const about = {
        displayName,
        seconds: timeline.soFar().seconds,
        ...clusterFields(run, { checkout: cluster.checkout, hosts: lease.name }),
      };
      ifCounts(lease, verdict, () => turn.announce(redactResult({ ...verdict, ...about }, run.filter)));
    },
    onTurnEnd: (ended) => {
      beforeRemoval = ended;
      // End this test's daemons, such as Gradle's, now, because the next test may start at once.
      if (run.warm === undefined) endFinishedDaemons(run, spec.name);
      ifCounts(lease, ended.judged, () => turn.end(ended.judged));
    },
  });
  const giveUp = AbortSignal.any([run.options.giveUp, lost, stall.hung]);
  const end = await withSignalForwarding(worker, { signal, giveUp });
  if ("answer" in end) return end.answer;
  if (stall.hung.aborted) {
    endLeftoverProcesses(plan.cluster);
    const engineStop = { kind: "stopped" } as const;
    const facts = {
      up: { kind: "error", message: end.died },
      engineStop,
      interrupted: signal.aborted,
    } as const;
    const left = [leftOnStoppedEngine(plan.cluster)];
    return { ...(beforeRemoval ?? outcomeOf(facts, job.policy)), kept: false, left, engineStop };
  }
  if (lost.aborted && beforeRemoval !== undefined) return { ...beforeRemoval, kept: false, left: [] };
  // A verdict stands if only its logs were lost. Running the cell again could hide a failure.
  if (lost.aborted && announced !== undefined) {
    const reason = isPass(announced)
      ? announced.reason
      : `${announced.reason}\nits logs were lost with its machine`;
    return { ...notStarted(attempt, lost.reason), judged: { ...announced, reason } };
  }
  const { finishForWorker } = await import("./dead-worker.js");
  return await finishForWorker(attempt, job, { ...end, log, beforeRemoval });
}

function notStarted({ run, signal }: Attempt, error: unknown): CellOutcome {
  const message = `the cell could not be started (${errorMessage(error)})`;
  return outcomeOf({ up: { kind: "precondition", message }, interrupted: signal.aborted }, policyOf(run));
}

/**
 * Continues with a cell whose cluster started ahead, but was not tested. Whatever went wrong may be due to starting
 * early, so it is not judged: the cell starts again in its turn, unless it is skipped.
 */
async function runAgainInTurn(attempt: Attempt, first: Ended): Promise<Ended | LostAttempt> {
  const { turn, about, folder } = attempt;
  const { judged, left } = first.outcome;
  const decided = AbortSignal.any([turn.given, turn.skipped]);
  if (!decided.aborted) reportProgress(attempt, "turn", "");
  await aborted(decided);
  if (turn.skipped.aborted) {
    const skipped = { judged: turn.skipped.reason as Judged, evidence: undefined, interrupted: false };
    return { ...first, outcome: { ...first.outcome, ...skipped }, images: [] };
  }
  if (attempt.signal.aborted) return first;
  const why = `the cluster that started ahead of its turn was replaced: ${judged.reason.split("\n")[0] ?? ""}`;
  reportProgress(attempt, "create", why);
  // Retry a failed removal. Whatever still remains is reported with the new cluster, which has the same name.
  if (left.length > 0 && first.checkout === undefined) await removeInWorker(attempt.run, about.name);
  // The first cluster's logs and events would pass for evidence about the second.
  rmSync(folder, { recursive: true, force: true });
  const second = await planAndRun({ ...attempt, turn: { ...turn, isAhead: false } });
  if ("lostMachine" in second) return second;
  const warnings: Warning[] = [{ id: "replaced-cluster", text: why }, ...second.outcome.warnings];
  return { ...second, outcome: { ...second.outcome, warnings } };
}

/** Lists a cell's images, and marks those that contain the simulator instead of Mesos. */
function cellImages({ spec, plan }: PreparedCluster): CellResult["images"] {
  const parts: Readonly<
    Record<string, { readonly image: { readonly kind: string }; readonly version: string } | undefined>
  > = {
    marathon: spec.marathon,
    masters: spec.masters,
    ...Object.fromEntries(spec.agents.map((group, g) => [`agents[${g}]`, group])),
  };
  return Object.entries(plan.images).map(([role, { reference, id, sameCommitAs }]) => ({
    role,
    reference,
    id,
    simulated: parts[role]?.image.kind === "simulator",
    ...(sameCommitAs === undefined
      ? {}
      : { sameCommit: { version: parts[role]?.version ?? "", as: sameCommitAs } }),
  }));
}

/**
 * Gives an attempt the cell's folder to itself, by moving the files of earlier attempts next to it. Otherwise, a
 * pattern such as `test.junit` would find them again. Whole folders are renamed, because we cannot move individual
 * files that a test's container created as root.
 * @param attempt counts from 1
 * @returns a function to call after the attempt, which moves the earlier ones into subfolders named `attempt-N`
 */
function clearForAttempt(folder: string, attempt: number): () => void {
  const earlier = Array.from({ length: attempt - 1 }, (_, i) => ({
    inside: path.join(folder, `attempt-${i + 1}`),
    aside: `${folder}.attempt-${i + 1}`,
  }));
  for (const { inside, aside } of earlier.slice(0, -1)) move(inside, aside);
  for (const { aside } of earlier.slice(-1)) move(folder, aside);
  return () => {
    if (earlier.length > 0) mkdirSync(folder, { recursive: true });
    for (const { inside, aside } of earlier) move(aside, inside);
  };
}

/** If the test has created a folder of the same name, the attempt's files stay next to the cell's folder. */
function move(from: string, to: string): void {
  if (existsSync(from) && !existsSync(to)) renameSync(from, to);
}
