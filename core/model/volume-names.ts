// The names of the volumes for an agent's disks and an image's folders, which say what each holds.
import { shortDigest } from "../base/short-digest";
import type { ClusterPlan, ContainerPlan, VolumePlan } from "./plan";
import { logicalName } from "./logical-names";

/** The name of a volume that the user has not named. */
export function volumeNameAt(container: string, target: string): string {
  return `${container}-${shortDigest(target)}`;
}

/** Whether one of an agent's volumes on the engine is a disk, and not its work_dir. */
export function isDiskVolume(name: string): boolean {
  return /-disk-[0-9a-f]{8}$/.test(name);
}

/** Says where a folder in a container is stored. Undefined if it is a folder of the host, which no update deletes. */
export function placeOfFolder(
  folder: string,
  { mounts, hostMounts }: ContainerPlan,
): "volume" | "container" | undefined {
  const contains = ({ path }: { readonly path: string }): boolean =>
    `${folder}/`.startsWith(`${path.replace(/\/$/, "")}/`);
  if (hostMounts.some(contains)) return undefined;
  return mounts.some(contains) ? "volume" : "container";
}

/** The key of the volume that a container gets because its image declares one. It outlives the container, as in Compose. */
export function imageVolumeKey(container: string, path: string): string {
  return `volume-${volumeNameAt(container, path)}`;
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
