import * as path from "node:path";
import type { RunReport } from "../../report/run-report";
import { type ReportFormat, renderers } from "../../report/renderers";
import { readRunReport } from "../../runs/results/run-folder";
import { summaryFor } from "../../terminal/summary";
import { print } from "../messages";

export interface ReportCommandOptions {
  readonly format: ReportFormat;
  readonly json?: boolean;
  /** The maximum length of the Markdown, in characters. */
  readonly limit?: number;
}

/** `mesos-matrix report DIR`: prints a run's report again from its `report.json`. */
export function reportCommand(folder: string, options: ReportCommandOptions): number {
  const report = readRunReport(folder);
  // The folder may have been moved since the run, for example by downloading it from a CI job.
  const readsFolder = ["table", "html"].includes(options.format) && options.json !== true;
  printReport(readsFolder ? { ...report, out: path.resolve(folder) } : report, options);
  return 0;
}

/** Prints a run's report, by default as a table of verdicts. */
export function printReport(
  report: RunReport,
  { json, format = "table", limit }: Partial<ReportCommandOptions>,
): void {
  const form = json === true ? "json" : format;
  if (form === "table") print(summaryFor(process.stdout, report));
  else process.stdout.write(renderers[form](report, limit));
}
