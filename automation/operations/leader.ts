import { advise } from "../../core/base/advice";
import { withHosts } from "../../core/connection/host-links";
import { findLeader } from "../../core/observation/ask";
import { visiblePlan } from "../../core/inventory/deployed";

/** The key of a running cluster's leading master. */
export async function leaderOf(name: string): Promise<string | undefined> {
  const { readiness } = await visiblePlan(name);
  return withHosts(readiness.hosts, async (links) => (await findLeader(readiness, links))?.node.key);
}

/** Builds the error message for an unknown node name, or for the name `leader` if there is currently no leader. */
export function unknownNode(cluster: string, wanted: string, nodes: readonly string[]): string {
  return wanted === "leader"
    ? `${cluster} has no leading master now\nsee ${advise("status", cluster)}`
    : `${cluster} has no node ${wanted}\nwrite leader, or one of ${nodes.join(", ")}`;
}
