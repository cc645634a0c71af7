import { code, codeBlock, commentLimit, fit, tableRow } from "../../../core/base/markdown";
import { clip, joinRemedy, printable } from "../../../core/base/text";
import type { Row } from "../../../core/update/rows/rows";
import { settingsText } from "../../../core/update/rows/text";
import { oneLine } from "../../report/text";
import type { MatrixPreview, PreviewReport } from "../report";
import { detailSections } from "./details";
import { baseLines, baseNotes, cautionsOf, dangerRemedies, previewHeadline, previewRows } from "./summary";

/** How many items are shown expanded. Any further ones are folded, unless they are marked. */
const openItems = 20;
const longestLine = 400;
/** For a headline, and for the effects of an edit, which name every volume. */
const longestText = 2000;
/** Characters reserved for headings and truncation notices. */
const reserve = 600;

const tableHead = "| | change | effect |\n|---|---|---|\n";

/**
 * Renders a preview as Markdown for a pull request comment or a job summary. User input goes in code spans, so
 * that it is not rendered as mentions, links, HTML or emphasis.
 * Items that do not fit into a comment are replaced by a count.
 */
export function markdownPreview(report: PreviewReport): string {
  const rows = previewRows(report);
  const marked = rows.filter(({ isAlarming }) => isAlarming).length;
  const quotes = (lines: readonly string[], mark = ""): string =>
    fit(
      lines.map((line) => `\n> ${mark}${prose(line)}\n`),
      commentLimit / 10,
    ).join("");
  const head = [
    `## mesos-matrix: ${marked > 0 ? "⚠️ " : ""}${prose(previewHeadline(report), longestText)}\n`,
    quotes(report.doubts, "❓ incomplete information: "),
    quotes(baseNotes(report)),
  ].join("");
  const closing = [...baseLines(report).map((line) => prose(line)), ...dangerRemedies(report)];
  const foot = quotes(cautionsOf(report)) + (closing.length === 0 ? "" : `\n${closing.join(" ")}\n`);

  const items = [
    ...report.problems.map((problem) => `- ${prose(problem)}\n`),
    ...(report.matrix === undefined ? [] : matrixItems(report.matrix)),
    ...rows.map(tableLine),
  ];
  const shown = fit(items, commentLimit - head.length - foot.length - reserve);
  const block = (some: readonly string[]): string =>
    some.length === 0 ? "" : `\n${rows.length > 0 ? tableHead : ""}${some.join("")}`;
  const open = shown.slice(0, Math.max(openItems, marked));
  const folded = shown.slice(open.length);
  const left = items.length - shown.length;
  const body = [
    head,
    block(open),
    folded.length === 0 ? "" : details(`${folded.length} more`, block(folded)),
    left === 0 ? "" : `\n_${left} more are left out here: \`--format json\` has them._\n`,
    foot,
  ].join("");
  return body + foldedDetails(report, commentLimit - body.length - reserve);
}

function tableLine(row: Row): string {
  const quote = (text: string): string => (/^\d+(?:\.\d+){0,2}$/.test(text) ? text : word(text));
  const settings = settingsText(row, { quote, arrow: "→" });
  // A name such as `rows` would otherwise read as part of its sentence.
  const names = [
    ...row.losses.flatMap(({ node = "", volume = "" }) => [node, volume]),
    /the container (\S+)$/.exec(row.action)?.[1] ?? "",
  ];
  const effects = row.effects.map((sentence) => prose(sentence, longestText, names)).join(" ");
  return tableRow([
    row.isAlarming ? "⚠️" : "",
    `**${prose(row.action, longestLine, names)}**${settings}`,
    effects,
  ]);
}

function foldedDetails({ cluster }: PreviewReport, room: number): string {
  const lines = (cluster === undefined ? [] : detailSections(cluster))
    .flatMap((section) => ["", ...section])
    .slice(1)
    .map((line) => `${clip(printable(line), longestLine)}\n`);
  // A fence is longer than any run of backticks in its block.
  const shown = fit(lines, room - 2 * longestLine).map((line) => line.trimEnd());
  if (shown.length === 0) return "";
  const cut = lines.length - shown.length;
  const notice = cut === 0 ? "" : `\n_${cut} more lines are left out here._\n`;
  return details("Flags, steps and notes", `\n${codeBlock(shown)}${notice}`);
}

function matrixItems({ cells }: MatrixPreview): string[] {
  return cells.map(({ cell, change, why }) =>
    [`- ${change}: ${word(cell)}\n`, ...why.map((line) => `  - ${word(line)}\n`)].join(""),
  );
}

function details(summary: string, content: string): string {
  return `\n<details><summary>${summary}</summary>\n${content}\n</details>\n`;
}

/** Formats untrusted text so that it is not interpreted as Markdown. */
function word(text: string): string {
  return code(oneLine(joinRemedy(text), longestLine));
}

/** Matches a word, number, commit, version or arrow. None of them is markup or a mention. */
const plainWord = /^(?:[a-z\d]+(?:['-][a-z]+)*'?|\d+(?:\.\d+){1,2}|->)$/i;

/**
 * Formats a sentence that may contain user input. Plain words stay text, and everything else, such as a path, a flag or
 * a mention, goes in a code span. Escaping would not do, because GitHub finds mentions and links after rendering.
 */
function prose(text: string, longest = longestLine, names: readonly string[] = []): string {
  const tokens = oneLine(joinRemedy(text), longest).match(/\(?`[^`]+`\)?[,.:;]?(?!\S)|\S+/g) ?? [];
  const parts: { before: string; core: string; after: string; isCode: boolean }[] = [];
  for (const token of tokens) {
    // The sentence's punctuation stays outside, but the brackets of `cpus(role)` belong to the name, as do the
    // dots of `main...`.
    const [, before = "", core = token, after = ""] =
      /^(\(?)(.+\([^()]*\)|.+\.\.\.|.+?)(\)?[,.:;]?)$/.exec(token) ?? [];
    const last = parts.at(-1);
    const startsList = last === undefined && /^\d+[.)]$/.test(token);
    const isCode = startsList || names.includes(core) || !plainWord.test(core);
    const bare = core.replace(/^`([^`]+)`$/, "$1");
    if (isCode && last?.isCode === true && last.after + before === "")
      Object.assign(last, { core: `${last.core} ${bare}`, after });
    else parts.push({ before, core: bare, after, isCode });
  }
  return parts
    .map(({ before, core, after, isCode }) => before + (isCode ? code(core) : core) + after)
    .join(" ");
}
