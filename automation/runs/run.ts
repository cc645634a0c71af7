// A run, from top to bottom. attempt/attempt.ts continues with one cell, and cell/run.ts with that cell's worker.
import { addAbortListener } from "node:events";
import { ignoredKeyNotes } from "../../core/config/containers/ignored-keys";
import { ConfigError } from "../../core/validation/problem";
import type { MatrixSpec } from "../../core/model/spec/spec";
import { errorMessage } from "../../core/base/errors";
import { isPrecondition } from "../../core/connection/failure";
import { LABEL } from "../../core/model/labels";
import { type Listening, listenToEngine } from "../observation/evidence/engine-events";
import type { CellResult, RunReport } from "../report/run-report";
import { attemptCell } from "./attempt/attempt";
import { watchLoad } from "./scheduling/load";
import { folderSlots, turnsNote } from "./scheduling/shared-folders";
import { soonestReady } from "./scheduling/order";
import { preparedEngines, prepareRun, type PreparedRun } from "./prepare/prepare-run";
import { queueCells, type QueuedMatrixCell } from "./scheduling/queued-cells";
import { steadyClock } from "./results/timeline";
import type { PlannedCells } from "./selection/planned-cells";
import { openRun, type Run } from "./run-context";
import type { RunnerOptions } from "./run-options";
import { scheduleCells, testSlots, type SchedulerWork } from "./scheduling/schedule";
import { forBaselines, readBaselines, withBaseline } from "./baselines/baseline-runs";
import { baselineCells, planCells, type Baselines } from "./baselines/cells";
import { coverageNote } from "../drills/baselines/coverage";
import { redactRun } from "./results/redact-results";
import { endFinishedDaemons } from "./prepare/finished-daemons";
import { sum } from "../../core/base/collections";
import { allWhenSettled } from "../../core/base/wait";
import { onMachine } from "../../core/system/machine-selection";
import { onEngine, type RunOnEngine } from "./attempt/context";
import type { PreparedEngine } from "./prepare/prepare-engine";
import type { PreparedMachine } from "./machines/prepare-machine";
import { prepareCell } from "./attempt/prepare-cell";

/**
 * Runs the cells of a matrix, each on a new or reset cluster. A worker process runs one cell at a time. Reports are always
 * written to `<out>/<run>/`, even if the run fails or is interrupted.
 * @throws ConfigError if no cell is selected, or a file is missing or invalid after `test.build`
 * @throws PreconditionError if a prerequisite is missing; this is checked before any cluster is created
 */
export async function runMatrixSpec(matrix: MatrixSpec, options: RunnerOptions = {}): Promise<RunReport> {
  await using opened = await openRun(matrix, options);
  try {
    await prepareAndRun(opened).finally(() => removePools(opened));
    // This writes the reports.
    return opened.record.end();
  } catch (error) {
    const exitCode = isPrecondition(error) ? 3 : error instanceof ConfigError ? 2 : 1;
    opened.record.abandon(`not started: ${errorMessage(error)}`, exitCode);
    throw error;
  }
}

async function prepareAndRun(opened: Run): Promise<void> {
  const run = await prepareRun(opened);
  try {
    const baselines = await runBaselines(run);
    await runCells(run, cellsToRun(run, baselines));
    noteIgnoredKeys(run);
    noteMissingAddress(run);
  } finally {
    await tidyUp(run).finally(() => (run.remote ?? run.hosts)?.close());
  }
}

/** Runs the test twice without a fault, for the cells whose drill is at a message. */
async function runBaselines(run: PreparedRun): Promise<Baselines> {
  const planned = baselineCells(run.cells);
  if (planned.total === 0) return new Map();
  const withoutFault = forBaselines(run);
  await runCells(withoutFault, planned);
  return readBaselines(withoutFault, planned, run.options.strict);
}

/** Turns each sweep into its steps, now that they are known. */
function cellsToRun({ matrix, cells, options, record }: PreparedRun, baselines: Baselines): PlannedCells {
  try {
    return planCells(matrix, cells, baselines, options.select);
  } catch (error) {
    // The selection names no step that exists. A skipped sweep in the report would hide its last results from --rerun.
    record.expect([], 0);
    throw error;
  }
}

/** Gives every cell a result, and adds it to the run's record. */
async function runCells(run: PreparedRun, planned: PlannedCells): Promise<void> {
  const { record, room, options, remote } = run;
  const cells = queueCells(run, planned);
  record.expect(
    cells.map(({ about }) => about),
    planned.total,
  );
  noteLimits(run, cells.length);
  new Set(cells.flatMap(({ cell }) => [...coverageNote(cell), ...(cell.omittedSteps ?? [])])).forEach(
    (text) => run.note(run.filter.sentence(text)),
  );
  run.emit({ kind: "started", run: run.id, total: cells.length, slots: slotsNow(run) });
  const noteUntested = (untested: readonly CellResult[]): void => {
    for (const { displayName } of untested)
      run.note(`${displayName} may not have been tested: no framework contacted Mesos`);
  };
  using _framework = addAbortListener(run.frameworkSeen.signal, () => noteUntested(record.sawFramework()));
  let preparing = 0;
  const listeners = new Map<PreparedEngine, Listening>();
  const work: SchedulerWork<QueuedMatrixCell, PreparedMachine> = {
    machines: remote,
    homeOf: ({ cell }) =>
      remote?.available.find(({ warm }) => warm?.waits().has(cell.family ?? cell.displayName)),
    prepare: async (queued, machine) => {
      preparing++;
      const decided = await prepareCell(onEngine(run, machine), queued).finally(() => preparing--);
      if (preparing === 0) run.emit({ kind: "prepared" });
      return decided;
    },
    attempt: (cell, number, turn, machine) =>
      onMachine(machine?.connection.machine, () => {
        const here = onEngine(run, machine);
        const engine = machine ?? run.local;
        if (engine !== undefined && !listeners.has(engine))
          listeners.set(
            engine,
            listenToEngine(`${LABEL.run}=${run.id}`, record.out, (name) => here.shared.cellOf(name)),
          );
        return attemptCell(here, cell, number, turn);
      }),
    onLost: ({ displayName: cell }, { lostMachine: machine, problem }) =>
      run.emit({ kind: "lost", cell, machine, problem: problem && run.filter.sentence(problem) }),
    onVerdict: (result) => run.emit({ kind: "judged", result }),
    onResult: (result, { cell }) => {
      const { judged, untested } = record.add(withBaseline(result, cell, run));
      if (result.started !== null) endFinishedDaemons(run);
      run.emit({ kind: "finished", result: judged });
      noteUntested(untested);
    },
    failedSince: () => record.results().find(({ verdict }) => verdict === "failed")?.displayName,
    choose: (waiting, machine) => chooseNext(onEngine(run, machine), waiting),
    watchLoad: (onLoad) => watchLoad(options.lookAhead, room.processors, onLoad),
    clock: steadyClock,
  };
  await scheduleCells(cells, { ...options, room }, work).finally(() =>
    listeners.forEach((one) => one.stop()),
  );
}

/** How many tests run at once on the machines that are ready. */
function slotsNow({ room, remote }: PreparedRun): number {
  if (remote === undefined) return room.slots;
  return Math.max(1, Math.min(room.slots, sum(remote.available.map((machine) => machine.room.slots))));
}

/** Prefers the cells that would get a cluster soonest, if the run has warm or shared ones. */
function chooseNext(
  { warm, shared, families, options }: RunOnEngine,
  waiting: readonly QueuedMatrixCell[],
): number {
  if (warm !== undefined) return soonestReady(waiting, warm.waits(), options.first);
  if (families.size === 0) return 0;
  const ranks = new Map(waiting.map((one) => [one.displayName, shared.rank(families.get(one.source))]));
  return soonestReady(waiting, ranks, options.first);
}

/**
 * Removes the run's shared clusters, and filters all files again for secrets that only later cells revealed. It also starts
 * the resets of the warm clusters, which must not happen beside a drill.
 */
async function tidyUp(run: PreparedRun): Promise<void> {
  await (run.remote ?? run.hosts)?.stopJoining();
  const closing = preparedEngines(run).map(async (engine) => {
    const { shared, images, warm } = engine;
    run.record.leave(await shared.close());
    const left = await images.close();
    if (left !== undefined && (run.remote?.lasting.some((one) => one === engine) ?? true)) run.note(left);
    warm?.close();
  });
  await allWhenSettled(closing);
  const hadBaselines = run.records.length > 1;
  for (const record of run.records) {
    for (const changed of redactRun(record.out, record.results(), run.filter, run.test.junit, hadBaselines))
      record.add(changed);
    if (record !== run.record) record.end();
  }
}

/** Removes the cloud machines, unless they are the caller's. A run may have created them even if it could not start. */
async function removePools({ cloud, record, options, note }: Run): Promise<void> {
  if (options.cloudPools !== undefined) return;
  const kept = record.results().some((result) => result.kept);
  record.leave(await cloud.close(kept, { onProgress: note, giveUp: options.giveUp }));
}

/** A key that we ignore, such as a host port, may be why a cell did not pass. */
function noteIgnoredKeys({ cells, record, note }: PreparedRun): void {
  if (!record.results().some(({ verdict }) => ["failed", "not-ready"].includes(verdict))) return;
  for (const text of new Set(cells.flatMap(({ cell }) => ignoredKeyNotes(cell.cluster)))) note(text);
}

/** We cannot see which variables a test reads, so this follows any failure on a machine that cannot connect back. */
function noteMissingAddress({ remote, test, record, note }: PreparedRun): void {
  if (test.image !== undefined || test.service !== undefined) return;
  const failedOn = new Set(
    record.results().flatMap((one) => (one.verdict === "failed" ? [one.machine] : [])),
  );
  const cutOff = remote?.all.find(
    ({ name, connection }) => failedOn.has(name) && connection.machine.callerIp === "",
  );
  if (cutOff !== undefined)
    note(
      `${cutOff.name} cannot connect to this machine, so the test's MESOS_MATRIX_HOST_IP was empty\nif the test needs it, set test.image, so that the test runs beside its cluster`,
    );
}

function noteLimits({ test, room, sharedFolders, note }: PreparedRun, cells: number): void {
  const possible = Math.min(room.machineSlots, cells);
  if (testSlots(test) < possible) note("the cells take turns, because test.parallel is false");
  else if (folderSlots(sharedFolders) < possible) note(turnsNote(sharedFolders));
  const { clusters = Infinity } = room;
  if (clusters < possible) note(`target.subnet has room for only ${clusters} of the cells at a time`);
}
