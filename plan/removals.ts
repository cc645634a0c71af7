import type { ClusterPlan, ContainerPlan, HostPlan, RetirementPlan, TaskRemovalPlan } from "./types";

/** Which containers of a plan's cluster may run on a host. */
export function retirementPlan(
  { cluster, containers }: Pick<ClusterPlan, "cluster" | "containers">,
  host: HostPlan,
): RetirementPlan {
  const own = containers.filter((container) => container.host === host.key);
  const sharing = own.filter(({ networkOf }) => networkOf !== undefined).map(({ name }) => name);
  return {
    cluster,
    host,
    containers: own.map(({ name }) => name),
    ...(sharing.length === 0 ? {} : { sharing }),
  };
}

/** Which Docker tasks go with a container; undefined where it starts none. */
export function taskRemoval(
  { hosts, volumes }: Pick<ClusterPlan, "hosts" | "volumes">,
  { role, host, hostProcesses, mounts }: ContainerPlan,
): TaskRemovalPlan | undefined {
  if (role !== "agent" || !hostProcesses) return undefined;
  const found = hosts.find(({ key }) => key === host);
  const volume = volumes.find(({ key }) => mounts.some((mount) => mount.volume === key));
  return found === undefined || volume === undefined ? undefined : { host: found, volume: volume.name };
}
