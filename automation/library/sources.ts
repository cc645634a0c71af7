// Turns what a script passes for a cluster or a matrix into a spec.
import { loadClusterFile, loadMatrixFile, loadSettings, withDiskFiles } from "../../config/load";
import { parseMatrix } from "../../config/matrix";
import type { ClusterSpec, MatrixSpec } from "../../config/spec";
import { fromReleased, type ReleasedMatrix } from "../runs/released";
import { checkArgument, isObject, type Kind, requirePlain, text, withoutLines } from "./argument-checks";
import type { MatrixSettings } from "./matrix-settings";
import type { ClusterSettings } from "./settings/cluster";

/** A cluster: the path of its file, its settings, or the result of `readClusterFile` or `clusterSpec`. */
export type ClusterSource = string | ClusterSettings | ClusterSpec;

/** A matrix: the path of its file, its settings, or the result of `readMatrixFile` or `matrixSpec`. */
export type MatrixSource = string | MatrixSettings | ReleasedMatrix;

const source: Kind = {
  wanted: "the path of a file, or an object with the settings",
  accepts: (value) => text.accepts(value) || isObject(value),
};

/** @throws ConfigError that names the function `call` */
export function clusterFrom(call: string, cluster: ClusterSource): ClusterSpec {
  checkArgument(call, "cluster", cluster, source);
  if (typeof cluster === "string") return loadClusterFile(cluster);
  if (isClusterSpec(cluster)) return cluster;
  requirePlain(call, cluster);
  return loadSettings({ value: cluster, secrets: [], shown: call, defaultName: "cluster" });
}

/** @throws ConfigError that names the function `call` */
export function matrixFrom(call: string, matrix: MatrixSource): MatrixSpec {
  checkArgument(call, "matrix", matrix, source);
  if (typeof matrix === "string") return loadMatrixFile(matrix);
  if (isMatrixSpec(matrix)) return fromReleased(matrix);
  requirePlain(call, matrix);
  const { name = "matrix", cluster = {} } = matrix;
  const document = { apiVersion: "mesos-matrix/v1", kind: "Matrix", ...matrix, name, cluster };
  return withoutLines(call, () => withDiskFiles(parseMatrix(JSON.stringify(document, null, 2), call), call));
}

/** Scripts copy and change specs, so only the shape can identify one. In settings, a duration is text. */
export function isClusterSpec(cluster: unknown): cluster is ClusterSpec {
  return (
    isObject(cluster) &&
    typeof cluster.readyTimeout === "number" &&
    !("mesos" in cluster) &&
    ["target", "zookeeper", "masters", "flags"].every((key) => isObject(cluster[key]))
  );
}

export function isMatrixSpec(matrix: unknown): matrix is ReleasedMatrix {
  return (
    isObject(matrix) &&
    isObject(matrix.test) &&
    Array.isArray(matrix.cells) &&
    matrix.cells.every((cell) => isObject(cell) && "cluster" in cell)
  );
}
