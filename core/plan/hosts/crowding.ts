// Nodes stay on their hosts, so a cluster that once had too few hosts keeps a majority on one of them.
import { majorityOf } from "../../mesos/majority";
import { list } from "../../base/text";
import type { RemoteHost } from "../inputs";
import type { ClusterPlan, ContainerPlan, SshHostPlan } from "../types";
import { hostName, sshHostsOf } from "./moves";

const nouns = { zookeeper: "ZooKeeper servers", master: "masters" } as const;

export type VotingRole = keyof typeof nouns;

type Node = Pick<ContainerPlan, "role" | "host">;

/** Lists the roles that one host's death would leave without a quorum, although there are enough hosts to avoid that. */
export function crowdedRoles(nodes: readonly Node[], hosts: readonly RemoteHost[]): VotingRole[] {
  return (["zookeeper", "master"] as const).filter((role) => {
    const own = nodes.filter((node) => node.role === role);
    const eligible = hosts.filter(({ roles }) => roles.includes(role)).length;
    return (
      eligible * dispensable(own.length) >= own.length && fullestHost(own, role).on > dispensable(own.length)
    );
  });
}

/**
 * Chooses the nodes that leave their host if the user asks to spread the cluster. A majority must stay during an update,
 * so it may take two.
 */
export function surplusNodes<T extends Node>(nodes: readonly T[], hosts: readonly RemoteHost[]): T[] {
  return crowdedRoles(nodes, hosts).flatMap((role) => {
    const own = nodes.filter((node) => node.role === role);
    const [{ host }, most] = [fullestHost(own, role), dispensable(own.length)];
    return own
      .filter((node) => node.host === host)
      .slice(most)
      .slice(-most);
  });
}

export function crowdedHosts(plan: ClusterPlan): SshHostPlan[] {
  const keys = (plan.crowded ?? []).map((role) => fullestHost(plan.containers, role).host);
  return sshHostsOf(plan).filter(({ key }) => keys.includes(key));
}

/** Warns of each host whose death would end the cluster needlessly. */
export function crowdingNotes(plan: ClusterPlan): string[] {
  return crowdedHosts(plan).map((host) => {
    const shares = (plan.crowded ?? []).flatMap((role) => {
      const { host: key, on } = fullestHost(plan.containers, role);
      const all = plan.containers.filter((node) => node.role === role).length;
      return key === host.key ? `${on} of the ${all} ${nouns[role]}` : [];
    });
    return [
      `${plan.cluster} would lose its quorum with one host: ${hostName(host)} has ${list(shares)}`,
      "to move some to other hosts, update the cluster with target.spread: true",
    ].join("\n");
  });
}

/** How many of a role's nodes may fail together. */
function dispensable(count: number): number {
  return count - majorityOf(count);
}

function fullestHost(nodes: readonly Node[], role: VotingRole): { host: string; on: number } {
  const hosts = nodes.filter((node) => node.role === role).map(({ host }) => host);
  const counted = hosts.map((host) => ({ host, on: hosts.filter((one) => one === host).length }));
  return counted.toSorted((a, b) => b.on - a.on)[0] ?? { host: "", on: 0 };
}
