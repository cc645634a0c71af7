import { axisTargets, withValue, writtenPath } from "./axis-names";
import { axisSource, type AxisSource } from "./axis-source";
import { expandRange, isRange, takesVersions } from "./axis-ranges";
import type { Fault, Finding, Path } from "../problems/fault";
import { formatPath } from "../problems/fault";
import { isMapping, startsWith } from "../problems/document-part";
import type { View } from "../problems/document-part";
import { printable, show } from "../problems/wording";

/** One value of an axis, with its location in the document. */
export interface AxisValue {
  readonly text: string;
  readonly value: string | number;
  readonly path: Path;
}

/** One dimension of the matrix. */
export interface Axis {
  readonly name: string;
  /** The fields of the cluster that this axis sets. */
  readonly targets: readonly Path[];
  readonly values: readonly AxisValue[];
}

export interface Axes {
  readonly axes: readonly Axis[];
  readonly faults: readonly Fault[];
  /** One note for each version range in which some versions were skipped. */
  readonly notes: readonly string[];
}

/** Reads the axes in file order. If an axis has errors, its valid values are kept so that they can still be checked. */
export function readAxes(view: View, cluster: unknown): Axes {
  if (!isMapping(view.value)) return { axes: [], faults: [], notes: [] };
  const notes: string[] = [];
  const names = Object.keys(view.value);
  const varies = names.some((name) => {
    const targets = axisTargets(name, cluster);
    return (
      !("message" in targets) && targets.some((path) => path.includes("image") || path[0] === "registry")
    );
  });
  const axes: Axis[] = [];
  const faults: Fault[] = [];
  const fault = (path: Path, at: Fault["at"], finding: Finding): void => {
    faults.push({ path: view.toDocument(path), at, ...finding });
  };
  if (Object.keys(view.value).length === 0) {
    fault([], "value", {
      message: "there are no axes",
      cure: 'add mesos: ["1.8.0-rc3", "1.11.0"]',
    });
  }
  for (const [name, listed] of Object.entries(view.value)) {
    const targets = freeTargets(name, cluster, axes);
    if ("message" in targets) fault([name], "key", targets);
    const known = "message" in targets ? [] : targets;
    const source = takesVersions(known) ? axisSource(cluster, known, varies) : undefined;
    axes.push({ name, targets: known, values: readValues(name, listed, view, source, fault, notes) });
  }
  return { axes, faults, notes };
}

/** Reads one axis value from an axis list, or from an `include` or `exclude` entry. */
export function readValue(value: unknown, path: Path, view: View): AxisValue | Finding {
  if (typeof value !== "string" && typeof value !== "number") {
    return {
      message: `${show(value)} was given, but the value of an axis must be text or a number`,
      cure: typeof value === "boolean" ? `write "${value}"` : 'write it like "1.11.0"',
    };
  }
  const text = typeof value === "number" ? (view.textAt(path) ?? String(value)) : value;
  if (text === "" || text.length > 100 || printable(text) !== text) {
    return {
      message: `${show(text)} cannot name a cell: it must have 1 to 100 printable characters`,
      cure: "write a shorter or plainer value",
    };
  }
  return { text, value, path: view.toDocument(path) };
}

/**
 * Applies one cell's axis values to the cluster config. Errors in those values are still reported at the axis, where
 * the user wrote them.
 */
export function cellView(
  cluster: View,
  axes: readonly Axis[],
  values: readonly (AxisValue | undefined)[],
): View {
  const settings = axes.flatMap(({ targets }, i) => {
    const chosen = values[i];
    return chosen === undefined ? [] : targets.map((target) => ({ target, chosen }));
  });
  const settingOf = (path: Path): AxisValue | undefined =>
    settings.find(({ target }) => startsWith(path, target))?.chosen;
  return {
    value: settings.reduce(
      (value, { target, chosen }) => withValue(value, target, chosen.value),
      cluster.value,
    ),
    toDocument: (path) => settingOf(path)?.path ?? cluster.toDocument(writtenPath(cluster.value, path)),
    textAt: (path) => settingOf(path)?.text ?? cluster.textAt(writtenPath(cluster.value, path)),
  };
}

function freeTargets(name: string, cluster: unknown, axes: readonly Axis[]): readonly Path[] | Finding {
  const targets = axisTargets(name, cluster);
  if ("message" in targets) return targets;
  const taken = (axis: Axis): boolean =>
    axis.targets.some((a) => targets.some((b) => formatPath(a) === formatPath(b)));
  const rival = axes.find(taken);
  if (rival === undefined) return targets;
  return {
    message: `${show(name)} sets the same value as the axis ${show(rival.name)}`,
    cure: "keep one of the two axes",
  };
}

function readValues(
  name: string,
  listed: unknown,
  view: View,
  source: AxisSource | undefined,
  fault: (path: Path, at: Fault["at"], finding: Finding) => void,
  notes: string[],
): readonly AxisValue[] {
  const items = itemsOf(name, listed, source !== undefined);
  if (items === undefined) {
    const example =
      typeof listed === "string" || typeof listed === "number" ? show(String(listed)) : '"1.11.0"';
    const message = `${show(listed)} was given, but the values of an axis must be a list`;
    fault([name], "value", { message, cure: `write ${printable(name)}: [${example}]` });
    return [];
  }
  if (items.length === 0) {
    const message = "the axis has no values, so the matrix would have no cells";
    fault([name], "value", { message, cure: "give it values, or remove the axis" });
  }
  const values = new Map<string, AxisValue>();
  const single = new Set<string>();
  for (const { item, path } of items) {
    if (source !== undefined && isRange(item)) {
      const range = expandRange(item, source);
      const place = [...path, ...range.path];
      if ("finding" in range) {
        fault(place, "value", range.finding);
        continue;
      }
      // A range may overlap other ranges or individually listed versions, so duplicates are not an error here.
      for (const value of rangeValues(range.versions, view.toDocument(place), values))
        values.set(value.text, value);
      if (range.absent.length > 0) notes.push(leftOut(name, range.absent, source));
      continue;
    }
    const value = readValue(item, path, view);
    if ("message" in value) {
      fault(path, "value", value);
    } else if (single.has(value.text)) {
      const message = `${show(value.text)} appears twice on this axis, and two cells would be the same`;
      fault(path, "value", { message, cure: "keep one of the two" });
    } else {
      single.add(value.text);
      if (!values.has(value.text)) values.set(value.text, value);
    }
  }
  return [...values.values()];
}

/** Returns the items of a list with their paths. A single version range is treated as a one-item list. */
function itemsOf(
  name: string,
  listed: unknown,
  ranged: boolean,
): { item: unknown; path: Path }[] | undefined {
  if (Array.isArray(listed)) return listed.map((item: unknown, i) => ({ item, path: [name, i] }));
  return ranged && isRange(listed) ? [{ item: listed, path: [name] }] : undefined;
}

function leftOut(axis: string, versions: readonly string[], { name }: AxisSource): string {
  const shown = versions.length > 8 ? [...versions.slice(0, 7), `${versions.length - 7} more`] : versions;
  return `${printable(axis)}: the range skips versions that ${name} does not have: ${shown.join(", ")}`;
}

function rangeValues(
  versions: readonly string[],
  path: Path,
  taken: ReadonlyMap<string, AxisValue>,
): AxisValue[] {
  return versions.filter((text) => !taken.has(text)).map((text) => ({ text, value: text, path }));
}
