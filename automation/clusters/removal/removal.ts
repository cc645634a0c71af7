import { removeLeftovers } from "../inventory/engine-labels";
import { PreconditionError } from "../../../engine/precondition";
import { onHosts } from "../inventory/all-engines";
import { recordedHosts } from "../inventory/host-record";
import { editState, type KnownStack } from "../pulumi/stack-state";
import type { StackState, StateResource } from "../pulumi/state";
import { COMMAND, typeAndName } from "../../../plan/logical-names";
import type { Proof } from "../../../plan/identity";
import type { SshHostPlan } from "../../../plan/types";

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

/** Drops the resources on some hosts from a stack's state, so that Pulumi leaves those hosts alone. */
export async function dropHosts(stack: KnownStack, hosts: readonly SshHostPlan[]): Promise<void> {
  if (hosts.length === 0) return;
  const waits = hosts.flatMap(({ key }) => [COMMAND.reachable(key), COMMAND.machine(key)]);
  await editState(stack, (state) =>
    without(
      state,
      ({ urn }) => hosts.some(({ ip }) => isOnHost(ip, urn)) || waits.includes(typeAndName(urn)[1]),
    ),
  );
}

/**
 * Whether a resource is on a host. Such resources have the host's address in their name:
 * `master-1@10.0.0.11`, `h1@10.0.0.11-check`.
 */
function isOnHost(ip: string, urn: string): boolean {
  const [, rest] = typeAndName(urn)[1].split(`@${ip}`);
  return rest !== undefined && !/^[\d.]/.test(rest);
}

function without(deployment: StackState, gone: (resource: StateResource) => boolean): StackState {
  const { resources = [] } = deployment;
  const urns = new Set(resources.filter(gone).map(({ urn }) => urn));
  const stays = (urn: string): boolean => !urns.has(urn);
  return {
    ...deployment,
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
