import { existsSync } from "node:fs";
import * as path from "node:path";
import { htmlReport } from "../../report/formats/html";
import { readReport, recordsIn } from "../../runs/results/run-folder";
import { jsonReport } from "../../report/formats/json";
import { junitReport } from "../../report/formats/junit";
import { commentLimit, markdownReport } from "../../report/formats/markdown";
import { replyReport } from "../../report/formats/reply";
import type { CellResult, RunReport } from "../../report/run-report";
import { verdictTable } from "../../report/formats/table";
import type { reportFormats } from "../options";
import { print } from "../messages";
import { hasColours } from "../progress/choose";
import { markOf } from "../progress/lines";
import { widthOf } from "../wrap";

type ReportFormat = (typeof reportFormats)[number];

const renderers: Readonly<Record<ReportFormat, (report: RunReport, limit: number) => string>> = {
  table: tableText,
  json: jsonReport,
  junit: junitReport,
  markdown: (report: RunReport, limit: number) => markdownReport(report, limit),
  reply: replyReport,
  html: (report: RunReport) => htmlReport(report, recordsIn(report.out)),
};

export interface ReportCommandOptions {
  readonly format: ReportFormat;
  readonly json?: boolean;
  /** The maximum length of the Markdown, in characters. */
  readonly limit?: number;
}

/** `mesos-matrix report DIR`: prints a run's report again from its `report.json`. */
export function reportCommand(folder: string, options: ReportCommandOptions): number {
  const report = readReport(folder);
  // The folder may have been moved since the run, for example by downloading it from a CI job.
  const readsFolder = ["table", "html"].includes(options.format) && options.json !== true;
  printReport(readsFolder ? { ...report, out: path.resolve(folder) } : report, options);
  return 0;
}

/** Prints a run's report, by default as a table of verdicts. */
export function printReport(
  report: RunReport,
  { json, format = "table", limit = commentLimit }: Partial<ReportCommandOptions>,
): void {
  const form = json === true ? "json" : format;
  const text = renderers[form](report, limit);
  if (form === "table") print(text);
  else process.stdout.write(text);
}

function tableText(report: RunReport): string {
  const columns = widthOf(process.stdout);
  // A relative path fits on a line. A log keeps the absolute one, because it is read elsewhere.
  const isNear = columns !== undefined && report.out.startsWith(process.cwd() + path.sep);
  const out = isNear ? path.relative(".", report.out) : report.out;
  const colours = hasColours(process.stdout);
  const options = { columns, exists: existsSync, markOf: (cell: CellResult) => markOf(cell, colours) };
  return `${verdictTable({ ...report, out }, options)}\n`;
}
