import { LABEL } from "../model/labels";
import { docker } from "./docker";
import { inspectContainers, listContainers } from "./docker-queries";
import type { DockerContainer } from "./docker-types";

/**
 * The name prefix of the containers that agents start. Source: DOCKER_NAME_PREFIX, apache/mesos
 * src/slave/containerizer/docker.hpp.
 */
const prefix = "mesos-";

/**
 * Lists the task and executor containers that a cluster's agents started. These containers do not have our labels, so
 * we identify them by their sandbox mount, which is inside an agent's volume.
 */
export function taskContainers(cluster: string, engine?: string): Promise<string[]> {
  return containersWithSandbox((path) => isSandboxOf(cluster, path), engine);
}

/**
 * Removes the task containers that an agent started, and returns their names. The agent is identified by its work_dir
 * volume.
 * @param before an engine's timestamp. Containers that were created since then stay.
 * @throws DockerError if a container cannot be removed
 */
export async function removeTaskContainers(
  volume: string,
  engine?: string,
  before?: string,
): Promise<string[]> {
  const names = await containersWithSandbox((path) => volumeOf(path) === volume, engine, before);
  if (names.length > 0) await docker(["container", "rm", "--force", "--volumes", ...names], { engine });
  return names;
}

/** Finds the container of the agent whose work_dir is in a volume. */
export async function agentOn(volume: string, engine?: string): Promise<DockerContainer | undefined> {
  const agents = await listContainers({ label: [`${LABEL.role}=agent`] }, { engine });
  const ids = agents.filter(({ name }) => volume.startsWith(`${name}-work-`)).map(({ id }) => id);
  return (await inspectContainers(ids, { engine })).find(({ Mounts }) =>
    Mounts.some(({ Source = "" }) => volumeOf(Source) === volume),
  );
}

async function containersWithSandbox(
  own: (path: string) => boolean,
  engine?: string,
  before?: string,
): Promise<string[]> {
  const named = await listContainers({ name: [`^/?${prefix}`] }, { engine });
  // Skip the cluster's own containers. An agent's container could otherwise be mistaken for a task: it mounts the
  // work_dir, and in a matrix run its name starts with `mesos-`.
  const ids = named.filter(({ labels }) => labels[LABEL.cluster] === undefined).map(({ id }) => id);
  return (await inspectContainers(ids, { engine }))
    .filter(({ Mounts }) => Mounts.some(({ Source = "" }) => own(Source)))
    .filter(({ Created }) => before === undefined || Date.parse(Created) < Date.parse(before))
    .map(({ Name }) => Name.replace(/^\//, ""))
    .sort();
}

/** Whether a host path is inside the work_dir volume of one of the cluster's agents. */
function isSandboxOf(cluster: string, path: string): boolean {
  const volume = volumeOf(path);
  if (volume?.startsWith(`${cluster}-`) !== true) return false;
  return /^agent(?:-\d+){1,2}-work-[0-9a-f]{8}$/.test(volume.slice(cluster.length + 1));
}

/** The name of the volume that contains a host path. */
function volumeOf(path: string): string | undefined {
  return /\/volumes\/([^/]+)\/_data(?:\/|$)/.exec(path)?.[1];
}
