import { appendFileSync, readFileSync, rmSync } from "node:fs";
import * as path from "node:path";
import { workFolder } from "./program-record";

/** A fault that `drill` or `kill` caused on purpose. */
export interface IntendedFault {
  readonly nodes: readonly string[];
  readonly started: string;
  /** Absent if the command was killed, or still runs. */
  readonly ended?: string;
}

export function faultLogOf(cluster: string): string {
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
export function forgetDrills(cluster: string): void {
  rmSync(journalFolder(cluster), { recursive: true, force: true });
  rmSync(faultLogOf(cluster), { force: true });
}

/** Notes that a fault begins. Disposal notes its end. */
export function logFault(cluster: string, nodes: readonly string[]): Disposable {
  const fault = { nodes, started: new Date().toISOString() };
  const append = (line: IntendedFault): void => {
    try {
      appendFileSync(faultLogOf(cluster), `${JSON.stringify(line)}\n`);
    } catch {
      // The cluster may have been removed meanwhile, and the log only improves a diagnosis.
    }
  };
  append(fault);
  return { [Symbol.dispose]: () => append({ ...fault, ended: new Date().toISOString() }) };
}

/** @param since leaves out earlier faults, whose end may never have been noted */
export function intendedFaults(cluster: string, since = ""): IntendedFault[] {
  try {
    const lines = readFileSync(faultLogOf(cluster), "utf8").trim().split("\n");
    const faults = lines.map((line) => JSON.parse(line) as IntendedFault);
    return [...new Map(faults.map((fault) => [fault.started, fault])).values()].filter(
      ({ started }) => started >= since,
    );
  } catch {
    return [];
  }
}
