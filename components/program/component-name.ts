import { createHash } from "node:crypto";
import * as pulumi from "@pulumi/pulumi";
import { nearestName } from "../../core/config/fields/name";

/** A component as the user's program has written it. */
export interface Component {
  readonly kind: "Cluster" | "MesosCluster" | "GcpHosts";
  readonly name: string;
}

/** How an error names a component, instead of a file. */
export function shownName({ kind, name }: Component): string {
  return `${kind} ${JSON.stringify(name)}`;
}

/**
 * Builds the default name of a cluster or host pool, such as `ci-3f9a2c1`. As with Pulumi's auto-naming, the suffix
 * lets two stacks of one program share a Docker engine. The suffix is a hash rather than a random value, because no
 * resource exists yet in which a random value could be stored.
 */
export function physicalName(resource: string): string {
  const hash = createHash("sha256").update(
    JSON.stringify([pulumi.getProject(), pulumi.getStack(), resource]),
  );
  return `${nearestName(nearestName(resource).slice(0, 32))}-${hash.digest("hex").slice(0, 7)}`;
}
