import { errorMessage, PreconditionError } from "../base/errors";
import { anonymousVolumes } from "../engine/container-files";
import { docker } from "../engine/docker";
import { inspectContainers } from "../engine/docker-queries";
import { linkOf, withHosts } from "../connection/host-links";
import { remainingPlan } from "../inventory/deployed";
import type { ClusterChange } from "../model/cluster-change";
import { LABEL } from "../model/labels";
import { logicalName } from "../model/logical-names";
import type { ClusterPlan, ContainerPlan, VolumePlan } from "../model/plan";
import type { StepOptions } from "./step";
import { successorVolume } from "../model/volume-names";

const copySeconds = 7200;

/**
 * Copies the anonymous volumes of the user's containers that are about to be replaced into the named volumes of their
 * successors. The originals stay until Pulumi deletes their containers, so an interrupted update copies them again.
 * @throws PreconditionError if a copy fails
 */
export async function copyImageVolumes(
  { before, after, diff }: ClusterChange,
  work: StepOptions,
): Promise<void> {
  const plan = remainingPlan({ plan: after.plan, hosts: before?.hosts }) ?? after.plan;
  const replaced = diff.operations.flatMap(({ kind, key, operation }) =>
    kind === "container" && operation === "replace" ? key : [],
  );
  for (const container of plan.containers) {
    if (container.role !== "user" || container.mounts.length === 0) continue;
    if (!replaced.includes(logicalName(plan, container))) continue;
    const hosts = plan.hosts.filter(({ key }) => key === container.host);
    await withHosts(hosts, async (links) => {
      const { engine } = linkOf(links, container.host);
      for (const [path, from] of await anonymousVolumes(container.name, engine)) {
        const volume = successorVolume(container, path, plan, plan);
        if (volume === undefined) continue;
        work.onProgress(`stopping ${container.key}, and copying ${path} to a volume that outlives it`);
        await copy(container, from, volume, plan, engine).catch(async (error: unknown) => {
          await docker(["start", container.name], { engine }).catch(() => undefined);
          throw new PreconditionError(
            `${container.key} was not replaced, because its ${path} could not be copied: ${errorMessage(error)}`,
          );
        });
      }
    });
  }
}

/** Pulumi takes over a volume that exists already. */
async function copy(
  { name, host, stopGraceSeconds }: ContainerPlan,
  from: string,
  volume: VolumePlan,
  { cluster, labels, containers }: ClusterPlan,
  engine: string | undefined,
): Promise<void> {
  // The user's image may lack `cp`, which that of a node has.
  const nodes = containers.filter(
    (one) => one.host === host && (one.role === "agent" || one.role === "master"),
  );
  const [source] = await inspectContainers([...nodes.map((one) => one.name), name], { engine });
  const helper = `${name}-copy`;
  await docker(["stop", "--time", String(stopGraceSeconds), name], { engine });
  await docker(["container", "rm", "--force", helper], { engine, ignoreError: /no such container/i });
  await docker(["volume", "rm", volume.name], { engine, ignoreError: /no such volume/i });
  const labelled = Object.entries({ ...labels, [LABEL.role]: volume.role }).map(
    (pair) => `--label=${pair.join("=")}`,
  );
  await docker(["volume", "create", ...labelled, volume.name], { engine });
  const own = [
    "--rm",
    "--name",
    helper,
    "--label",
    `${LABEL.cluster}=${cluster}`,
    "--user",
    "0",
    "--network",
    "none",
  ];
  const mounts = ["--volume", `${from}:/copy/from:ro`, "--volume", `${volume.name}:/copy/to`];
  const command = ["--entrypoint", "cp", source?.Image ?? "", "-a", "/copy/from/.", "/copy/to"];
  await docker(["run", ...own, ...mounts, ...command], { engine, timeout: copySeconds });
}
