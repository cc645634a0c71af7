import type { ClusterPlan } from "./plan";

/** Marks our own requests, which the record of a cell's exchange leaves out. */
export const ownUserAgent = "mesos-matrix";

/** Marks our own TLS connections. Their headers are encrypted, but the server name in the handshake is not. */
export const ownServerName = "mesos-matrix.invalid";

/**
 * Returns the keys of the nodes whose traffic is never the test's, by address. Undefined on ssh hosts, where the far
 * ends of the test's tunnels have the same addresses.
 */
export function ownAddresses({ network, readiness }: ClusterPlan): ReadonlyMap<string, string> | undefined {
  // An agent shares the address of its Docker proxy, and the leader's proxy speaks for its clients.
  const own = readiness.nodes.filter(({ role }) => !["user", "docker-proxy", "leader-proxy"].includes(role));
  return network && new Map(own.map(({ address, key }) => [address, key]));
}
