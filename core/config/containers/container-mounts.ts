import { join, posix } from "node:path";
import { type Finding, show } from "../../validation/fault";
import type { ContainerMount, ContainerSpec, MountSpec } from "../../model/spec/spec";
import { nonEmpty } from "../../base/json";
import { volumeNameAt } from "../../model/volume-names";

/**
 * Decides how each mount from a Compose file gets into its container.
 * @param isHere whether the containers run on this machine
 * @param exists whether this machine has a path
 */
export function withPlacedMounts(
  containers: readonly ContainerSpec[],
  isHere: boolean,
  exists: (path: string) => boolean,
): ContainerSpec[] {
  // Compose would create a missing folder, usually for a database's files, and every cell would then write to it.
  const volumes = new Map<string, string>();
  for (const { name, mounts = [] } of containers)
    for (const { source, target, readOnly, isLocal = isHere, mayBeMissing = false } of mounts)
      if (isLocal && mayBeMissing && !readOnly && !volumes.has(source) && !exists(source))
        // The source cannot give the name, because it differs between checkouts.
        volumes.set(source, volumeNameAt(name, target));
  return containers.map((one) => placed(one, isHere, volumes));
}

/** @param volumes the volume that stands in for each missing folder */
function placed(
  container: ContainerSpec,
  isHere: boolean,
  volumes: ReadonlyMap<string, string>,
): ContainerSpec {
  const { mounts = [], files = [], remarks = [], ...rest } = container;
  const how = ({ source, isLocal, isSecret }: ContainerMount): string => {
    if (volumes.has(source)) return "volume";
    if (isHere || isLocal !== true) return "mount";
    return isSecret === true ? "file" : "copy";
  };
  const as = (kind: string): ContainerMount[] => mounts.filter((mount) => how(mount) === kind);
  const remark = (kind: string, text: string): string[] =>
    as(kind).map(({ target }) => `${container.name}: ${target} ${text}`);
  const plain = ({ source, target, readOnly }: MountSpec): MountSpec => ({ source, target, readOnly });
  return {
    ...rest,
    volumes: [
      ...rest.volumes,
      ...as("volume").map(({ source, target, readOnly }) => ({
        name: volumes.get(source),
        target,
        readOnly,
      })),
    ],
    ...nonEmpty({
      mounts: as("mount"),
      copies: [...(rest.copies ?? []), ...as("copy").map(plain)],
      files: [
        ...files,
        ...as("file").map(({ source, target }) => ({ target, text: { secret: { file: source } } })),
      ],
      remarks: [
        ...remarks,
        ...remark("volume", "is a volume, because its folder does not exist"),
        ...remark("copy", "is a copy, because its source is not on the hosts"),
      ],
    }),
  };
}

/** Docker must create the mount point of a volume, which it cannot do in a read-only folder. */
export function missingMountPoints(
  { mounts = [], volumes }: ContainerSpec,
  exists: (path: string) => boolean,
): Finding[] {
  const all = [...mounts, ...volumes];
  const isBelow = (inner: string, outer: string): boolean =>
    /^(?!\.\.(?:\/|$))./.test(posix.relative(outer, inner));
  return all.flatMap(({ target }) => {
    const [nearest] = all
      .filter((outer) => isBelow(target, outer.target))
      .toSorted((a, b) => b.target.length - a.target.length);
    const folder = mounts.find((mount) => mount === nearest && mount.readOnly && exists(mount.source));
    const point = folder && join(folder.source, posix.relative(folder.target, target));
    if (point === undefined || exists(point)) return [];
    return {
      message: `${show(target)} cannot be mounted, because the folder around it is read-only and lacks it`,
      remedy: `add :rw to the folder's entry, or create ${show(point)}`,
    };
  });
}
