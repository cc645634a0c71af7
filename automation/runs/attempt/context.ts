import type { Phase, Progress } from "../../worker/protocol";
import type { PreparedRun } from "../prepare-run";
import type { CellTimeline } from "../results/timeline";
import type { QueuedMatrixCell } from "../scheduling/queued-cells";
import type { Turn } from "../scheduling/schedule";

/** The context of one attempt at a cell, in the runner. */
export interface Attempt extends QueuedMatrixCell {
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

export function reportProgress({ timeline, onProgress }: Attempt, phase: Phase, text: string): void {
  timeline.progress(phase, text);
  onProgress({ kind: "progress", phase, text });
}
