// If Pulumi is killed while it creates a container, the container exists but is not in the state: it is an orphan. The
// labels do not prove that, because a cluster may lack an id, or have retained containers. So an update first
// leaves a note that it is creating containers, and deletes the note once Pulumi has recorded them. The note is an empty
// volume, so that the next update finds it from any machine. Its name is random, and only this stack's state has it.
import { randomBytes } from "node:crypto";
import { LABEL } from "../model/labels";
import type { ClusterPlan } from "../model/plan";
import { docker } from "./docker";
import { type ContainerSummary, listContainers, listNetworks, listVolumes } from "./docker-queries";
import type { Labelled } from "../model/identity";

/** The label of the note. Its value lists the short ids of the containers that existed before the update. */
const existingLabel = "mesos-matrix.existing";

/** The variable in which a stack stores the name of its note. */
export const noteVariable = "MESOS_MATRIX_UPDATE_NOTE";

export function newNoteName(cluster: string): string {
  return `${cluster}-unfinished-update-${randomBytes(6).toString("hex")}`;
}

/**
 * Notes that an update is about to create containers on an engine. Leaves no note if another owner has containers of the
 * same cluster there, because that owner's later containers would pass for orphans.
 * @param recorded the ids of the containers that are in the stack's state
 */
export async function beginCreation(
  { cluster, labels }: Pick<ClusterPlan, "cluster" | "labels">,
  name: string,
  recorded: ReadonlySet<string>,
  engine: string | undefined,
): Promise<void> {
  const nodes = await nodesOf(cluster, engine);
  if (nodes.some(({ id }) => !recorded.has(id))) return;
  const existing = nodes.map(shortId).join(" ");
  const options = Object.entries({ ...labels, [existingLabel]: existing }).flatMap(([label, value]) => [
    "--label",
    `${label}=${value}`,
  ]);
  await docker(["volume", "create", ...options, name], { engine });
}

export async function endCreation(name: string, engine: string | undefined): Promise<void> {
  await docker(["volume", "rm", "--force", name], { engine });
}

/**
 * Removes the containers that an unfinished update created on an engine, and that update's note. Their volumes stay.
 * @param name the name of this stack's note
 * @param recorded the ids of the containers that are in the stack's state
 * @returns the names of the removed containers
 */
export async function removeOrphans(
  cluster: string,
  name: string,
  recorded: ReadonlySet<string>,
  engine: string | undefined,
): Promise<string[]> {
  const notes = await listVolumes({ label: [`${LABEL.cluster}=${cluster}`, existingLabel] }, { engine });
  const note = notes.find(({ Name }) => Name === name);
  if (note === undefined) return [];
  const existing = note.Labels?.[existingLabel]?.split(" ") ?? [];
  const orphans = (await nodesOf(cluster, engine)).filter(
    (node) =>
      !recorded.has(node.id) &&
      !existing.includes(shortId(node)) &&
      node.labels[LABEL.id] === note.Labels?.[LABEL.id],
  );
  await removeNodes(orphans, engine);
  await endCreation(name, engine);
  return orphans.map((orphan) => orphan.name);
}

export async function removeNodes(nodes: readonly Labelled[], engine: string | undefined): Promise<void> {
  // Podman keeps a proxy until the agent that shares its network is gone.
  const isProxy = ({ labels }: Labelled): number => Number(labels[LABEL.role] === "docker-proxy");
  for (const { id } of nodes.toSorted((a, b) => isProxy(a) - isProxy(b)))
    await docker(["container", "rm", "--force", "--volumes", id], {
      engine,
      ignoreError: /no such container/i,
    });
}

/**
 * Removes the named networks of a cluster that are not in the stack's state, unless another stack's containers use them.
 * @param recorded the ids of the networks that are in the stack's state
 */
export async function removeOrphanedNetworks(
  { cluster, labels }: Pick<ClusterPlan, "cluster" | "labels">,
  names: readonly string[],
  recorded: ReadonlySet<string>,
  engine: string | undefined,
): Promise<void> {
  for (const { Id, Name, Labels } of await listNetworks(
    { label: [`${LABEL.cluster}=${cluster}`] },
    { engine },
  )) {
    if (!names.includes(Name) || recorded.has(Id) || Labels?.[LABEL.id] !== labels[LABEL.id]) continue;
    if ((await nodesOf(cluster, engine)).every((node) => !node.networks.includes(Name)))
      await docker(["network", "rm", Name], { engine });
  }
}

function nodesOf(cluster: string, engine: string | undefined): Promise<ContainerSummary[]> {
  return listContainers({ label: [`${LABEL.cluster}=${cluster}`, LABEL.node] }, { engine });
}

function shortId({ id }: ContainerSummary): string {
  return id.slice(0, 12);
}
