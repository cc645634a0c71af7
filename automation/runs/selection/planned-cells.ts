import type { CellSpec } from "../../../core/model/spec/spec";
import type { Expectation } from "../../drills/claims/outcome/claim";
import type { Judged, StoredCell } from "../../report/judged-cell";

/** A cell of the matrix, with what a run has added to it. */
export interface RunCell extends CellSpec {
  /** Set for a baseline, whose test runs without the drill's fault. */
  readonly isBaseline?: true;
  /** The second baseline watches unfinished work for longer than the first. */
  readonly isSecondBaseline?: true;
  /** The baseline's result, for a drill at a message. */
  readonly expected?: Expectation;
  /** Notes on the steps that the cell's sweep leaves out. */
  readonly omittedSteps?: readonly string[];
  readonly obstacle?: Obstacle;
  /** Set for cells that share their warm clusters, which then go by this name. */
  readonly family?: string;
}

/** The reason why a cell's drill cannot take place. The cell gets this verdict without being started. */
export interface Obstacle {
  readonly judged: Judged;
  /** The run without a fault that has the evidence. */
  readonly evidence?: StoredCell;
}

export interface PlannedCell {
  readonly cell: RunCell;
  /** Its index in the report, counted across all shards. */
  readonly index: number;
  /** The index of the chosen cell that it comes from, and whose images it uses. */
  readonly source: number;
}

export interface PlannedCells {
  readonly cells: readonly PlannedCell[];
  /** The number of cells across all shards. */
  readonly total: number;
}
