import type { Phase, Progress } from "../../worker/protocol";
import type { PreparedRun } from "../prepare/prepare-run";
import type { CellTimeline } from "../results/timeline";
import type { QueuedMatrixCell } from "../scheduling/queued-cells";
import type { Turn } from "../scheduling/schedule";
import type { PreparedEngine } from "../prepare/prepare-engine";
import type { PreparedMachine } from "../machines/prepare-machine";
import type { Lease } from "./lease";

/** A run, with the images and clusters of the engine on which a cell runs. */
export interface RunOnEngine extends PreparedRun, PreparedEngine {
  /** Set if that engine is on another machine. */
  readonly machine: PreparedMachine | undefined;
}

/** @param machine undefined for a run without `runOn` */
export function onEngine(run: PreparedRun, machine: PreparedMachine | undefined): RunOnEngine {
  const engine = machine ?? run.local;
  if (engine === undefined) throw new Error("a cell of a run on other machines needs one of them");
  const { cells, images, warm, shared, clusters } = engine;
  return { ...run, cells, images, warm, shared, clusters, machine };
}

/** The context of one attempt at a cell, in the runner. */
export interface Attempt extends QueuedMatrixCell {
  readonly run: RunOnEngine;
  /** Counted from 1. */
  readonly number: number;
  readonly turn: Turn;
  readonly lease: Lease;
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
