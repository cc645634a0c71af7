import { isInside } from "../../base/paths";
import { needsBaseline } from "../../drills/baseline";
import type { CellSpec, ClusterSpec, ContainerMount, MountSpec, TestSpec } from "../../model/spec/spec";

/** Lists the files and folders of the host that a cluster's containers mount. */
export function clusterMounts({ masters, agents, containers = [] }: ClusterSpec): ContainerMount[] {
  return [masters, ...agents, ...containers].flatMap(({ mounts = [] }) => mounts);
}

export function writableMounts(cluster: ClusterSpec): MountSpec[] {
  return clusterMounts(cluster).filter(({ readOnly }) => !readOnly);
}

/**
 * Lists the folders that one cell can write to while another has them mounted. Baselines and steps are cells too.
 * @param locate returns a mount's real path, or undefined if each cell has its own copy of it
 */
export function sharedFolders(
  cells: readonly CellSpec[],
  test: Pick<TestSpec, "mounts">,
  locate: (mount: ContainerMount) => string | undefined,
): string[] {
  const uses = cells
    .filter(({ refused }) => refused.length === 0)
    .flatMap((cell) =>
      [...clusterMounts(cell.cluster), ...(test.mounts ?? [])].flatMap((mount) => {
        const folder = locate(mount);
        return folder === undefined || isOfKernel(folder) ? [] : { cell, folder, writes: !mount.readOnly };
      }),
    );
  const shared = uses.filter(
    ({ cell, folder, writes }) =>
      writes &&
      (needsBaseline(cell) ||
        uses.some(
          (other) =>
            other.cell !== cell && (isInside(other.folder, folder) || isInside(folder, other.folder)),
        )),
  );
  return [...new Set(shared.map(({ folder }) => folder))];
}

/** Devices and cgroups hold no files that a cell could leave for another. */
function isOfKernel(folder: string): boolean {
  return ["/dev", "/proc", "/sys"].some((top) => isInside(folder, top)) && !isInside(folder, "/dev/shm");
}

/** The kernel's and the engine's files, of which each machine has its own. */
const ofEachMachine = ["/dev", "/proc", "/run", "/sys", "/var/run", "/var/lib/docker"];

/** Whether a mount needs a copy on another machine. @param project the working folder, which may be on a removable disk in /run */
export function needsCopy({ source, isSecret }: ContainerMount, project: string): boolean {
  return (
    isSecret === true ||
    (project !== "/" && isInside(source, project)) ||
    !ofEachMachine.some((folder) => isInside(source, folder))
  );
}
