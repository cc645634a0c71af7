import { buildKeys, buildName, withBuild, withSourceName, type BuildValue } from "./axis-builds";
import { axisTargets, takesBoolean, writtenPath } from "./axis-names";
import { axisSource, type AxisSource } from "./axis-source";
import { expandRange, isRange, takesVersions } from "./axis-ranges";
import { IMAGES } from "../../validation/field-rules";
import { sourceName } from "../images/image-source";
import {
  type Fault,
  type Finding,
  formatPath,
  type Path,
  show,
  startsWith,
  type View,
  viewAt,
} from "../../validation/fault";
import { isMapping, valueAt } from "../../base/json";
import { printable } from "../../base/text";
import { render } from "../../validation/mistake";

/** One value of an axis, with its location in the document. */
export interface AxisValue {
  readonly text: string;
  readonly value: string | number | BuildValue;
  readonly path: Path;
  /** For a mapping: its part of the document. */
  readonly view?: View;
}

/** One dimension of the matrix. */
export interface Axis {
  readonly name: string;
  /** The fields of the cluster that this axis sets. */
  readonly targets: readonly Path[];
  readonly values: readonly AxisValue[];
}

export interface ParsedAxes {
  readonly axes: readonly Axis[];
  readonly faults: readonly Fault[];
  /** One note for each version range in which some versions were skipped. */
  readonly notes: readonly string[];
}

/** Reads the axes in file order. If an axis has errors, its valid values are kept so that they can still be checked. */
export function readAxes(view: View, cluster: unknown): ParsedAxes {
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
      remedy: 'add mesos: ["1.8.0-rc3", "1.11.0"]',
    });
  }
  for (const [name, listed] of Object.entries(view.value)) {
    const targets = freeTargets(name, cluster, axes);
    if ("message" in targets) fault([name], "key", targets);
    const known = "message" in targets ? [] : targets;
    const source = takesVersions(known) ? axisSource(cluster, known, varies) : undefined;
    axes.push({
      name,
      targets: known,
      values: readValues({ name, targets: known }, listed, view, source, fault, notes),
    });
  }
  return { axes, faults, notes };
}

/** Reads one axis value from an axis list, or from an `include` or `exclude` entry. */
export function readValue(
  value: unknown,
  path: Path,
  view: View,
  targets: readonly Path[],
): AxisValue | Finding {
  if (isMapping(value) && buildKeys(targets).length > 0) {
    const own = viewAt(view, path);
    const name = buildName(value, buildKeys(targets), own);
    const named = typeof name === "string" ? readValue(name, path, view, targets) : name;
    return "message" in named ? named : { ...named, value, view: own };
  }
  if (typeof value === "boolean" && targets.length > 0 && targets.every(takesBoolean))
    return { text: String(value), value: String(value), path: view.toDocument(path) };
  if (typeof value !== "string" && typeof value !== "number") {
    return {
      message: `${show(value)} was given, but the value of an axis must be text or a number`,
      remedy:
        typeof value === "boolean"
          ? `write "${value}"`
          : Array.isArray(value)
            ? "write a separate entry for each of these values"
            : 'write it like "1.11.0"',
    };
  }
  const text = typeof value === "number" ? (view.textAt(path) ?? String(value)) : value;
  if (text === "" || text.length > 100 || printable(text) !== text) {
    return {
      message: `${show(text)} cannot name a cell: it must have 1 to 100 printable characters`,
      remedy: "write a shorter or plainer value",
    };
  }
  return { text, value, path: view.toDocument(path) };
}

/** Renames a mapping whose name belongs to a different value of the axis, such as the same version from another source. */
export function namedApart(value: AxisValue, others: readonly AxisValue[]): AxisValue {
  const written = (one: AxisValue): string => JSON.stringify(one.value);
  const isTaken = others.some((other) => other.text === value.text && written(other) !== written(value));
  return isTaken && isMapping(value.value)
    ? { ...value, text: withSourceName(value.text, value.value) }
    : value;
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
  const places = settings.flatMap(({ target, chosen: { value, view, path, text } }): Place[] =>
    view === undefined
      ? [{ at: target, view: { toDocument: () => path, textAt: () => text } }]
      : Object.keys(value).map((key) => ({ at: [...target.slice(0, -1), key], view: viewAt(view, [key]) })),
  );
  // If a commit inherits a built-in source, the remedy is an image of its own, so report that on the axis.
  const inherited = sourceName(valueAt(cluster.value, ["mesos", "image"])) ?? "";
  const commit = settings.find(({ chosen }) => valueAt(chosen.value, ["commit"]) !== undefined)?.chosen;
  if (commit !== undefined && IMAGES.includes(inherited)) {
    const view = { toDocument: () => [...commit.path, "commit"], textAt: () => undefined };
    places.push({ at: ["mesos", "image"], view });
  }
  const locate = (path: Path): [Place["view"], Path] => {
    const place = places.find(({ at }) => startsWith(path, at));
    return place === undefined
      ? [cluster, writtenPath(cluster.value, path)]
      : [place.view, path.slice(place.at.length)];
  };
  return {
    value: settings.reduce(
      (value, { target, chosen }) => withBuild(value, target, chosen.value),
      cluster.value,
    ),
    toDocument: (path) => {
      const [view, inside] = locate(path);
      return view.toDocument(inside);
    },
    textAt: (path) => {
      const [view, inside] = locate(path);
      return view.textAt(inside);
    },
  };
}

/** A field of the cluster that an axis sets, and where the user wrote its value. */
interface Place {
  readonly at: Path;
  readonly view: Omit<View, "value">;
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
    remedy: "keep one of the two axes",
  };
}

function readValues(
  { name, targets }: Omit<Axis, "values">,
  listed: unknown,
  view: View,
  source: AxisSource | undefined,
  fault: (path: Path, at: Fault["at"], finding: Finding) => void,
  notes: string[],
): readonly AxisValue[] {
  const items = itemsOf(name, listed, source !== undefined);
  if (items === undefined) {
    const expected =
      source === undefined
        ? "a list of values"
        : 'a list of versions, or a range such as ">=1.4 latest-patch"';
    const example = source === undefined ? undefined : '["1.10.0", "1.11.0"]';
    fault(
      [name],
      "value",
      render({ kind: "wrong-type", label: "an axis", given: listed, expected, example }),
    );
    return [];
  }
  if (items.length === 0) {
    const message = "the axis has no values, so the matrix would have no cells";
    fault([name], "value", { message, remedy: "give it values, or remove the axis" });
  }
  const read = items.flatMap(({ item, path }): { value: AxisValue; path?: Path }[] => {
    if (source !== undefined && isRange(item)) {
      const range = expandRange(item, source);
      const place = [...path, ...range.path];
      if ("finding" in range) {
        fault(place, "value", range.finding);
        return [];
      }
      if (range.absent.length > 0) notes.push(leftOut(name, range.absent, source));
      return range.versions.map((text) => ({ value: { text, value: text, path: view.toDocument(place) } }));
    }
    const value = readValue(item, path, view, targets);
    if (!("message" in value)) return [{ value, path }];
    fault(path, "value", value);
    return [];
  });
  const all = read.map(({ value }) => value);
  const values = new Map<string, AxisValue>();
  const single = new Set<string>();
  for (const { value: written, path } of read) {
    const value = written.view === undefined ? written : namedApart(written, all);
    // A range may overlap other ranges or individually listed versions, so duplicates are not an error for it.
    if (path !== undefined && single.has(value.text)) {
      const isBuild = value.view !== undefined;
      const result = isBuild ? "have the same name" : "be the same";
      const message = `${show(value.text)} appears twice on this axis, and two cells would ${result}`;
      fault(path, "value", {
        message,
        remedy: `keep one of the two${isBuild ? ", or name one by its commit: and base:" : ""}`,
      });
    }
    if (path !== undefined) single.add(value.text);
    if (!values.has(value.text)) values.set(value.text, value);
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
