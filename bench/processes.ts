import { readdirSync, readFileSync } from "node:fs";

/** A process, as Linux reports it. */
export interface Process {
  readonly pid: number;
  readonly parent: number;
  /** The resident set size in bytes. */
  readonly rss: number;
  /** The largest that it has been. */
  readonly peakRss: number;
  /** The CPU time that it has used, in seconds. */
  readonly cpu: number;
  /** The command line, with a NUL after each argument. */
  readonly argv: string;
}

export function allProcesses(): Process[] {
  return readdirSync("/proc")
    .filter((name) => /^\d+$/.test(name))
    .flatMap(processOf);
}

/** Returns a process, followed by its descendants. */
export function family(root: number, all: readonly Process[]): Process[] {
  const children = all.filter(({ parent }) => parent === root);
  return [...all.filter(({ pid }) => pid === root), ...children.flatMap(({ pid }) => family(pid, all))];
}

export function totalRss(processes: readonly Process[]): number {
  return processes.reduce((sum, { rss }) => sum + rss, 0);
}

/** Returns the CPU seconds of all of this process's children that have ended, and of their children. */
export function cpuOfEndedChildren(): number {
  return secondsIn("self", "children");
}

/** Source: proc_pid_stat(5), fields 14 to 17, which count hundredths of a second. */
function secondsIn(pid: string, whose: "own" | "children"): number {
  const stat = readFileSync(`/proc/${pid}/stat`, "utf8");
  const afterName = stat.slice(stat.lastIndexOf(")") + 2).split(" ");
  const [user, system] = afterName.slice(whose === "own" ? 11 : 13);
  return (Number(user) + Number(system)) / 100;
}

function processOf(pid: string): Process[] {
  try {
    const status = readFileSync(`/proc/${pid}/status`, "utf8");
    const field = (name: string): number =>
      Number(new RegExp(`^${name}:\\s+(\\d+)`, "m").exec(status)?.[1] ?? 0);
    const argv = readFileSync(`/proc/${pid}/cmdline`, "utf8");
    return [
      {
        pid: Number(pid),
        parent: field("PPid"),
        rss: field("VmRSS") * 1024,
        peakRss: field("VmHWM") * 1024,
        cpu: secondsIn(pid, "own"),
        argv,
      },
    ];
  } catch {
    return []; // The process has already exited.
  }
}
