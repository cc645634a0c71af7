import { type View } from "../../validation/fault";
import { isMapping } from "../../base/json";

/** Cluster keys whose value is either a version, or a mapping with a `version` or `base` key. */
const VERSIONED = ["mesos", "zookeeper", "masters", "libmesos", "marathon", "mesosDns", "loadBalancer"];

/** Strips the `v` from versions written as git tags, such as `v0.5.1`. */
export function withoutTagPrefixes(view: View): View {
  const { value: cluster } = view;
  if (!isMapping(cluster)) return view;
  const changed = Object.entries(cluster).map(([key, part]): [string, unknown] => {
    if (VERSIONED.includes(key)) return [key, versioned(part)];
    return key === "agents" && Array.isArray(part) ? [key, part.map(versioned)] : [key, part];
  });
  return { ...view, value: Object.fromEntries(changed) };
}

function versioned(part: unknown): unknown {
  if (!isMapping(part)) return bare(part);
  const own = ["version", "base"].filter((key) => part[key] !== undefined);
  return own.length === 0
    ? part
    : { ...part, ...Object.fromEntries(own.map((key) => [key, bare(part[key])])) };
}

function bare(version: unknown): unknown {
  return typeof version === "string" && /^v\d/i.test(version) ? version.slice(1) : version;
}
