import { readdirSync, readFileSync } from "node:fs";
import { workerProgram } from "../automation/system/leftover-processes";

export interface Sample {
  readonly runner: number;
  /**
   * The memory that each running cell's process tree uses, and whether that tree includes a Pulumi process.
   */
  readonly cells: readonly { readonly bytes: number; readonly pulumi: boolean }[];
  /** The memory of the workers that wait for a cell. */
  readonly idle: number;
}

/** Samples the memory of this process and its cells, as Linux reports it. */
export function sample(): Sample {
  const processes = readdirSync("/proc")
    .filter((name) => /^\d+$/.test(name))
    .flatMap(processOf);
  const children = new Map<number, typeof processes>();
  for (const one of processes) children.set(one.parent, [...(children.get(one.parent) ?? []), one]);
  const tree = (one: Process): Process[] => [one, ...(children.get(one.pid) ?? []).flatMap(tree)];
  const workers = (children.get(process.pid) ?? []).filter(({ argv }) => argv.includes(workerProgram));
  // A worker's title names its cluster while it has a cell.
  const hasCell = ({ argv }: Process): boolean => argv.startsWith(`${workerProgram} `);
  const idle = workers.filter((worker) => !hasCell(worker));
  return {
    runner: process.memoryUsage.rss(),
    cells: workers
      .filter(hasCell)
      .map(tree)
      .map((below) => ({
        bytes: below.reduce((sum, { rss }) => sum + rss, 0),
        pulumi: below.some(({ argv }) => /(?:^|\/)pulumi(?:\0|$)/.test(argv)),
      })),
    idle: idle.reduce((sum, { rss }) => sum + rss, 0),
  };
}

interface Process {
  readonly pid: number;
  readonly parent: number;
  /** The resident set size in bytes. */
  readonly rss: number;
  /** The command line, with a NUL after each argument. */
  readonly argv: string;
}

function processOf(pid: string): Process[] {
  try {
    const status = readFileSync(`/proc/${pid}/status`, "utf8");
    const field = (name: string): number =>
      Number(new RegExp(`^${name}:\\s+(\\d+)`, "m").exec(status)?.[1] ?? 0);
    const argv = readFileSync(`/proc/${pid}/cmdline`, "utf8");
    return [{ pid: Number(pid), parent: field("PPid"), rss: field("VmRSS") * 1024, argv }];
  } catch {
    return []; // The process has already exited.
  }
}
