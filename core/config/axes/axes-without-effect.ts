import type { Axis } from "./axes";
import { buildKeys } from "./axis-builds";
import { type Fault, formatPath, type Path, show, type View } from "../../validation/fault";
import type { CellSpec } from "../../model/spec/spec";
import { isMapping, valueAt } from "../../base/json";
import { printable } from "../../base/text";

/** Maps each key under `mesos:` to the key that overrides it in `masters` or in an agent group. */
const OWN = new Map<string | number, "version" | "image">([
  ["version", "version"],
  ["commit", "version"],
  ["base", "version"],
  ["image", "image"],
]);

/**
 * Explains why a setting under `mesos:` has no effect. This happens if the masters and all agent groups override the
 * setting. Returns undefined if the setting may have an effect.
 */
export function noEffectReason(cluster: unknown, [head, key = ""]: Path): string | undefined {
  const own = head === "mesos" ? OWN.get(key) : undefined;
  if (own === undefined) return undefined;
  const agents = valueAt(cluster, ["agents"]);
  const groups: readonly unknown[] = Array.isArray(agents) ? agents : [undefined];
  const parts = [valueAt(cluster, ["masters"]), ...groups];
  if (parts.some((part) => valueAt(part, [own]) === undefined)) return undefined;
  return `masters and all agents have ${own}s of their own`;
}

/**
 * Finds axes that have no effect. Such an axis would label cells with a value that their clusters never use.
 * @param cluster the cluster config of any one cell; all cells have the same keys
 */
export function ineffectiveAxes(axes: readonly Axis[], cluster: unknown, document: View): Fault[] {
  return axes.flatMap(({ name, targets, values }): Fault[] => {
    const why = targets.map((target) => noEffectReason(cluster, target)).find((one) => one !== undefined);
    if (why === undefined) return targets[0]?.[0] === "mesos" ? ineffectiveImages(values, cluster) : [];
    const message = `this axis changes nothing: ${why}`;
    const path = document.toDocument(["axes", name]);
    return [{ path, at: "key", message, remedy: "remove these, or remove the axis" }];
  });
}

function ineffectiveImages(values: Axis["values"], cluster: unknown): Fault[] {
  const why = noEffectReason(cluster, ["mesos", "image"]);
  return values.flatMap(({ value, path }): Fault[] => {
    if (why === undefined || valueAt(value, ["image"]) === undefined) return [];
    const remedy = "move their image to cluster.mesos, where a value of the axis can replace it";
    return [{ path: [...path, "image"], at: "key", message: `this image would not be used: ${why}`, remedy }];
  });
}

/** Finds values on an axis that always produce identical clusters, such as `60s` and `1m`. */
export function equivalentValues(axes: readonly Axis[], cells: readonly CellSpec[]): Fault[] {
  const clusters = cells.map(({ cluster, drill }) => JSON.stringify([cluster, drill]));
  if (new Set(clusters).size === clusters.length) return [];
  return axes.flatMap(({ name, values }): Fault[] => {
    const first = new Map<string, string>();
    return values.flatMap(({ text, path }): Fault[] => {
      const results = cells.flatMap(({ coordinates }, i) =>
        coordinates[name] === text ? [{ ...coordinates, [name]: clusters[i] }] : [],
      );
      const key = JSON.stringify(results);
      const twin = first.get(key);
      if (twin === undefined) first.set(key, text);
      if (twin === undefined || results.length === 0) return [];
      const message = `${show(text)} produces the same cluster as ${show(twin)} on this axis`;
      return [{ path, at: "value", message, remedy: "keep one of the two" }];
    });
  });
}

/** Reports settings of the cluster or of another axis that have no effect, because a version axis replaces them. */
export function replacedFaults(axes: readonly Axis[], document: View): Fault[] {
  const setting = (path: Path): Axis | undefined =>
    axes.find(({ targets }) =>
      targets.some((target) => formatPath(target.slice(0, path.length)) === formatPath(path)),
    );
  const mesos = valueAt(document.value, ["cluster", "mesos"]);
  const written = (key: string, example: string): string => {
    const value = valueAt(mesos, [key]);
    return typeof value === "string" ? show(value) : example;
  };
  const move = `{ commit: ${written("commit", '"c1b42f79d157"')}, base: ${written("base", "master")} }`;
  return axes.flatMap(({ name, targets, values }): Fault[] => {
    const [target = []] = targets;
    const sets = (key: string): boolean =>
      values.some(({ value }) => (isMapping(value) ? key in value : key === "version"));
    const faults = (key: string, message: string, remedy: string, inCluster: boolean): Fault[] => {
      const rival = setting([...target.slice(0, -1), key]);
      if (rival === undefined && !inCluster) return [];
      const path = rival === undefined ? ["cluster", "mesos", key] : ["axes", rival.name];
      return [{ path: document.toDocument(path), at: "key", message, remedy }];
    };
    if (buildKeys(targets).length === 0) return [];
    const axis = `the axis ${printable(name)}`;
    const commit = ["commit", "base"].flatMap((key) =>
      target[0] === "mesos" && (sets("version") || sets("commit"))
        ? faults(
            key,
            `${axis} chooses the Mesos of each cell, so this ${key} ${key === "base" ? "belongs there" : "would not be tested"}`,
            `move it to that axis, ${key === "base" ? "next to each commit" : "as one more value"}: ${move}`,
            valueAt(mesos, [key]) !== undefined,
          )
        : [],
    );
    const image = sets("image")
      ? faults("image", `a value of ${axis} brings its own image`, "set every image on that axis", false)
      : [];
    return [...commit.slice(0, 1), ...image];
  });
}
