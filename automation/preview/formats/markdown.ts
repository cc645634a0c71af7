import { joinRemedy } from "../../../core/base/text";
import { noteLine } from "../../../core/config/compatibility/review";
import type { Change } from "../../../core/plan/changes/types";
import { commentLimit, fit } from "../../report/formats/markdown";
import { code, codeBlock } from "../../report/formats/markdown-text";
import { oneLine } from "../../report/text";
import type { PulumiOperation } from "../pulumi";
import type { ClusterPreview, MatrixPreview, PreviewReport } from "../report";
import { baseNotes, dangerRemedies, effectLines, previewHeadline, operationSigns } from "./summary";

/** How many changes are shown expanded. Any further changes are collapsed. */
const openChanges = 20;
const longestLine = 400;
const longestHeadline = 1000;
/** Characters reserved for headings and truncation notices. */
const reserve = 600;

/**
 * Renders a preview as Markdown for a pull request comment or a job summary. User input goes in code spans, so
 * that it is not rendered as mentions, links, HTML or emphasis.
 * @param limit the maximum length. Items that do not fit are replaced by a count.
 */
export function markdownPreview(report: PreviewReport, limit = commentLimit): string {
  const head = [
    `## mesos-matrix: ${prose(previewHeadline(report), longestHeadline)}`,
    "",
    ...report.doubts.flatMap((doubt) => [`> ❓ incomplete information: ${prose(doubt)}`, ""]),
    ...fit(
      baseNotes(report).map((note) => `> ${prose(note)}\n`),
      limit / 10,
    ),
  ].join("\n");
  const parts = partsOf(report);
  const tail = parts.tail.join("");
  const shown = fit(parts.changes, limit - head.length - Math.min(tail.length, limit / 2) - reserve);
  const open = shown.slice(0, openChanges).join("");
  const folded = shown.slice(openChanges);
  const left = parts.changes.length - shown.length;
  const body = [
    head,
    open,
    folded.length === 0 ? "" : details(`${folded.length} more`, folded.join("")),
    left === 0 ? "" : `\n_${left} more are left out here: \`--format json\` has them._\n`,
  ].join("\n");
  const rest = fit(parts.tail, limit - body.length - reserve);
  const cut = parts.tail.length - rest.length;
  return `${body}${rest.join("")}${cut === 0 ? "" : `\n_${cut} more sections are left out here._\n`}`;
}

function partsOf(report: PreviewReport): { changes: string[]; tail: string[] } {
  const { cluster, matrix, problems } = report;
  if (problems.length > 0) return { changes: problems.map((problem) => `- ${prose(problem)}\n`), tail: [] };
  if (matrix !== undefined) return { changes: matrixItems(matrix), tail: [] };
  if (cluster === undefined) return { changes: [], tail: [] };
  const remedies = dangerRemedies(report).map((line) => `\n> ⚠️ ${line}\n`);
  return {
    changes: cluster.changes.map((change) => item(change, cluster)),
    tail: [...remedies, ...tailOf(cluster)],
  };
}

function item(change: Change, { dangers }: ClusterPreview): string {
  const marks = dangers.filter(({ id }) => change.dangers.includes(id));
  const touched = change.touched.map(({ operation, key }) => `${operationSigns[operation]} ${key}`);
  return [
    `\n### ${marks.length > 0 ? "⚠️ " : ""}${word(change.subject)}\n`,
    ...change.reasons.map(({ what, key }) => `- ${word(what)} — ${word(key)}`),
    ...(touched.length === 0 ? [] : [`- ${word(touched.join(", "))}`]),
    ...marks.map(
      ({ id, title, confirmed }) => `- **${prose(title)}** (\`${id}\`${confirmed ? ", confirmed" : ""})`,
    ),
    ...effectLines(change).map((line) => `- ${prose(line)}`),
    "",
  ].join("\n");
}

function tailOf({ steps, notes, remarks, pulumi, changes }: ClusterPreview): string[] {
  return [
    ...(steps.length === 0
      ? []
      : [`\n**In this order**\n\n${steps.map((step, i) => `${i + 1}. ${prose(step)}`).join("\n")}\n`]),
    ...(notes.length + remarks.length === 0
      ? []
      : [
          `\n**Notes**\n\n${[
            ...notes.map((note) => `- ${note.allowed ? "" : `${note.verdict}: `}${prose(noteLine(note))}`),
            ...remarks.map((remark) => `- ${prose(remark)}`),
          ].join("\n")}\n`,
        ]),
    ...(pulumi === undefined || changes.length === 0
      ? []
      : [
          details(`Pulumi would change ${pulumi.length} resources`, `\n${codeBlock(pulumi.map(pulumiLine))}`),
        ]),
  ];
}

function pulumiLine({ operation, type, name, properties }: PulumiOperation): string {
  const differing = properties.length === 0 ? "" : ` [${properties.join(", ")}]`;
  return oneLine(`${operationSigns[operation]} ${type} ${name}${differing}`, longestLine);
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
function prose(text: string, longest = longestLine): string {
  const tokens = oneLine(joinRemedy(text), longest).match(/\(?`[^`]+`\)?[,.:;]?(?!\S)|\S+/g) ?? [];
  const parts: { before: string; core: string; after: string; isCode: boolean }[] = [];
  for (const token of tokens) {
    // The sentence's punctuation stays outside, but the brackets of `cpus(role)` belong to the name, as do the
    // dots of `main...`.
    const [, before = "", core = token, after = ""] =
      /^(\(?)(.+\([^()]*\)|.+\.\.\.|.+?)(\)?[,.:;]?)$/.exec(token) ?? [];
    const last = parts.at(-1);
    const startsList = last === undefined && /^\d+[.)]$/.test(token);
    const isCode = startsList || !plainWord.test(core);
    const bare = core.replace(/^`([^`]+)`$/, "$1");
    if (isCode && last?.isCode === true && last.after + before === "")
      Object.assign(last, { core: `${last.core} ${bare}`, after });
    else parts.push({ before, core: bare, after, isCode });
  }
  return parts
    .map(({ before, core, after, isCode }) => before + (isCode ? code(core) : core) + after)
    .join(" ");
}
