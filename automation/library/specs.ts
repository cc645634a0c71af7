import type { z } from "zod";
import { type ClusterOverrides, parseCluster } from "../../config/cluster-file";
import type { clusterSchema } from "../../config/cluster-schema";
import type { ComposeKeys } from "../../config/compose/request";
import type { containersSchema } from "../../config/containers/container-schema";
import type { matrixFileSchema } from "../../config/file-schema";
import { loadClusterFile } from "../../config/load";
import { parseMatrix } from "../../config/matrix";
import { valueAt } from "../../config/problems/document-part";
import { ConfigError } from "../../config/problems/problem";
import { show } from "../../config/problems/wording";
import type { ClusterSpec } from "../../config/spec";
import { argumentProblem, checkArgument, text, withoutLines } from "./argument-checks";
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
 * @param name - Default: the `name` in the settings, or `cluster`.
 * @throws ConfigError with every problem
 */
export function clusterSpec(cluster: ClusterConfig, name?: string): ClusterSpec {
  if (name !== undefined) checkArgument("clusterSpec", "name", name, text);
  const own = valueAt(cluster, ["name"]);
  if (name !== undefined && typeof own === "string" && own !== name) {
    const message = `${show(name)} was given, but the settings name the cluster ${show(own)}`;
    throw new ConfigError([argumentProblem("clusterSpec", ["name"], message, "keep one of the two names")]);
  }
  const document = { apiVersion, kind: "Cluster", name, cluster };
  return withoutLines("cluster", () =>
    parseCluster(JSON.stringify(document, null, 2), "cluster", { defaultName: name ?? "cluster" }),
  );
}

/**
 * Validates the keys of a matrix file and builds a spec.
 * @throws ConfigError with every problem
 */
export function matrixSpec(
  matrix: Omit<MatrixConfig, "name" | "cluster"> & Partial<MatrixConfig>,
): ReleasedMatrix {
  const json = JSON.stringify(
    { apiVersion, kind: "Matrix", name: "matrix", cluster: {}, ...matrix },
    null,
    2,
  );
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
