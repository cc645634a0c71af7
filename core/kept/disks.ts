// Earlier releases gave an agent's disks no volume. A new volume would replace the container, and so delete the data on the disk.
import { offeredBy } from "../plan/agent-identity";
import { disksOf } from "../model/agent-resources";
import type { ClusterPlan, ContainerPlan } from "../model/plan";

/** Leaves out the volumes of the disks that an agent already has without one. */
export function withPreviousDisks(container: ContainerPlan, old: ContainerPlan): ContainerPlan {
  if (old.role !== "agent") return container;
  const without = disksOf(offeredBy(old))
    .map(({ root }) => root)
    .filter((root) => old.mounts.every(({ path }) => path !== root));
  return { ...container, mounts: container.mounts.filter(({ path }) => !without.includes(path)) };
}

/** Drops the volumes that `withPreviousDisks` and `withPreviousImageVolumes` have left out. */
export function withoutUnmountedVolumes(plan: ClusterPlan): ClusterPlan {
  const mounted = new Set(plan.containers.flatMap(({ mounts }) => mounts.map(({ volume }) => volume)));
  return {
    ...plan,
    volumes: plan.volumes.filter(
      ({ key, disk, role }) => (disk === undefined && role !== "user") || mounted.has(key),
    ),
  };
}
