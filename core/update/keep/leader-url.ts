import { leaderProxyOf } from "../../model/node-settings";
import type { ClusterPlan } from "../../model/plan";
import { hasLeaderAddress, withProxiedLeaderUrl } from "../../model/spec/leader-address";
import type { ClusterSpec } from "../../model/spec/spec";

/**
 * Decides whether a program's `leaderUrl` leads to the leader's proxy. A running cluster switches to it only with an edit
 * that adds the proxy, because a new URL updates or replaces the resources that read it.
 */
export function withLeaderUrl(spec: ClusterSpec, deployed: ClusterPlan | undefined): ClusterSpec {
  const masters = deployed?.containers.filter(({ role }) => role === "master") ?? [];
  const staysDirect =
    deployed !== undefined && leaderProxyOf(deployed) !== undefined
      ? deployed.proxiesLeaderUrl !== true
      : masters.length > 1 && !hasLeaderAddress(spec);
  return staysDirect ? { ...spec, proxiesLeaderUrl: false } : withProxiedLeaderUrl(spec);
}
