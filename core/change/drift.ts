// Describes what has happened to a program's containers behind Pulumi's back. Without a refresh, Pulumi reports them as unchanged.
import { advise } from "../base/advice";
import { plural } from "../base/text";
import { type DownNode, findDownNodes } from "../checks/stopped-nodes";
import { expectedFailure } from "../connection/failure";
import { withHosts } from "../connection/host-links";
import { programCluster } from "../inventory/advised-cluster";
import { located } from "../records/host-record";
import { type ClusterChange, readdressedIn } from "../model/cluster-change";
import { logicalName } from "../model/logical-names";
import type { NodeObservation } from "../observation/observation";
import { observeContainers } from "../observation/observe";

/** Lists the nodes that are down, and that the update's edits leave in their place. */
export async function downNodesOf(change: ClusterChange): Promise<DownNode[]> {
  return findDownNodes(await observeExisting(change));
}

/**
 * Names the nodes that are missing or paused, and that this update does not bring back. It starts those that are stopped.
 * @param replaced the nodes that Pulumi has yet to create anew
 */
export async function downWarning(
  change: ClusterChange,
  replaced: readonly string[],
): Promise<string | undefined> {
  const { cluster } = change.after.plan;
  const down = (await downNodesOf(change)).filter(
    ({ node, state }) => state !== "stopped" && !replaced.includes(node.key),
  );
  if (down.length === 0) return undefined;
  const keys = down.map(({ node }) => node.key).join(", ");
  const them = plural(down.length, "it", "them");
  const remedy = down.some(({ state }) => state === "missing")
    ? `create ${them} again with: ${advise("up", programCluster(cluster), "--refresh")}`
    : `start ${them} with: ${advise("start", cluster)}`;
  return `${keys} of ${cluster} ${plural(down.length, "is", "are")} down\n${remedy}`;
}

/**
 * Names the nodes that have got another port on this machine than the stack has.
 * @param stored the published ports that the stack has, by node
 */
export async function movedPortsWarning(
  change: ClusterChange,
  stored: ReadonlyMap<string, readonly number[]>,
): Promise<string | undefined> {
  const { cluster, network } = change.after.plan;
  // Containers on other machines use their host's network, and publish nothing.
  if (network === undefined) return undefined;
  const moved = (await observeExisting(change)).filter(({ node, container }) => {
    const port = container?.published[node.port];
    const ports = stored.get(node.key) ?? [];
    return node.user === undefined && port !== undefined && ports.length > 0 && !ports.includes(port);
  });
  if (moved.length === 0) return undefined;
  const keys = moved.map(({ node }) => node.key).join(", ");
  const remedy = `update them with: ${advise("up", programCluster(cluster), "--refresh")}`;
  return `${keys} of ${cluster} restarted, so the stack's outputs name old ports\n${remedy}`;
}

/** Inspects the containers that the stack had before this update, and still has after it. */
async function observeExisting({ before, after }: ClusterChange): Promise<NodeObservation[]> {
  if (before?.applied === undefined) return [];
  const { readiness } = located(after.plan);
  const { applied } = before;
  const existing = new Set(applied.containers.map((container) => logicalName(applied, container)));
  // This update recreates the nodes on a host with a new address, which could not start there.
  const readdressed = readdressedIn({ before, after }).map(({ key }) => key);
  const nodes = readiness.nodes.filter(
    (node) => existing.has(logicalName(after.plan, node)) && !readdressed.includes(node.host),
  );
  const hosts = readiness.hosts.filter(({ key }) => nodes.some(({ host }) => host === key));
  return withHosts(hosts, (links) => observeContainers({ ...readiness, nodes, hosts }, links)).catch(
    (error: unknown) => {
      // This very update may be needed to reach the hosts again.
      if (expectedFailure(error) === undefined) throw error;
      return [];
    },
  );
}
