import type { Axis } from "./axes";
import type { Fault, Path } from "../problems/fault";
import type { CellSpec } from "../spec";
import { valueAt, type View } from "../problems/document-part";
import { show } from "../problems/wording";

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
  return axes.flatMap(({ name, targets }): Fault[] => {
    const why = targets.map((target) => noEffectReason(cluster, target)).find((one) => one !== undefined);
    if (why === undefined) return [];
    const message = `this axis changes nothing: ${why}`;
    const path = document.toDocument(["axes", name]);
    return [{ path, at: "key", message, cure: "remove these, or remove the axis" }];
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
      return [{ path, at: "value", message, cure: "keep one of the two" }];
    });
  });
}
