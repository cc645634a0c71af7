// Decides how the nodes of a running cluster get to other hosts. Previews, refusals and the update itself all read this.
import { majorityOf } from "../mesos/majority";
import { count, list, plural } from "../base/text";
import type { ClusterPlan, HostPlan, ReadinessNode, SshHostPlan } from "./plan";
import { hostId, isSameHost } from "./logical-names";

/** A node that keeps its key, and starts without its data on another host. */
export interface Move {
  readonly key: string;
  readonly role: ReadinessNode["role"];
  readonly from: HostPlan;
  readonly to: HostPlan;
}

/**
 * The outcome for the ZooKeeper servers or the masters if some lose their data:
 * - `rolling`: those leave, and their successors get the data from the majority that stays;
 * - `anew`: none has it afterwards. With `isLost`, none had it before either;
 * - `refused`: the rest could neither vote nor be sure to have all of it.
 */
export type Succession =
  | { readonly kind: "none" }
  | { readonly kind: "rolling"; readonly leaving: readonly string[]; readonly of: number }
  | { readonly kind: "anew"; readonly isLost: boolean }
  | { readonly kind: "refused"; readonly why: string; readonly remedy: string };

type Hosts = Pick<ClusterPlan, "hosts">;

export function sshHostsOf(plan: Hosts | undefined): SshHostPlan[] {
  return plan?.hosts.filter((host) => host.kind === "ssh") ?? [];
}

/** Identifies the machine of a node. Undefined for this one. */
export function hostIdOf(plan: Hosts, { host }: { readonly host: string }): string | undefined {
  const found = sshHostsOf(plan).find(({ key }) => key === host);
  return found && hostId(found);
}

/** Lists the hosts of `after` that had another address in one of the earlier plans. */
export function readdressedHosts(earlier: readonly (Hosts | undefined)[], after: Hosts): SshHostPlan[] {
  return sshHostsOf(after).filter((now) =>
    earlier.flatMap(sshHostsOf).some((old) => isSameHost(old, now) && old.ip !== now.ip),
  );
}

/** Whether the cluster's own stack creates and deletes a machine. A plan shows that in one way, and a record in another. */
export function isMade(host: SshHostPlan): boolean {
  return host.machine !== undefined || "until" in host;
}

/** Names a host as the user's file does. */
export function hostName(host: HostPlan): string {
  if (host.kind === "local") return "this machine";
  return /^h\d+$/.test(host.key) && !isMade(host) ? host.login.address : host.key;
}

export function movesBetween(before: ClusterPlan, after: ClusterPlan): Move[] {
  return before.readiness.nodes.flatMap((old): Move[] => {
    const now = after.readiness.nodes.find(({ key }) => key === old.key);
    if (now === undefined || hostIdOf(before.readiness, old) === hostIdOf(after, now)) return [];
    const from = before.readiness.hosts.find(({ key }) => key === old.host);
    const to = after.hosts.find(({ key }) => key === now.host);
    return from && to ? [{ key: old.key, role: old.role, from, to }] : [];
  });
}

/** @param lost the keys of the nodes whose data is gone already */
export function successionOf(
  role: "zookeeper" | "master",
  before: ClusterPlan,
  after: ClusterPlan,
  lost: readonly string[] = [],
): Succession {
  const keysIn = ({ readiness }: ClusterPlan): string[] =>
    readiness.nodes.filter((node) => node.role === role).map(({ key }) => key);
  const old = keysIn(before);
  const now = keysIn(after);
  const moved = movesBetween(before, after);
  const leaving = old.filter((key) => lost.includes(key) || moved.some((move) => move.key === key));
  const staying = old.filter((key) => now.includes(key) && !leaving.includes(key));
  if (leaving.length === 0) return { kind: "none" };
  const left = old.filter((key) => !lost.includes(key));
  // A surplus server leaves by a vote of the ensemble, for which those that move have stopped too early.
  const needsVote = role === "zookeeper" && now.length < old.length;
  if (left.length === 0 || (staying.length === 0 && left.length === old.length && !needsVote))
    return { kind: "anew", isLost: left.length === 0 };
  const [noun, key] =
    role === "master" ? ["master", "masters.count"] : ["ZooKeeper server", "zookeeper.count"];
  const quorum = majorityOf(old.length);
  if (left.length < quorum)
    return {
      kind: "refused",
      why: `only ${list(left)} of ${count(old.length, noun)} still ${plural(left.length, "has its", "have their")} data, and the quorum is ${quorum}`,
      remedy: "remove the cluster, and create it again",
    };
  if (old.length !== now.length)
    return {
      kind: "refused",
      why: `${key} cannot change while ${list(leaving)} must be replaced`,
      remedy: `keep ${key} at ${old.length} for this update, and change it in the next`,
    };
  if (staying.length >= quorum) return { kind: "rolling", leaving, of: old.length };
  return {
    kind: "refused",
    why: `${list(leaving)} would be replaced at once, but ${quorum} of ${count(old.length, noun)} must stay`,
    remedy: "replace one host at a time; if a single host has a majority, first lower the count to 1",
  };
}

/** Returns the reason to refuse an update of an existing cluster, if it has one. */
export function moveRefusal(
  before: ClusterPlan,
  after: ClusterPlan,
  lost: readonly string[],
): string | undefined {
  const refused = (["zookeeper", "master"] as const)
    .map((role) => successionOf(role, before, after, lost))
    .concat(resizeRefusal(before, after))
    .filter((one) => one.kind === "refused");
  if (refused.length === 0) return undefined;
  const remedies = new Set(refused.map(({ remedy }) => remedy));
  return [`nothing changed in ${after.cluster}:`, ...refused.map(({ why }) => `  ${why}`), ...remedies].join(
    "\n",
  );
}

/** Servers and masters join and leave only while all of them run, which those on a host with a new address do not. */
function resizeRefusal(before: ClusterPlan, after: ClusterPlan): Succession[] {
  const readdressed = readdressedHosts([before], after).map(({ key }) => key);
  return (["zookeeper", "master"] as const).flatMap((role): Succession[] => {
    const [old = [], now = []] = [before, after].map(({ readiness }) =>
      readiness.nodes.filter((node) => node.role === role),
    );
    const down = old.filter(({ host }) => readdressed.includes(host)).map(({ key }) => key);
    if (down.length === 0 || old.length === now.length) return [];
    const key = role === "master" ? "masters.count" : "zookeeper.count";
    const why = `${key} cannot change together with the address of ${list(down)}`;
    return [
      {
        kind: "refused",
        why,
        remedy: `keep ${key} at ${old.length} for this update, and change it in the next`,
      },
    ];
  });
}

/** Returns the part of a cluster that is on some of its hosts. */
export function onlyOn(plan: ClusterPlan, counts: (host: SshHostPlan) => boolean): ClusterPlan {
  const hosts = plan.hosts.filter((host) => host.kind === "local" || counts(host));
  if (hosts.length === plan.hosts.length) return plan;
  const isOn = ({ host }: { readonly host: string }): boolean => hosts.some(({ key }) => key === host);
  return {
    ...plan,
    hosts,
    setups: plan.setups.filter(isOn),
    volumes: plan.volumes.filter(isOn),
    containers: plan.containers.filter(isOn),
    readiness: { ...plan.readiness, hosts, nodes: plan.readiness.nodes.filter(isOn) },
  };
}
