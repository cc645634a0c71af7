// Gives an agent a volume for each PATH and MOUNT disk in its resources. Mesos exits if a MOUNT disk is not a mount point,
// and a PATH disk would end with the container. Source: apache/mesos src/slave/slave.cpp.
import { shortDigest } from "../../base/short-digest";
import { offeredBy } from "../agent-identity";
import { disksOf } from "../../model/agent-resources";
import type { VolumePlan } from "../../model/plan";
import type { Planned } from "./container";
import { placeOfFolder } from "../../model/volume-names";

/** Adds a volume for each of an agent's disks that has no mount. */
export function withDiskVolumes(agent: Planned & { readonly volume: VolumePlan }, cluster: string): Planned {
  const { container, volume: workDir } = agent;
  const disks = disksOf(offeredBy(container))
    .filter(({ root, isMount }) => {
      const place = placeOfFolder(root, container);
      // Docker cannot mount anything at a relative path, or at the top folder.
      return /^\/./.test(root) && (place === "container" || (place === "volume" && isMount));
    })
    .map(({ root }) => ({
      ...workDir,
      key: `${container.key}-disk-${shortDigest(root)}`,
      // The name follows that of the work_dir, so that the disks are emptied whenever the work_dir is.
      name: `${cluster}-${container.key}-disk-${shortDigest(`${workDir.name}:${root}`)}`,
      disk: root,
    }));
  const mounts = [...container.mounts, ...disks.map(({ key, disk }) => ({ volume: key, path: disk }))];
  return { ...agent, disks, container: { ...container, mounts } };
}
