import { errorMessage } from "../../../core/base/errors";
import { docker } from "../../../core/engine/docker";
import { containersIn } from "../../../core/engine/networks";
import { type Leftover, listObjects } from "../../../core/inventory/engine-labels";
import { taskContainers } from "../../../core/engine/task-containers";

/**
 * Disconnects the user's own containers from the cluster's network, so that the network can be removed. The
 * containers keep running unless `removeThem` is set.
 */
export async function detachOthers(
  cluster: string,
  removeThem: boolean,
  onProgress: (text: string) => void,
  listed?: readonly Leftover[],
): Promise<void> {
  for (const { network, other } of await attachedTo(cluster, listed ?? (await listObjects(cluster)))) {
    const [words, done] = removeThem
      ? [["container", "rm", "--force", other], "was removed with it"]
      : [
          ["network", "disconnect", "--force", network, other],
          `was disconnected from it\nto remove it: docker rm --force ${other}`,
        ];
    // If the docker command fails, the network is reported later as a leftover resource.
    const end = await docker(words).then(
      () => done,
      (error: unknown) => `could not be disconnected (${errorMessage(error)})`,
    );
    onProgress(`the container ${other} is not part of ${cluster}, but was in its network: it ${end}`);
  }
}

/** Lists the containers in the cluster's networks that are neither its own nor its tasks. */
export async function attachedTo(
  cluster: string,
  all: readonly Leftover[],
): Promise<{ readonly network: string; readonly other: string }[]> {
  const own = new Set(all.filter(({ kind }) => kind === "container").map(({ name }) => name));
  const attached = [];
  for (const { name: network } of all.filter(({ kind }) => kind === "network")) {
    const found = (await containersIn(network)).filter((name) => !own.has(name));
    const tasks = found.length === 0 ? [] : await taskContainers(cluster);
    attached.push(...found.filter((name) => !tasks.includes(name)).map((other) => ({ network, other })));
  }
  return attached;
}
