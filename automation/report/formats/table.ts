import { printable, printableLines, withCounts } from "../../../core/base/text";
import { groupBy } from "../../../core/base/collections";
import { claimCounts, claimMark, failedClaims, outcomeWord } from "../claims";
import {
  answerLines,
  confirmLine,
  confounderLines,
  evidenceLines,
  failedTaskLines,
  hasLead,
  lastReason,
  otherFailures,
  refusalLines,
} from "../explanation";
import type { CellResult, RunReport } from "../run-report";
import {
  doubtOf,
  headline,
  lacksFramework,
  marks,
  needsReason,
  noFramework,
  noFrameworkNotes,
  clusterMark,
  standingOf,
  terminalRemarks,
} from "../summary";
import { readableLine } from "../text";
import { stepAxis, withoutStep } from "../../../core/model/spec/drill-spec";
import { anyTestLabel } from "../reason-labels";

export interface TableOptions {
  /** The terminal's width. A log has none. */
  readonly columns?: number | undefined;
  /** Whether a path exists. One that does not is left out. */
  readonly exists?: (path: string) => boolean;
  /** Formats the symbol of a cell's verdict. */
  readonly markOf?: (cell: CellResult) => string;
}

/** Renders a run for a terminal or a log: a row for each cell, why some did not pass, and the totals. */
export function verdictTable(report: RunReport, options: TableOptions = {}): string {
  const { columns = Infinity, exists = () => true, markOf = (cell) => marks[standingOf(cell)] } = options;
  const { cells, out } = report;
  const entries = entriesOf(cells, columns);
  const table = entries.flatMap(({ cell, row }, i) => [
    ...(sweepHeading(cell) === sweepHeading(cells[i - 1]) ? [] : [printable(sweepHeading(cell))]),
    `${markOf(cell)}  ${printable(row)}`,
  ]);
  const logsOf = (cell: CellResult): string[] =>
    needsReason(cell) && cell.evidence.length > 0 && exists(`${out}/${cell.name}`)
      ? [`logs: ${out}/${cell.name}`]
      : [];
  const alike = groupBy(
    entries.filter(({ details }) => details !== ""),
    ({ details }) => details,
  );
  const explanations = [...alike].flatMap(([details, group]) => [
    "",
    `${group.map(({ cell }) => cell.displayName).join(", ")}:`,
    ...[...details.split("\n"), ...group.flatMap(({ cell }) => logsOf(cell))].map((line) => `  ${line}`),
  ]);
  const lead = cells.find(hasLead);
  const rest = [
    ...explanations,
    "",
    totals(report),
    ...terminalRemarks(report),
    ...(exists(`${out}/report.html`) ? [`report: ${out}/report.html`] : []),
    ...(lead === undefined ? [] : [`the lead was ${confirmLine(lead)}`]),
  ];
  return [...table, ...rest.map(printableLines)].join("\n");
}

interface Entry {
  readonly cell: CellResult;
  /** The cell's row, without its symbol. */
  readonly row: string;
  /** The lines to print below the table, or an empty string. */
  readonly details: string;
}

/** Decides what goes into each cell's row and what goes below the table. Nothing is cut to fit a row. */
function entriesOf(cells: readonly CellResult[], columns: number): Entry[] {
  const labelOf = ({ displayName, coordinates }: CellResult): string => coordinates[stepAxis] ?? displayName;
  const width = (of: (cell: CellResult) => string): number => Math.max(0, ...cells.map((c) => of(c).length));
  const names = width(labelOf);
  const verdicts = width(standingOf);
  const rowOf = (cell: CellResult, note: string): string => {
    const time = `${cell.seconds.toFixed(1)} s`.padStart(8) + clusterMark(cell);
    return [labelOf(cell).padEnd(names), standingOf(cell).padEnd(verdicts), time, note].join("  ").trimEnd();
  };
  const fits = (cell: CellResult, note: string): boolean =>
    note === "" || (!note.includes("\n") && `✓  ${rowOf(cell, note)}`.length <= columns);
  // If only some rows had their note, the others would seem to have none.
  const showsNotes = cells.every((cell) => fits(cell, noteOf(cell)));
  return cells.map((cell) => {
    const details = detailsOf(cell, cells, columns).join("\n");
    const brief = details === noFramework ? "no framework registered" : details;
    const isMinor = ["passed", "interrupted", "skipped"].includes(standingOf(cell));
    return isMinor && noteOf(cell) === "" && fits(cell, brief)
      ? { cell, row: rowOf(cell, brief), details: "" }
      : { cell, row: rowOf(cell, showsNotes ? noteOf(cell) : ""), details };
  });
}

/** The steps of a sweep have long names, so they appear under a heading with what they share. */
function sweepHeading(cell: CellResult | undefined): string {
  return cell !== undefined && stepAxis in cell.coordinates ? `${withoutStep(cell.displayName)}:` : "";
}

/** Returns background for a cell's row, which a narrow terminal leaves to the report. */
function noteOf(cell: CellResult): string {
  const { verdict, reason, drill, attempts } = cell;
  if (!needsReason(cell)) return drill === undefined ? reason : claimCounts(drill);
  return attempts.length === 0 || verdict === "flaky" ? "" : `${attempts.length + 1} attempts`;
}

/** Explains a cell's verdict: the cause or lead, then the test's own message, then weaker evidence. */
function detailsOf(cell: CellResult, cells: readonly CellResult[], columns: number): string[] {
  const idle = lacksFramework(cell) ? noFrameworkNotes([cell], cells) : [];
  if (!needsReason(cell)) return idle;
  // One command confirms the leads of all cells, so the summary ends with it.
  const answer = answerLines(cell).filter((line) => !hasLead(cell) || line.trim() !== confirmLine(cell));
  // The lack of a framework explains nothing if the last attempt had one, or if the test passes without one.
  const isHarmless =
    cell.contact === "framework" || cells.some((one) => !needsReason(one) && one.contact === "none");
  return [
    ...(answer.length > 0 || isHarmless ? answer : idle),
    ...reasonLines(cell),
    ...otherFailures(cell),
    ...(cell.difference?.outcome === "found"
      ? [...failedTaskLines(cell), ...confounderLines(cell), ...refusalLines(cell)]
      : evidenceLines(cell)),
    ...(doubtOf(cell) === undefined ? [] : lastLines(cell, columns)),
  ];
}

/** Puts the titles of the open claims before their messages, which the test's own failure may precede. */
function reasonLines(cell: CellResult): string[] {
  const reason = lastReason(cell);
  const [claim] = cell.drill === undefined ? [] : failedClaims(cell.drill);
  const start =
    new RegExp(`^${anyTestLabel}`).test(reason) && claim ? reason.indexOf(`\n${claim.message}`) : -1;
  return [reason.slice(0, Math.max(0, start)), ...openClaims(cell), reason.slice(start + 1)].filter(
    (text) => text !== "" && text !== cell.verdict,
  );
}

/** Lists the claims that kept a drill from passing. */
function openClaims({ drill }: CellResult): string[] {
  return (drill?.claims ?? []).flatMap((claim) => {
    const word = outcomeWord(claim);
    const isOpen =
      word === "failed" || word === "unverified" || (word === "skipped" && claim.id === "outcome");
    return isOpen ? `${claimMark(claim)} ${claim.title}` : [];
  });
}

const linesOfTail = 5;
const longestOfTail = 200;

/** Shows the end of a test's output, which usually says why the test did nothing. */
function lastLines({ testTail }: CellResult, columns: number): string[] {
  const room = Math.min(longestOfTail, Math.max(20, columns - 4));
  const lines = testTail.map((line) => readableLine(line, room)).filter((line) => line !== "");
  if (lines.length === 0) return ["the test printed nothing"];
  return [
    "last lines of the test:",
    ...withCounts(lines)
      .slice(-linesOfTail)
      .map((line) => `  ${line.replaceAll("\t", " ")}`),
  ];
}

function totals(report: RunReport): string {
  const { cells, started, ended } = report;
  if (cells.length === 0) return headline(report);
  const seconds = Math.round((Date.parse(ended) - Date.parse(started)) / 1000);
  const time = seconds < 120 ? `${seconds} s` : `${Math.round(seconds / 60)} min`;
  const wasStopped = cells.some(({ verdict }) => verdict === "interrupted");
  return `${headline(report)} ${wasStopped ? "after" : "in"} ${time}`;
}
