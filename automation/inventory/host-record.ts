import { mkdirSync, readFileSync, rmSync } from "node:fs";
import * as path from "node:path";
import type { ClusterPlan, SshHostPlan } from "../../plan/types";
import { stateDir } from "../system/paths";
import { replaceFile } from "../system/replace-file";
import { endReservations } from "./login-files";

/** A cluster's host, as recorded on this machine. */
export interface RecordedHost extends SshHostPlan {
  /** Set if the cluster's own stack created the host, and will delete it. */
  readonly made?: true;
  /** The ISO time at which Google deletes the host. */
  readonly until?: string;
}

/**
 * The file that records a remote cluster's hosts. `ls`, `logs`, `gc` and `down` read it, even if the cluster
 * never became ready.
 */
function fileOf(cluster: string): string {
  return path.join(stateDir(), "hosts", `${cluster}.json`);
}

/**
 * Records a cluster's hosts. Hosts that the cluster no longer uses stay in the record until the cluster is
 * removed, because Docker objects may have been left on them.
 */
export function recordHosts({ cluster, hosts }: Pick<ClusterPlan, "cluster" | "hosts">): void {
  keep(
    cluster,
    hosts.filter((host): host is SshHostPlan => host.kind === "ssh"),
  );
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
  const earlier = recordedHosts(cluster).filter(({ ip }) => hosts.every((host) => host.ip !== ip));
  mkdirSync(path.dirname(fileOf(cluster)), { recursive: true });
  replaceFile(fileOf(cluster), JSON.stringify([...hosts, ...earlier]));
  endReservations(hosts.map(({ login }) => login));
}

/** Returns the recorded hosts of a cluster, or an empty list for a local cluster. */
export function recordedHosts(cluster: string): RecordedHost[] {
  try {
    return JSON.parse(readFileSync(fileOf(cluster), "utf8")) as RecordedHost[];
  } catch {
    return [];
  }
}

/** Removes the given hosts from a cluster's record, or all hosts if none are given. */
export function forgetHosts(cluster: string, keys?: readonly string[]): void {
  const left = keys === undefined ? [] : recordedHosts(cluster).filter((host) => !keys.includes(host.key));
  if (left.length === 0) rmSync(fileOf(cluster), { force: true });
  else replaceFile(fileOf(cluster), JSON.stringify(left));
}
