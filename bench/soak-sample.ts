import { workerProgram } from "../core/system/leftover-processes";
import { allProcesses, family, totalRss, type Process } from "./processes";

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
  const processes = allProcesses();
  const workers = processes.filter(
    ({ parent, argv }) => parent === process.pid && argv.includes(workerProgram),
  );
  // A worker's title names its cluster while it has a cell.
  const hasCell = ({ argv }: Process): boolean => argv.startsWith(`${workerProgram} `);
  const idle = workers.filter((worker) => !hasCell(worker));
  return {
    runner: process.memoryUsage.rss(),
    cells: workers
      .filter(hasCell)
      .map(({ pid }) => family(pid, processes))
      .map((below) => ({
        bytes: totalRss(below),
        pulumi: below.some(({ argv }) => /(?:^|\/)pulumi(?:\0|$)/.test(argv)),
      })),
    idle: totalRss(idle),
  };
}
