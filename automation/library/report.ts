import type { RunReport } from "../report/report-types.generated";
import { readResults } from "../runs/results/previous-runs";
import { type ReportFormat, renderers } from "../report/renderers";
import { checkArgument, choice, text } from "../../core/system/argument-checks";
import { runReport } from "./run-options";

/** Formats a run's report, like `mesos-matrix report --format`. */
export function formatReport(report: RunReport, format: ReportFormat = "table"): string {
  checkArgument("formatReport", "report", report, runReport);
  checkArgument("formatReport", "format", format, choice(Object.keys(renderers)));
  return renderers[format](report);
}

/**
 * Reads an earlier run's report, for example for `select.failedIn`.
 * @param path - the run's folder, or its `report.json`
 * @throws ConfigError if it is missing or damaged
 */
export function readReport(path: string): RunReport {
  checkArgument("readReport", "path", path, text);
  return readResults(path);
}
