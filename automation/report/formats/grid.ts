import type { CellResult } from "../run-report";
import { groupBy } from "../../../core/base/collections";
import { drillAxis, stepAxis } from "../../../core/model/spec/drill-spec";

/** A two-dimensional grid of cells. The first axis defines the rows, and the second axis defines the columns. */
export interface Grid {
  readonly rowAxis: string;
  readonly columnAxis: string;
  readonly columns: readonly string[];
  /** The grid's rows. A cell is undefined if the matrix does not include that combination. */
  readonly rows: readonly { readonly value: string; readonly cells: readonly (CellResult | undefined)[] }[];
}

/** The axis names, in order. */
export function axesOf(cells: readonly CellResult[]): string[] {
  return [...new Set(cells.flatMap((cell) => Object.keys(cell.coordinates)))];
}

/** A sweep has many steps with long names, so they are the rows, and its drills are the columns. */
function gridAxes(cells: readonly CellResult[]): string[] {
  const axes = axesOf(cells);
  const first = axes.includes(stepAxis) ? [stepAxis, drillAxis].filter((axis) => axes.includes(axis)) : [];
  return [...new Set([...first, ...axes])];
}

/**
 * Arranges cells in two-dimensional grids, with one grid for each combination of values on the remaining
 * axes. Returns undefined if the cells do not fit into grids.
 */
export function gridsOf(cells: readonly CellResult[]): { title: string; grid: Grid }[] | undefined {
  const [row, column, ...others] = gridAxes(cells);
  if (row === undefined || column === undefined) return undefined;
  const groups = groupBy(cells, (cell) => JSON.stringify(others.map((axis) => cell.coordinates[axis] ?? "")));
  const grids = [...groups.values()].map((group) => {
    const placed = group.map((cell) => ({ ...cell, coordinates: pick(cell, [row, column]) }));
    const title = others.map((axis) => `${axis}=${group[0].coordinates[axis] ?? ""}`).join(" ");
    return { title, grid: gridOf(placed) };
  });
  const whole = grids.filter((one): one is { title: string; grid: Grid } => one.grid !== undefined);
  return whole.length === grids.length && grids.length > 0 ? whole : undefined;
}

/** Returns the grid if the cells have exactly two axes, and undefined otherwise. */
export function gridOf(cells: readonly CellResult[]): Grid | undefined {
  const [rowAxis, columnAxis, ...more] = gridAxes(cells);
  if (rowAxis === undefined || columnAxis === undefined || more.length > 0) return undefined;
  const places = new Map(
    cells.map((cell) => [place(cell.coordinates[rowAxis], cell.coordinates[columnAxis]), cell]),
  );
  if (places.size < cells.length) return undefined;
  const columns = valuesOf(cells, columnAxis);
  const rows = valuesOf(cells, rowAxis).map((value) => ({
    value,
    cells: columns.map((column) => places.get(place(value, column))),
  }));
  return { rowAxis, columnAxis, columns, rows };
}

function pick({ coordinates }: CellResult, axes: readonly string[]): Record<string, string> {
  return Object.fromEntries(axes.map((axis) => [axis, coordinates[axis] ?? ""]));
}

function valuesOf(cells: readonly CellResult[], axis: string): string[] {
  return [...new Set(cells.map((cell) => cell.coordinates[axis] ?? ""))];
}

function place(row = "", column = ""): string {
  return JSON.stringify([row, column]);
}
