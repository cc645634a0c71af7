import { existsSync } from "node:fs";
import { htmlReport } from "../../report/formats/html";
import { recordsIn } from "./run-folder";
import { jsonReport } from "../../report/formats/json";
import { junitReport } from "../../report/formats/junit";
import { markdownReport } from "../../report/formats/markdown";
import { replyReport } from "../../report/formats/reply";
import type { RunReport } from "../../report/report-types.generated";
import { verdictTable } from "../../report/formats/table";

/** `table` is the summary of `mesos-matrix run`, `markdown` fits a pull request's comment, and `reply` answers a release vote. */
export type ReportFormat = "table" | "json" | "junit" | "markdown" | "html" | "reply";

export const renderers: Readonly<Record<ReportFormat, (report: RunReport, limit?: number) => string>> = {
  table: (report: RunReport) => `${verdictTable(report, { exists: existsSync })}\n`,
  json: jsonReport,
  junit: junitReport,
  markdown: markdownReport,
  reply: replyReport,
  html: (report: RunReport) => htmlReport(report, recordsIn(report.out)),
};
