import { claimList } from "./drill";
import { exchangeSections, type ExchangeParts, type Records } from "./exchange";
import { joinRemedy } from "../../../../config/problems/wording";
import { address, anchor, verdictWord } from "./matrix";
import { phaseSummary } from "./timeline";
import { markup, type Markup } from "../markup";
import type { CellResult, RunReport, TestCase } from "../../run-report";
import { causeLabel, confirmLine, findingLabel, tiedFindings } from "../../explanation";
import {
  badCases,
  marks,
  needsReason,
  reuseMark,
  standingOf,
  testsLine,
  troubleHeading,
  unknownCause,
} from "../../summary";
import { capitalized, clip, duration, oneLine, readable, readableLine } from "../../text";

const longestName = 200;
const longestLine = 1000;
const longestReason = 10_000;
const maxTests = 200;
/** If more than this many cells did not pass, their details are collapsed by default. */
const maxExpanded = 5;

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
  const time =
    cell.started === null ? markup`` : markup` <small>${duration(cell.seconds)}${reuseMark(cell)}</small>`;
  const why =
    cell.reason === ""
      ? markup``
      : markup`\n<span class="short">${oneLine(joinRemedy(cell.reason), longestName)}</span>`;
  const [first] = cell.difference === undefined ? [] : tiedFindings(cell.difference);
  const differs =
    first === undefined
      ? ""
      : markup`\n<span class="short">${oneLine(capitalized(`${findingLabel(first)}: ${first.text}`), longestName)}</span>`;
  // Put the anchor inside the details element, so that the browser expands the element when the user follows a link
  // to it.
  return markup`<details class="cell v-${standingOf(cell)}"${open ? markup` open` : markup``}>
<summary><h3>${verdictWord(cell)} ${oneLine(cell.displayName, longestName)}${time}</h3>${why}${differs}</summary>
<div id="${anchor(cell)}" class="body">
<div class="pair">
<div>${failureDetails(cell)}</div>
<div>${logs(cell)}</div>
</div>
${exchange.difference}${exchange.diagrams}${more(cell, report)}<p class="back"><a href="#matrix">Back to the matrix</a></p>
</div>
</details>
`;
}

/** Renders the explanation of a cell's failure. */
function failureDetails(cell: CellResult): Markup {
  const text = readable(clip(cell.reason, longestReason), longestLine);
  const reason =
    cell.reason === ""
      ? markup``
      : markup`<h4>Reason</h4>\n<div class="reason">${block(text, "Reason")}</div>\n`;
  const warnings = cell.warnings.map(
    (warning) => markup`<p class="remark">${oneLine(joinRemedy(warning), longestLine)}</p>\n`,
  );
  return markup`${reason}${cause(cell)}${claimList(cell)}${tests(cell)}${warnings}${attempts(cell)}`;
}

/** Renders the likely cause of a failure. If the cause is unknown, renders links to the most useful files. */
function cause(cell: CellResult): Markup {
  if (cell.cause === null) return markup``;
  if (cell.cause.id !== unknownCause) {
    const label = causeLabel(cell);
    const text = label === "lead" ? `${cell.cause.text}\n  ${confirmLine(cell)}` : cell.cause.text;
    return markup`<p class="cause"><strong>${capitalized(label)}</strong> ${oneLine(joinRemedy(text), longestReason)}</p>\n`;
  }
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
  const bad = [...badCases(cell.tests), ...(cell.tests?.cases.filter(({ flaky }) => flaky) ?? [])];
  const more =
    bad.length > maxTests ? markup`<p class="remark">… and ${bad.length - maxTests} more</p>` : markup``;
  return markup`<p class="about">${line}</p>\n${bad.slice(0, maxTests).map(testCase)}${more}`;
}

function testCase({ suite, classname, name, outcome, flaky, message, detail }: TestCase): Markup {
  const place = classname === "" ? suite : classname;
  const text = detail === "" ? markup`` : block(readable(detail, longestLine), "What the test case says");
  return markup`<div class="case"><h4><span class="word">${flaky ? "flaky" : outcome}</span> ${oneLine(place, longestName)} <span aria-hidden="true">›</span> ${oneLine(name, longestName)}</h4>
<p class="message">${oneLine(message, longestLine)}</p>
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
  return markup`<h4>Attempts before the last one</h4>\n<ol class="attempts">${items}</ol>\n`;
}

/** Renders the last lines of the test's output, followed by each container's log in a collapsed section. */
function logs(cell: CellResult): Markup {
  const others = cell.logs
    .filter(({ tail }) => tail.length > 0)
    .map(
      ({ file, tail }, i) =>
        markup`<details class="log"${cell.testTail.length === 0 && i === 0 ? markup` open` : markup``}><summary>${oneLine(shortName(file, cell), longestName)}</summary>
${block(joined(tail), oneLine(file, longestName))}</details>
`,
    );
  return markup`${lastLines("Last lines of the test", cell.testTail)}${others.length === 0 ? markup`` : markup`<h4>Last lines of other logs</h4>\n${others}`}`;
}

/** Shortens `cell/cell-agent-1.log` to `agent-1.log`. */
function shortName(file: string, { name }: CellResult): string {
  const inFolder = file.slice(name.length + 1);
  return inFolder.startsWith(`${name}-`) ? inFolder.slice(name.length + 1) : inFolder;
}

function lastLines(title: string, lines: readonly string[]): Markup {
  return lines.length === 0
    ? markup``
    : markup`<h4>${title}</h4>\n<div class="tail">${block(joined(lines), title)}</div>`;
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
