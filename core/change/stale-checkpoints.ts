import { runInWorkDir } from "../checks/work-dir";
import { linkOf, withHosts } from "../connection/host-links";
import { newerCheckpoint, readsNewerCheckpoint } from "../mesos/agent-recovery";
import type { Deployed } from "../model/cluster-change";
import type { ClusterPlan, ReadinessNode } from "../model/plan";
import { observe } from "../observation/observe";
import type { RetryOptions } from "./step";

/**
 * Before an agent that was rolled back is upgraded again, deletes the list of reservations and persistent volumes that
 * the newer Mesos had left. It would otherwise prefer that list, and forget all changes since the rollback.
 * @param running the reachable part of the cluster before the update
 */
export async function dropStaleCheckpoints(
  { applied }: Deployed,
  running: ClusterPlan,
  after: ClusterPlan,
  { isRetry, signal }: RetryOptions,
): Promise<void> {
  const isOlderIn = (plan: ClusterPlan | undefined, { key }: ReadinessNode): boolean =>
    plan?.readiness.nodes.some((node) => node.key === key && !readsNewerCheckpoint(node.version)) === true;
  const wasOlder = (node: ReadinessNode): boolean => isOlderIn(running, node) || isOlderIn(applied, node);
  // An unfinished update may have rolled an agent back without storing its plan.
  const nodes = running.readiness.nodes.filter(
    (node) => node.role === "agent" && !isOlderIn(after, node) && (isRetry || wasOlder(node)),
  );
  if (nodes.length === 0) return;
  const hosts = running.hosts.filter(({ key }) => nodes.some(({ host }) => host === key));
  await withHosts(hosts, async (links) => {
    for (const { node, version } of await observe({ ...running.readiness, nodes }, links, signal)) {
      // Deleting a list that is up to date loses no reservation, because Mesos writes both.
      if (version !== undefined && readsNewerCheckpoint(version)) continue;
      const script = `rm -f ${newerCheckpoint.paths.join(" ")}`;
      await runInWorkDir(running.cluster, node.container, script, linkOf(links, node.host).engine);
    }
  });
}
