import { LABEL } from "../model/labels";
import type { ClusterPlan } from "../model/plan";
import { docker, DockerError, runAsRoot } from "../engine/docker";
import { type ContainerSummary, listContainers } from "../engine/docker-queries";
import { onEngines, onHosts } from "../inventory/all-engines";
import { imageWithShell } from "../engine/shell-image";

/**
 * Matches the error from an engine that crashed while starting a container. The container's process still
 * runs, but the engine has lost track of it and can neither start nor stop it.
 */
const stuck = /task ([0-9a-f]{64}): already exists|id already in use/;

/**
 * Matches the name conflict that occurs if Docker created a container but Pulumi never received the response.
 */
const nameConflict = /The container name "[^"]+" is already in use by container "([0-9a-f]{64})"/g;

/** A script that kills the processes of the given containers. It uses plain shell, because the images have no pgrep. */
const killScript = `for file in /proc/[0-9]*/cgroup; do
  while read -r line; do
    for id; do
      case $line in *"$id"*) pid=\${file#/proc/}; kill -9 "\${pid%/cgroup}"; break 2;; esac
    done
  done < "$file"
done 2>/dev/null; true`;

/**
 * Kills whatever still runs in a cluster's stopped nodes. The engine may have crashed while it started one.
 * It would then remove that container without complaint, and the process would keep its ports.
 */
export async function killUntrackedProcesses(cluster: string): Promise<void> {
  await onEngines(cluster, async ({ engine }) => {
    try {
      const nodes = (await containersOf(cluster, engine)).filter(({ labels }) => LABEL.node in labels);
      await killProcessesOf(nodes.filter(isStopped), nodes, engine);
    } catch (error) {
      // Not every engine allows the host's PID namespace. If the engine is down, the caller's next step reports that.
      if (!(error instanceof DockerError)) throw error;
    }
  });
}

/**
 * Removes the half-created containers and orphaned processes left by an engine crash, so that the containers
 * can be recreated.
 * @param errors Pulumi's error messages
 * @returns whether anything was removed
 */
export async function removeOrphanedContainers(
  plan: ClusterPlan,
  errors: readonly string[],
): Promise<boolean> {
  const lost = new Set(errors.flatMap((text) => [...text.matchAll(nameConflict)].map(([, id = ""]) => id)));
  const isStuck = errors.some((text) => stuck.test(text));
  if (lost.size === 0 && !isStuck) return false;
  const remote = plan.hosts.filter((host) => host.kind === "ssh");
  const here = plan.hosts.some((host) => host.kind === "local");
  const repair = async ({ engine }: { readonly engine?: string | undefined }): Promise<boolean> => {
    const removed = await removeLost(plan, lost, engine);
    return (isStuck && (await removeOrphansOn(plan.cluster, engine))) || removed;
  };
  const { found } = await onHosts(remote, repair, here);
  return found.includes(true);
}

/** Removes the affected containers from one engine. @returns whether any of them belonged to the cluster */
async function removeLost(
  { cluster, labels }: ClusterPlan,
  ids: ReadonlySet<string>,
  engine?: string,
): Promise<boolean> {
  if (ids.size === 0) return false;
  const found = (await containersOf(cluster, engine))
    .filter((one) => one.labels[LABEL.id] === labels[LABEL.id])
    .map(({ id }) => id)
    .filter((id) => ids.has(id));
  if (found.length > 0) await docker(["container", "rm", "--force", ...found], { engine });
  return found.length > 0;
}

async function removeOrphansOn(cluster: string, engine: string | undefined): Promise<boolean> {
  const all = await containersOf(cluster, engine);
  const ended = await Promise.all(
    all.filter(isStopped).map(async (container) => {
      const { id } = container;
      if (!(await cannotStart(id, engine))) return false;
      await killProcessesOf([container], all, engine);
      await docker(["container", "rm", "--force", id], { engine });
      return true;
    }),
  );
  return ended.includes(true);
}

function containersOf(cluster: string, engine: string | undefined): Promise<ContainerSummary[]> {
  return listContainers({ label: [`${LABEL.cluster}=${cluster}`] }, { engine });
}

function isStopped({ state }: ContainerSummary): boolean {
  return state === "created" || state === "exited";
}

/** @param all the cluster's containers on that engine, one of whose images runs the script */
async function killProcessesOf(
  containers: readonly ContainerSummary[],
  all: readonly ContainerSummary[],
  engine: string | undefined,
): Promise<void> {
  const [first] = containers;
  if (first === undefined) return;
  const image = imageWithShell(all) ?? first.imageId;
  const ids = containers.map(({ id }) => id);
  await runAsRoot(image, ["sh", "-c", killScript, "sh", ...ids], ["--pid", "host"], engine);
}

/** Checks whether a container is stuck by trying to start it. The engine offers no other way to find out. */
async function cannotStart(id: string, engine: string | undefined): Promise<boolean> {
  try {
    await docker(["container", "start", id], { engine });
    return false;
  } catch (error) {
    if (!(error instanceof DockerError)) throw error;
    return stuck.test(error.message);
  }
}
