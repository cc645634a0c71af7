import { stepAxis, withoutStep } from "../../../config/axes/axis-names";
import { claimCounts, claimMark } from "../claims";
import { printableLines } from "../../../config/problems/wording";
import type { CellResult, RunReport } from "../run-report";
import { explanation } from "../explanation";
import {
  doubtOf,
  headline,
  keptClusterLines,
  marks,
  needsReason,
  remarks,
  reuseMark,
  standingOf,
} from "../summary";
import { readableLine } from "../text";

/**
 * Renders the verdict table with one line per cell, followed by the reasons for any failures and a summary.
 * @param columns the maximum line width; the default fits any terminal
 * @param exists whether a path exists; one that does not is left out
 */
export function verdictTable(
  report: RunReport,
  columns = 80,
  exists: (path: string) => boolean = () => true,
): string {
  const { cells, out, started, ended } = report;
  const width = (of: (cell: CellResult) => string): number => Math.max(0, ...cells.map((c) => of(c).length));
  // The steps of a sweep have long names, so they appear under a heading with what they share.
  const labelOf = ({ displayName, coordinates }: CellResult): string => coordinates[stepAxis] ?? displayName;
  const headingOf = ({ displayName, coordinates }: CellResult): string =>
    stepAxis in coordinates ? `${withoutStep(displayName)}:` : "";
  const names = width(labelOf);
  const verdicts = width(standingOf);
  const rowOf = (cell: CellResult): string => {
    const time = `${cell.seconds.toFixed(1)} s`.padStart(8) + reuseMark(cell);
    const row = [
      marks[standingOf(cell)],
      labelOf(cell).padEnd(names),
      standingOf(cell).padEnd(verdicts),
      time,
    ];
    return rowWithReason(row.join("  "), noteOf(cell), columns);
  };
  // A cell needs no explanation below the table if it passed, or if its row already shows the whole reason.
  const needsNoDetails = (cell: CellResult): boolean =>
    !needsReason(cell) ||
    ((cell.verdict === "interrupted" || cell.verdict === "skipped") &&
      rowOf(cell).includes(explanation(cell)));
  const reasons = cells
    .filter((cell) => cell.reason !== "" && !needsNoDetails(cell))
    .flatMap((cell) => [
      "",
      `${cell.displayName}: ${standingOf(cell)}`,
      ...explanation(cell)
        .split("\n")
        .map((l) => `  ${l}`),
      ...(doubtOf(cell) === undefined ? [] : lastLines(cell, columns)),
      ...(cell.drill?.claims ?? []).map((claim) => `  ${claimMark(claim)} ${claim.title}`),
      ...(cell.evidence.length > 0 && exists(`${out}/${cell.name}`) ? [`  logs: ${out}/${cell.name}`] : []),
    ]);
  const seconds = Math.round((Date.parse(ended) - Date.parse(started)) / 1000);
  const time = seconds < 120 ? `${seconds} s` : `${Math.round(seconds / 60)} min`;
  const wasStopped = cells.some(({ verdict }) => verdict === "interrupted");
  return [
    ...cells.flatMap((cell, i) => {
      const before = cells[i - 1];
      const isNew = headingOf(cell) !== (before === undefined ? "" : headingOf(before));
      return [...(isNew ? [headingOf(cell)] : []), rowOf(cell)];
    }),
    ...reasons,
    "",
    cells.length === 0 ? headline(report) : `${headline(report)} ${wasStopped ? "after" : "in"} ${time}`,
    ...remarks(report, keptClusterLines),
    ...(exists(`${out}/report.html`) ? [`report: ${out}/report.html`] : []),
  ]
    .map(printableLines)
    .join("\n");
}

const linesOfTail = 5;

/** Shows the end of a test's output, which usually says why the test did nothing. */
function lastLines({ testTail }: CellResult, columns: number): string[] {
  const lines = testTail
    .map((line) => readableLine(line, Math.max(20, columns - 4)))
    .filter((line) => line !== "");
  if (lines.length === 0) return ["  the test printed nothing"];
  return [
    "  last lines of the test:",
    ...lines.slice(-linesOfTail).map((line) => `    ${line.replaceAll("\t", " ")}`),
  ];
}

/** Returns the note to show next to a verdict. */
function noteOf(cell: CellResult): string {
  const { verdict, reason, drill } = cell;
  if (standingOf(cell) === "passed" && drill !== undefined) return claimCounts(drill);
  return reason === verdict ? "" : reason;
}

/** Appends the reason to a table row, truncating it to fit the line width. */
export function rowWithReason(begin: string, reason: string, columns: number): string {
  return reason === ""
    ? begin
    : `${begin}  ${cut(reason.replace(exitCodePrefix, ""), columns - begin.length - 2)}`;
}

/** Matches the text that a test failure's reason usually starts with. Table rows omit it to save space. */
const exitCodePrefix = /^the test ended with exit code \d+: (?=.)/;

/** Truncates a text's first line to `room` characters. The full text appears below the table. */
function cut(text: string, room: number): string {
  const [line = ""] = text.split("\n");
  return line.length <= room ? line : `${line.slice(0, Math.max(0, room - 1)).trimEnd()}…`;
}
