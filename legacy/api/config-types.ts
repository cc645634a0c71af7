// The released types of plain settings, which zod infers from the schemas.
/* eslint-disable @typescript-eslint/no-deprecated -- the deprecated forms refer to each other */
import type { z } from "zod";
import type { clusterSchema } from "../../core/config/cluster-schema";
import type { ComposeKeys } from "../../core/config/compose/request";
import type { containersSchema } from "../../core/config/containers/container-schema";
import type { matrixFileSchema } from "../../core/config/file-schema";

/** @deprecated Use `ClusterSettings`. */
export type ClusterConfig = Omit<z.input<typeof clusterSchema>, "containers"> & {
  containers?: Containers | string | ComposeContainers | undefined;
};

type Containers = z.input<typeof containersSchema>;
/** A Compose file, with containers that are added to its services or change them. */
type ComposeContainers = ComposeKeys & Record<string, Containers[string] | string | string[] | undefined>;

/** @deprecated Use `MatrixSettings`. */
export type MatrixConfig = Omit<z.input<typeof matrixFileSchema>, "apiVersion" | "kind" | "cluster"> & {
  cluster: ClusterConfig;
};

/** @deprecated Use `ClusterSettings`. */
export type ClusterWords = ClusterConfig;

/** @deprecated Use `MatrixSettings`. */
export type MatrixWords = MatrixConfig;
