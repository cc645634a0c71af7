// The released types of plain settings, as zod inferred them from the schemas.
/* eslint-disable @typescript-eslint/no-deprecated -- the deprecated forms refer to each other */
import type { PlainCluster, PlainMatrix } from "../../core/config/inferred.generated";

/** @deprecated Use `ClusterSettings`. */
export type ClusterConfig = Omit<PlainCluster, "containers" | Service> & {
  containers?: Containers | string | ComposeContainers | undefined;
} & { [Key in Service]?: WithAnyImage<PlainCluster[Key]> };

type Service = "zookeeper" | "marathon" | "mesosDns" | "loadBalancer";
/** The released type accepted any value as a service's image. */
type WithAnyImage<T> = T extends object ? Omit<T, "image"> & { image?: unknown } : T;

type Containers = NonNullable<PlainCluster["containers"]>;
/** A Compose file, with containers that are added to its services or change them. */
type ComposeContainers = {
  file: string | string[];
  services?: string[] | undefined;
  profiles?: string[] | undefined;
} & Record<string, Containers[string] | string | string[] | undefined>;

/** @deprecated Use `MatrixSettings`. */
export type MatrixConfig = PlainMatrix & {
  cluster: ClusterConfig;
};

/** @deprecated Use `ClusterSettings`. */
export type ClusterWords = ClusterConfig;

/** @deprecated Use `MatrixSettings`. */
export type MatrixWords = MatrixConfig;
