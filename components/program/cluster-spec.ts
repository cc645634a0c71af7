/* eslint-disable @typescript-eslint/no-deprecated, @typescript-eslint/unified-signatures -- the hidden overloads are the released signatures */
import { parseCluster } from "../../core/config/cluster/cluster-file";
import type { ClusterOverrides } from "../../core/config/cluster/cluster-overrides";
import { isMapping, valueAt } from "../../core/base/json";
import { ConfigError } from "../../core/validation/problem";
import { show } from "../../core/validation/fault";
import type { ClusterSpec } from "../../core/model/spec/spec";
import {
  argumentProblem,
  checkArgument,
  internal,
  objectOf,
  requirePlain,
  text,
  withoutLines,
} from "../../core/system/argument-checks";
import { loadClusterOrStack } from "./cluster-in-file";
import type { ClusterConfig } from "../../legacy/api/config-types";
import type { ClusterSettings } from "../settings/cluster.generated";

export const apiVersion = "mesos-matrix/v1";

const overrideKinds = objectOf<ClusterOverrides>({
  version: text,
  name: text,
  image: { ...text, accepts: (value) => text.accepts(value) || isMapping(value) },
  isUpgrade: internal,
  build: internal,
});

/**
 * Validates the keys of a cluster file and builds a spec.
 * @param name - Default: the `name` in the settings, or `cluster`.
 * @throws ConfigError with every problem
 */
export function clusterSpec(cluster: ClusterSettings, name?: string): ClusterSpec;
/** @hidden */
export function clusterSpec(cluster: ClusterConfig, name?: string): ClusterSpec;
export function clusterSpec(cluster: object, name?: string): ClusterSpec {
  if (name !== undefined) checkArgument("clusterSpec", "name", name, text);
  const own = valueAt(cluster, ["name"]);
  if (name !== undefined && typeof own === "string" && own !== name) {
    const message = `${show(name)} was given, but the settings name the cluster ${show(own)}`;
    throw new ConfigError([argumentProblem("clusterSpec", ["name"], message, "keep one of the two names")]);
  }
  const document = { apiVersion, kind: "Cluster", name, cluster };
  return withoutLines("cluster", () =>
    parseCluster(jsonOf("clusterSpec", document), "cluster", { defaultName: name ?? "cluster" }),
  );
}

/**
 * Reads and validates a `kind: Cluster` file, or the cluster in a `Pulumi.<stack>.yaml`. If that has encrypted values,
 * the result contains them in plain text, so do not log it.
 * @param overrides - a `version`, `image` or `name` to use instead of the file's
 * @throws ConfigError with every problem
 */
export function readClusterFile(path: string, overrides?: ClusterOverrides): ClusterSpec {
  checkArgument("readClusterFile", "path", path, text);
  // A released script may call `files.map(readClusterFile)`, which passes an index here.
  if (isMapping(overrides)) checkArgument("readClusterFile", "overrides", overrides, overrideKinds, "warn");
  return loadClusterOrStack(path, overrides ?? {});
}

/** Refuses only the values that JSON fails on, because released scripts may pass others that it drops or converts. */
export function jsonOf(call: string, document: object): string {
  try {
    return JSON.stringify(document, null, 2);
  } catch (error) {
    requirePlain(call, document);
    throw error;
  }
}
