import { readdressedHosts, sshHostsOf } from "../model/host-moves";
import { hostId, isSameHost } from "../model/logical-names";
import type { ClusterPlan, HostLogin, HostPlan, SshHostPlan } from "../model/plan";
import { noteHosts, recordedHosts } from "./host-record";

/** The logins of the hosts that this process has found at a new address, by `keyOf` the host at its old one. */
const newLogins = new Map<string, HostLogin>();

/** Lets this process reach the hosts of a cluster's earlier plans at the addresses that they have now. */
export function noteNewAddresses(
  earlier: readonly (ClusterPlan | undefined)[],
  { cluster, hosts }: Pick<ClusterPlan, "cluster" | "hosts">,
): void {
  // A host may have returned to an old address.
  for (const host of sshHostsOf({ hosts })) newLogins.delete(keyOf(cluster, host));
  const moved = readdressedHosts(earlier, { hosts });
  for (const old of earlier.flatMap(sshHostsOf)) {
    const now = moved.find((host) => isSameHost(host, old) && host.ip !== old.ip);
    if (now !== undefined) newLogins.set(keyOf(cluster, old), now.login);
  }
  noteHosts(cluster, moved);
}

/**
 * Gives a plan the logins at which its hosts answer now. If the stack creates its own machines, their addresses are
 * not yet known when the plan is written. Any other host may have got a new address since.
 */
export function located(plan: ClusterPlan): ClusterPlan {
  const isOutdated = (host: SshHostPlan): boolean =>
    host.login.address === "" || newLogins.has(keyOf(plan.cluster, host));
  if (!sshHostsOf(plan).some(isOutdated)) return plan;
  const known = new Map(recordedHosts(plan.cluster).map(({ key, login }) => [key, login]));
  const place = (host: HostPlan): HostPlan =>
    host.kind === "local" || !isOutdated(host)
      ? host
      : { ...host, login: newLogins.get(keyOf(plan.cluster, host)) ?? known.get(host.key) ?? host.login };
  const { readiness } = plan;
  return {
    ...plan,
    hosts: plan.hosts.map(place),
    readiness: { ...readiness, hosts: readiness.hosts.map(place) },
  };
}

function keyOf(cluster: string, host: SshHostPlan): string {
  return `${cluster} ${hostId(host)} ${host.ip}`;
}
