import * as path from "node:path";
import { fileError } from "../../../core/validation/problem";
import {
  baselineFolder,
  beginReports,
  copyCell,
  hasEnded,
  readRunReport,
  writeReports,
} from "../../runs/results/run-folder";
import { withDifferences } from "../../runs/results/differences";
import { mergeReports } from "../../runs/results/merge";
import { printReport } from "./report";
import { tryReadFolder } from "../../../core/system/try-read";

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
  const shards = folders.map((folder) => ({ folder, report: readRunReport(folder) }));
  requireEmptyFolder(out);
  const merged = mergeReports(shards, out);
  beginReports(merged, out);
  for (const { folder, report } of shards)
    for (const { name, evidence } of report.cells)
      if (evidence.length > 0) copyCell(path.join(folder, name), path.join(out, name));
  // Each shard's baselines are in a subfolder with the id of its run.
  for (const { folder } of shards)
    for (const { name } of tryReadFolder(path.join(folder, baselineFolder))) {
      const baselines = path.join(folder, baselineFolder, name);
      if (hasEnded(baselines)) copyCell(baselines, path.join(out, baselineFolder, name));
    }
  // The nearest passing cell may have been in another shard.
  const report = withDifferences(merged);
  writeReports(report, out);
  printReport(report, options);
  return report.exitCode;
}

/** Rejects a non-empty output folder, because merging into it could mix the files of two runs. */
function requireEmptyFolder(out: string): void {
  // If the folder cannot be read, assume that it does not exist yet. Any other problem is reported when it is created.
  if (tryReadFolder(out).length > 0) throw fileError(out, "is not empty", "name a new folder with --out");
}
