// Decides whether a cluster gets the address that follows its leading master. It costs a container, so only on demand.
import type { ClusterSpec } from "./spec";

/** The name by which containers know that address, as they do on a cluster with Mesos-DNS. */
export const leaderName = "leader.mesos";

const variable = "MESOS_MATRIX_LEADER";

/** Returns why a cluster has the address, if it does. It is `implied` if the user only wrote its name somewhere. */
export function leaderAddressUse(spec: ClusterSpec): "asked" | "implied" | undefined {
  const { leaderAddress, containers = [], apps, mesosDns } = spec;
  if (leaderAddress !== undefined) return leaderAddress ? "asked" : undefined;
  const text = JSON.stringify([containers, apps]);
  if (text.includes(variable) || namesFollowLeader(spec)) return "asked";
  const isProvided =
    `leader.${mesosDns?.domain ?? ""}` === leaderName ||
    containers.some(({ aliases, settings }) =>
      JSON.stringify([aliases, settings?.extra_hosts, settings?.hostname]).includes(leaderName),
    );
  return text.includes(leaderName) && !isProvided ? "implied" : undefined;
}

/** A framework whose Compose file has fewer masters than the cluster expects the leader among those that it knows. */
export function namesFollowLeader({ nodeNames = [], masters }: ClusterSpec): boolean {
  const services = nodeNames.filter(({ role, isImplied }) => role === "masters" && !isImplied);
  return services.length > 0 && services.length < masters.count;
}

export function hasLeaderAddress(spec: ClusterSpec): boolean {
  return leaderAddressUse(spec) !== undefined;
}

/** A proxy that only serves `leaderUrl` takes neither the name nor the variable, so it changes no other container. */
export function hasLeaderProxy(spec: ClusterSpec): boolean {
  return spec.proxiesLeaderUrl === true || hasLeaderAddress(spec);
}

/** Gives a program's cluster a `leaderUrl` that survives a failover, unless the user has turned the proxy off. */
export function withProxiedLeaderUrl(spec: ClusterSpec): ClusterSpec {
  const isWanted = hasLeaderAddress(spec) || (spec.leaderAddress === undefined && spec.masters.count > 1);
  return { proxiesLeaderUrl: isWanted, ...spec };
}

/** Decides whether the cluster gets the address, and writes that into the spec for all later steps. */
export function withLeaderDecided(spec: ClusterSpec): ClusterSpec {
  return { ...spec, leaderAddress: hasLeaderAddress(spec) };
}

/** Gives a cell's cluster the address if its test, as the user wrote it, uses the variable. */
export function withLeaderAddressFor(test: object | undefined, spec: ClusterSpec): ClusterSpec {
  return JSON.stringify(test ?? {}).includes(variable) ? { leaderAddress: true, ...spec } : spec;
}
