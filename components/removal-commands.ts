import * as command from "@pulumi/command";
import type * as pulumi from "@pulumi/pulumi";
import { helperCommand } from "../core/system/helper-command";
import type { TaskRemovalPlan } from "../core/model/plan";
import { type HostConnection, withLogins } from "./hosts/connection";
import { noteVariable } from "../core/engine/orphans";
import type { DockerHost } from "./hosts/docker-host";
import { scopedName } from "../core/model/logical-names";

/**
 * Deleting this resource removes the containers that a killed update left on a host (see core/engine/orphans.ts). Pulumi
 * does that after it has deleted the containers that it knows. Creating the resource does nothing.
 * @param used the networks and volumes, which cannot be deleted while an orphan uses them
 */
export function orphanRemoval(
  name: string,
  { cluster, note }: { readonly cluster: string; readonly note: pulumi.Input<string> },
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

/**
 * Deleting this resource removes an agent's Docker tasks, cgroups and mounts. The cleanup runs after the agent's
 * container is removed, but before the sandbox volume is removed. Creating the resource does nothing.
 * @param triggers outputs of other resources, before whose deletion or replacement the cleanup must also run
 */
export function taskRemoval(
  name: string,
  plan: TaskRemovalPlan,
  connection: HostConnection,
  options: pulumi.CustomResourceOptions,
  triggers: readonly pulumi.Output<string>[],
): command.local.Command {
  const order = { volume: plan.volume, hosts: [plan.host], cleanup: plan.cleanup, id: plan.id };
  return new command.local.Command(
    name,
    {
      interpreter: helperCommand("readiness/tasks-main"),
      create: "none",
      update: "none",
      delete: "remove",
      stdin: withLogins(order, { [plan.host.key]: connection }),
      triggers: [plan.volume, ...triggers, ...(plan.idReset === undefined ? [] : [plan.idReset])],
    },
    { ...options, ...connection.onMachine },
  );
}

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
