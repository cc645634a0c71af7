import { advise } from "../../../core/base/advice";
import { hostName } from "../../../core/model/host-moves";
import type { ClusterPlan } from "../../../core/model/plan";
import { unguardedHosts } from "../../../core/hosts/restore-firewalls";
import type { VisibleDeployment } from "../../../core/inventory/deployed";
import { crowdedHosts, crowdingNotes } from "../../../core/placement/crowding";

/** The part of `status` that covers a cluster's hosts. */
export interface HostStatus {
  /** The unmet conditions for readiness. */
  readonly conditions: readonly string[];
  /** The nodes that could not be looked at. */
  readonly nodes: readonly object[];
  readonly lines: readonly string[];
  readonly json: object;
}

export async function hostStatus(
  { plan, unreachable = [] }: VisibleDeployment,
  reachable: ClusterPlan,
): Promise<HostStatus> {
  const dead = unreachable.map(({ host }) => hostName(host));
  const unguarded = (await unguardedHosts(reachable)).map(hostName);
  const crowded = crowdedHosts(plan).map(hostName);
  const unknown = {
    status: "unreachable",
    restarts: 0,
    healthy: false,
    version: null,
    leads: false,
    published: null,
  };
  return {
    conditions: dead.map((host) => `the host ${host} answers`),
    nodes: plan.readiness.nodes
      .filter((node) => !reachable.readiness.nodes.includes(node))
      .map(({ key, container }) => ({ node: key, container, ...unknown })),
    lines: [
      ...unguarded.map(
        (host) =>
          `${host} has lost its firewall rules, so the cluster's ports are open\n  restore them with: ${advise("start", plan.cluster)}`,
      ),
      ...crowdingNotes(plan).map((note) => note.replaceAll("\n", "\n  ")),
    ],
    json: {
      ...(dead.length > 0 && { unreachableHosts: dead }),
      ...(unguarded.length > 0 && { hostsWithoutFirewall: unguarded }),
      ...(crowded.length > 0 && { hostsWithMajority: crowded }),
    },
  };
}
