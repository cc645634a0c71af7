import { cellMemory, cellProcesses, clusterMemory } from "../../../core/checks/capacity";
import { onPool } from "../machines/cloud-pools";
import { longestFirst } from "./order";
import { overlapOf } from "./overlap";
import type { Prepared } from "../prepare/prepare-cells";
import { preparedEngines, type PreparedRun } from "../prepare/prepare-run";
import { basicsOf } from "../results/cell-basics";
import { judgeMissing, judgeRefused } from "../results/verdicts";
import type { PlannedCell, PlannedCells } from "../selection/planned-cells";
import type { QueuedCell } from "./schedule";
import type { Judged } from "../../report/judged-cell";

export interface QueuedMatrixCell extends QueuedCell, PlannedCell {
  readonly displayName: string;
}

/** Puts the cells in the order in which they should start, and decides those that cannot. */
export function queueCells(run: PreparedRun, { cells }: PlannedCells): readonly QueuedMatrixCell[] {
  const { timings, first, signal, lookAhead } = run.options;
  const described = cells.map((planned) => queuedCell(run, planned));
  const waits = preparedEngines(run).flatMap(({ warm }) => warm?.waits() ?? []);
  const areAllReady = described.every(
    ({ decided, displayName }) => decided !== undefined || waits.some((wait) => wait.get(displayName) === 0),
  );
  const queued = described.map((one) => ({ ...one, overlap: overlapOf(one.cell, lookAhead, areAllReady) }));
  // Do not assign machines after an interruption. No cell will start, so missing machines are not an error.
  return longestFirst(signal.aborted ? queued : queued.map((one) => assignToPool(run, one)), timings, first);
}

/** Returns a verdict if a cell's images are unavailable. */
export function judgeImages(found: Prepared | undefined): Judged | undefined {
  return typeof found === "string" ? judgeMissing(found) : undefined;
}

function queuedCell(run: PreparedRun, planned: PlannedCell): Omit<QueuedMatrixCell, "overlap"> {
  const { cell, source } = planned;
  return {
    ...planned,
    about: basicsOf(planned, { name: run.matrix.name, test: run.test }, run),
    displayName: cell.displayName,
    memory: run.remote === undefined ? cellMemory(cell.cluster) : cellProcesses,
    engineMemory: clusterMemory(cell.cluster),
    isPrepared: run.local?.images.images.get(source) !== undefined,
    decided: decisionOf(run, planned),
  };
}

/** Returns a verdict if a cell cannot start. */
function decisionOf(
  { matrix, options, local }: PreparedRun,
  { cell, source }: PlannedCell,
): Judged | undefined {
  if (cell.refused.length > 0) return judgeRefused(cell, matrix, options.strict);
  return judgeImages(local?.images.images.get(source)) ?? cell.obstacle?.judged;
}

/** Assigns a cell to the machines that were created for the run. */
function assignToPool({ pools }: PreparedRun, queued: QueuedMatrixCell): QueuedMatrixCell {
  if (queued.decided !== undefined) return queued;
  const cell = onPool(queued.cell, pools);
  return typeof cell === "string" ? { ...queued, decided: judgeMissing(cell) } : { ...queued, cell };
}
