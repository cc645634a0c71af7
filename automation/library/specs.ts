import type { z } from "zod";
import { parseCluster } from "../../config/cluster-file";
import type { clusterSchema } from "../../config/cluster-schema";
import type { ComposeKeys } from "../../config/compose/request";
import type { containersSchema } from "../../config/containers/container-schema";
import type { matrixFileSchema } from "../../config/file-schema";
import { parseMatrix } from "../../config/matrix";
import type { ClusterSpec } from "../../config/spec";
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

/** Validates the keys of a cluster file and builds a spec. @throws ConfigError with every problem */
export function clusterSpec(cluster: ClusterConfig, name = "cluster"): ClusterSpec {
  const document = { apiVersion, kind: "Cluster", name, cluster };
  return parseCluster(JSON.stringify(document, null, 2), "cluster", { defaultName: name });
}

/** Validates the keys of a matrix file and builds a spec. @throws ConfigError with every problem */
export function matrixSpec(matrix: MatrixConfig): ReleasedMatrix {
  const text = JSON.stringify({ apiVersion, kind: "Matrix", ...matrix }, null, 2);
  return asReleasedMatrix(parseMatrix(text, "matrix"));
}
