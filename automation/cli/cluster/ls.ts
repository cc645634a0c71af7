import * as os from "node:os";
import { printable } from "../../../config/problems/wording";
import { containerStates } from "../../../engine/container-state";
import { hasFinished } from "../../../readiness/judge-user";
import { knownNodes } from "../../clusters/inventory/deployed";
import { labelledClusters } from "../../clusters/inventory/engine-labels";
import { onEngines } from "../../clusters/inventory/all-engines";
import { recordedHosts } from "../../clusters/inventory/host-record";
import { inventory, type KnownCluster, knownOfProgram } from "../../clusters/inventory/known-clusters";
import { findProgramCluster, programClusterNames } from "../../clusters/inventory/program-record";
import type { WarmStatus } from "../../clusters/inventory/warm-record";
import { livenessOf, pidOf } from "../../system/process-name";
import { answer, say } from "../messages";

type Listed = Omit<KnownCluster, "running"> & { readonly running: number | undefined };

/**
 * `mesos-matrix ls`: lists every cluster that has resources on the local Docker engine or was created from
 * this machine.
 */
export async function lsCommand(options: { json?: boolean }): Promise<number> {
  const own = await withRunningCounts(await inventory());
  const all = await Promise.all([...own, ...(await onHostsOfPrograms(own))].map(withoutFinishedJobs));
  const clusters = all.sort((a, b) => (a.name < b.name ? -1 : 1));
  if (clusters.length === 0 && options.json !== true) {
    say("no clusters");
    return 0;
  }
  const now = Date.now();
  const rows = [
    ["NAME", "MESOS", "RUNNING", "AGE", "EXPIRES", "TARGET", "STATE"],
    ...clusters.map((cluster) => [
      cluster.name,
      [cluster.mesos, cluster.kind ?? ""].filter(Boolean).join(" ") || "-",
      `${cluster.running ?? "?"}/${cluster.containers}`,
      cluster.created === "" ? "-" : span(now - Date.parse(cluster.created)),
      expiry(cluster, now),
      cluster.target,
      state(cluster),
    ]),
  ];
  const widths = rows[0]?.map((_, i) => Math.max(...rows.map((row) => (row[i] ?? "").length))) ?? [];
  const lines = rows.map((row) =>
    row
      .map((cell, i) => cell.padEnd(widths[i] ?? 0))
      .join("  ")
      .trimEnd(),
  );
  answer(options, clusters, `${lines.join("\n")}\n`);
  return 0;
}

/**
 * Counts each cluster's running containers. For a remote cluster this queries its hosts, and the count is unknown
 * if a host does not respond. A cluster that was removed by hand is omitted, even though its record still exists.
 */
async function withRunningCounts(clusters: readonly KnownCluster[]): Promise<Listed[]> {
  const all = await Promise.all(
    clusters.map(async (cluster) => {
      const listed = cluster.here || cluster.pool || cluster.worker !== undefined;
      if (cluster.target === "local") return listed ? [cluster] : [];
      const { found, unreachable } = await onEngines(cluster.name, ({ engine }) => labelledClusters(engine));
      const own = found.flat().filter(({ name }) => name === cluster.name);
      const running = own.reduce((sum, one) => sum + one.running, 0);
      if (own.length === 0 && unreachable.length === 0 && !listed) return [];
      return [{ ...cluster, running: unreachable.length > 0 ? undefined : running }];
    }),
  );
  return all.flat();
}

/** Lists the other clusters, which Pulumi programs created on other machines. */
async function onHostsOfPrograms(listed: readonly Listed[]): Promise<Listed[]> {
  const names = programClusterNames().filter(
    (name) => recordedHosts(name).length > 0 && listed.every((cluster) => cluster.name !== name),
  );
  return (await Promise.all(names.map(findProgramCluster)))
    .filter((found) => found !== undefined)
    .map((found) => ({
      ...knownOfProgram(found),
      ...(found.hasUnreachableHost ? { running: undefined } : {}),
    }));
}

/** Leaves a migration that has finished out of the count, so that the cluster does not look partly down. */
async function withoutFinishedJobs(cluster: Listed): Promise<Listed> {
  const { name, running, containers } = cluster;
  if (running === undefined || running === containers) return cluster;
  const jobs = knownNodes(name).filter(({ user }) => user !== undefined);
  if (jobs.length === 0) return cluster;
  const names = jobs.map(({ container }) => container);
  const { found } = await onEngines(name, ({ engine }) => containerStates(names, { engine }));
  const finished = jobs.filter((job) =>
    found.some((states) => hasFinished({ node: job, container: states.get(job.container) })),
  );
  return { ...cluster, containers: containers - finished.length };
}

function expiry({ expires }: Pick<KnownCluster, "expires">, now: number): string {
  if (expires === undefined) return "never";
  const left = Date.parse(expires) - now;
  return left > 0 ? `in ${span(left)}` : "expired";
}

/**
 * Describes which run or process owns a cluster. The description includes the run's folder, so that the user
 * can tell which project the cluster belongs to.
 */
function state({
  worker,
  owner,
  kept,
  extended,
  run,
  pool,
  folder,
  warm,
}: Omit<KnownCluster, "running">): string {
  const where = folder === undefined ? "" : ` in ${printable(fromHome(folder))}`;
  if (warm !== undefined) return `warm (${warmStates[warm.state]})${where}`;
  const named = `run ${run}${where}`;
  if (worker !== undefined) return `in use by ${where === "" ? `process ${worker.pid}` : named}`;
  if (kept) return `kept by ${named}`;
  if (owner === undefined) return "";
  const life = livenessOf(owner);
  if (life === "lives") return `${pool ? "machines " : ""}of ${named}`;
  return life === "dead"
    ? `${named} is dead (process ${pidOf(owner)})${extended ? "" : "; gc removes it"}`
    : `of run ${run} elsewhere`;
}

const warmStates: Readonly<Record<WarmStatus["state"], string>> = {
  "in-use": "in use",
  used: "to be reset",
  resetting: "resetting",
  ready: "ready",
  dirty: "dirty; gc removes it",
};

function fromHome(folder: string): string {
  const home = os.homedir();
  return folder.startsWith(`${home}/`) ? `~${folder.slice(home.length)}` : folder;
}

/** Formats a duration: `3 d`, `5 h`, `12 min`, `40 s`. */
function span(milliseconds: number): string {
  const seconds = Math.max(0, Math.round(milliseconds / 1000));
  const units: readonly (readonly [string, number])[] = [
    ["d", 24 * 3600],
    ["h", 3600],
    ["min", 60],
  ];
  const found = units.find(([, size]) => seconds >= 2 * size);
  return found === undefined ? `${seconds} s` : `${Math.floor(seconds / found[1])} ${found[0]}`;
}
