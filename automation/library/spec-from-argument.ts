// Turns what a script passes for a cluster or a matrix into a spec.
import { resolve } from "node:path";
import { loadClusterOrStack } from "../../components/program/cluster-spec";
import { composeOnDisk } from "../../core/config/compose/run";
import { loadMatrixFile, loadSettings, readNamedCluster, withDiskFiles } from "../../core/config/files/load";
import { parseMatrix } from "../../core/config/matrix/matrix";
import { ConfigError } from "../../core/validation/problem";
import { isClusterSpec } from "../../core/config/cluster/settings";
import type { ClusterSpec, MatrixSpec } from "../../core/model/spec/spec";
import {
  argumentProblem,
  checkArgument,
  type ArgumentKind,
  requirePlain,
  text,
  withoutLines,
} from "../../core/system/argument-checks";
import { isMapping } from "../../core/base/json";
import type { ValidatedCluster } from "../../components/settings/args";
import type { Widened } from "../../components/settings/inputs";
import type { RunMatrixSettings } from "./matrix-settings";
import type { ClusterSettings } from "../../components/settings/cluster.generated";

/** A cluster: the path of its file, its settings, or the result of `readClusterFile` or `clusterSpec`. */
export type ClusterSource = string | ValidatedCluster | Widened<ClusterSettings>;

/** A matrix: the path of its file, its settings, or the result of `readMatrixFile` or `matrixSpec`. */
export type MatrixSource = string | Widened<RunMatrixSettings> | MatrixSpec;

const source = (example: string): ArgumentKind => ({
  wanted: `the path of a file, or an object with the settings, such as ${example}`,
  accepts: (value) => text.accepts(value) || isMapping(value),
});

/** @throws ConfigError that names the function `call` */
export function clusterFrom(call: string, cluster: ClusterSource): ClusterSpec {
  checkArgument(call, "cluster", cluster, source('{ mesos: "1.11.0" }'));
  if (typeof cluster === "string") return loadClusterOrStack(cluster);
  if (isMatrixSpec(cluster)) {
    const remedy = "pass the cluster of one cell, such as matrix.cells[0].cluster";
    throw new ConfigError([argumentProblem(call, ["cluster"], "a matrix was given", remedy)]);
  }
  if (isClusterSpec(cluster)) return cluster;
  requirePlain(call, cluster);
  return withoutLines(call, () =>
    loadSettings({ value: cluster, secrets: [], shown: call, defaultName: "cluster" }),
  );
}

/** @throws ConfigError that names the function `call` */
export function matrixFrom(call: string, matrix: MatrixSource): MatrixSpec {
  checkArgument(
    call,
    "matrix",
    matrix,
    source('{ axes: { mesos: ["1.11.0"] }, test: { command: ["npm", "test"] } }'),
  );
  if (typeof matrix === "string") return loadMatrixFile(matrix);
  if (isMatrixSpec(matrix)) return matrix;
  requirePlain(call, matrix);
  const { cluster } = matrix;
  // Relative paths start beside the cluster's file.
  const file = typeof cluster === "string" ? cluster : call;
  const text = matrixText(typeof cluster === "string" ? { ...matrix, cluster: resolve(cluster) } : matrix);
  const parsing = { compose: composeOnDisk(file), readCluster: () => readNamedCluster(file) };
  return withoutLines(call, () => withDiskFiles(parseMatrix(text, call, parsing), file));
}

/** Writes a matrix's settings as the text of its file. */
export function matrixText({ name = "matrix", cluster = {}, ...rest }: Widened<RunMatrixSettings>): string {
  return JSON.stringify({ apiVersion: "mesos-matrix/v1", kind: "Matrix", ...rest, name, cluster }, null, 2);
}

function isMatrixSpec(matrix: unknown): matrix is MatrixSpec {
  return (
    isMapping(matrix) &&
    isMapping(matrix.test) &&
    Array.isArray(matrix.cells) &&
    matrix.cells.every((cell) => isMapping(cell) && "cluster" in cell)
  );
}
