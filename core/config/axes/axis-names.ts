import { z } from "zod";
import { clusterSchema } from "../cluster/cluster-schema";
import { type Finding, formatPath, type Path, show } from "../../validation/fault";
import { alternativesOf, pathsIn, schemasAt, takesScalar } from "../../validation/schema-walk";
import { isMapping, valueAt } from "../../base/json";
import { drillAxis } from "../../model/spec/drill-spec";
import { render } from "../../validation/mistake";

const SHORT: Readonly<Record<string, Path>> = {
  mesos: ["mesos", "version"],
  zookeeper: ["zookeeper", "version"],
  marathon: ["marathon", "version"],
  mesosDns: ["mesosDns", "version"],
  loadBalancer: ["loadBalancer", "version"],
};

/** Fields that cannot be used as axes, because all cells of a matrix share them. */
const FIXED = ["name", "target"];

/**
 * Returns the cluster fields that an axis sets, or an error if the axis name is invalid. The name may be a shorthand
 * (`mesos`), a field path (`agents[0].version`), or a wildcard path for all agent groups (`agents.*.version`).
 */
export function axisTargets(name: string, cluster: unknown): readonly Path[] | Finding {
  if (name === drillAxis) return [];
  if (Object.hasOwn(SHORT, name)) return [SHORT[name] ?? []];
  const parts = name.replace(/\[(\d{1,4}|\*)\]/g, ".$1").split(".");
  const path = parts.map((part) => (part === "*" ? 0 : /^\d{1,4}$/.test(part) ? Number(part) : part));
  const head = parts[0] ?? "";
  if (FIXED.includes(head)) {
    return {
      message: `${show(name)} is the same for all cells of a matrix`,
      remedy: "write it under cluster:",
    };
  }
  if (head === "agents" && typeof path[1] === "string") {
    return {
      message: `${show(name)} does not say which group of agents it means`,
      remedy: `write agents.*.${path[1]} for all groups or agents[0].${path[1]} for the first`,
    };
  }
  if (!schemasAt(clusterSchema, path).some(takesScalar)) return unknownAxis(name);
  if (head !== "agents") return missingEntry(name, path, cluster) ?? [path];

  const groups = groupCount(cluster);
  if (parts[1] === "*") return Array.from({ length: groups }, (_, i) => ["agents", i, ...path.slice(2)]);
  if (Number(path[1]) < groups) return [path];
  return {
    message: `${show(name)} refers to a group of agents that does not exist (the cluster has ${groups}, numbered from 0)`,
    remedy: `write agents[${groups - 1}] here, or add the group under cluster: agents:`,
  };
}

/** Whether a field of the cluster is a switch, such as `tls`. */
export function takesBoolean(path: Path): boolean {
  const schemas = schemasAt(clusterSchema, path).flatMap(alternativesOf);
  return schemas.length > 0 && schemas.every((schema) => schema instanceof z.ZodBoolean);
}

/**
 * Returns `cluster` with `value` set at `path`. Creates missing parents and expands shorthands such as
 * `mesos: 1.11.0`. Values of the wrong type are left for the schema to report.
 */
export function withValue(cluster: unknown, path: Path, value: unknown): unknown {
  const [head, ...rest] = path;
  if (head === undefined) return value;
  const parent = cluster ?? (typeof head === "number" ? [{}] : {});
  if (typeof head === "number") {
    if (!Array.isArray(parent)) return parent;
    return parent.map((item: unknown, i) => (i === head ? withValue(item, rest, value) : item));
  }
  if (!isMapping(parent)) return parent;
  const child = parent[head];
  const written = rest.length > 0 && isShort(head, child) ? { version: child } : child;
  return { ...parent, [head]: withValue(written, rest, value) };
}

/** Undoes shorthand expansion in a path: if the user wrote `mesos: 1.11.0`, `mesos.version` maps back to `mesos`. */
export function writtenPath(cluster: unknown, path: Path): Path {
  const [head, second] = path;
  return second === "version" && isMapping(cluster) && isShort(head, cluster[String(head)])
    ? path.slice(0, 1)
    : path;
}

function isShort(key: string | number | undefined, value: unknown): boolean {
  const hasShortForm = key !== undefined && Object.hasOwn(SHORT, key);
  return hasShortForm && (typeof value === "string" || typeof value === "number");
}

function groupCount(cluster: unknown): number {
  return isMapping(cluster) && Array.isArray(cluster.agents) ? cluster.agents.length : 1;
}

/**
 * Reports an axis that refers to a missing list item, such as `agents[2].count` in a cluster with one agent group.
 * Index 0 is allowed even if the list is absent, because the list is then created.
 */
function missingEntry(name: string, path: Path, cluster: unknown): Finding | undefined {
  const at = path.findIndex((part) => typeof part === "number");
  if (at < 0) return undefined;
  const list = valueAt(cluster, path.slice(0, at)) ?? [undefined];
  if (!Array.isArray(list) || Number(path[at]) < list.length) return undefined;
  return {
    message: `${show(name)} refers to an entry that does not exist (the list has ${list.length}, numbered from 0)`,
    remedy: `write the entry under cluster: ${formatPath(path.slice(0, at))}, and the axis replaces it`,
  };
}

function unknownAxis(name: string): Finding {
  const fields = pathsIn(clusterSchema)
    .filter((path) => !FIXED.includes(String(path[0])) && schemasAt(clusterSchema, path).some(takesScalar))
    .map(formatPath);
  const known = new Set([
    ...Object.keys(SHORT),
    drillAxis,
    ...fields,
    ...fields.map((field) => field.replace("[0]", ".*")),
  ]);
  return render({
    kind: "unknown-key",
    given: name,
    expected: "an axis, which is a field of the cluster",
    known: [...known],
  });
}
