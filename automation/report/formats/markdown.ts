import { code, codeBlock, commentLimit, fit, tableRow } from "../../../core/base/markdown";
import { claimCounts, claimLines, drillSummary } from "../claims";
import { joinRemedy, listFirst } from "../../../core/base/text";
import { axesOf, gridOf, type Grid } from "./grid";
import type { CellResult, DrillResult, RunReport } from "../run-report";
import { causeLines, changeLines, evidenceLines } from "../explanation";
import {
  badTests,
  headline,
  marks,
  needsReason,
  overall,
  remarks,
  clusterMark,
  standingOf,
  testsLine,
  troubleHeading,
  verdictCounts,
} from "../summary";
import { testedGroups } from "../tested";
import { duration, oneLine, readable, readableLine } from "../text";

const longestName = 120;
const longestLine = 300;
const longestReason = 2000;
const linesOfTail = 20;
const linesOfReason = 30;
const linesOfTests = 20;
const namesOfGroup = 10;

/**
 * Renders Markdown for a job summary or a comment: a grid if the matrix has two axes, and otherwise a list.
 * User-supplied text is formatted as code, so that it cannot create mentions, links, HTML or emphasis.
 * @param limit the maximum number of characters. If the report is too long, details are dropped first and then
 * rows, and a note says how many were omitted.
 */
export function markdownReport(report: RunReport, limit = commentLimit): string {
  const { cells } = report;
  const [, mark] = overall(report);
  const counts = verdictCounts(cells).map(({ verdict, count }) => `${count} ${verdict}`);
  const notes = remarks(report).map((remark) => `> ${code(oneLine(joinRemedy(remark.trim()), longestLine))}`);
  const head = [
    `## ${mark} ${code(oneLine(report.matrix, longestName))}: ${headline(report)}`,
    "",
    [...counts, `run ${code(oneLine(report.run, longestName))}`].join(" · "),
    ...notes.flatMap((note) => ["", note]),
    "",
  ].join("\n");
  const grid = gridOf(cells);
  const table = grid === undefined ? listOf(cells) : rowsOf(grid);
  const rows = fit(table.rows, limit - head.length - table.head.length - reserve);
  const left = table.rows.length - rows.length;
  const leftRows = left > 0 ? `\n_${left} more rows are left out here; the other reports have them._\n` : "";
  const body = `${head}\n${table.head}${rows.join("")}${leftRows}`;
  const details = cells.filter(needsReason).map(detail);
  const shown = fit(details, limit - body.length - reserve);
  const folded = details.length - shown.length;
  const heading = shown.length > 0 ? `\n### ${troubleHeading(cells)}\n` : "";
  const leftDetails =
    folded > 0 ? `\n_Details of ${folded} more cells are left out here; the other reports have them._\n` : "";
  const sections = {
    "What was tested": testedGroups(cells).map(tested),
    "What changed": cells.flatMap(changes),
    "Drills that passed": cells.filter((cell) => !needsReason(cell)).flatMap(passedDrill),
  };
  return Object.entries(sections).reduce(
    (text, [title, parts]) => {
      const fitting = fit(parts, limit - text.length - reserve);
      if (fitting.length === 0) return text;
      const rest = fitting.length < parts.length ? "\n_The other reports have more._\n" : "";
      return `${text}\n### ${title}\n${fitting.join("")}${rest}`;
    },
    `${body}${heading}${shown.join("")}${leftDetails}`,
  );
}

/** Characters reserved for headings and for the note about omissions. */
const reserve = 300;

interface Table {
  readonly head: string;
  readonly rows: readonly string[];
}

/** The widest column that is padded. One long name should not make every row long. */
const widestPadding = 30;

/** Pads the columns, so that the table can also be read as plain text in a mail. */
function tableOf(titles: readonly string[], rows: readonly (readonly string[])[]): Table {
  const widths = titles.map((title, i) =>
    Math.min(widestPadding, Math.max(3, title.length, ...rows.map((row) => row[i]?.length ?? 0))),
  );
  const padded = (row: readonly string[]): string =>
    tableRow(row.map((text, i) => text.padEnd(widths[i] ?? 0)));
  return {
    head: padded(titles) + tableRow(widths.map((width) => "-".repeat(width))),
    rows: rows.map(padded),
  };
}

function rowsOf({ rowAxis, columnAxis, columns, rows }: Grid): Table {
  const names = columns.map((value) => code(oneLine(value, longestName)));
  const corner = `${code(oneLine(rowAxis, longestName))} ╲ ${code(oneLine(columnAxis, longestName))}`;
  return tableOf(
    [corner, ...names],
    rows.map(({ value, cells }) => [
      code(oneLine(value, longestName)),
      ...cells.map((cell) => (cell === undefined ? "" : inGrid(cell))),
    ]),
  );
}

function listOf(cells: readonly CellResult[]): Table {
  const axes = axesOf(cells);
  return tableOf(
    [...axes.map((axis) => code(oneLine(axis, longestName))), "verdict", "time"],
    cells.map((cell) => [
      ...axes.map((axis) => code(oneLine(cell.coordinates[axis] ?? "", longestName))),
      markedLabel(cell),
      cell.started === null ? "" : duration(cell.seconds) + clusterMark(cell),
    ]),
  );
}

function inGrid(cell: CellResult): string {
  const { started, seconds } = cell;
  return `${markedLabel(cell)}${started === null ? "" : ` ${duration(seconds)}${clusterMark(cell)}`}`;
}

function markedLabel(cell: CellResult): string {
  const standing = standingOf(cell);
  return `${marks[standing]} ${standing}`;
}

function detail(cell: CellResult): string {
  const reason = readable([cell.reason, ...causeLines(cell)].join("\n"), longestReason).split("\n");
  const difference = evidenceLines(cell).map((line) => readableLine(line, longestReason));
  const tail = cell.testTail.slice(-linesOfTail).map((line) => readableLine(line, longestLine));
  const cut = reason.length - linesOfReason;
  return [
    "",
    `#### ${markedLabel(cell)}: ${code(oneLine(cell.displayName, longestName))}`,
    "",
    codeBlock([
      ...reason.slice(0, linesOfReason),
      ...(cut > 0 ? [`… and ${cut} more lines`] : []),
      ...difference,
    ]),
    ...(cell.drill === undefined ? [] : [claimCounts(cell.drill), "", claimBlock(cell.drill)]),
    ...testsOf(cell),
    ...(tail.length === 0
      ? []
      : ["<details><summary>Last lines of the test</summary>", "", codeBlock(tail), "</details>", ""]),
  ].join("\n");
}

function tested({ cells, lines }: ReturnType<typeof testedGroups>[number]): string {
  const names = cells.map(({ displayName }) => code(oneLine(displayName, longestName)));
  return `\n${listFirst(names, namesOfGroup)}\n\n${codeBlock(lines)}`;
}

function changes({ displayName, changes: compared }: CellResult): string[] {
  if (compared === undefined) return [];
  const lines = changeLines(compared, compared.against.displayName).map((line) =>
    readableLine(line, longestLine),
  );
  return [`\n${code(oneLine(displayName, longestName))}\n\n${codeBlock(lines)}`];
}

function passedDrill({ displayName, drill }: CellResult): string[] {
  if (drill === undefined) return [];
  const summary = `<details><summary>${claimCounts(drill)}</summary>`;
  return [
    ["", code(oneLine(displayName, longestName)), "", summary, "", claimBlock(drill), "</details>", ""].join(
      "\n",
    ),
  ];
}

function claimBlock(drill: DrillResult): string {
  return codeBlock(
    [drillSummary(drill), ...claimLines(drill)].map((line) => readableLine(line, longestLine)),
  );
}

/** The results from the cell's JUnit files. */
function testsOf(cell: CellResult): string[] {
  const line = testsLine(cell);
  if (line === undefined) return [];
  const bad = badTests(cell);
  const shown = bad.slice(0, linesOfTests).map((text) => oneLine(text, longestLine));
  const cut = bad.length - shown.length;
  return [
    line,
    "",
    ...(shown.length === 0 ? [] : [codeBlock([...shown, ...(cut > 0 ? [`… and ${cut} more`] : [])])]),
  ];
}
