import { lstatSync, readdirSync, rmSync } from "node:fs";
import * as path from "node:path";
import { sum } from "../../../core/base/collections";
import { filesBelow } from "../../../core/system/files-below";
import { ConfigError } from "../../../core/validation/problem";
import type { RunReport } from "../../report/run-report";
import { isRunFolder } from "../../../core/system/run-output";
import { dataFile, readRunReport, runFolders } from "./run-folder";

/**
 * Lists the runs in `out` whose cells all have newer results, so that `--rerun` no longer reads them.
 * @param withClusters the ids of the runs that still have a cluster; these stay
 */
export function oldRuns(out: string, withClusters: readonly string[]): string[] {
  const seen = new Set<string>();
  return runFolders(out).filter((folder) => {
    const report = isRunFolder(folder) && lstatSync(folder).isDirectory() ? readable(folder) : undefined;
    if (report === undefined) return false;
    const before = seen.size;
    seen.add(report.matrix);
    for (const { displayName, verdict } of report.cells) {
      seen.add(`${report.matrix}\n${displayName}`);
      // An interrupted run does not replace an earlier verdict.
      if (verdict !== "skipped") seen.add(`${report.matrix}\n${displayName}\nverdict`);
    }
    return seen.size === before && !withClusters.includes(report.run);
  });
}

/** Adds up the files of a run. Returns 0 if they cannot be read. */
export async function runBytes(folder: string): Promise<number> {
  const files = await filesBelow(folder).catch(() => []);
  const sizes = files.map((file) => lstatSync(path.join(folder, file), { throwIfNoEntry: false })?.size ?? 0);
  return sum(sizes);
}

/** Deletes the report last, so that the folder is still known as a run if the removal is interrupted. */
export function removeRun(folder: string): void {
  for (const name of readdirSync(folder).filter((one) => one !== dataFile))
    rmSync(path.join(folder, name), { recursive: true, force: true });
  rmSync(folder, { recursive: true, force: true });
}

function readable(folder: string): RunReport | undefined {
  try {
    return readRunReport(folder);
  } catch (error) {
    if (error instanceof ConfigError) return undefined;
    throw error;
  }
}
