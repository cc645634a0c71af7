import { readdirSync, readFileSync } from "node:fs";
import * as path from "node:path";

/** This variable is set to the cluster's name in a worker and all its descendants. */
export const workerVariable = "MESOS_MATRIX_WORKER";

/** The worker's entry point, used to recognise its process. */
export const workerProgram = "worker-main.js";

export interface LeftoverProcess {
  readonly pid: number;
  readonly argv: readonly string[];
}

/**
 * Finds a cluster's worker process and its descendants, if they are still running. Examples are plugins left by a
 * killed Pulumi process and daemons started by a test. Processes are matched by their environment, so they are
 * found even if they have left their process group. Works only on Linux.
 */
export function leftoverProcessesOf(cluster: string): LeftoverProcess[] {
  const marker = `${workerVariable}=${cluster}`;
  return processes()
    .filter((pid) => pid !== process.pid && read(`/proc/${pid}/environ`).includes(marker))
    .map((pid) => ({ pid, argv: read(`/proc/${pid}/cmdline`) }));
}

/** The pid of the cluster's worker, which leads its own process group. Undefined if it is not running. */
export function workerOf(cluster: string): number | undefined {
  const isWorker = (word: string): boolean => path.basename(word) === workerProgram;
  return leftoverProcessesOf(cluster).find(({ argv }) => argv.some(isWorker))?.pid;
}

export function endLeftoverProcesses(cluster: string): void {
  for (const { pid } of leftoverProcessesOf(cluster)) {
    try {
      process.kill(pid, "SIGKILL");
    } catch {
      // Ignore the error, because it means that the process has already exited.
    }
  }
}

function processes(): number[] {
  try {
    return readdirSync("/proc").map(Number).filter(Number.isInteger);
  } catch {
    return [];
  }
}

/**
 * Reads a NUL-separated list from /proc. Returns an empty list if the process has exited or belongs to
 * another user.
 */
function read(file: string): string[] {
  try {
    return readFileSync(file, "utf8").split("\0");
  } catch {
    return [];
  }
}
