import { allProcesses, family, totalRss } from "./processes";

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
    const members = family(pid, allProcesses());
    const total = totalRss(members) / 2 ** 20;
    const main = (members[0]?.peakRss ?? 0) / 2 ** 20;
    peak = { total: Math.max(peak.total, total), main: Math.max(peak.main, main) };
  }, 1000);
  return () => {
    clearInterval(timer);
    return peak;
  };
}
