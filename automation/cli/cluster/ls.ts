import * as os from "node:os";
import { alignedRows, printable } from "../../../core/base/text";
import type { KnownCluster } from "../../../core/inventory/known-clusters";
import type { WarmStatus } from "../../../core/records/warm-record";
import { livenessOf, pidOf } from "../../../core/system/process-name";
import { widthOf } from "../../terminal/wrap";
import { answer, info, warn } from "../messages";
import { listClusters, type Listed } from "./list-clusters";

/**
 * `mesos-matrix ls`: lists every cluster that has resources on the local Docker engine, was created from
 * this machine, or has a stack in the user's backend.
 */
export async function lsCommand(options: { json?: boolean }): Promise<number> {
  const { clusters, problems } = await listClusters();
  for (const problem of problems) warn(problem);
  if (clusters.length === 0 && options.json !== true) {
    info(problems.length === 0 ? "no clusters" : "no other place shows a cluster");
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
      cluster.machine ?? cluster.target,
      state(cluster),
    ]),
  ];
  answer(options, clusters, `${clusterTable(rows, widthOf(process.stdout)).join("\n")}\n`);
  return 0;
}

/**
 * Lays out the rows, of which the first has the headings. In a narrow terminal the state, and then the name, gets a line of
 * its own, so that nothing wraps into another column.
 */
function clusterTable(rows: readonly (readonly string[])[], width = Infinity): string[] {
  const fit = (lines: readonly string[]): boolean => lines.every((line) => line.length <= width);
  const whole = alignedRows(rows);
  if (fit(whole)) return whole;
  const withoutState = alignedRows(rows.map((row) => row.slice(0, -1)));
  const withoutName = alignedRows(rows.map((row) => row.slice(1, -1)));
  return rows.flatMap((row, i) => [
    ...(fit(withoutState) ? [withoutState[i] ?? ""] : [row[0] ?? "", `  ${withoutName[i] ?? ""}`]),
    ...(i === 0 || row.at(-1) === "" ? [] : [`  ${row.at(-1) ?? ""}`]),
  ]);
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
function state({ worker, owner, kept, extended, run, pool, folder, warm, unconfirmed }: Listed): string {
  if (unconfirmed === true) return "its stack cannot be read";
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
