// Applies the compatibility rules to a cluster that has other errors, so that the user sees both kinds at once.
import { buildCluster, checkCluster } from "./cluster";
import { clusterSchema } from "./cluster-schema";
import { refusals } from "../compatibility/review";
import type { ClusterRule } from "../../model/spec/rule";
import { clusterRules } from "../compatibility/rules";
import { type Fault, type Path, type View, viewAt } from "../../validation/fault";
import { isMapping, type Mapping, valueAt } from "../../base/json";
import { nearest } from "../../base/nearest";
import { isExtension, keysOf, schemasAt, withoutUnknownKeys } from "../../validation/schema-walk";
import type { ClusterSpec } from "../../model/spec/spec";

/** Every refusal may depend on these keys, although no rule reads them by name. */
const essential = ["mesos", "allow"];

/**
 * Returns the refusals that do not follow from the cluster's other errors. A misspelt key counts as the key that we
 * suggest for it. A section with an invalid value is left out, and so is every rule that reads it.
 */
export function refusalsDespiteFaults(view: View): Fault[] {
  if (!isMapping(view.value)) return [];
  const sections = Object.entries(withKnownKeys(view.value));
  const invalid = new Set<string>();
  // Leaving a section out can invalidate another, as `marathon` does with `apps`.
  while (!essential.some((key) => invalid.has(key))) {
    const rest = viewAt(view, [], Object.fromEntries(sections.filter(([key]) => !invalid.has(key))));
    const { input, faults, missing } = checkCluster({ ...rest, toDocument: (path) => path }, clusterSchema);
    if (input !== undefined) {
      const spec = buildCluster(input, input.name ?? "cluster");
      return refusals(
        spec,
        rest,
        clusterRules.filter((rule) => !readsAny(rule, spec, invalid)),
      );
    }
    const more = [...faults, ...missing]
      .map(({ path }) => String(path[0]))
      .filter((key) => !invalid.has(key));
    if (more.length === 0) break;
    for (const key of more) invalid.add(key);
  }
  return [];
}

/** Returns the first cell's refusals by the rules that refuse every cell. Only those keep a matrix from running. */
export function refusalsOfEveryCell([first, ...others]: readonly View[]): Fault[] {
  let common = first === undefined ? [] : refusalsDespiteFaults(first);
  for (const view of others) {
    if (common.length === 0) break;
    const rules = refusalsDespiteFaults(view).map(({ rule }) => rule);
    common = common.filter(({ rule }) => rules.includes(rule));
  }
  return common;
}

/** Corrects the misspelt keys, and drops the other unknown ones. */
function withKnownKeys(cluster: Mapping): Mapping {
  const unknown: Path[] = [];
  const known = withoutUnknownKeys(cluster, clusterSchema, (path) => {
    if (!isExtension(path)) unknown.push(path);
    return true;
  });
  for (const path of unknown) {
    const parent = path.slice(0, -1);
    const meant = nearest(String(path.at(-1)), schemasAt(clusterSchema, parent).flatMap(keysOf));
    if (meant === undefined) continue;
    const siblings = valueAt(known, parent) as Record<string, unknown>;
    // The right key may exist too, for example because an axis sets a value below it.
    const written = valueAt(cluster, path);
    const present = siblings[meant];
    siblings[meant] =
      isMapping(written) && isMapping(present) ? { ...written, ...present } : (present ?? written);
  }
  return known as Mapping;
}

/** Watches the rule at work, so that no rule has to list the sections that it depends on. */
function readsAny(rule: ClusterRule, spec: ClusterSpec, sections: ReadonlySet<string>): boolean {
  const read: string[] = [];
  const get = (_: ClusterSpec, key: keyof ClusterSpec): unknown => {
    read.push(key);
    return spec[key];
  };
  rule.check(new Proxy(spec, { get }), {});
  return read.some((key) => sections.has(key));
}
