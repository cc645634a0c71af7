import { cpSync, lstatSync, readdirSync } from "node:fs";
import * as path from "node:path";
import { ConfigError } from "../../../config/problems/problem";
import { beginReports, readReport, writeReports } from "../../matrix/results/run-folder";
import { withDifferences } from "../../matrix/results/differences";
import { mergeReports, type Shard } from "../../matrix/results/merge";
import { printReport } from "./report";

export interface MergeCommandOptions {
  readonly out: string;
  readonly json?: boolean;
}

/**
 * `mesos-matrix merge DIR... --out DIR`: merges the reports and evidence of a run's shards. It returns the exit
 * code of the combined run, so that one CI job can report the result of all shards.
 */
export function mergeCommand(folders: readonly string[], options: MergeCommandOptions): number {
  const out = path.resolve(options.out);
  const shards = folders.map((folder) => ({ folder, report: readReport(folder) }));
  requireEmptyFolder(out);
  const merged = mergeReports(shards, out);
  beginReports(merged, out);
  for (const shard of shards) copyCells(shard, out);
  // The nearest passing cell may have been in another shard.
  const report = withDifferences(merged);
  writeReports(report, out);
  printReport(report, options);
  return report.exitCode;
}

/** Rejects a non-empty output folder, because merging into it could mix the files of two runs. */
function requireEmptyFolder(out: string): void {
  let names: readonly string[];
  try {
    names = readdirSync(out);
  } catch {
    // Assume that the folder does not exist yet. Any other problem is reported later, when the folder is created.
    return;
  }
  if (names.length === 0) return;
  const place = { file: out, line: 0, column: 0 };
  throw new ConfigError([{ place, path: "", message: "is not empty", cure: "name a new folder with --out" }]);
}

/** Copies only files and folders, because a test may have left links, pipes and sockets behind. */
function copyCells({ folder, report }: Shard, out: string): void {
  for (const { name, evidence } of report.cells) {
    if (evidence.length === 0) continue;
    const from = path.join(folder, name);
    if (lstatSync(from, { throwIfNoEntry: false })?.isDirectory() !== true) continue;
    cpSync(from, path.join(out, name), {
      recursive: true,
      filter: (source) => {
        const stat = lstatSync(source);
        return stat.isDirectory() || stat.isFile();
      },
    });
  }
}
