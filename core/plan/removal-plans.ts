import { idResetOf } from "./agent-identity";
import { cgroupRootOf } from "./containers/agent-rights";
import { LABEL } from "../model/labels";
import { asCreated } from "./living-containers";
import type { ClusterPlan, ContainerPlan, TaskRemovalPlan } from "../model/plan";
import { flagOf } from "../model/node-settings";

/**
 * Plans the cleanup that runs when an agent's container is removed. Returns undefined if the agent leaves nothing on
 * its host.
 */
export function taskRemovalPlan(
  { cluster, hosts, volumes }: Pick<ClusterPlan, "cluster" | "hosts" | "volumes">,
  container: ContainerPlan,
): TaskRemovalPlan | undefined {
  const { role, hostProcesses, mounts, sharesMounts, securityOptions } = container;
  const host = hosts.find(({ key }) => key === container.host);
  const volume = volumes.find(({ key }) => key === mounts[0]?.volume)?.name;
  if (role !== "agent" || host === undefined || volume === undefined) return undefined;
  // Check the container's privileges as well as its flags. If the flags were changed in place, an earlier cgroup root
  // may still need to be cleaned up.
  const cleans =
    (hostProcesses && securityOptions !== undefined) ||
    flagOf(container, "cgroups_root") === cgroupRootOf(volume);
  const idReset = hostProcesses ? idResetOf(container) : undefined;
  const tasks = { host, volume, ...(idReset !== undefined && { idReset }) };
  if (!cleans) return hostProcesses ? tasks : undefined;
  // Refer to the image by name on a remote host, because the image id may be different on that host.
  const { image: id, labels } = asCreated(container);
  const image = host.kind === "local" ? id : (labels[LABEL.image] ?? id);
  const shared = sharesMounts === true ? { sharedFolder: mounts[0]?.path } : {};
  return { ...tasks, cleanup: { cluster, image, ...shared } };
}
