import { parseCluster } from "../../core/config/cluster/cluster-file";
import { isMapping, valueAt } from "../../core/base/json";
import { withLocatedFiles } from "../../core/config/files/files-beside";
import {
  diskFiles,
  isStackConfig,
  loadClusterFile,
  parseWithoutFiles,
  readConfigText,
  readNamedCluster,
  stackOfFile,
  withFiles,
  withPassphrase,
} from "../../core/config/files/load";
import { readSource } from "../../core/config/yaml/source";
import type { ClusterOverrides } from "../../core/model/spec/cluster-overrides";
import { ConfigError } from "../../core/validation/problem";
import { show } from "../../core/validation/fault";
import type { ClusterSpec } from "../../core/model/spec/spec";
import {
  argumentProblem,
  checkArgument,
  objectOf,
  requirePlain,
  text,
  withoutLines,
} from "../../core/system/argument-checks";
import type { ClusterSettings } from "../settings/cluster.generated";
import type { Widened } from "../settings/inputs";

/** The values to use instead of those in a cluster's file. */
export type FileOverrides = Pick<ClusterOverrides, "version" | "image" | "name">;

const overrideKinds = objectOf<FileOverrides>({
  version: text,
  name: text,
  image: { ...text, accepts: (value) => text.accepts(value) || isMapping(value) },
});

/**
 * Validates the keys of a cluster file and builds a spec.
 * @param name - Default: the `name` in the settings, or `cluster`.
 * @throws ConfigError with every problem
 */
export function clusterSpec(cluster: Widened<ClusterSettings>, name?: string): ClusterSpec {
  if (name !== undefined) checkArgument("clusterSpec", "name", name, text);
  const own = valueAt(cluster, ["name"]);
  if (name !== undefined && typeof own === "string" && own !== name) {
    const message = `${show(name)} was given, but the settings name the cluster ${show(own)}`;
    throw new ConfigError([argumentProblem("clusterSpec", ["name"], message, "keep one of the two names")]);
  }
  requirePlain("clusterSpec", cluster);
  const document = { apiVersion: "mesos-matrix/v1", kind: "Cluster", name, cluster };
  return withoutLines("cluster", () =>
    parseCluster(JSON.stringify(document, null, 2), "cluster", { defaultName: name ?? "cluster" }),
  );
}

/**
 * Reads and validates a `kind: Cluster` file, or the cluster in a `Pulumi.<stack>.yaml`. If that has encrypted values,
 * the result contains them in plain text, so do not log it.
 * @param overrides - a `version`, `image` or `name` to use instead of the file's
 * @throws ConfigError with every problem
 */
export function readClusterFile(path: string, overrides: FileOverrides = {}): ClusterSpec {
  checkArgument("readClusterFile", "path", path, text);
  checkArgument("readClusterFile", "overrides", overrides, overrideKinds);
  return loadClusterOrStack(path, overrides, false);
}

/**
 * Like `loadClusterFile`, but also reads a `Pulumi.<stack>.yaml`, and decrypts its secrets.
 * @param runsProgram whether a stack's cluster is what its program declares. That program itself needs only the config.
 * @throws ConfigError
 */
export function loadClusterOrStack(
  file: string,
  overrides?: ClusterOverrides,
  runsProgram = true,
): ClusterSpec {
  const stack = stackOfFile(file);
  if (stack === undefined || !isStackConfig(file, readSource(readConfigText(file), file).value))
    return loadClusterFile(file, overrides);
  const program = runsProgram ? withPassphrase.evaluate(file) : undefined;
  // Validate the file as it is written first, because the text below has other line numbers.
  if (program === undefined) parseWithoutFiles(readConfigText(file), file);
  const named = readNamedCluster(file, { ...withPassphrase, evaluate: () => program });
  const text = JSON.stringify({ apiVersion: "mesos-matrix/v1", kind: "Cluster", cluster: named.view.value });
  const spec = withoutLines(file, () => parseCluster(text, file, { defaultName: stack, overrides, named }));
  return withFiles(program ? withLocatedFiles(spec, named.locate) : spec, diskFiles(file), file);
}
