import { programCluster } from "../inventory/advised-cluster";
import { advise } from "../base/advice";
import { expectedFailure } from "../engine/failure";
import { withHosts } from "../engine/hosts";
import { type ClusterChange, readdressedIn } from "../plan/cluster-change";
import { logicalName } from "../plan/logical-names";
import { observeContainers } from "../readiness/observe";
import { findDownNodes } from "../checks/stopped-nodes";
import { readPublishedPorts } from "../inventory/deployed";
import { located } from "../inventory/host-addresses";
import { plural } from "../base/text";

/**
 * Describes what has happened to a program's containers behind Pulumi's back. Without a refresh, Pulumi would report
 * them as unchanged.
 * @param startsNodes whether this update has steps of its own, which start the stopped nodes
 */
export async function driftWarning(
  { before, after }: ClusterChange,
  startsNodes: boolean,
): Promise<string | undefined> {
  if (before?.applied === undefined) return undefined;
  const { cluster, readiness } = located(after.plan);
  const { applied } = before;
  const existing = new Set(applied.containers.map((container) => logicalName(applied, container)));
  // This update recreates the nodes on a host with a new address, which could not start there.
  const readdressed = readdressedIn({ before, after }).map(({ key }) => key);
  const nodes = readiness.nodes.filter(
    (node) => existing.has(logicalName(after.plan, node)) && !readdressed.includes(node.host),
  );
  const hosts = readiness.hosts.filter(({ key }) => nodes.some(({ host }) => host === key));
  const seen = await withHosts(hosts, (links) =>
    observeContainers({ ...readiness, nodes, hosts }, links),
  ).catch((error: unknown) => {
    // This very update may be needed to reach the hosts again.
    if (expectedFailure(error) === undefined) throw error;
    return [];
  });
  const down = findDownNodes(seen).filter(({ state }) => !startsNodes || state !== "stopped");
  if (down.length > 0) {
    const keys = down.map(({ node }) => node.key).join(", ");
    const them = plural(down.length, "it", "them");
    const remedy = down.some(({ state }) => state === "missing")
      ? `create ${them} again with: ${advise("up", programCluster(cluster), "--refresh")}`
      : `start ${them} with: ${advise("start", cluster)}`;
    return `${keys} of ${cluster} ${plural(down.length, "is", "are")} down\n${remedy}`;
  }
  const stored = await readPublishedPorts();
  const moved = seen.filter(({ node, container }) => {
    const port = container?.published[node.port];
    return (
      node.user === undefined && port !== undefined && stored.get(node.container)?.includes(port) === false
    );
  });
  if (moved.length === 0) return undefined;
  const keys = moved.map(({ node }) => node.key).join(", ");
  return `${keys} of ${cluster} restarted, so the stack's outputs name old ports\nupdate them with: ${advise("up", programCluster(cluster), "--refresh")}`;
}
