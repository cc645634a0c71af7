import { list } from "../../base/text";
import type { CellSpec } from "../../model/spec/spec";

type Cell = Pick<CellSpec, "coordinates" | "refused">;

/**
 * Explains why the refusal of some cells fails a run: a value on an axis is then never tested. Returns undefined if
 * each of their values is also in a cell that can start.
 * @param all the cells of the whole matrix, so that every shard and selection judges a refusal alike
 */
export function untestedValues(cells: readonly Cell[], all: readonly Cell[]): string | undefined {
  const tested = new Set(all.filter(({ refused }) => refused.length === 0).flatMap(valuesOf));
  const untested = new Set(cells.flatMap(valuesOf)).difference(tested);
  if (untested.size === 0) return undefined;
  return `no cell can test ${list([...untested], 10)}, so the run fails\n  correct what is refused, or remove those cells with exclude`;
}

function valuesOf({ coordinates }: Cell): string[] {
  return Object.entries(coordinates).map(([axis, value]) => `${axis}=${value}`);
}
