// No plan describes a host that has left the stack, so only the host itself can show which data it has.
import { DockerError, runAsRoot } from "../../../core/engine/docker";
import { listContainers } from "../../../core/engine/docker-queries";
import { linkOf, withHosts } from "../../../core/connection/host-links";
import type { ClusterObject } from "../../../core/inventory/engine-labels";
import type { Loss } from "../../../core/model/losses";
import { LABEL } from "../../../core/model/labels";
import type { ClusterPlan, SshHostPlan } from "../../../core/model/plan";
import { imageWithShell } from "../../../core/engine/shell-image";
import { type FormerVolume, lossesOnFormerHost } from "../../../core/update/losses/findings";

/** Prints a volume's top entries, and the folders of Mesos' persistent volumes in it. */
const listing = "cd /volume && ls -A | head -n 20 && { ls -d volumes/roles/*/* 2>/dev/null || true; }";

/**
 * Lists the data that cleaning a former host would delete.
 * @param objects the cluster's objects on the host
 */
export async function dataOnFormerHost(
  cluster: string,
  plan: ClusterPlan | undefined,
  host: SshHostPlan,
  objects: readonly ClusterObject[],
): Promise<Loss[]> {
  const candidates = objects.filter(
    ({ kind, labels }) => kind === "volume" && ["user", "agent"].includes(labels[LABEL.role] ?? ""),
  );
  if (candidates.length === 0) return [];
  const volumes = await withHosts([host], async (links) => {
    const { engine } = linkOf(links, host.key);
    const label = [`${LABEL.cluster}=${cluster}`];
    const image = imageWithShell(await listContainers({ label }, { engine }));
    const found: FormerVolume[] = [];
    for (const { name, labels } of candidates) {
      const [holder] = await listContainers({ label: [...label, LABEL.node], volume: [name] }, { engine });
      const entries = image === undefined ? undefined : await entriesOf(name, image, engine);
      found.push({
        name,
        isAgents: labels[LABEL.role] === "agent",
        node: holder?.labels[LABEL.node],
        entries,
      });
    }
    return found;
  });
  return lossesOnFormerHost(volumes, { cluster, host, containers: plan?.containers ?? [] });
}

async function entriesOf(
  volume: string,
  image: string,
  engine: string | undefined,
): Promise<string[] | undefined> {
  try {
    const output = await runAsRoot(
      image,
      ["sh", "-c", listing],
      ["--volume", `${volume}:/volume:ro`],
      engine,
    );
    return output.split("\n").filter((line) => line !== "");
  } catch (error) {
    if (!(error instanceof DockerError)) throw error;
    return undefined;
  }
}
