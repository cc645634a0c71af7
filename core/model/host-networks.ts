import type { ClusterPlan } from "./plan";
import { resolverNetwork } from "./subnet";

/** A Docker network on an SSH host. */
export interface HostNetwork {
  readonly key: string;
  readonly host: string;
  readonly name: string;
  /** Absent if Docker chooses the addresses. */
  readonly addresses?: { readonly subnet: string; readonly gateway: string };
}

/** Lists a cluster's networks on SSH hosts: that of the user's containers, and one for each resolver. */
export function hostNetworks(plan: Pick<ClusterPlan, "cluster" | "containers">): HostNetwork[] {
  const { cluster, containers } = plan;
  const ofResolvers = containers
    .filter(({ role, network }) => role === "resolver" && network === "host")
    .map(({ host }) => ({
      key: "resolver",
      host,
      name: `${cluster}-resolver`,
      addresses: resolverNetwork(cluster),
    }));
  return [...[bridgeOf(plan) ?? []].flat(), ...ofResolvers];
}

/** Returns the network that the user's containers share on a host, if the cluster has one. */
export function bridgeOf({
  cluster,
  containers,
}: Pick<ClusterPlan, "cluster" | "containers">): { key: string; host: string; name: string } | undefined {
  const host = containers.find(({ network }) => network === "bridge")?.host;
  return host === undefined ? undefined : { key: "bridge", host, name: `${cluster}-containers` };
}
