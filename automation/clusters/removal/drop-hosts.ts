import { editState, type KnownStack } from "../../../core/pulumi/stack-state";
import type { StackState, StateResource } from "../../../core/pulumi/state";
import {
  belongsTo,
  COMMAND,
  hostId,
  hostOfResource,
  kindOf,
  typeAndName,
} from "../../../core/model/logical-names";
import type { SshHostPlan } from "../../../core/model/plan";

/**
 * Drops a cluster's resources on some hosts from a stack's state, so that Pulumi leaves those hosts alone. Its apps go too,
 * because the commands that earlier releases gave them log in to every host. The next update adopts them again.
 */
export async function dropHosts(
  stack: KnownStack,
  hosts: readonly SshHostPlan[],
  cluster?: string,
): Promise<void> {
  if (hosts.length > 0) await editState(stack, (state) => withoutHosts(state, hosts, cluster));
}

/** @param cluster limits this to one of the stack's clusters */
function withoutHosts(state: StackState, hosts: readonly SshHostPlan[], cluster?: string): StackState {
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
  const { resources = [] } = state;
  const dropped = new Set(resources.filter(isDropped).map(({ urn }) => urn));
  const stays = (urn: string): boolean => !dropped.has(urn);
  return {
    ...state,
    pending_operations:
      state.pending_operations?.filter(({ resource }) => !resource || !isDropped(resource)) ?? null,
    resources: resources
      .filter(({ urn }) => stays(urn))
      .map(({ dependencies, propertyDependencies, ...resource }) => ({
        ...resource,
        ...(dependencies && { dependencies: dependencies.filter(stays) }),
        ...(propertyDependencies && {
          propertyDependencies: Object.fromEntries(
            Object.entries(propertyDependencies).map(([name, all]) => [name, all.filter(stays)]),
          ),
        }),
      })),
  };
}
