// A host that ssh cannot reach may still run its nodes. Its master then keeps its ZooKeeper session, and leads on.
import { recordedHosts } from "../records/host-record";
import { list, plural } from "../base/text";
import { barringForgotten } from "../placement/host-setups";
import { hostName, isMade, sshHostsOf } from "../model/host-moves";
import { hostId, isSameHost } from "../model/logical-names";
import type { ClusterPlan, SshHostPlan } from "../model/plan";
import { ifReachable } from "../connection/host-links";
import { reachablePorts } from "./closed-ports";
import { loadFirewalls } from "./restore-firewalls";

/**
 * Cuts the connections between a cluster and its forgotten hosts.
 * @param inStack the ids of the hosts that stay
 * @returns a warning for each forgotten host that may still take part
 */
export async function cutOffForgotten(plan: ClusterPlan, inStack: readonly string[]): Promise<string[]> {
  const recorded = recordedHosts(plan.cluster);
  const rest = barringForgotten(plan, inStack);
  // A stored plan's logins name no files, and may be out of date.
  const hosts = sshHostsOf(rest).map((host) => ({
    ...host,
    login: (recorded.find((one) => isSameHost(one, host)) ?? host).login,
  }));
  return stillTakingPart(plan, inStack, await loadFirewalls({ ...rest, hosts }));
}

/** Warns of each forgotten host that the next plan does without, and whose nodes no firewall of ours keeps out. */
export function forgottenHostWarnings(
  before: ClusterPlan,
  inStack: readonly string[],
  after: ClusterPlan,
): Promise<string[]> {
  const unguarded = sshHostsOf(after).filter(({ key }) =>
    after.setups.some(({ host, firewall }) => host === key && firewall === undefined),
  );
  return stillTakingPart(before, [...inStack, ...sshHostsOf(after).map(hostId)], unguarded);
}

async function stillTakingPart(
  plan: ClusterPlan,
  staying: readonly string[],
  unguarded: readonly SshHostPlan[],
): Promise<string[]> {
  const forgotten = sshHostsOf(plan).filter((host) => !isMade(host) && !staying.includes(hostId(host)));
  if (unguarded.length === 0) return [];
  const warnings = forgotten.map(async (host) => {
    const nodes = plan.readiness.nodes.filter((node) => node.host === host.key && node.user === undefined);
    const places = nodes.map(({ address, port }) => `${address}:${port}`);
    const seen = await Promise.all(
      unguarded.map((from) => ifReachable(from, (link) => reachablePorts(link, places))),
    );
    const keys = nodes
      .filter((_, i) => seen.some((open) => open?.includes(places[i] ?? "")))
      .map(({ key }) => key);
    if (keys.length === 0 && !seen.includes(undefined)) return [];
    const finding =
      keys.length > 0
        ? `${hostName(host)} still takes part in ${plan.cluster} with ${list(keys)}`
        : `${hostName(host)} may still take part in ${plan.cluster}`;
    return [
      `${finding}: ${list(unguarded.map(hostName))} ${plural(unguarded.length, "has", "have")} no firewall rules of ours against it`,
      `switch it off, or block ${host.ip} on the other hosts`,
    ].join("\n");
  });
  return (await Promise.all(warnings)).flat();
}
