// Release 0.5.0 kept a run's own state in the types of the config and in the events, where programs can see it. These
// types and functions translate it, for the library and for `--log-format json`.
import type { DrillSpec } from "../../core/model/spec/drill-spec";
import type { CellSpec, MatrixSpec } from "../../core/model/spec/spec";
import type { ExpectedOutcome } from "../../automation/drills/claims/outcome/claim";
import type { Footprint } from "../../automation/drills/claims/outcome/footprint";
import type { Launch } from "../../automation/drills/claims/outcome/launches";
import { lostLine, type ReleasedEvent, type RunEvent } from "../../automation/runs/events";
import type { RunCell } from "../../automation/runs/selection/planned-cells";

/** Counts of tasks at the end of a test, by their name without its numbers and ids. */
type TaskTally = Readonly<Record<string, Readonly<Record<"live" | "finished" | "killed", number>>>>;

/** A cell's validated drill. Its times are in seconds. */
export interface ReleasedDrill extends Omit<DrillSpec, "when"> {
  /** With `never`, the test runs without the fault. */
  readonly when: DrillSpec["when"] | "never";
  /** The baseline's result. A run computes it itself, unless the drill waives `outcome`. */
  readonly learned?: {
    readonly outcome: TaskTally | string;
    readonly seconds?: number;
    readonly obstacle?: string;
    readonly leftOut?: readonly string[];
  };
}

/** One combination of the axes' values, with its validated cluster. */
export interface ReleasedCell extends Omit<CellSpec, "drill"> {
  /** The fault to inject while the test runs. */
  readonly drill?: ReleasedDrill;
  /** Cells with the same family share their warm clusters. */
  readonly family?: string;
}

/** A validated matrix, as `readMatrixFile` and `matrixSpec` return it. */
export interface ReleasedMatrix extends Omit<MatrixSpec, "cells" | "afterBuild"> {
  /** The cells, after `include` and `exclude`. */
  readonly cells: readonly ReleasedCell[];
  /**
   * Reads and checks the matrix's files again. Set if it has a `test.build`, which may create or change them.
   * @throws ConfigError
   */
  readonly afterBuild?: (matrix: ReleasedMatrix) => ReleasedMatrix;
}

export function fromReleased({ afterBuild, ...matrix }: ReleasedMatrix): MatrixSpec {
  const cells = matrix.cells.map(runCellOf);
  if (afterBuild === undefined) return { ...matrix, cells };
  return { ...matrix, cells, afterBuild: (current) => fromReleased(afterBuild(asReleasedMatrix(current))) };
}

/** A matrix that we have read has none of the released fields, and its `afterBuild` passes them through. */
export function asReleasedMatrix(matrix: MatrixSpec): ReleasedMatrix {
  return matrix as ReleasedMatrix;
}

/** Programs get one final result for each cell, and no early verdict. */
export function asReleased(event: RunEvent): ReleasedEvent | undefined {
  if (event.kind === "judged") return undefined;
  if (event.kind === "lost") return { kind: "note", text: lostLine(event) };
  if (event.kind !== "baseline") return event;
  const { text, cell, isOver = false } = event;
  return { kind: "images", text, ...(cell === undefined ? {} : { rehearsal: { cell, isOver } }) };
}

function runCellOf({ drill, ...cell }: ReleasedCell): RunCell {
  if (drill === undefined) return cell;
  const { learned, ...settings } = drill;
  const { when } = drill;
  const own: RunCell =
    when === "never"
      ? { ...cell, drill: { ...settings, when: "now" }, isBaseline: true }
      : { ...cell, drill: { ...settings, when } };
  if (learned === undefined) return own;
  const { outcome, seconds, obstacle, leftOut = [] } = learned;
  const reason = `the drill ${drill.name} never began: ${obstacle ?? ""}`;
  return {
    ...own,
    expected: { outcome: typeof outcome === "string" ? { unknown: outcome } : outcomeOf(outcome), seconds },
    omittedSteps: leftOut,
    ...(when === "never" && obstacle !== undefined
      ? { obstacle: { judged: { verdict: "failed", reason, exitCode: 5 } } }
      : {}),
  };
}

/** A tally has no times, so it stands for baselines that lasted for ever. Its kills were usually the test's shutdown. */
function outcomeOf(tally: TaskTally): ExpectedOutcome {
  const launches = Object.entries(tally).flatMap(([name, { live, finished, killed }]) =>
    Array.from({ length: finished + live + killed }, (_, i): Launch => ({
      id: name,
      name,
      traits: { command: "", name, id: "", settings: "" },
      at: 0,
      status: i < finished ? "finished" : "running",
    })),
  );
  const footprint: Footprint = {
    ...{
      began: 0,
      taken: Number.MAX_SAFE_INTEGER,
      launches,
      heldOffers: [],
      slowestAnswer: Number.MAX_SAFE_INTEGER,
    },
    ...{ reserved: {}, volumes: 0, erasedVolumes: 0, lastOperation: 0 },
  };
  return { drilled: [footprint, footprint], ended: [footprint, footprint] };
}
