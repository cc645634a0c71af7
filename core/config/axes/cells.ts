import { isDeepStrictEqual } from "node:util";
import { type Axis, type AxisValue, namedApart, readValue } from "./axes";
import { type Fault, type Finding, type Path, show, type View, viewAt } from "../../validation/fault";
import { isMapping } from "../../base/json";
import { oneOf } from "../../base/text";
import { render } from "../../validation/mistake";

const MAX_CELLS = 1000;

/** A matrix cell's value on each axis. A value is undefined only if the matrix file contains an error. */
export type Coordinates = readonly (AxisValue | undefined)[];

export interface Cells {
  readonly cells: readonly Coordinates[];
  readonly faults: readonly Fault[];
}

/**
 * Builds a cell for every combination of axis values (the first axis varies slowest), then applies `exclude` and
 * `include`. If an axis is invalid or the matrix is too large, returns only enough cells to validate each value.
 */
export function readCells(axes: readonly Axis[], axesAreSound: boolean, document: View): Cells {
  const excluded = readEntries("exclude", axes, document);
  const included = readEntries("include", axes, document);
  const faults = [...excluded.faults, ...included.faults];
  const includedCells = included.entries.map(({ values }) => values);

  const size = axes.reduce((product, { values }) => product * values.length, 1) + includedCells.length;
  if (size > MAX_CELLS) faults.push(tooMany(size, document));
  if (size > MAX_CELLS || !axesAreSound) {
    return { cells: [...cellsCoveringEachValue(axes), ...includedCells.slice(0, MAX_CELLS)], faults };
  }
  const all = product(axes);
  const cells = all.filter((cell) => !excluded.entries.some(({ values }) => matches(cell, values)));
  for (const { path, values } of excluded.entries) {
    if (all.some((cell) => matches(cell, values))) continue;
    const message = `${describe(axes, values)} is excluded, but no cell matches it`;
    const near = axes.flatMap(({ name, values: listed }, i) =>
      listed.flatMap(({ text }) =>
        text.startsWith(`${values[i]?.text ?? ""}.`) ? `${name}: ${show(text)}` : [],
      ),
    );
    const remedy = near.length === 1 ? `write ${near.join()}` : "correct the values or remove the entry";
    faults.push({ path, at: "value", message, remedy });
  }
  if (cells.length === 0 && included.entries.length === 0 && faults.length === 0) {
    const message = "every cell is excluded, so there is nothing to run";
    faults.push({ path: document.toDocument(["exclude"]), at: "key", message, remedy: "exclude less" });
  }
  for (const { path, values } of included.entries) {
    const finding = includeEntryFault(values, cells, axes);
    if (finding !== undefined) faults.push({ path, at: "value", ...finding });
    cells.push(values);
  }
  return { cells, faults };
}

/** Formats a cell's values in axis order: `mesos=1.8.0-rc3 zookeeper=3.8`. */
export function describe(axes: readonly Axis[], values: Coordinates): string {
  return axes
    .flatMap(({ name }, i) => (values[i] === undefined ? [] : [`${name}=${values[i].text}`]))
    .join(" ");
}

interface Entry {
  readonly path: Path;
  /** The entry's value for each axis, or undefined for an axis that this `include` or `exclude` entry omits. */
  readonly values: Coordinates;
}

function readEntries(
  list: "include" | "exclude",
  axes: readonly Axis[],
  document: View,
): { entries: Entry[]; faults: Fault[] } {
  const view = viewAt(document, [list]);
  const entries: Entry[] = [];
  const faults: Fault[] = [];
  const fault = (path: Path, at: Fault["at"], finding: Finding): void => {
    faults.push({ path: view.toDocument(path), at, ...finding });
  };
  const names = axes.map(({ name }) => name);
  for (const [i, item] of (Array.isArray(view.value) ? view.value : []).entries()) {
    if (!isMapping(item)) continue;
    const before = faults.length;
    for (const key of Object.keys(item).filter((name) => !names.includes(name))) {
      fault(
        [i, key],
        "key",
        render({ kind: "unknown-key", given: key, expected: "an axis of this matrix", known: names }),
      );
    }
    const values = axes.map(({ name, targets, values: listed }, a) => {
      if (!Object.hasOwn(item, name)) return undefined;
      const value = readValue(item[name], [i, name], view, targets);
      if (!("message" in value))
        return amongValues(value, [...listed, ...entries.flatMap((entry) => entry.values[a] ?? [])]);
      fault([i, name], "value", value);
      return undefined;
    });
    if (Object.keys(item).length === 0) {
      fault([i], "value", {
        message: "the entry is empty, so it matches no cell",
        remedy: `name an axis: ${oneOf(names)}`,
      });
    }
    if (faults.length === before) entries.push({ path: view.toDocument([i]), values });
  }
  return { entries, faults };
}

/** Lets an entry refer to a mapping on the axis, by its name or by repeating it. */
function amongValues(value: AxisValue, listed: readonly AxisValue[]): AxisValue {
  const same = listed.find(
    (other) =>
      other.view !== undefined &&
      (value.view === undefined ? other.text === value.text : isDeepStrictEqual(other.value, value.value)),
  );
  return same ?? namedApart(value, listed);
}

function product(axes: readonly Axis[]): Coordinates[] {
  return axes.reduce<Coordinates[]>(
    (cells, { values }) => cells.flatMap((cell) => values.map((value) => [...cell, value])),
    [[]],
  );
}

function cellsCoveringEachValue(axes: readonly Axis[]): Coordinates[] {
  const longest = Math.max(1, ...axes.map(({ values }) => values.length));
  return Array.from({ length: longest }, (_, i) =>
    axes.map(({ values }) => values[Math.min(i, values.length - 1)]),
  );
}

/** Reports an `include` entry that omits an axis or duplicates an existing cell. */
function includeEntryFault(
  cell: Coordinates,
  cells: readonly Coordinates[],
  axes: readonly Axis[],
): Finding | undefined {
  const absent = axes.filter((_, i) => cell[i] === undefined).map(({ name }) => name);
  if (absent.length > 0) {
    return {
      message: `an included cell needs a value on every axis, and ${absent.join(" and ")} is missing`,
      remedy: `add ${absent.map((name) => `${name}:`).join(" and ")}`,
    };
  }
  if (!cells.some((other) => matches(other, cell))) return undefined;
  return {
    message: `the cell ${describe(axes, cell)} is in the matrix already`,
    remedy: "remove this entry, or change a value",
  };
}

function tooMany(size: number, document: View): Fault {
  return {
    path: document.toDocument(["axes"]),
    at: "key",
    message: `the axes produce ${size} cells, more than the ${MAX_CELLS} allowed in a matrix`,
    remedy: "remove values, or split the matrix into several files",
  };
}

/** Whether `cell` has the same value as `wanted` on every axis that `wanted` specifies. */
function matches(cell: Coordinates, wanted: Coordinates): boolean {
  return wanted.every((value, i) => value === undefined || value.text === cell[i]?.text);
}
