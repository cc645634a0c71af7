import { errorMessage } from "../../engine/error-message";
import { keyedFilter, newKey } from "../../engine/redact";
import { LABEL } from "../../plan/labels";
import { addAbortListener } from "node:events";
import * as path from "node:path";
import { ConfigError } from "../../config/problems/problem";
import type { CellSpec, ClusterSpec, MatrixSpec, TestSpec } from "../../config/spec";
import type { PlanInputs } from "../../plan/inputs";
import { requireOpenssl } from "../cluster/authority";
import { reviewCellsForLocalEngine } from "../cluster/engine-review";
import { steadyClock } from "./results/timeline";
import { fingerprint, type CellBasics } from "./results/cell-basics";
import { subnetCapacity } from "../cluster/subnet";
import { listenToEngine } from "../evidence/engine-events";
import { inspectCertificates } from "../system/certificates";
import { endSparedProcesses } from "../system/leftover-processes";
import { LockedError, takeLock, type Lock } from "../system/lock-file";
import { cellName, newRunId } from "../system/names";
import { cellNotes } from "../../plan/notes";
import { isPrecondition, PreconditionError } from "../../engine/precondition";
import { judgeMissing, judgeRefused } from "./results/verdicts";
import { RunRecord } from "./results/run-record";
import type { CellResult, RunReport } from "../report/run-report";
import { attemptCell } from "./cell/attempt";
import { runCells, testSlots, type Attempt, type QueuedCell } from "./schedule";
import { longestFirst, soonestReady, type Timings } from "./order";
import { hostsProgram, makePools, onPool, removePools, type Pool } from "./machines";
import { prepareCells, type Preparation, type Prepared } from "./preparation";
import { cellMemory, containerMemory, machineCapacity, runCapacity } from "./capacity";
import { chooseCells, type ChosenCell, type Selection } from "./selection";
import { defaultIdleTimeout } from "./warm/policy";
import { WarmClusters } from "./warm/warm-clusters";
import { projectCommit } from "./project-commit";
import { sweepRun } from "./sweep";
import { buildTest } from "./test-build";
import { setPulumiEnvironment } from "../pulumi/environment";
import { installPlugins } from "../pulumi/plugins";
import { defaultOut } from "../system/paths";
import type { RunEvent } from "./events";
import { WorkerPool } from "../worker/pool";
import type { Keep, Progress } from "../worker/protocol";

export interface RunOptions {
  /** The command that repeats the run with a retry. Reports show it beside a lead. */
  readonly confirm?: string | undefined;
  /** Which cells to run. Defaults to all. */
  readonly select?: Selection;
  /**
   * How many cells run at once. The default, `auto`, runs one per CPU. Fewer cells run if there is not enough free
   * memory.
   */
  readonly concurrency?: number | "auto";
  /**
   * The cells' durations in earlier runs, used to start the slowest cells first. By default, cells run in file
   * order.
   */
  readonly timings?: Timings;
  /** The display names of cells that start before all others. */
  readonly first?: ReadonlySet<string>;
  /** How many times a cell that did not pass is retried, on a new cluster. Defaults to 0. */
  readonly retries?: number;
  /** Which clusters to keep after their cells finish. Defaults to `never`. */
  readonly keep?: "never" | "on-failure" | "always";
  /**
   * Whether to reset each cell's cluster and keep it for the next run of that cell. Only for local clusters.
   */
  readonly reuse?: boolean;
  /** How many seconds an unused cluster is kept if `reuse` is set. Defaults to 30 minutes. */
  readonly idleTimeout?: number | undefined;
  /** Whether to stop starting new cells after a cell does not pass. Running cells still finish. */
  readonly failFast?: boolean;
  /**
   * Whether the run fails if a cell is flaky, untested or unverified, passes despite failed test cases, or is
   * refused by a compatibility rule.
   */
  readonly strict?: boolean;
  /**
   * Earlier results of the same test, for a run that repeats only some cells. If one of them had a framework, a
   * cell that passes without one is marked as untested. Defaults to the cells of `select.failedIn`.
   */
  readonly earlier?: readonly CellResult[];
  /** Whether to check registries again for images that the engine already has. */
  readonly refreshImages?: boolean;
  /** The output folder, which gets one subfolder per run. Defaults to `.mesos-matrix/runs`. */
  readonly out?: string;
  /** The module whose `makeHosts` creates the machines for `target: gcp`. Only tests override it. */
  readonly hostsProgram?: string;
  readonly onEvent?: (event: RunEvent) => void;
  /** Called when `test.build` has succeeded. The run waits for it before reading the files that the matrix names. */
  readonly onBuilt?: () => Promise<void>;
  /** When this signal aborts, the run stops starting cells, cleans up and reports. */
  readonly signal?: AbortSignal;
  /**
   * When this signal aborts, the run stops the running tests and skips the cells that have not started.
   * Clusters that are being created are allowed to finish starting.
   */
  readonly superseded?: AbortSignal;
  /** When this signal aborts, the run stops immediately, without cleaning up. */
  readonly giveUp?: AbortSignal;
}

/**
 * Runs the cells of a matrix, each in its own stack. A worker process runs one cell at a time. Reports are always
 * written to `<out>/<run>/`, even if the run fails or is interrupted.
 * @throws ConfigError if no cell is selected, or a file is missing or invalid after `test.build`
 * @throws PreconditionError if a prerequisite is missing; this is checked before any cluster is created
 */
export async function runMatrix(matrix: MatrixSpec, options: RunOptions = {}): Promise<RunReport> {
  setPulumiEnvironment();
  const chosen = chooseCells(matrix, options.select ?? {});
  const run = newRunId();
  const folder = path.resolve(options.out ?? defaultOut);
  const lock = lockFolder(folder, `run ${run} of ${matrix.name}`);
  try {
    return await runChosen(matrix, options, { ...chosen, run, out: path.join(folder, run) });
  } finally {
    lock?.release();
  }
}

async function runChosen(
  matrix: MatrixSpec,
  options: RunOptions,
  about: ReturnType<typeof chooseCells> & { readonly run: string; readonly out: string },
): Promise<RunReport> {
  const {
    retries = 0,
    failFast = false,
    strict = false,
    keep = "never",
    timings,
    onEvent = () => undefined,
  } = options;
  const { signal = never(), giveUp = never(), superseded = never(), first } = options;
  const { total, run, out } = about;
  // Look at the project before `test.build` can change it.
  const origin = { run, project: await projectCommit(process.cwd()) };
  const abouts = about.cells.map(({ cell, index }) => basicsOf(cell, index, matrix, origin));
  const { earlier = options.select?.failedIn?.cells ?? [] } = options;
  const record = new RunRecord(
    {
      run,
      matrix: matrix.name,
      out,
      cells: abouts,
      total,
      strict,
      untested: matrix.test.untested,
      earlier,
      confirm: options.confirm,
    },
    steadyClock,
  );
  const key = newKey();
  const filter = keyedFilter(key, matrix.test.show);
  const say = (text: string): void => onEvent({ kind: "images", text });
  let subnets = Infinity;
  let warm: WarmClusters | undefined;
  const clustersOf = (cells: readonly ChosenCell[]): ClusterSpec[] =>
    cells.flatMap(({ cell }) => (cell.refused.length === 0 ? [cell.cluster] : []));
  const prepare = async (): Promise<readonly [Preparation, readonly ReadyCell[], TestSpec]> => {
    for (const text of matrix.notes ?? []) onEvent({ kind: "note", text });
    const how = { say, signal, refresh: options.refreshImages === true };
    await requireOpenssl(clustersOf(about.cells));
    await buildTest(matrix.test, out, { ...how, filter });
    if (matrix.test.build !== undefined) await options.onBuilt?.();
    const { test, chosen } = afterBuild(matrix, about.cells, origin);
    const here = await reviewCellsForLocalEngine(chosen);
    for (const text of cellNotes(here.map(({ cell }) => cell))) onEvent({ kind: "note", text });
    for (const text of inspectCertificates(clustersOf(here)).warnings) onEvent({ kind: "note", text });
    // Take the target from the first cell that will run, because all cells have the same target.
    const target = here.find(({ cell }) => cell.refused.length === 0)?.cell.cluster.target;
    if (options.reuse === true && target?.kind === "local") {
      const { idleTimeout = defaultIdleTimeout } = options;
      const freeMemory = machineCapacity("auto").memory;
      const onNote = (text: string): void => onEvent({ kind: "note", text });
      warm = await WarmClusters.open({ matrix: matrix.name, test, idleTimeout, freeMemory, onNote });
    } else if (options.reuse === true && target !== undefined)
      onEvent({
        kind: "note",
        text: "only clusters on this machine can be reused; every cell gets a new one",
      });
    subnets = await subnetCapacity(target, warm?.idleSubnets());
    const preparation = await prepareCells({ run, test, cells: here }, how);
    // Another program for the machines does not need Google's plugins.
    if (target !== undefined)
      await installPlugins(options.hostsProgram === undefined ? [target.kind] : [], how);
    return [preparation, here, test];
  };
  const [prepared, cells, test] = await prepare().catch((error: unknown) => {
    const reason = errorMessage(error);
    record.abandon(
      `not started: ${reason}`,
      isPrecondition(error) ? 3 : error instanceof ConfigError ? 2 : 1,
    );
    throw error;
  });
  record.imagesReady();
  const decided = cells.map(({ cell, about: one }) =>
    turnOf(cell, one, prepared.images.get(one.index), strict),
  );
  const program = options.hostsProgram ?? hostsProgram;
  const common = { matrix: matrix.name, run, program, say, signal, giveUp };
  const pools = await makePools(
    decided.flatMap((turn) => (turn.decided === undefined ? [turn.cell] : [])),
    common,
  );
  const startable = decided.find((turn) => turn.decided === undefined)?.cell.cluster.target;
  const machine = await runCapacity(options.concurrency ?? "auto", startable);
  const memory = warm?.memory ?? machine.memory;
  const room = {
    ...machine,
    memory,
    slots: Math.min(machine.slots, subnets, testSlots(matrix.test)),
    jobs: subnets,
  };
  if (testSlots(matrix.test) < Math.min(machine.slots, cells.length))
    onEvent({ kind: "note", text: "the cells take turns, because test.parallel is false" });
  if (subnets < Math.min(machine.slots, cells.length))
    onEvent({ kind: "note", text: `target.subnet has room for only ${subnets} of the cells at a time` });
  onEvent({ kind: "started", run, total: cells.length, slots: room.slots });
  const turns = longestFirst(
    // Do not assign machines after an interruption. No cell will start, so missing machines are not an error.
    signal.aborted ? decided : decided.map((turn) => assignToPool(turn, pools)),
    timings ?? new Map<string, number>(),
    first,
  );
  const workers = new WorkerPool();
  let unstarted = turns.filter((turn) => turn.decided === undefined).length;
  // Whether a cell starts while the last one's worker is still removing its cluster.
  const overlaps =
    startable?.kind === "local" && warm === undefined && retries === 0 && !failFast && keep !== "always";
  const attempt: Attempt<QueuedMatrixCell> = async ({ cell, about, images }, n, onCleanup) => {
    if (n > 1) onEvent({ kind: "retry", cell: about.displayName, attempt: n });
    else unstarted--;
    const testStop = new AbortController();
    let onSuperseded: Disposable | undefined;
    const onProgress = (news: Progress): void => {
      if (news.phase === "test" && onSuperseded === undefined) {
        onSuperseded = addAbortListener(superseded, () => testStop.abort());
        if (overlaps && !signal.aborted) workers.addSpare(unstarted, room.slots);
      }
      if (news.warning === true) onEvent({ kind: "note", text: `${about.displayName}: ${news.text}` });
      else onEvent({ ...news, kind: "phase", cell: about.displayName });
      // If the cluster is local, let the next cell start during the cleanup. Do not do this on remote hosts,
      // because we cannot tell whether they have enough memory for another cluster.
      if (news.phase === "destroy" && cell.cluster.target.kind === "local") onCleanup();
    };
    return attemptCell(
      {
        cell,
        about,
        images,
        run,
        test,
        testImage: prepared.testImage,
        libmesos: prepared.libmesos.get(about.index),
        recorder: prepared.recorder,
        folder: path.join(out, about.name),
        attempt: n,
        policy: { ...test, strict },
        keep: keepForAttempt(keep, n > retries),
        warm,
      },
      { signal: AbortSignal.any([signal, testStop.signal]), giveUp, onProgress, workers, filter, key },
    ).finally(() => onSuperseded?.[Symbol.dispose]());
  };
  const engine = listenToEngine(`${LABEL.run}=${run}`, out);
  let kept = false;
  const finished: string[] = [];
  const results: CellResult[] = [];
  const onResult = (result: CellResult): void => {
    kept ||= result.kept;
    results.push(result);
    if (!result.kept) finished.push(result.cluster ?? result.name);
    if (result.started !== null) endSparedProcesses(finished);
    const { judged, untested } = record.add(result);
    onEvent({ kind: "finished", result: judged });
    for (const { displayName } of untested)
      onEvent({
        kind: "note",
        text: `${displayName} may not have been tested: no framework contacted Mesos`,
      });
  };
  const choose = (waiting: readonly QueuedMatrixCell[]): number =>
    warm === undefined ? 0 : soonestReady(waiting, warm.waits(), first);
  try {
    await runCells(turns, { room, retries, failFast, strict, signal, superseded }, attempt, onResult, choose);
  } finally {
    engine.stop();
    warm?.close();
    for (const changed of sweepRun(out, results, filter, test.junit)) record.add(changed);
    await workers.close();
    const note = (text: string): void => onEvent({ kind: "note", text });
    record.leave(await removePools(pools, kept, { say: note, giveUp }));
  }
  return record.end();
}

/** Locks the output folder, so that no other run changes the earlier results while this run uses them. */
function lockFolder(folder: string, work: string): Lock | undefined {
  try {
    return takeLock(path.join(folder, ".lock"), work);
  } catch (error) {
    // Ignore other errors, such as an unwritable folder. They surface when the first report is written.
    if (!(error instanceof LockedError)) return undefined;
    throw new PreconditionError(
      `another run is using ${folder}: ${error.message}\nwait until it finishes, or give this run a folder of its own with --out`,
      { cause: error },
    );
  }
}

/**
 * Decides whether to keep a cluster after an attempt. The cluster is never kept if a retry follows, because the
 * retry needs the same resources.
 */
function keepForAttempt(keep: NonNullable<RunOptions["keep"]>, lastAttempt: boolean): Keep {
  return { passed: keep === "always", failed: keep !== "never" && lastAttempt };
}

/** A signal that is never aborted. */
function never(): AbortSignal {
  return new AbortController().signal;
}

/** The id of a run, and the commit of the project that it tests. */
interface Origin {
  readonly run: string;
  readonly project: CellResult["project"];
}

interface ReadyCell extends ChosenCell {
  readonly about: CellBasics;
}

/** Reads the files of the test and the chosen cells again, because the build may have created or changed them. */
function afterBuild(
  matrix: MatrixSpec,
  cells: readonly ChosenCell[],
  origin: Origin,
): { readonly test: TestSpec; readonly chosen: readonly ReadyCell[] } {
  const before = { ...matrix, cells: cells.map(({ cell }) => cell) };
  const built = matrix.afterBuild?.(before) ?? before;
  const chosen = cells.map(({ cell: unbuilt, index }, i) => {
    const cell = built.cells[i] ?? unbuilt;
    return { cell, index, about: basicsOf(cell, index, built, origin) };
  });
  return { test: built.test, chosen };
}

function basicsOf(cell: CellSpec, index: number, matrix: MatrixSpec, { run, project }: Origin): CellBasics {
  const { displayName, coordinates, cluster } = cell;
  return {
    index,
    name: cellName(matrix.name, displayName, run),
    displayName,
    coordinates,
    fingerprint: fingerprint(cell, matrix.test),
    simulated: [cluster.masters, ...cluster.agents].some((node) => node.image.kind === "simulator"),
    images: [],
    ...(project === undefined ? {} : { project }),
  };
}

interface QueuedMatrixCell extends QueuedCell {
  readonly displayName: string;
  readonly cell: CellSpec;
  /** The cell's images. Undefined if the cell will not start. */
  readonly images: PlanInputs["images"] | undefined;
}

function turnOf(
  cell: CellSpec,
  about: CellBasics,
  found: Prepared | undefined,
  strict: boolean,
): QueuedMatrixCell {
  const missing = typeof found === "string" ? found : undefined;
  const images = typeof found === "string" ? undefined : found;
  const common = {
    displayName: about.displayName,
    about,
    cell,
    images,
    memory: cellMemory(cell.cluster),
    engineMemory: containerMemory(cell.cluster),
  };
  if (cell.refused.length > 0) return { ...common, decided: judgeRefused(cell.refused, strict) };
  return { ...common, decided: missing === undefined ? undefined : judgeMissing(missing) };
}

/** Assigns a cell to the machines that were created for the run. */
function assignToPool(turn: QueuedMatrixCell, pools: readonly Pool[]): QueuedMatrixCell {
  if (turn.decided !== undefined) return turn;
  const cell = onPool(turn.cell, pools);
  return typeof cell === "string" ? { ...turn, decided: judgeMissing(cell) } : { ...turn, cell };
}
