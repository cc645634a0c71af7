import { list } from "../../../core/base/text";
import { groupBy } from "../../../core/base/collections";
import { agentTexts } from "../agents";
import { claimCounts, waivers } from "../claims";
import { findingLabel, tiedFindings } from "../explanation";
import { ownParts, type Build, type CellResult, type RunReport, type Setup } from "../run-report";
import { headline, needsReason, sameCommits, standingOf, testsLine, partTexts } from "../summary";
import { oneLine, wrapWords } from "../text";

const longestName = 120;
const longestText = 300;
/** A reply with more sentences about changes than this would bury the verdicts. */
const mostChanges = 12;
/** In a matrix with more cells than this, cells with the same result share an entry. */
const fewCells = 6;

/**
 * Renders a reply to a vote's thread: plain text for a mail, which says what was tested and with what result. It does
 * not vote, because only its sender can judge whether a failure is the candidate's fault.
 */
export function replyReport(report: RunReport): string {
  const { cells, total } = report;
  const started = cells.filter((cell) => cell.started !== null);
  const fact = (label: string, textsOf: (cell: CellResult) => readonly string[]): string[] =>
    labelled(label, perCell(started, textsOf));
  const ofSetup =
    (text: (setup: Setup) => string) =>
    ({ setup }: CellResult): string[] =>
      setup === undefined ? [] : [text(setup)];
  const absent = total > cells.length ? [`${total - cells.length} more cells are not in this report`] : [];
  const paragraphs = [
    hanging("", `Test results of ${report.started.slice(0, 10)} (UTC): ${headline(report)}.`),
    verdictLines(cells),
    [
      ...fact("Mesos", buildTexts),
      ...fact("Agents", agentTexts),
      ...fact("Framework", frameworkTexts),
      ...fact(
        "Test",
        ofSetup(({ command }) => command),
      ),
      ...fact(
        "Cluster",
        ofSetup(({ cluster }) => cluster),
      ),
      ...fact(
        "System",
        ofSetup(({ system }) => system),
      ),
      ...fact(
        "Tool",
        ofSetup(({ tool }) => `mesos-matrix ${tool}`),
      ),
      ...labelled("Not Mesos", ownPartTexts(started)),
      ...labelled("Note", [...absent, ...sameCommits(cells), ...waivers(cells), ...report.warnings]),
    ],
    ...changeParagraphs(cells),
  ];
  return `${paragraphs.flatMap((lines) => (lines.length === 0 ? [] : lines.join("\n"))).join("\n\n")}\n`;
}

function labelled(label: string, texts: readonly string[]): string[] {
  return texts.flatMap((text, i) =>
    hanging((i === 0 ? `${label}:` : "").padEnd(11), oneLine(text, 3 * longestText)),
  );
}

/** States each text once, and names its cells unless it is true of all of them. */
function perCell(cells: readonly CellResult[], textsOf: (cell: CellResult) => readonly string[]): string[] {
  const known = cells.filter((cell) => textsOf(cell).length > 0);
  const pairs = known.flatMap((cell) =>
    textsOf(cell).map((text) => ({ cell, text: oneLine(text, longestText) })),
  );
  return [...groupBy(pairs, ({ text }) => text).values()].map((group) => {
    const [{ text }] = group;
    return group.length === cells.length
      ? text
      : `${namesOf(
          group.map(({ cell }) => cell),
          cells,
        )}: ${text}`;
  });
}

/** Names some cells, by one value of an axis if exactly these cells have it. */
function namesOf(some: readonly CellResult[], all: readonly CellResult[], most = fewCells): string {
  if (some.length === all.length && all.length > fewCells) return "every cell";
  const shared = Object.entries(some[0]?.coordinates ?? {}).find(([axis, value]) =>
    all.every((cell) => (cell.coordinates[axis] === value) === some.includes(cell)),
  );
  const names =
    shared === undefined || some.length === 1
      ? some.map(({ displayName }) => displayName)
      : [shared.join("=")];
  return list(
    names.map((name) => oneLine(name, longestName)),
    most,
  );
}

function verdictLines(cells: readonly CellResult[]): string[] {
  const keyOf = (cell: CellResult): string =>
    cells.length <= fewCells ? cell.name : JSON.stringify([standingOf(cell), resultTexts(cell)]);
  const width = Math.max(...cells.map((cell) => standingOf(cell).length), 0) + 4;
  return [...groupBy(cells, keyOf).values()].flatMap((group) => {
    const [counts, ...reasons] = resultTexts(group[0]);
    const names = `${namesOf(group, cells, Infinity)}${counts === "" ? "" : ` (${counts})`}`;
    return [
      ...hanging(`  ${standingOf(group[0])}`.padEnd(width), names),
      ...reasons.flatMap((text) => hanging(" ".repeat(width), text)),
    ];
  });
}

/** A cell's counts of test cases and claims, followed by why it did not pass. */
function resultTexts(cell: CellResult): [counts: string, ...reasons: string[]] {
  const { drill, difference, reason, testTail } = cell;
  const ran = cell.phases.some(({ phase }) => phase === "test") || testTail.length > 0;
  const cases = testsLine(cell) ?? (ran ? "test cases not counted" : undefined);
  const counts = [cases, drill && claimCounts(drill)].filter((text) => text !== undefined).join("; ");
  const tied = difference === undefined ? [] : tiedFindings(difference);
  const reasons = needsReason(cell)
    ? [reason.split("\n", 1)[0] ?? "", ...tied.slice(0, 3).map((one) => `${findingLabel(one)}: ${one.text}`)]
    : [];
  return [
    counts,
    ...reasons
      .map((text) => oneLine(text, longestText))
      .filter((text) => text !== "" && text !== standingOf(cell)),
  ];
}

function buildTexts({ builds = [], simulated }: CellResult): string[] {
  const textOf = ({ version, commit }: Build): string =>
    `${version}${simulated ? " (simulated)" : ""}, commit ${commit ?? "not reported"}`;
  return [false, true].flatMap((isLater) => {
    const groups = [
      ...groupBy(
        builds.filter(({ upgraded = false }) => upgraded === isLater),
        textOf,
      ),
    ];
    return groups.map(([text, group]) => {
      const roles = groups.length === 1 ? "" : `${list([...new Set(group.map(({ role }) => role))])} `;
      return `${roles}${isLater ? "upgraded to" : "version"} ${text}`;
    });
  });
}

function frameworkTexts({ setup, project }: CellResult): string[] {
  const commit =
    project === undefined
      ? "without a git commit"
      : `commit ${project.commit}${project.changed ? " with uncommitted changes" : ""}`;
  return [setup === undefined ? commit : `${setup.project}, ${commit}`];
}

function ownPartTexts(cells: readonly CellResult[]): string[] {
  const known = cells.filter(({ setup }) => setup !== undefined);
  if (known.length === 0) return cells.length === 0 ? [] : ["not recorded"];
  const texts = ownParts.flatMap((part) => {
    const some = known.filter(({ setup }) => setup?.ownParts.includes(part));
    const who = some.length === cells.length ? "every cell" : namesOf(some, cells);
    return some.length === 0 ? [] : `${who} ran with ${partTexts[part]}`;
  });
  return texts.length === 0 ? ["the tool replaced no part of Mesos"] : texts;
}

/** One paragraph for each distinct list of what a candidate did differently than a release. */
function changeParagraphs(cells: readonly CellResult[]): string[][] {
  const compared = cells.flatMap((cell) => (cell.changes === undefined ? [] : { cell, ...cell.changes }));
  const groups = groupBy(compared, ({ outcome, findings }) =>
    JSON.stringify([outcome, findings.map(({ text }) => text)]),
  );
  return [...groups.values()].map((group) => {
    const [{ outcome, findings, omitted = 0 }] = group;
    const here = namesOf(
      group.map(({ cell }) => cell),
      cells,
    );
    const there = list([...new Set(group.map(({ against }) => oneLine(against.displayName, longestName)))]);
    if (findings.length === 0) {
      return hanging(
        "",
        outcome === "none"
          ? `The framework saw no difference between ${here} and ${there}, apart from numbers and free text.`
          : `The messages of ${here} could not be compared with those of ${there}, because a record is incomplete.`,
      );
    }
    const more = Math.max(0, findings.length - mostChanges) + omitted;
    const texts = findings.slice(0, mostChanges).map(({ text }) => oneLine(text, 3 * longestText));
    return [
      ...hanging("", `What the framework saw differently in ${here} than in ${there}:`),
      ...[...texts, ...(more === 0 ? [] : [`and ${more} more, which the full report names`])].flatMap(
        (text) => hanging("  ", text, 4),
      ),
    ];
  });
}

/** The width that leaves room for a few levels of quotation in an 80-column mail. */
const mailColumns = 72;

/**
 * Wraps one line of text for a mail. A word that is longer than a line is split.
 * @param start the beginning of the first line, in ASCII
 * @param indent the indentation of the other lines
 */
export function hanging(start: string, text: string, indent = start.length): string[] {
  const room = mailColumns - Math.max(indent, start.length);
  const words = (text.match(/\S+/g) ?? []).flatMap((word) => piecesOf(word, room));
  return wrapWords(start, words.join(" "), indent, (line) => widthOf(line) <= mailColumns);
}

function piecesOf(word: string, room: number): string[] {
  const pieces: string[] = [];
  for (const character of word) {
    const last = pieces.pop() ?? "";
    pieces.push(...(widthOf(last + character) <= room ? [last + character] : [last, character]));
  }
  return pieces;
}

/** Never less than the true width: every character from the first wide block of Unicode on counts twice. */
function widthOf(text: string): number {
  return text.length + (text.match(/[\u1100-\ud7ff\ue000-\uffff]/g)?.length ?? 0);
}
