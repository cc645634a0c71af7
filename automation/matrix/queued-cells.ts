import type { Judged } from "../worker/protocol";
import { cellMemory, containerMemory } from "./capacity";
import { onPool, type Pool } from "./machines";
import { overlapOf, type LookAhead } from "./overlap";
import type { Prepared } from "./preparation";
import { judgeMissing, judgeRefused } from "./results/verdicts";
import type { ReadyCell } from "./run-setup";
import type { QueuedCell } from "./schedule";

export interface QueuedMatrixCell extends QueuedCell, ReadyCell {
  readonly displayName: string;
}

/** @param found undefined if the cell's images have yet to be prepared */
export function queuedCell(
  ready: ReadyCell,
  found: Prepared | undefined,
  { strict, lookAhead }: { readonly strict: boolean; readonly lookAhead: LookAhead },
): QueuedMatrixCell {
  const { cell } = ready;
  return {
    ...ready,
    displayName: cell.displayName,
    memory: cellMemory(cell.cluster),
    engineMemory: containerMemory(cell.cluster),
    overlap: overlapOf(cell, lookAhead),
    isPrepared: found !== undefined,
    decided: cell.refused.length > 0 ? judgeRefused(cell.refused, strict) : judgeImages(found),
  };
}

/** Returns a verdict if a cell's images are unavailable. */
export function judgeImages(found: Prepared | undefined): Judged | undefined {
  return typeof found === "string" ? judgeMissing(found) : undefined;
}

/** Assigns a cell to the machines that were created for the run. */
export function assignToPool(queued: QueuedMatrixCell, pools: readonly Pool[]): QueuedMatrixCell {
  if (queued.decided !== undefined) return queued;
  const cell = onPool(queued.cell, pools);
  return typeof cell === "string" ? { ...queued, decided: judgeMissing(cell) } : { ...queued, cell };
}
