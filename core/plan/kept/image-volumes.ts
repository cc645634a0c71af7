// Earlier releases left a volume that an image declares anonymous. Naming it would replace the container, so that waits
// until the container is replaced anyway. The update then copies the data (core/change/image-volumes.ts).
import { imageVolumeKey, sectionOf } from "../containers/user-containers";
import { logicalName } from "../logical-names";
import type { ClusterPlan, ContainerPlan, VolumePlan } from "../types";

/** Leaves out the volumes of a container's image, unless an update has begun to name them: one may have the only copy. */
export function withPreviousImageVolumes(
  container: ContainerPlan,
  { images }: ClusterPlan,
  deployed: ClusterPlan,
): ContainerPlan {
  const anonymous = (images[sectionOf(container.key)]?.volumes ?? [])
    .map((path) => imageVolumeKey(container.key, path))
    .filter((key) => deployed.volumes.every((volume) => volume.key !== key));
  if (container.role !== "user" || anonymous.length === 0) return container;
  return { ...container, mounts: container.mounts.filter(({ volume }) => !anonymous.includes(volume)) };
}

/** Finds the volume that takes over the data of a container's anonymous volume. */
export function successorVolume(
  old: ContainerPlan,
  path: string,
  before: ClusterPlan,
  after: ClusterPlan,
): VolumePlan | undefined {
  const key = imageVolumeKey(old.key, path);
  const now = after.containers.find((one) => logicalName(after, one) === logicalName(before, old));
  const isMounted = now?.mounts.some(({ volume }) => volume === key) === true;
  return isMounted ? after.volumes.find((volume) => volume.key === key) : undefined;
}
