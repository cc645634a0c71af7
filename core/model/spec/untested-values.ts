import { list } from "../../base/text";
import type { CellSpec, MatrixSpec } from "./spec";

type Cell = Pick<CellSpec, "coordinates" | "refused">;

/** Lists the values, such as `mesos=1.8.0-rc1`, that only refused cells have. They keep a run from being green. */
export function untestedValues(cells: readonly Cell[]): string[] {
  const tested = new Set(cells.filter(({ refused }) => refused.length === 0).flatMap(valuesOf));
  return [...new Set(cells.flatMap(valuesOf)).difference(tested)];
}

/** Explains why the refusal of these cells fails the run. Returns undefined if it does not. */
export function untestedText(
  cells: readonly Cell[],
  { untested = [] }: Pick<MatrixSpec, "untested">,
): string | undefined {
  const own = new Set(cells.flatMap(valuesOf)).intersection(new Set(untested));
  if (own.size === 0) return undefined;
  return `no cell can test ${list([...own], 10)}, so the run fails\n  correct what is refused, or take that off its axis`;
}

function valuesOf({ coordinates }: Cell): string[] {
  return Object.entries(coordinates).map(([axis, value]) => `${axis}=${value}`);
}
