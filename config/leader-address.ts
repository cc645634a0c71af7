// Decides whether a cluster gets the address that follows its leading master. It costs a container, so only on demand.
import type { ClusterSpec } from "./spec";

/** The name by which containers know that address, as they do on a cluster with Mesos-DNS. */
export const leaderName = "leader.mesos";

const variable = "MESOS_MATRIX_LEADER";

/** Returns why a cluster has the address, if it does. It is `implied` if the user only wrote its name somewhere. */
export function leaderAddressUse({
  leaderAddress,
  containers = [],
  apps,
  mesosDns,
}: ClusterSpec): "asked" | "implied" | undefined {
  if (leaderAddress !== undefined) return leaderAddress ? "asked" : undefined;
  const text = JSON.stringify([containers, apps]);
  if (text.includes(variable)) return "asked";
  const isProvided =
    mesosDns !== undefined ||
    containers.some(({ aliases, settings }) =>
      JSON.stringify([aliases, settings?.extra_hosts, settings?.hostname]).includes(leaderName),
    );
  return text.includes(leaderName) && !isProvided ? "implied" : undefined;
}

export function hasLeaderAddress(spec: ClusterSpec): boolean {
  return leaderAddressUse(spec) !== undefined;
}

/** Gives a cell's cluster the address if its test, as the user wrote it, uses the variable. */
export function withLeaderAddressFor(test: object | undefined, spec: ClusterSpec): ClusterSpec {
  return JSON.stringify(test ?? {}).includes(variable) ? { leaderAddress: true, ...spec } : spec;
}
