// A role is crowded if the loss of one host would cost it its quorum, although the cluster has enough hosts to avoid that.
// This happens when hosts are added, because an update does not move nodes on its own.
import { majorityOf } from "../mesos/majority";
import { list } from "../base/text";
import type { RemoteHost } from "../model/inputs";
import type { ClusterPlan, ContainerPlan, SshHostPlan } from "../model/plan";
import { hostName, sshHostsOf } from "../model/host-moves";

const nouns = { zookeeper: "ZooKeeper servers", master: "masters" } as const;

type VotingRole = keyof typeof nouns;

type Node = Pick<ContainerPlan, "role" | "host">;

export function crowdedRoles(nodes: readonly Node[], hosts: readonly RemoteHost[]): VotingRole[] {
  return (["zookeeper", "master"] as const).filter((role) => {
    const total = nodes.filter((node) => node.role === role).length;
    const limit = toleratedFailures(total);
    const eligibleHosts = hosts.filter(({ roles }) => roles.includes(role)).length;
    const canSpread = eligibleHosts * limit >= total;
    return canSpread && fullestHost(nodes, role).count > limit;
  });
}

/**
 * Chooses the nodes that move off the fullest host for `target.spread`: those above the limit for one host. No more than
 * that limit move at once, so that the quorum holds. Spreading may therefore take two updates.
 */
export function surplusNodes<T extends Node>(nodes: readonly T[], hosts: readonly RemoteHost[]): T[] {
  return crowdedRoles(nodes, hosts).flatMap((role) => {
    const own = nodes.filter((node) => node.role === role);
    const { host } = fullestHost(own, role);
    const limit = toleratedFailures(own.length);
    const surplus = own.filter((node) => node.host === host).slice(limit);
    return surplus.slice(-limit);
  });
}

export function crowdedHosts(plan: ClusterPlan): SshHostPlan[] {
  const keys = (plan.crowded ?? []).map((role) => fullestHost(plan.containers, role).host);
  return sshHostsOf(plan).filter(({ key }) => keys.includes(key));
}

/** Returns a warning for each host that holds too many nodes of a crowded role. */
export function crowdingNotes(plan: ClusterPlan): string[] {
  return crowdedHosts(plan).map((host) => {
    const shares = (plan.crowded ?? []).flatMap((role) => {
      const { host: key, count } = fullestHost(plan.containers, role);
      const all = plan.containers.filter((node) => node.role === role).length;
      return key === host.key ? `${count} of the ${all} ${nouns[role]}` : [];
    });
    return [
      `${plan.cluster} would lose its quorum with one host: ${hostName(host)} has ${list(shares)}`,
      "to move some to other hosts, update the cluster with target.spread: true",
    ].join("\n");
  });
}

/** How many of a role's nodes may fail together. */
function toleratedFailures(count: number): number {
  return count - majorityOf(count);
}

function fullestHost(nodes: readonly Node[], role: VotingRole): { host: string; count: number } {
  const hosts = nodes.filter((node) => node.role === role).map(({ host }) => host);
  const counted = hosts.map((host) => ({ host, count: hosts.filter((one) => one === host).length }));
  return counted.toSorted((a, b) => b.count - a.count)[0] ?? { host: "", count: 0 };
}
