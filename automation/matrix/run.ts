import { errorMessage } from "../../engine/error-message";
import { keyedFilter, newKey } from "../../engine/redact";
import { LABEL } from "../../plan/labels";
import * as path from "node:path";
import { ConfigError } from "../../config/problems/problem";
import type { MatrixSpec } from "../../config/spec";
import { steadyClock } from "./results/timeline";
import { listenToEngine } from "../evidence/engine-events";
import { endSparedProcesses } from "../system/leftover-processes";
import { LockedError, takeLock, type Lock } from "../system/lock-file";
import { newRunId } from "../system/names";
import { isPrecondition, PreconditionError } from "../../engine/precondition";
import { RunRecord } from "./results/run-record";
import type { CellResult, RunReport } from "../report/run-report";
import { runCells, testSlots, type Work } from "./schedule";
import { soonestReady } from "./order";
import { hostsProgram, makePools, removePools } from "./machines";
import { runCapacity } from "./capacity";
import { watchLoad } from "./load";
import { matrixAttempt } from "./matrix-attempt";
import { assignToPool, judgeImages, queuedCell, type QueuedMatrixCell } from "./queued-cells";
import type { RunOptions } from "./run-options";
import { basicsOf, setUpRun } from "./run-setup";
import { chooseCells } from "./selection";
import { projectCommit } from "./project-commit";
import { afterRehearsals } from "./steps/rehearse";
import { sweepRun } from "./sweep";
import type { WarmClusters } from "./warm/warm-clusters";
import { setPulumiEnvironment } from "../pulumi/environment";
import { defaultOut } from "../system/paths";
import { WorkerPool } from "../worker/pool";

export type { RunOptions };

/**
 * Runs the cells of a matrix, each in its own stack. A worker process runs one cell at a time. Reports are always
 * written to `<out>/<run>/`, even if the run fails or is interrupted.
 * @throws ConfigError if no cell is selected, or a file is missing or invalid after `test.build`
 * @throws PreconditionError if a prerequisite is missing; this is checked before any cluster is created
 */
export async function runMatrix(matrix: MatrixSpec, options: RunOptions = {}): Promise<RunReport> {
  setPulumiEnvironment();
  const shared: Shared = { workers: new WorkerPool(), warm: [] };
  try {
    return await runInFolder(matrix, options, shared);
  } finally {
    for (const warm of shared.warm) warm.close();
    await shared.workers.close();
  }
}

/** The resources that a run shares with its rehearsals. */
interface Shared {
  readonly workers: WorkerPool;
  /** Closing these starts resets, which must not happen beside the drills that follow a rehearsal. */
  readonly warm: WarmClusters[];
}

async function runInFolder(matrix: MatrixSpec, options: RunOptions, shared: Shared): Promise<RunReport> {
  // Refuse a bad selection before the output folder is created.
  chooseCells(matrix, options.select ?? {});
  const run = newRunId();
  const folder = path.resolve(options.out ?? defaultOut);
  const out = path.join(folder, run);
  const lock = lockFolder(folder, `run ${run} of ${matrix.name}`);
  try {
    options.onFolder?.(out);
    const rehearsed = await afterRehearsals(matrix, { ...options, out }, (cells, own) =>
      runInFolder(cells, { ...options, ...own, onFolder: undefined }, shared),
    );
    const chosen = chooseCells(rehearsed, options.select ?? {});
    return await runChosen(rehearsed, options, { ...chosen, run, out }, shared);
  } finally {
    lock?.release();
  }
}

async function runChosen(
  matrix: MatrixSpec,
  options: RunOptions,
  about: ReturnType<typeof chooseCells> & { readonly run: string; readonly out: string },
  shared: Shared,
): Promise<RunReport> {
  const {
    retries = 0,
    failFast = false,
    strict = false,
    lookAhead = "auto",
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
  const note = (text: string): void => onEvent({ kind: "note", text });
  const setup = await setUpRun(matrix, about.cells, options, { origin, out, filter, signal }).catch(
    (error: unknown) => {
      const reason = errorMessage(error);
      record.abandon(
        `not started: ${reason}`,
        isPrecondition(error) ? 3 : error instanceof ConfigError ? 2 : 1,
      );
      throw error;
    },
  );
  const { test, cells, prepared, warm, subnets } = setup;
  if (warm !== undefined) shared.warm.push(warm);
  record.imagesReady();
  const queued = cells.map((one) => queuedCell(one, prepared.images.get(one.index), { strict, lookAhead }));
  const startable = queued.flatMap(({ decided, cell }) => (decided === undefined ? [cell] : []));
  const program = options.hostsProgram ?? hostsProgram;
  const pools = await makePools(startable, { matrix: matrix.name, run, program, say, signal, giveUp });
  const machine = await runCapacity(options.concurrency ?? "auto", startable[0]?.cluster.target);
  const slots = Math.min(machine.slots, subnets, testSlots(matrix.test));
  const room = { ...machine, memory: warm?.memory ?? machine.memory, slots, clusters: subnets };
  if (testSlots(matrix.test) < Math.min(machine.slots, cells.length))
    note("the cells take turns, because test.parallel is false");
  if (subnets < Math.min(machine.slots, cells.length))
    note(`target.subnet has room for only ${subnets} of the cells at a time`);
  onEvent({ kind: "started", run, total: cells.length, slots });
  // Do not assign machines after an interruption. No cell will start, so missing machines are not an error.
  const turns = signal.aborted ? queued : queued.map((one) => assignToPool(one, pools));
  const { workers } = shared;
  const engine = listenToEngine(`${LABEL.run}=${run}`, out);
  const finished: string[] = [];
  const results: CellResult[] = [];
  // The next test may start at once, and must not meet a daemon of the last one.
  const onTested = (cluster: string): void => endSparedProcesses([...finished, cluster]);
  const context = { ...setup, run, out, slots, workers, filter, key, signal, giveUp, onTested };
  let preparing = 0;
  const work: Work<QueuedMatrixCell> = {
    prepare: async (cell) => {
      preparing++;
      const found = await prepared.prepare(cell).finally(() => preparing--);
      if (found !== undefined) record.imagesReady();
      if (preparing === 0) onEvent({ kind: "prepared" });
      return judgeImages(found);
    },
    attempt: matrixAttempt(turns, options, context),
    onResult: (result) => {
      results.push(result);
      if (!result.kept) finished.push(result.cluster ?? result.name);
      if (result.started !== null) endSparedProcesses(finished);
      const { judged, untested } = record.add(result);
      onEvent({ kind: "finished", result: judged });
      for (const { displayName } of untested)
        note(`${displayName} may not have been tested: no framework contacted Mesos`);
    },
    choose: warm && ((waiting) => soonestReady(waiting, warm.waits(), first)),
    watchLoad: (onLoad) => watchLoad(lookAhead, machine.processors, onLoad),
    clock: steadyClock,
  };
  try {
    await runCells(turns, { room, retries, failFast, strict, signal, superseded }, work);
  } finally {
    engine.stop();
    await prepared.close();
    for (const changed of sweepRun(out, results, filter, test.junit)) record.add(changed);
    const kept = results.some((result) => result.kept);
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

/** A signal that is never aborted. */
function never(): AbortSignal {
  return new AbortController().signal;
}
