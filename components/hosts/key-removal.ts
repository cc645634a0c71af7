import * as command from "@pulumi/command";
import type * as pulumi from "@pulumi/pulumi";
import type { HostConnection } from "./connection";
import { helperCommand } from "../../core/engine/helper-command";
import { scopedName } from "../../core/plan/logical-names";

/**
 * Declares a resource whose deletion removes our copies of a cluster's private keys, and our records of it,
 * because `pulumi destroy` runs none of our other code.
 * @returns connections that depend on it, so that it is deleted after everything that needs the keys
 */
export function withKeyRemoval(
  cluster: string,
  hosts: Readonly<Record<string, HostConnection>>,
  parent: pulumi.Resource | undefined,
): Record<string, HostConnection> {
  const removal = new command.local.Command(
    scopedName(cluster, "keys"),
    {
      interpreter: helperCommand("automation/hosts/forget-keys-main"),
      delete: cluster,
    },
    parent === undefined ? {} : { parent },
  );
  return Object.fromEntries(
    Object.entries(hosts).map(([key, host]) => [
      key,
      { ...host, dependsOn: [...(host.dependsOn ?? []), removal] },
    ]),
  );
}
