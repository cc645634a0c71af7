import type { ClusterPlan } from "./types";

/**
 * Returns the command to print beside a cluster's addresses, if this machine may be unable to open them.
 * @param isRouted whether this machine reaches the network of a local cluster
 */
export function connectCommandOf(
  { cluster, hosts }: Pick<ClusterPlan, "cluster" | "hosts">,
  isRouted = true,
): string | undefined {
  const isDirect = isRouted && hosts.every(({ kind }) => kind === "local");
  return isDirect ? undefined : `mesos-matrix connect ${cluster} --open`;
}
