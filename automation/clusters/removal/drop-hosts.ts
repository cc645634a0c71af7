import { removeLeftovers } from "../../../core/inventory/engine-labels";
import { PreconditionError } from "../../../core/base/errors";
import { onHosts } from "../../../core/inventory/all-engines";
import { recordedHosts } from "../../../core/inventory/host-record";
import { editState, type KnownStack } from "../../../core/pulumi/stack-state";
import type { StackState, StateResource } from "../../../core/pulumi/state";
import {
  belongsTo,
  COMMAND,
  hostId,
  hostOfResource,
  kindOf,
  typeAndName,
} from "../../../core/plan/logical-names";
import type { Proof } from "../../../core/plan/identity";
import type { SshHostPlan } from "../../../core/plan/types";

/**
 * Removes the objects that `proof` shows to be the cluster's, from the local engine and from its hosts.
 * @returns descriptions of what could not be removed
 */
export async function removeEverywhere(
  cluster: string,
  proof: Proof | undefined,
  hosts: readonly SshHostPlan[] = recordedHosts(cluster),
  here = true,
): Promise<string[]> {
  const { found, unreachable } = await onHosts(
    hosts,
    async ({ engine, host }) =>
      (await removeLeftovers(cluster, engine, { proof })).map((left) =>
        host === undefined ? left : `${left} on host ${host.key}`,
      ),
    here,
  );
  return [...found.flat(), ...unreachable.map(unreachableText)];
}

export function unreachableText({ host: { key }, why }: { host: SshHostPlan; why: string }): string {
  return `everything on host ${key}: ${why}\n  run this again when the host is back, or pass --forget-host ${key} if it is gone for good`;
}

/** @throws PreconditionError if the cluster has no such host */
export function hostsCalled(cluster: string, keys: readonly string[]): SshHostPlan[] {
  const hosts = recordedHosts(cluster);
  const unknown = keys.filter((key) => hosts.every((host) => host.key !== key));
  if (unknown.length === 0) return hosts.filter(({ key }) => keys.includes(key));
  const known = hosts.map(({ key }) => key).join(", ") || "none";
  throw new PreconditionError(`${cluster} has no host ${unknown.join(", ")}\nits hosts are ${known}`);
}

/**
 * Drops a cluster's resources on some hosts from a stack's state, so that Pulumi leaves those hosts alone. Its apps go too,
 * because the commands that earlier releases gave them log in to every host. The next update adopts them again.
 */
export async function dropHosts(
  stack: KnownStack,
  hosts: readonly SshHostPlan[],
  cluster?: string,
): Promise<void> {
  if (hosts.length === 0) return;
  const waits = hosts.flatMap(({ key }) => [COMMAND.reachable(key), COMMAND.machine(key)]);
  const isDropped = (resource: StateResource): boolean => {
    const { urn } = resource;
    const [type, name] = typeAndName(urn);
    if (cluster !== undefined && !belongsTo(cluster, resource)) return false;
    return (
      hosts.some((host) => hostId(host) === hostOfResource(urn)) ||
      waits.includes(name) ||
      kindOf(type, name) === "app"
    );
  };
  await editState(stack, (state) => without(state, isDropped));
}

function without(deployment: StackState, gone: (resource: StateResource) => boolean): StackState {
  const { resources = [] } = deployment;
  const urns = new Set(resources.filter(gone).map(({ urn }) => urn));
  const stays = (urn: string): boolean => !urns.has(urn);
  return {
    ...deployment,
    pending_operations:
      deployment.pending_operations?.filter(({ resource }) => !resource || !gone(resource)) ?? null,
    resources: resources
      .filter(({ urn }) => stays(urn))
      .map((resource) => ({
        ...resource,
        ...(resource.dependencies === undefined ? {} : { dependencies: resource.dependencies.filter(stays) }),
        ...(resource.propertyDependencies === undefined
          ? {}
          : {
              propertyDependencies: Object.fromEntries(
                Object.entries(resource.propertyDependencies).map(([name, all]) => [name, all.filter(stays)]),
              ),
            }),
      })),
  };
}
