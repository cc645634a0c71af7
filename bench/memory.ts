import { readdirSync, readFileSync } from "node:fs";
import { parentOf } from "../automation/system/process-name";

/** The highest resident memory that was seen, in MB. */
export interface Peak {
  readonly total: number;
  /** The memory of the command's own process, which lives as long as the run. */
  readonly main: number;
}

/** Samples the memory of a process and its descendants every second. The returned function stops that. */
export function watchMemory(pid: number): () => Peak {
  let peak = { total: 0, main: 0 };
  const timer = setInterval(() => {
    const total = family(pid).reduce((sum, member) => sum + megabytes(member, "VmRSS"), 0);
    peak = { total: Math.max(peak.total, total), main: Math.max(peak.main, megabytes(pid, "VmHWM")) };
  }, 1000);
  return () => {
    clearInterval(timer);
    return peak;
  };
}

function family(root: number): number[] {
  const pids = readdirSync("/proc").map(Number).filter(Number.isInteger);
  const parents = pids.map((pid) => parentOf(pid));
  const below = (pid: number): number[] => [pid, ...pids.filter((_, i) => parents[i] === pid).flatMap(below)];
  return below(root);
}

function megabytes(pid: number, field: string): number {
  return Number(new RegExp(`^${field}:\\s+(\\d+) kB`, "m").exec(read(pid, "status"))?.[1] ?? 0) / 1024;
}

/** Returns an empty string if the process has ended. */
function read(pid: number, file: string): string {
  try {
    return readFileSync(`/proc/${pid}/${file}`, "utf8");
  } catch {
    return "";
  }
}
