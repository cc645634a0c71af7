import { appendFileSync, readFileSync } from "node:fs";
import * as path from "node:path";
import { stackFolder } from "../pulumi/stack-folder";

/** A fault that `drill` or `kill` caused on purpose. */
export interface IntendedFault {
  readonly nodes: readonly string[];
  readonly started: string;
  /** Absent if the command was killed, or still runs. */
  readonly ended?: string;
}

/** The file is next to the drills' journal, whose folder is removed with the cluster. */
function fileOf(cluster: string): string {
  return path.join(stackFolder(cluster), "drills", "faults.log");
}

/** Notes that a fault begins. Disposal notes its end. */
export function logFault(cluster: string, nodes: readonly string[]): Disposable {
  const fault = { nodes, started: new Date().toISOString() };
  const append = (line: IntendedFault): void => {
    try {
      appendFileSync(fileOf(cluster), `${JSON.stringify(line)}\n`);
    } catch {
      // The cluster may have been removed meanwhile, and the log only improves a diagnosis.
    }
  };
  append(fault);
  return { [Symbol.dispose]: () => append({ ...fault, ended: new Date().toISOString() }) };
}

export function intendedFaults(cluster: string): IntendedFault[] {
  try {
    const lines = readFileSync(fileOf(cluster), "utf8").trim().split("\n");
    const faults = lines.map((line) => JSON.parse(line) as IntendedFault);
    return [...new Map(faults.map((fault) => [fault.started, fault])).values()];
  } catch {
    return [];
  }
}
