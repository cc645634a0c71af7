import { posix } from "node:path";
import { changesInPlace, differences } from "./changes/differences";
import { asCreated, withLivingContainers } from "./living-containers";
import type { PlanInputs } from "./inputs";
import type { ClusterPlan, ContainerPlan, HostMountPlan } from "./types";

// In most images, /var/run is a link to /run. Current Docker engines cannot upload files to a container that has a
// mount under that link (moby/moby#52653). Earlier mesos-matrix releases mounted the Docker socket under /var/run.

/** Moves a container's mount targets from /var/run to /run, unless the container is listed in `keepVarRun`. */
export function avoidingVarRun(
  mounts: readonly HostMountPlan[],
  key: string,
  { keepVarRun = [] }: Pick<PlanInputs, "keepVarRun">,
): readonly HostMountPlan[] {
  if (keepVarRun.includes(key)) return mounts;
  return mounts.map((mount) =>
    passesVarRun(mount) ? { ...mount, path: posix.normalize(mount.path).slice("/var".length) } : mount,
  );
}

/**
 * Returns the keys of the deployed containers whose mounts stay under /var/run. The mounts are moved only if the
 * container is being replaced anyway.
 * @param plan a function that plans the cluster, leaving the given containers' mounts under /var/run
 */
export function keepingVarRun(
  deployed: ClusterPlan,
  plan: (keepVarRun: readonly string[]) => ClusterPlan,
): string[] {
  const candidates = deployed.containers.filter(({ hostMounts }) => hostMounts.some(passesVarRun));
  if (candidates.length === 0) return [];
  const keys = candidates.map(({ key }) => key);
  return retainedContainers(plan(keys), deployed).filter((key) => keys.includes(key));
}

/** Keys of the deployed containers that this plan does not replace. */
export function retainedContainers(plan: ClusterPlan, deployed: ClusterPlan): string[] {
  const { containers } = withLivingContainers(plan, deployed);
  const unchanged = deployed.containers.filter((old) =>
    containers.some((next) => next.key === old.key && needsNoReplacement(old, next)),
  );
  // Leave out an agent if its Docker proxy is replaced. The two share a network, so the agent must be replaced too.
  return unchanged
    .filter(({ networkOf }) => networkOf === undefined || unchanged.some(({ key }) => key === networkOf))
    .map(({ key }) => key);
}

function passesVarRun({ path }: HostMountPlan): boolean {
  return posix.normalize(`${path}/`).startsWith("/var/run/");
}

/**
 * Whether a container can be kept rather than replaced. Published ports are ignored, because fixed ports are added to
 * the plan later.
 */
function needsNoReplacement(old: ContainerPlan, next: ContainerPlan): boolean {
  return differences(asCreated(old), { ...asCreated(next), publish: old.publish }).every(changesInPlace);
}
