import * as command from "@pulumi/command";
import type * as pulumi from "@pulumi/pulumi";
import { helperCommand } from "../core/engine/helper-command";
import { noteVariable } from "../core/engine/orphans";
import type { DockerHost } from "./hosts/docker-host";
import { withLogins } from "./hosts/logins";

/**
 * Deleting this resource removes the containers that a killed update left on a host (see core/engine/orphans.ts). Pulumi
 * does that after it has deleted the containers that it knows. Creating the resource does nothing.
 * @param used the networks and volumes, which cannot be deleted while an orphan uses them
 */
export function orphanRemoval(
  name: string,
  { cluster, note }: { readonly cluster: string; readonly note: string },
  { plan, connection, parent }: DockerHost,
  used: Promise<pulumi.Resource[]>,
): command.local.Command {
  const order = { cluster, hosts: [plan] };
  const dependsOn = used.then((resources) => [...resources, ...(connection.dependsOn ?? [])]);
  return new command.local.Command(
    name,
    {
      interpreter: helperCommand("readiness/orphans-main"),
      delete: "remove",
      environment: { [noteVariable]: note },
      stdin: withLogins(order, { [plan.key]: connection }),
    },
    { parent, dependsOn, ...connection.onMachine },
  );
}
