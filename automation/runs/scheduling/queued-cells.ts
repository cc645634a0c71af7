import type { Judged } from "../../worker/protocol";
import { cellMemory, containerMemory } from "../../clusters/checks/capacity";
import { onPool } from "../machines";
import { longestFirst } from "./order";
import { overlapOf } from "./overlap";
import type { Prepared } from "../preparation";
import type { PreparedRun } from "../prepare-run";
import { basicsOf } from "../results/cell-basics";
import { judgeMissing, judgeRefused } from "../results/verdicts";
import type { PlannedCell, PlannedCells } from "../planned-cells";
import type { QueuedCell } from "./schedule";

export interface QueuedMatrixCell extends QueuedCell, PlannedCell {
  readonly displayName: string;
}

/** Puts the cells in the order in which they should start, and decides those that cannot. */
export function queueCells(run: PreparedRun, { cells }: PlannedCells): readonly QueuedMatrixCell[] {
  const { timings, first, signal } = run.options;
  const queued = withoutNeedlessStarts(
    run,
    cells.map((planned) => queuedCell(run, planned)),
  );
  // Do not assign machines after an interruption. No cell will start, so missing machines are not an error.
  return longestFirst(signal.aborted ? queued : queued.map((one) => assignToPool(run, one)), timings, first);
}

/** Returns a verdict if a cell's images are unavailable. */
export function judgeImages(found: Prepared | undefined): Judged | undefined {
  return typeof found === "string" ? judgeMissing(found) : undefined;
}

function queuedCell(run: PreparedRun, planned: PlannedCell): QueuedMatrixCell {
  const { cell, source } = planned;
  const { strict, lookAhead } = run.options;
  const found = run.images.images.get(source);
  return {
    ...planned,
    about: basicsOf(planned, { name: run.matrix.name, test: run.test }, run),
    displayName: cell.displayName,
    memory: cellMemory(cell.cluster),
    engineMemory: containerMemory(cell.cluster),
    overlap: overlapOf(cell, lookAhead),
    isPrepared: found !== undefined,
    decided:
      cell.refused.length > 0
        ? judgeRefused(cell.refused, strict)
        : (judgeImages(found) ?? cell.obstacle?.judged),
  };
}

/** If all warm clusters are ready, starting a cell ahead would only cost another worker and a second check. */
function withoutNeedlessStarts(
  { warm, options }: PreparedRun,
  cells: QueuedMatrixCell[],
): QueuedMatrixCell[] {
  const waits = options.lookAhead === "auto" ? warm?.waits() : undefined;
  if (!cells.every((one) => one.decided !== undefined || waits?.get(one.displayName) === 0)) return cells;
  return cells.map((one) => (one.overlap === "ahead" ? { ...one, overlap: "removal" } : one));
}

/** Assigns a cell to the machines that were created for the run. */
function assignToPool({ pools }: PreparedRun, queued: QueuedMatrixCell): QueuedMatrixCell {
  if (queued.decided !== undefined) return queued;
  const cell = onPool(queued.cell, pools);
  return typeof cell === "string" ? { ...queued, decided: judgeMissing(cell) } : { ...queued, cell };
}
