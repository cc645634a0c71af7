import type { ClusterPlan } from "../model/plan";
import { HostError } from "../ssh/link";
import { withHosts } from "../connection/host-links";
import { observe } from "../observation/observe";
import { waitUntil } from "../base/wait";
import { located } from "../records/host-record";

/**
 * How many seconds to wait for a node to respond. This allows for an in-place upgrade, during which an agent is
 * down for about 7 seconds.
 */
const timeoutSeconds = 15;
const pauseMilliseconds = 500;

/**
 * Returns the keys of the nodes that do not respond. The caller recreates these nodes, because they have no
 * state worth keeping and their old settings may be the cause of the failure.
 */
export async function failingNodes(
  plan: ClusterPlan,
  keys: ReadonlySet<string>,
): Promise<ReadonlySet<string>> {
  if (keys.size === 0) return keys;
  const { readiness } = located(plan);
  // Include the Docker proxies, because an agent that has a proxy is reached through the proxy's ports.
  const nodes = readiness.nodes.filter(({ key, role }) => keys.has(key) || role === "docker-proxy");
  const hosts = readiness.hosts.filter(({ key }) => nodes.some(({ host }) => host === key));
  try {
    const { value } = await withHosts(hosts, (links) =>
      waitUntil(
        async () => (await observe({ ...readiness, nodes }, links)).filter(({ healthy }) => !healthy),
        (failing) => failing.length === 0,
        { timeoutSeconds, pauseMilliseconds },
      ),
    );
    return new Set(value.map(({ node }) => node.key).filter((key) => keys.has(key)));
  } catch (error) {
    // Ignore an unreachable host here, because the update reports it later.
    if (error instanceof HostError) return new Set();
    throw error;
  }
}
