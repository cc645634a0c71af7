import { printable } from "../../../config/problems/wording";
import type { CellResult, RunReport } from "../run-report";
import { allSkipped, explanation, headline, keptLines, marks, remarks } from "../summary";

/**
 * The verdict table: one line a cell, then why cells did not pass, then what the whole means.
 * @param columns how wide its lines may be; by default what fits on every terminal
 */
export function verdictTable(report: RunReport, columns = 80): string {
  const { cells, out, started, ended } = report;
  const width = (of: (cell: CellResult) => string): number => Math.max(0, ...cells.map((c) => of(c).length));
  const names = width((c) => c.displayName);
  const verdicts = width((c) => c.verdict);
  const rowOf = (cell: CellResult): string => {
    const time = `${cell.seconds.toFixed(1)} s`.padStart(8);
    const row = [marks[cell.verdict], cell.displayName.padEnd(names), cell.verdict.padEnd(verdicts), time];
    return rowWithReason(row.join("  "), noteOf(cell), columns);
  };
  // Of a cell that was stopped the row says all.
  const isTold = (cell: CellResult): boolean =>
    cell.verdict === "passed" ||
    ((cell.verdict === "interrupted" || cell.verdict === "skipped") &&
      rowOf(cell).includes(explanation(cell)));
  const reasons = cells
    .filter((cell) => cell.reason !== "" && !isTold(cell))
    .flatMap((cell) => [
      "",
      `${cell.displayName}: ${cell.verdict}`,
      ...explanation(cell)
        .split("\n")
        .map((l) => `  ${l}`),
      ...(cell.evidence.length > 0 ? [`  logs: ${out}/${cell.name}`] : []),
    ]);
  const seconds = Math.round((Date.parse(ended) - Date.parse(started)) / 1000);
  const time = seconds < 120 ? `${seconds} s` : `${Math.round(seconds / 60)} min`;
  const wasStopped = cells.some(({ verdict }) => verdict === "interrupted");
  return [
    ...cells.map(rowOf),
    ...reasons,
    "",
    cells.length === 0 ? headline(report) : `${headline(report)} ${wasStopped ? "after" : "in"} ${time}`,
    ...remarks(report, keptLines),
    `report: ${out}/report.html`,
  ]
    .map(printable)
    .join("\n");
}

/** What stands beside a verdict. A pass without any test must not look like another. */
function noteOf({ verdict, reason, warnings }: CellResult): string {
  if (reason === "" && warnings.includes(allSkipped)) return `but ${allSkipped}`;
  return reason === verdict ? "" : reason;
}

/** A row of a table, filled up with as much of a reason as fits. */
export function rowWithReason(begin: string, reason: string, columns: number): string {
  return reason === "" ? begin : `${begin}  ${cut(reason.replace(usualEnd, ""), columns - begin.length - 2)}`;
}

/** How most failed tests end: in a row there is room for what they say. */
const usualEnd = /^the test ended with exit code \d+: (?=.)/;

/** The first line, as far as there is room; below the table it stands whole. */
function cut(text: string, room: number): string {
  const [line = ""] = text.split("\n");
  return line.length <= room ? line : `${line.slice(0, Math.max(0, room - 1)).trimEnd()}…`;
}
