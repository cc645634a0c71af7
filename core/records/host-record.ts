// Keeps the logins of a cluster's hosts: those recorded on this machine, and those that this process has found since.
import { mkdirSync, rmSync } from "node:fs";
import * as path from "node:path";
import { hasLoginFiles, hostsInState, isSameLogin, readHostRecord } from "../ssh/stored-login";
import { hostRecordFile } from "../system/state-folder";
import type { ClusterPlan, HostLogin, HostPlan, SshHostPlan } from "../model/plan";
import { replaceFile } from "../system/replace-file";
import { endReservations } from "./login-files";
import { hostId, isSameHost } from "../model/logical-names";
import { readdressedHosts, sshHostsOf } from "../model/host-moves";

/** A cluster's host, as recorded on this machine. */
export interface RecordedHost extends SshHostPlan {
  /** Set if the cluster's own stack created the host, and will delete it. */
  readonly made?: true;
  /** The ISO time at which Google deletes the host, or `never`. */
  readonly until?: string;
}

/**
 * The hosts that this process has found in a stack's state, and that the record lacks or has with another login, because
 * another machine created them. A preview must leave nothing behind, so they are recorded only with an update.
 */
const unrecorded = new Map<string, readonly RecordedHost[]>();

/** The logins of the hosts that this process has found at a new address, by `keyOf` the host at its old one. */
const newLogins = new Map<string, HostLogin>();

/** Lets this process reach the hosts in a stack's state, even if this machine has never run the stack. */
export function noteStoredHosts(cluster: string, resources: Parameters<typeof hostsInState>[0]): void {
  const stored = hostsInState(resources, cluster);
  const all = readHostRecord(cluster);
  // A host whose key only the stack had is out of reach once it has left the stack.
  const recorded = all.filter(
    (host) => host.login.stored === undefined || stored.some((one) => isSameHost(one, host)),
  );
  if (recorded.length < all.length) write(cluster, recorded);
  const isRecorded = (host: SshHostPlan): boolean =>
    recorded.some(
      (one) =>
        isSameHost(one, host) &&
        one.ip === host.ip &&
        isSameLogin(one.login, host.login) &&
        hasLoginFiles(one.login),
    );
  const hosts = stored
    .filter((host) => !isRecorded(host))
    .map((host): RecordedHost => (host.until === undefined ? host : { ...host, made: true }));
  if (hosts.length === 0) unrecorded.delete(cluster);
  else unrecorded.set(cluster, hosts);
}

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
  if (moved.length > 0) unrecorded.set(cluster, merged(moved, unrecorded.get(cluster) ?? []));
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

/**
 * Records a cluster's hosts. Hosts that the cluster no longer uses stay in the record until `keepHosts` drops them,
 * because Docker objects may have been left on them.
 */
export function recordHosts({ cluster, hosts }: Pick<ClusterPlan, "cluster" | "hosts">): void {
  keep(cluster, sshHostsOf({ hosts }));
}

/** Records a machine that the cluster's own stack created, once its address is known. */
export function recordMadeHost(cluster: string, host: SshHostPlan, until: string): void {
  keep(cluster, [{ ...host, made: true, until }]);
}

/**
 * Call this in a preview, which records nothing. It leaves the keys of an existing cluster to that cluster's record, so
 * that a later destroy can delete them while this process still runs.
 */
export function relyOnRecordedHosts(cluster: string): void {
  endReservations(recordedHosts(cluster).map(({ login }) => login));
}

function keep(cluster: string, hosts: readonly RecordedHost[]): void {
  if (hosts.length === 0) return;
  write(cluster, merged(hosts, recordedHosts(cluster)));
  unrecorded.delete(cluster);
  endReservations(hosts.map(({ login }) => login));
}

/** Returns the recorded hosts of a cluster, or an empty list for a local cluster. */
export function recordedHosts(cluster: string): RecordedHost[] {
  return merged(unrecorded.get(cluster) ?? [], readHostRecord(cluster));
}

function merged(hosts: readonly RecordedHost[], earlier: readonly RecordedHost[]): RecordedHost[] {
  return [...hosts, ...earlier.filter((one) => !hosts.some((host) => isSameHost(one, host)))];
}

/** Removes the given hosts from a cluster's record, or all hosts if none are given. */
export function removeRecordedHosts(cluster: string, keys?: readonly string[]): void {
  const left = keys === undefined ? [] : recordedHosts(cluster).filter((host) => !keys.includes(host.key));
  unrecorded.delete(cluster);
  write(cluster, left);
}

/** Removes the hosts from a cluster's record that have none of these ids. */
export function keepHosts(cluster: string, ids: readonly string[]): void {
  const all = recordedHosts(cluster);
  const left = all.filter((host) => ids.includes(hostId(host)));
  if (left.length === all.length) return;
  unrecorded.delete(cluster);
  write(cluster, left);
}

function write(cluster: string, hosts: readonly RecordedHost[]): void {
  if (hosts.length === 0) {
    rmSync(hostRecordFile(cluster), { force: true });
    return;
  }
  mkdirSync(path.dirname(hostRecordFile(cluster)), { recursive: true });
  replaceFile(hostRecordFile(cluster), JSON.stringify(hosts));
}
