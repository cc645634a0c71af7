import * as path from "node:path";
import { fileError } from "../../../core/validation/problem";
import { dataFile, readRunReport, runFolders } from "./run-folder";
import type { RunReport } from "../../report/run-report";
import { withoutStep } from "../../../core/model/spec/drill-spec";

/** How many older runs to search for cells that the latest run did not include. */
const maxRuns = 50;

/**
 * Reads an earlier run's results from `folder`. If no folder is given, uses the matrix's newest run under
 * `out`. Cells that are missing from that run get their latest results from older runs.
 * @throws ConfigError if there is no such run, or it is unreadable
 */
export function previousReport(where: {
  readonly out: string;
  readonly matrix: string;
  readonly folder: string | undefined;
}): RunReport {
  if (where.folder !== undefined) return readResults(where.folder);
  let newest: RunReport | undefined;
  const last = new Map<string, RunReport["cells"][number]>();
  let runs = 0;
  for (const folder of runFolders(where.out)) {
    try {
      const report = readRunReport(folder);
      if (report.matrix !== where.matrix) continue;
      newest ??= report;
      // A sweep appears either as its steps, or as one cell if a run did not get that far. The newer form counts.
      const newer = new Set([...last.keys()].map(withoutStep));
      for (const cell of report.cells) {
        const name = cell.displayName;
        const sweep = withoutStep(cell.displayName);
        if (!last.has(name) && !last.has(sweep) && !newer.has(name)) last.set(name, cell);
      }
      if (++runs === maxRuns) break;
    } catch (error) {
      // Older runs that cannot be read are skipped.
      if (newest === undefined) throw error;
    }
  }
  if (newest !== undefined) return { ...newest, cells: [...last.values()] };
  const message = `contains no results of an earlier run of the matrix ${where.matrix}`;
  const remedy = "name the folder of one with --previous, or leave --rerun out";
  throw fileError(where.out, message, remedy);
}

/** Reads results from a run's folder or its `report.json`. @throws ConfigError listing every problem */
export function readResults(place: string): RunReport {
  return readRunReport(runFolderOf(place));
}

/** @param place a run's folder or its `report.json` */
export function runFolderOf(place: string): string {
  return path.basename(place) === dataFile ? path.dirname(place) : place;
}
