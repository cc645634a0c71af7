import { firstEntry, hasWrittenFiles } from "../engine/container-files";
import { DockerError } from "../engine/docker";
import { listVolumes } from "../engine/docker-queries";
import { offeredBy } from "../plan/agent-identity";
import { disksOf } from "../model/agent-resources";
import { shownVolume } from "../update/losses/nodes";
import type { Loss } from "../model/losses";
import type { ClusterPlan, ContainerPlan } from "../model/plan";
import { inEachContainer } from "./on-engines";

/**
 * Returns the losses of volumes and files that have nothing to lose, or are gone. Their containers need not run. One that cannot be
 * inspected may hold anything.
 */
export async function emptyAmong(losses: readonly Loss[], plan: ClusterPlan): Promise<Loss[]> {
  const empty: Loss[] = [];
  const inspected = plan.containers.flatMap((container) =>
    losses.filter(({ node }) => node === container.key).map((loss) => ({ container, loss })),
  );
  await inEachContainer(plan, inspected, async ({ container, loss }, engine) => {
    const isEmpty = await isEmptyIn(container, loss, engine).catch(async (error: unknown) => {
      if (error instanceof DockerError && (await areGone(volumesOf(container, loss, plan), engine)))
        return true;
      throw error;
    });
    if (isEmpty) empty.push(loss);
  });
  return empty;
}

function volumesOf(container: ContainerPlan, loss: Loss, { volumes }: ClusterPlan): string[] {
  return volumes
    .filter(({ key }) => loss.what !== "files" && container.mounts.some(({ volume }) => volume === key))
    .filter(({ key }) => loss.what !== "volume" || shownVolume(key, container) === loss.volume)
    .map(({ name }) => name);
}

/** Whether the engine has none of these volumes, as after they were removed by hand with their container. */
async function areGone(names: readonly string[], engine: string | undefined): Promise<boolean> {
  if (names.length === 0) return false;
  return (await listVolumes({ name: names }, { engine })).every(({ Name }) => !names.includes(Name));
}

async function isEmptyIn(container: ContainerPlan, loss: Loss, engine: string | undefined): Promise<boolean> {
  const { name, mounts, hostMounts, uploads } = container;
  if (loss.what === "files") {
    const ours = [...mounts, ...hostMounts, ...uploads].map(({ path }) => path);
    return !(await hasWrittenFiles(name, ours, engine));
  }
  // A persistent volume is the folder volumes/roles/ROLE/ID of its disk, or a whole MOUNT disk.
  const folders: [path: string, depth: number][] =
    loss.what === "volume"
      ? mounts
          .filter(({ volume }) => shownVolume(volume, container) === loss.volume)
          .map(({ path }) => [path, 1])
      : [
          [`${mounts[0]?.path ?? ""}/volumes/roles`, 2],
          ...disksOf(offeredBy(container)).map(({ root }): [string, number] => [root, 1]),
        ];
  const entries = await Promise.all(folders.map(([path, depth]) => firstEntry(name, path, depth, engine)));
  return folders.length > 0 && entries.every((entry) => entry === undefined);
}
