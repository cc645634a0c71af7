// Earlier releases left a volume that an image declares anonymous. Naming it would replace the container, so that waits
// until the container is replaced anyway. The update then copies the data (core/change/image-volumes.ts).
import type { ClusterPlan, ContainerPlan } from "../model/plan";
import { imageVolumeKey } from "../model/volume-names";
import { sectionOf } from "../model/logical-names";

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
