// Pure.
import { ConfigError, optionError, commandLine, problemAt } from "../../../core/validation/problem";
import type { ClusterSpec, CellSpec, MatrixSpec } from "../../../core/model/spec/spec";
import { show } from "../../../core/validation/fault";
import { oneOf } from "../../../core/base/text";
import type { RunReport } from "../../report/report-types.generated";
import { mayRunAgain } from "../results/verdicts";
import type { RunCell } from "./planned-cells";
import { stepAxis, withoutStep } from "../../../core/model/spec/drill-spec";
import { render } from "../../../core/validation/mistake";

/** Which cells of a matrix to run. */
export interface Selection {
  /**
   * Filters such as `axis=glob`. A filter may have several space-separated pairs, which must all match. A cell is
   * selected if any filter matches it.
   * @default all cells
   */
  readonly only?: readonly string[];
  /**
   * Selects only the cells that did not pass in this earlier run.
   * @default all cells
   */
  readonly failedIn?: RunReport;
  /**
   * Selects this job's share of the cells.
   * @default all cells
   */
  readonly shard?: Shard;
}

/** A cell and its index in the whole run, counted across all shards. */
export interface ChosenCell {
  readonly cell: RunCell;
  readonly index: number;
}

export interface Chosen {
  readonly cells: readonly ChosenCell[];
  /** The number of cells across all shards. */
  readonly total: number;
}

/**
 * Selects a run's cells, in file order. Cells are assigned to shards round-robin. A sweep is in every shard, because
 * the shards divide its steps. This function does no I/O.
 * @throws ConfigError with the valid values if no cell is selected
 */
export function chooseCells({ cells }: Pick<MatrixSpec, "cells">, selection: Selection): Chosen {
  const { only = [], failedIn, shard } = selection;
  const filters = only.map((text) => readFilter(text, cells));
  const named = filters.length === 0 ? cells : cells.filter((cell) => filters.some((fits) => fits(cell)));
  if (named.length === 0 && cells.length > 0) throw matchesNothing(only, cells);
  const wanted = failedIn === undefined ? named : failedCells(named, failedIn);
  const placed = wanted.map((cell, index) => ({ cell, index }));
  return {
    cells: placed.filter(
      ({ cell, index }) => isInShard(index, shard) || (isSweep(cell) && cell.refused.length === 0),
    ),
    total: placed.length,
  };
}

type Filter = (cell: CellSpec) => boolean;

/** Parses a filter such as `mesos=1.8.* marathon=1.8.222`, which has a glob for each axis it names. */
function readFilter(text: string, cells: readonly CellSpec[]): Filter {
  const axes = axesOf(cells);
  const names = [...axes].sort((a, b) => b.length - a.length).map((axis) => RegExp.escape(axis));
  // A value may contain spaces and `=`, so a new pair starts only at an axis name.
  const begin = new RegExp(`(?:^|\\s+)(?=(?:${names.join("|")})=)`);
  const pairs = text
    .trim()
    .split(begin)
    .filter((pair) => pair !== "");
  const wanted = pairs.map((pair) => {
    const axis = axes.find((name) => pair.startsWith(`${name}=`));
    if (axis === undefined) throw unknownAxis(text, pair, axes);
    return { axis, glob: globPattern(pair.slice(axis.length + 1)) };
  });
  if (wanted.length === 0) throw optionError("--only", "it is empty", `write ${axes[0] ?? "axis"}=VALUE`);
  return (cell) =>
    wanted.every(
      ({ axis, glob }) => (axis === stepAxis && isSweep(cell)) || glob.test(cell.coordinates[axis] ?? ""),
    );
}

/** A sweep stands for all its steps, which are not known until its test has run. */
export function isSweep({ drill }: CellSpec): boolean {
  return drill?.when === "every";
}

function axesOf(cells: readonly CellSpec[]): string[] {
  const ofCell = (cell: CellSpec): string[] => [
    ...Object.keys(cell.coordinates),
    ...(isSweep(cell) ? [stepAxis] : []),
  ];
  return [...new Set(cells.flatMap(ofCell))];
}

/** Converts a glob to a regular expression. `*` matches any text, and `?` matches one character. */
function globPattern(glob: string): RegExp {
  const pattern = RegExp.escape(glob).replace(/\\([*?])/g, (_, sign) => (sign === "*" ? ".*" : "."));
  return new RegExp(`^${pattern}$`, "su");
}

function failedCells(cells: readonly CellSpec[], report: RunReport): readonly CellSpec[] {
  const again = new Set(report.cells.filter(mayRunAgain).map(({ displayName }) => displayName));
  const sweeps = new Set([...again].map(withoutStep));
  // A sweep's name among the failed cells means that the earlier run did not get as far as its steps.
  const failed = cells.filter(
    (cell) =>
      again.has(cell.displayName) ||
      again.has(withoutStep(cell.displayName)) ||
      (isSweep(cell) && sweeps.has(cell.displayName)),
  );
  if (failed.length > 0) return failed;
  const why =
    again.size === 0
      ? `no cell of the run ${report.run} failed`
      : `none of the ${again.size} cells that failed in the run ${report.run} is chosen`;
  throw optionError(
    "--rerun",
    `${why}, so there is nothing to run again`,
    "leave this option out to run the cells again",
  );
}

const maxValues = 12;

function matchesNothing(only: readonly string[], cells: readonly CellSpec[]): ConfigError {
  const axes = [...new Set(cells.flatMap(({ coordinates }) => Object.keys(coordinates)))];
  const offered = axes.map((axis) => {
    const values = [...new Set(cells.map(({ coordinates }) => coordinates[axis] ?? ""))];
    const more = values.length > maxValues ? ", ..." : "";
    return `${axis} is ${oneOf(values.slice(0, maxValues))}${more}`;
  });
  return optionError(
    "--only",
    `${only.map(show).join(", ")} matches none of the ${cells.length} cells`,
    offered.join("; "),
  );
}

function unknownAxis(text: string, pair: string, axes: readonly string[]): ConfigError {
  const [name = "", value] = pair.split("=");
  if (value === undefined)
    return optionError(
      "--only",
      `${show(text)} names no axis`,
      `write AXIS=VALUE, in which AXIS is ${oneOf(axes)}`,
    );
  return new ConfigError([
    problemAt(
      commandLine,
      "--only",
      render({ kind: "unknown-value", given: name, expected: "an axis of this matrix", known: axes }),
    ),
  ]);
}

/** The clusters of the cells that no rule refuses. */
export function clustersOf(cells: readonly ChosenCell[]): ClusterSpec[] {
  return cells.flatMap(({ cell }) => (cell.refused.length === 0 ? [cell.cluster] : []));
}

/** The part of a matrix that one of several parallel jobs runs. */
export interface Shard {
  /** This job's number, counted from 1. */
  readonly index: number;
  /** The number of jobs. */
  readonly count: number;
}

/** Whether a shard gets the item at this position. Items are dealt out in turn, and without a shard all are taken. */
export function isInShard(position: number, shard: Shard | undefined): boolean {
  return shard === undefined || position % shard.count === shard.index - 1;
}
