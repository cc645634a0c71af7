import { existsSync } from "node:fs";
import * as path from "node:path";
import { exchangeFile, readExchange, type Records } from "../observation/exchange/message";
import { htmlReport } from "./formats/html";
import { jsonReport } from "./formats/json";
import { junitReport } from "./formats/junit";
import { markdownReport } from "./formats/markdown";
import { replyReport } from "./formats/reply";
import type { RunReport } from "./report-types.generated";
import { verdictTable } from "./formats/table";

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

/** The reports in a run's folder that are generated from `report.json`, by file name. */
export const reportFiles: Readonly<Record<string, (report: RunReport, folder: string) => string>> = {
  "junit.xml": (report) => junitReport(report),
  "report.md": (report) => markdownReport(report),
  "reply.txt": (report) => replyReport(report),
  "report.html": (report, folder) => htmlReport(report, recordsIn(folder)),
};

/** Reads the cells' records from a run's folder. */
function recordsIn(folder: string): Records {
  return (cell) => readExchange(path.join(folder, cell, exchangeFile));
}
