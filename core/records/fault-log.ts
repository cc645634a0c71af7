import { appendFileSync, rmSync } from "node:fs";
import * as path from "node:path";
import { workFolder } from "./program-record";
import { tryReadText } from "../system/try-read";
import { orUndefined } from "../base/errors";

/** A fault that `drill` or `kill` caused on purpose. */
export interface IntendedFault {
  readonly nodes: readonly string[];
  readonly started: string;
  /** Absent if the command was killed, or still runs. */
  readonly ended?: string;
}

function faultLogOf(cluster: string): string {
  return path.join(workFolder(cluster), "faults.log");
}

/**
 * The folder for a cluster's journal, which lists the faults that still have to be undone. The folder is removed
 * with the cluster, so that old entries cannot affect a new cluster with the same name.
 */
export function journalFolder(cluster: string): string {
  return path.join(workFolder(cluster), "drills");
}

/**
 * Deletes the journal of a cluster's injected faults. Call this after removing the cluster's containers, when
 * there is nothing left to undo.
 */
export function deleteDrillJournal(cluster: string): void {
  rmSync(journalFolder(cluster), { recursive: true, force: true });
  rmSync(faultLogOf(cluster), { force: true });
}

/** Notes that a fault begins. Disposal notes its end. */
export function logFault(cluster: string, nodes: readonly string[]): Disposable {
  const fault = { nodes, started: new Date().toISOString() };
  // The cluster may have been removed meanwhile, and the log only improves a diagnosis.
  const append = (line: IntendedFault): void =>
    orUndefined(() => appendFileSync(faultLogOf(cluster), `${JSON.stringify(line)}\n`));
  append(fault);
  return { [Symbol.dispose]: () => append({ ...fault, ended: new Date().toISOString() }) };
}

/** @param since leaves out earlier faults, whose end may never have been noted */
export function intendedFaults(cluster: string, since = ""): IntendedFault[] {
  const lines = tryReadText(faultLogOf(cluster))?.trim().split("\n") ?? [];
  const faults = orUndefined(() => lines.map((line) => JSON.parse(line) as IntendedFault)) ?? [];
  // A fault's second line has its end.
  const newest = new Map(faults.map((fault) => [fault.started, fault]));
  return [...newest.values()].filter(({ started }) => started >= since);
}
