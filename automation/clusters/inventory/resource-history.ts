import { LABEL } from "../../../plan/labels";
import { ownerOf, typeAndName } from "../../../plan/logical-names";
import { ownState, type OwnResource } from "../pulumi/program-state";

/** Finds out how earlier updates of the current stack declared a cluster's resources. */
export async function resourceHistory(
  cluster: string,
): Promise<{ readonly adoptUnprefixed: boolean; readonly ownProvider: boolean }> {
  const state = await ownState();
  return { adoptUnprefixed: adoptsUnprefixed(state, cluster), ownProvider: hasOwnProvider(state, cluster) };
}

/**
 * Whether this cluster may adopt the resources that release 0.2.0 created without a name prefix. Only one cluster can
 * adopt them, and that cluster must have existed before this update.
 */
export function adoptsUnprefixed(state: readonly OwnResource[], cluster: string): boolean {
  const owners = state
    .filter(({ urn }) => isOurs(urn) && ownerOf(urn) === undefined)
    .flatMap((one) => clusterOf(one) ?? []);
  return owners.length === 0 || owners.includes(cluster);
}

/**
 * Whether the cluster already exists and uses a Docker provider that it created itself. Such a cluster must keep
 * that provider, because Pulumi replaces every resource whose provider changes.
 */
export function hasOwnProvider(state: readonly OwnResource[], cluster: string): boolean {
  return state.some(({ urn, type }) => {
    if (type !== "pulumi:providers:docker" || !isOurs(urn) || typeAndName(urn)[1] !== "engine") return false;
    const owner = ownerOf(urn);
    return owner === undefined ? adoptsUnprefixed(state, cluster) : owner === cluster;
  });
}

/** Whether an earlier release has set up the cluster's hosts, with remote commands. */
export async function hasRemoteCommands(cluster: string): Promise<boolean> {
  return (await ownState()).some(
    ({ urn }) => urn.includes(":SshHost$command:remote:Command::") && (ownerOf(urn) ?? cluster) === cluster,
  );
}

/** Counts the resources of a type that the current stack already has for a cluster or host pool. */
export async function existingCount(owner: string, type: string): Promise<number> {
  const state = await ownState();
  return state.filter((one) => one.type === type && isOurs(one.urn) && (ownerOf(one.urn) ?? owner) === owner)
    .length;
}

function isOurs(urn: string): boolean {
  return /mesos:cluster:\w+\$/.test(urn);
}

/**
 * Determines from a resource's labels which cluster it belongs to. Command resources have no labels, so their
 * standard input is searched for a cluster or container name instead.
 */
function clusterOf({ outputs: { labels, stdin } = {} }: OwnResource): string | undefined {
  if (Array.isArray(labels))
    return (labels as { label: string; value: string }[]).find(({ label }) => label === LABEL.cluster)?.value;
  if (typeof labels === "object") return (labels as Record<string, string> | null)?.["mesos-matrix-cluster"];
  if (typeof stdin !== "string") return undefined;
  const [, cluster, ofContainer] =
    /"cluster": ?"([^"]+)"|"container": ?"([^"]+)-(?:zookeeper|marathon)-1"/.exec(stdin) ?? [];
  return cluster ?? ofContainer;
}
