import { type Fault, formatPath, type Path, type View } from "../../validation/fault";
import type { ClusterSpec, RuleNote } from "../../model/spec/spec";
import { isMapping, valueAt } from "../../base/json";
import { clusterRules } from "./rules";
import { type ClusterRule, type Hit, type HostFacts, isBinding, type Review } from "../../model/spec/rule";

/**
 * Components that have their own version rather than inheriting it from `mesos`. Each accepts a short form such as
 * `marathon: "1.8.244"`.
 */
const OWN_VERSION = ["zookeeper", "marathon", "mesosDns", "loadBalancer"];

/** Checks a cluster against every rule. A rule about the host machine is skipped if `host` lacks the data it needs. */
export function reviewCluster(spec: ClusterSpec, host: HostFacts = {}): Review {
  const notes = clusterRules.flatMap((rule) => rule.check(spec, host).map((hit) => noteOf(rule, hit, spec)));
  const { refused = [], warnings = [] } = Object.groupBy(notes, ({ verdict, allowed }) =>
    isBinding(verdict, allowed) ? "refused" : "warnings",
  );
  return { refused, warnings };
}

/** Returns the ids of the rules that refuse a cluster on this host. */
export function refusedRules(spec: ClusterSpec, host: HostFacts): string[] {
  return bindingRules(spec).flatMap((rule) => (rule.check(spec, host).length > 0 ? [rule.id] : []));
}

/** Reports the compatibility violations that prevent a cluster from starting, as errors in the config file. */
export function refusals(spec: ClusterSpec, view: View): Fault[] {
  return bindingRules(spec).flatMap((rule) =>
    rule.check(spec, {}).map((hit): Fault => {
      const { message, cure } = noteOf(rule, hit, spec);
      return {
        path: view.toDocument(sourcePathOf(view.value, hit.path)),
        at: hit.at ?? "value",
        kind: "incompatible",
        message,
        remedy: cure,
        rule: rule.id,
      };
    }),
  );
}

function bindingRules({ allow }: ClusterSpec): ClusterRule[] {
  return clusterRules.filter(({ id, verdict }) => isBinding(verdict, allow.includes(id)));
}

function noteOf({ id, verdict }: ClusterRule, hit: Hit, spec: ClusterSpec): RuleNote {
  return {
    rule: id,
    verdict,
    path: formatPath(hit.path),
    message: hit.why,
    cure: `${hit.remedy}${hit.remedy.endsWith("?") ? " Or" : ", or"} allow: [${id}]`,
    allowed: spec.allow.includes(id),
  };
}

/**
 * Maps a path in the spec to its location in the config file. The two can differ, because a version or image may be
 * inherited from the `mesos` section.
 */
function sourcePathOf(cluster: unknown, path: Path): Path {
  if (valueAt(cluster, path) !== undefined) return path;
  const last = path.at(-1);
  if (OWN_VERSION.includes(String(path[0]))) return path.slice(0, 1);
  if (last !== "version" && last !== "image") return path;
  const mesos = valueAt(cluster, ["mesos"]);
  if (isMapping(mesos) && mesos[last] !== undefined) return ["mesos", last];
  return mesos === undefined ? path : ["mesos"];
}
