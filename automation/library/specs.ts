import type { z } from "zod";
import { type ClusterOverrides, parseCluster } from "../../config/cluster-file";
import type { clusterSchema } from "../../config/cluster-schema";
import type { ComposeKeys } from "../../config/compose/request";
import type { containersSchema } from "../../config/containers/container-schema";
import type { matrixFileSchema } from "../../config/file-schema";
import { loadClusterFile } from "../../config/load";
import { parseMatrix } from "../../config/matrix";
import type { ClusterSpec } from "../../config/spec";
import { checkArgument, text, withoutLines } from "./argument-checks";
import { asReleasedMatrix, type ReleasedMatrix } from "../runs/released";

/** The keys under `cluster:` in a file. */
export type ClusterConfig = Omit<z.input<typeof clusterSchema>, "containers"> & {
  containers?: Containers | string | ComposeContainers | undefined;
};

type Containers = z.input<typeof containersSchema>;
/** A Compose file, with containers that are added to its services or change them. */
type ComposeContainers = ComposeKeys & Record<string, Containers[string] | string | string[] | undefined>;

/** The keys of a `kind: Matrix` file, without `apiVersion` and `kind`. */
export type MatrixConfig = Omit<z.input<typeof matrixFileSchema>, "apiVersion" | "kind" | "cluster"> & {
  cluster: ClusterConfig;
};

/** @deprecated Use `ClusterConfig`. */
export type ClusterWords = ClusterConfig;

/** @deprecated Use `MatrixConfig`. */
export type MatrixWords = MatrixConfig;

const apiVersion = "mesos-matrix/v1";

/**
 * Validates the keys of a cluster file and builds a spec.
 * @throws ConfigError with every problem
 */
export function clusterSpec(cluster: ClusterConfig, name = "cluster"): ClusterSpec {
  checkArgument("clusterSpec", "name", name, text);
  const document = { apiVersion, kind: "Cluster", name, cluster };
  return withoutLines("cluster", () =>
    parseCluster(JSON.stringify(document, null, 2), "cluster", { defaultName: name }),
  );
}

/**
 * Validates the keys of a matrix file and builds a spec.
 * @throws ConfigError with every problem
 */
export function matrixSpec(matrix: MatrixConfig): ReleasedMatrix {
  const json = JSON.stringify({ apiVersion, kind: "Matrix", ...matrix }, null, 2);
  return asReleasedMatrix(withoutLines("matrix", () => parseMatrix(json, "matrix")));
}

/**
 * Reads and validates a `kind: Cluster` file.
 * @param overrides - a `version`, `image` or `name` to use instead of the file's
 * @throws ConfigError with every problem
 */
export function readClusterFile(path: string, overrides?: ClusterOverrides): ClusterSpec {
  checkArgument("readClusterFile", "path", path, text);
  return loadClusterFile(path, overrides);
}
