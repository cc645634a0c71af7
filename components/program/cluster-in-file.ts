// Reads the cluster of a cluster file or of a stack's config, for a script that uses it outside that stack.
import { type ClusterOverrides, parseCluster } from "../../core/config/cluster-file";
import {
  clusterOfStackFile,
  diskFiles,
  loadClusterFile,
  parseWithoutFiles,
  readConfigText,
  stackOfFile,
  withFiles,
} from "../../core/config/load";
import { type Mapping, valueAt } from "../../core/base/json";
import { ConfigError } from "../../core/config/problems/problem";
import { documentKind } from "../../core/config/problems/wrong-kind";
import type { ClusterSpec } from "../../core/config/spec";
import { encryptedPaths } from "../../core/config/stack/encrypted-values";
import { readSource } from "../../core/config/yaml/source";
import { argumentProblem, withoutLines } from "../../core/system/argument-checks";

/** Like `loadClusterFile`, but also reads a `Pulumi.<stack>.yaml`. @throws ConfigError */
export function loadClusterOrStack(file: string, overrides?: ClusterOverrides): ClusterSpec {
  const stack = stackOfFile(file);
  if (stack === undefined || documentKind(readSource(readConfigText(file), file).value) !== undefined)
    return loadClusterFile(file, overrides);
  const text = JSON.stringify({ apiVersion: "mesos-matrix/v1", kind: "Cluster", cluster: settingsIn(file) });
  const spec = withoutLines(file, () => parseCluster(text, file, { defaultName: stack, overrides }));
  return withFiles(spec, diskFiles(file), file);
}

/** Validates a file, and returns its cluster's settings. @throws ConfigError */
export function settingsIn(file: string): Mapping {
  const text = readConfigText(file);
  if (parseWithoutFiles(text, file).kind === "Matrix")
    throw new ConfigError([
      argumentProblem(
        file,
        [],
        "this file describes a matrix, not one cluster",
        "pass a cluster file, or a Pulumi.<stack>.yaml",
      ),
    ]);
  const { source, path: place } =
    stackOfFile(file) === undefined
      ? { source: readSource(text, file), path: ["cluster"] }
      : clusterOfStackFile(file);
  const written = valueAt(source.value, place);
  // `pulumi config set` writes the cluster as JSON text.
  const cluster: unknown = typeof written === "string" ? JSON.parse(written) : written;
  const problems = encryptedPaths(cluster).map((path) =>
    argumentProblem(
      file,
      path,
      "this value is encrypted, and only its stack can decrypt it",
      "write { secret: { env: NAME } } instead, and set that variable",
    ),
  );
  if (problems.length > 0) throw new ConfigError(problems);
  return cluster as Mapping;
}
