import { existsSync } from "node:fs";
import * as path from "node:path";
import { advise } from "../../core/base/advice";
import { leftoversOf } from "../../core/inventory/engine-labels";
import { verdictTable } from "../report/formats/table";
import type { CellResult, RunReport } from "../report/run-report";
import { markOf } from "./lines";
import { hasColours } from "./view";
import { type Stream, widthOf } from "./wrap";

/** Formats a run's verdicts for a stream's width and colours. */
export function summaryFor(stream: Stream, report: RunReport): string {
  const columns = widthOf(stream);
  // A relative path fits on a line. A log keeps the absolute one, because it is read elsewhere.
  const isNear = columns !== undefined && report.out.startsWith(process.cwd() + path.sep);
  const out = isNear ? path.relative(".", report.out) : report.out;
  const colours = hasColours(stream);
  const options = { columns, exists: existsSync, markOf: (cell: CellResult) => markOf(cell, colours) };
  return `${verdictTable({ ...report, out }, options)}\n`;
}

/** Lists what an abandoned cleanup has left, and how to remove it. */
export async function leftoverLines(report: RunReport): Promise<string[]> {
  const lines: string[] = [];
  for (const cell of report.cells) {
    const left = await leftoversOf(cell.name);
    if (left.length === 0) continue;
    lines.push(`left: ${left.map(({ kind, name }) => `${kind} ${name}`).join(", ")}`);
    lines.push(`  remove it with: ${advise("down", { name: cell.name, kind: "temporary" })}`);
  }
  return lines;
}
