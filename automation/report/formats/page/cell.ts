import type { Records } from "../../../observation/exchange/message";
import { claimList } from "./drill";
import { exchangeSections, type ExchangeParts } from "./exchange";
import { capitalized, clip, joinRemedy } from "../../../../core/base/text";
import { address, anchor, cellTime, verdictWord } from "./matrix";
import { phaseSummary } from "./timeline";
import { markup, type Markup } from "../../../../core/base/markup";
import type { CellResult, RunReport, TestCase } from "../../run-report";
import { failedClaims } from "../../claims";
import { answerLines, causeLabel, confirmLine, lastReason } from "../../explanation";
import {
  badCases,
  caseLine,
  marks,
  needsReason,
  skippedCases,
  standingOf,
  testsLine,
  troubleHeading,
  unknownCause,
} from "../../summary";
import { duration, oneLine, readable, readableLine } from "../../text";
import { testLabels } from "../../reason-labels";

const longestName = 200;
const longestLine = 1000;
const longestReason = 10_000;
const maxTests = 200;
/** If more than this many cells did not pass, their details are collapsed by default. */
const maxExpanded = 5;
/** A larger matrix pushes the first card off the screen. */
const smallMatrix = 6;

/** Renders the first causes and failed claims above a large matrix, each with a link to its card. */
export function answers({ cells }: RunReport): Markup {
  const items = (cells.length > smallMatrix ? cells : []).filter(needsReason).flatMap((cell) => {
    const [claim] = cell.drill === undefined ? [] : failedClaims(cell.drill);
    const [text = ""] = (causeLine(cell) || (claim?.message ?? "")).split("\n", 1);
    return text === ""
      ? []
      : markup`<li><a href="#${anchor(cell)}">${oneLine(cell.displayName, longestName)}</a>: ${oneLine(text, longestName)}</li>\n`;
  });
  const rest = items.length > maxExpanded ? markup`<li>and ${items.length - maxExpanded} more</li>` : "";
  return items.length === 0
    ? markup``
    : markup`<ul class="answers">${items.slice(0, maxExpanded)}${rest}</ul>\n`;
}

/** Renders the cells' details in two sections: cells that did not pass, and cells that passed. */
export function cellSections(
  report: RunReport,
  records: Records,
): { readonly why: Markup; readonly passed: Markup } {
  const exchangeOf = exchangeSections(records);
  const bad = report.cells.filter(needsReason);
  const good = report.cells.filter((cell) => !needsReason(cell));
  const section = (id: string, title: string, cells: readonly CellResult[]): Markup =>
    cells.length === 0
      ? markup``
      : markup`<section aria-labelledby="${id}"><h2 id="${id}">${title}</h2>
${cells.map((cell) => card(cell, report, exchangeOf(cell), needsReason(cell) && bad.length <= maxExpanded))}</section>
`;
  return { why: section("why", troubleHeading(bad), bad), passed: section("passed", "What passed", good) };
}

/** Renders one cell's details as a collapsible card, headed by its verdict and reason. */
function card(cell: CellResult, report: RunReport, exchange: ExchangeParts, open: boolean): Markup {
  const time = cellTime(cell);
  const short = [causeLine(cell), cell.reason]
    .filter((text) => text !== "")
    .map((text) => markup`\n<span class="short">${oneLine(joinRemedy(text), longestName)}</span>`);
  const { difference, diagrams } = exchange;
  const isExplained = cell.difference?.outcome === "found";
  const parts = isExplained ? [difference, failureDetails(cell)] : [failureDetails(cell), difference];
  // Put the anchor inside the details element, so that the browser expands the element when the user follows a link
  // to it.
  return markup`<details class="cell v-${standingOf(cell)}"${open ? markup` open` : markup``}>
<summary><h3>${verdictWord(cell)} ${oneLine(cell.displayName, longestName)}${time}</h3>${short}</summary>
<div id="${anchor(cell)}" class="body">
${parts}${diagrams}${notes(cell)}${logs(cell)}${pointers(cell)}${more(cell, report)}<p class="back"><a href="#matrix">Back to the matrix</a></p>
</div>
</details>
`;
}

/** Returns a cell's cause or lead, or an empty string if it has neither. */
function causeLine(cell: CellResult): string {
  return capitalized(answerLines(cell)[0] ?? "");
}

/** Renders the explanation of a cell's failure, with the cause first. */
function failureDetails(cell: CellResult): Markup {
  const rest = restOfReason(cell);
  const text = readable(clip(rest, longestReason), longestLine);
  const reason = rest === "" ? "" : markup`<div class="reason">${block(text, "Reason")}</div>\n`;
  const parts = hasFailedClaim(cell)
    ? markup`${claimList(cell)}${reason}`
    : markup`${reason}${claimList(cell)}`;
  // The output repeats a failure that the card already shows.
  const isQuoted =
    badCases(cell.tests).length > 0 ||
    new RegExp(`(?:${testLabels.exited}|${testLabels.killed})[^:\n]*: `).test(cell.reason);
  const output = lastLines("Last lines of the test", cell.testTail, !isQuoted && !hasFailedClaim(cell));
  return markup`${cause(cell)}${parts}${tests(cell)}${output}${attempts(cell)}`;
}

function hasFailedClaim({ drill }: CellResult): boolean {
  return drill !== undefined && failedClaims(drill).length > 0;
}

/** Returns a cell's reason without the attempts, claims and test case that have a place of their own on the card. */
function restOfReason(cell: CellResult): string {
  const { drill } = cell;
  const claims = drill === undefined ? [] : failedClaims(drill).map(({ message }) => `${message}\n`);
  const cases = badCases(cell.tests).slice(0, 1).map(caseLine);
  const more = ` (and ${badCases(cell.tests).length - 1} more)`;
  return [...claims, ...cases.flatMap((line) => [`: ${line}${more}`, `: ${line}`, `\n${line}`])]
    .reduce((rest, shown) => rest.replace(shown, ""), `${lastReason(cell)}\n`)
    .replace(/\n$/, "");
}

function cause(cell: CellResult): Markup {
  if (cell.cause === null || cell.cause.id === unknownCause) return markup``;
  const label = causeLabel(cell);
  const text = label === "lead" ? `${cell.cause.text}\n  ${confirmLine(cell)}` : cell.cause.text;
  return markup`<p class="cause"><strong>${capitalized(label)}</strong> ${oneLine(joinRemedy(text), longestReason)}</p>\n`;
}

function notes({ warnings, confounders = [] }: CellResult): Markup[] {
  return [...confounders, ...warnings].map(
    (warning) => markup`<p class="remark">${oneLine(joinRemedy(warning), longestLine)}</p>\n`,
  );
}

/** If the cause is unknown, renders links to the most useful files. */
function pointers(cell: CellResult): Markup {
  if (cell.cause?.id !== unknownCause) return markup``;
  const links = Object.entries(usefulFiles)
    .filter(([name]) => cell.evidence.includes(`${cell.name}/${name}`))
    .map(
      ([name, what]) => markup`<li><a href="${address(`${cell.name}/${name}`)}">${name}</a>: ${what}</li>`,
    );
  return links.length === 0 ? markup`` : markup`<h4>More details</h4><ul class="files">${links}</ul>\n`;
}

const usefulFiles = {
  "test.log": "all that the test printed",
  "story.txt": "what the cluster and the test did, in time order",
};

function tests(cell: CellResult): Markup {
  const line = testsLine(cell);
  if (line === undefined) return markup``;
  const bad = [
    ...badCases(cell.tests),
    ...(cell.tests?.cases.filter(({ flaky }) => flaky) ?? []),
    ...(cell.untested ? skippedCases(cell.tests) : []),
  ];
  const more =
    bad.length > maxTests ? markup`<p class="remark">… and ${bad.length - maxTests} more</p>` : markup``;
  return markup`<p class="about">${line}</p>\n${bad.slice(0, maxTests).map(testCase)}${more}`;
}

function testCase({ suite, classname, name, outcome, flaky, message, detail }: TestCase): Markup {
  const place = classname === "" ? suite : classname;
  const text =
    detail === ""
      ? ""
      : folded("Full text", block(readable(detail, longestLine), "What the test case says"), message === "");
  return markup`<div class="case"><h4><span class="word">${flaky ? "flaky" : outcome}</span> ${oneLine(place, longestName)} <span aria-hidden="true">›</span> ${oneLine(name, longestName)}</h4>
<p class="message">${readable(clip(message, longestLine), longestLine)}</p>
${text}</div>
`;
}

/** The earlier attempts of a retried cell. */
function attempts(cell: CellResult): Markup {
  if (cell.attempts.length === 0) return markup``;
  const items = cell.attempts.map(({ verdict, reason, seconds, testTail }, i) => {
    const lines = lastLines(`Attempt ${i + 1}, last lines of the test`, testTail);
    return markup`<li class="v-${verdict}"><span class="word"><span aria-hidden="true">${marks[verdict]}</span> ${verdict}</span> <small>${duration(seconds)}</small>
${block(readable(clip(reason, longestReason), longestLine), `Attempt ${i + 1}, reason`)}${lines}</li>
`;
  });
  return folded("Attempts before the last one", markup`<ol class="attempts">${items}</ol>\n`);
}

/** Renders the end of each log. The first is open if the test printed nothing and no claim explains the failure. */
function logs(cell: CellResult): Markup {
  const isNeeded = cell.testTail.length === 0 && !hasFailedClaim(cell);
  const all = cell.logs
    .filter(({ tail }) => tail.length > 0)
    .map(({ file, tail }, i) =>
      folded(
        oneLine(shortName(file, cell), longestName),
        block(joined(tail), oneLine(file, longestName)),
        isNeeded && i === 0,
      ),
    );
  return all.length === 0 ? markup`` : markup`<h4>Last lines of other logs</h4>\n${all}`;
}

/** Shortens `cell/cell-agent-1.log` to `agent-1.log`. */
function shortName(file: string, { name }: CellResult): string {
  const inFolder = file.slice(name.length + 1);
  return inFolder.startsWith(`${name}-`) ? inFolder.slice(name.length + 1) : inFolder;
}

function lastLines(title: string, lines: readonly string[], open = false): Markup {
  return lines.length === 0
    ? markup``
    : folded(title, markup`<div class="tail">${block(joined(lines), title)}</div>`, open);
}

function folded(title: string, content: Markup, open = false): Markup {
  return markup`<details class="log"${open ? markup` open` : ""}><summary>${title}</summary>\n${content}</details>\n`;
}

function joined(lines: readonly string[]): string {
  return lines.map((line) => readableLine(line, longestLine)).join("\n");
}

function block(text: string, title: string): Markup {
  // Add a newline after <pre>, because HTML parsers drop the first newline there. This preserves any newline at the
  // start of the text.
  return markup`<pre tabindex="0" role="group" aria-label="${title}">\n${text}</pre>\n`;
}

/** Renders the less important details of a cell: its phases, images, events and files. */
function more(cell: CellResult, report: RunReport): Markup {
  const phases =
    cell.phases.length === 0 ? markup`` : markup`<h4>Phases</h4>\n<p>${phaseSummary(cell)}</p>\n`;
  const parts = [phases, images(cell), events(cell, report), files(cell)].filter(({ text }) => text !== "");
  if (parts.length === 0) return markup``;
  return markup`<details class="more"><summary>Phases, images, events and files</summary>
${parts}</details>
`;
}

function images(cell: CellResult): Markup {
  if (cell.images.length === 0) return markup``;
  const rows = cell.images.map(
    ({ role, reference, simulated }) =>
      markup`<dt>${oneLine(role, longestName)}</dt><dd><code>${oneLine(reference, longestName)}</code>${simulated ? " (simulator, not a real Mesos)" : ""}</dd>`,
  );
  return markup`<h4>Images</h4><dl>${rows}</dl>\n`;
}

function events(cell: CellResult, report: RunReport): Markup {
  if (cell.events.length === 0) return markup``;
  const from = Date.parse(report.started);
  const rows = cell.events.map(
    ({ at, source, text }) =>
      markup`<tr><td><time datetime="${at}">${((Date.parse(at) - from) / 1000).toFixed(1)} s</time></td><td>${oneLine(source, longestName)}</td><td>${oneLine(text, longestLine)}</td></tr>\n`,
  );
  return markup`<h4>Events</h4>
<div class="scroll" role="group" aria-label="Events" tabindex="0"><table class="events"><thead><tr><th scope="col">at</th><th scope="col">from</th><th scope="col">what</th></tr></thead>
<tbody>${rows}</tbody></table></div>
`;
}

function files(cell: CellResult): Markup {
  if (cell.evidence.length === 0) return markup``;
  const links = cell.evidence.map(
    (file) =>
      markup`<li><a href="${address(file)}">${oneLine(file.slice(cell.name.length + 1), longestName)}</a></li>\n`,
  );
  return markup`<h4>Files</h4><ul class="files">${links}</ul>\n`;
}
