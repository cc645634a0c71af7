import { joinRemedy } from "../../../core/base/text";
import { createHash } from "node:crypto";
import type { Records } from "../../observation/exchange/message";
import { answers, cellSections } from "./page/cell";
import { pageScript } from "./page/script";
import { hasPackedSteps } from "./page/sequence";
import { matrixOverview } from "./page/matrix";
import { changesSection, testedSection } from "./page/tested";
import { timeline } from "./page/timeline";
import { markup, type Markup } from "../../../core/base/markup";
import { marks, headline, overall, remarks, verdictCounts } from "../summary";
import type { RunReport } from "../run-report";
import { stylesheet } from "./page/stylesheet";
import { duration, oneLine } from "../text";

const longestText = 500;

/**
 * Renders the report as a self-contained HTML file. Its Content Security Policy forbids network access, and all
 * scripts except the one that unpacks long exchanges. Links point to files in the run's folder.
 */
export function htmlReport(report: RunReport, records: Records = () => undefined): string {
  const [tone, mark] = overall(report);
  const title = `${report.matrix}: ${headline(report)}`;
  const took = (Date.parse(report.ended) - Date.parse(report.started)) / 1000;
  const simulated = report.cells.some((cell) => cell.simulated);
  const { why, passed } = cellSections(report, records);
  const isPacked = [why, passed].some(hasPackedSteps);
  const scripts = isPacked ? ` script-src ${hashOf(pageScript)};` : "";
  const policy = `default-src 'none'; style-src ${hashOf(stylesheet)};${scripts} base-uri 'none'; form-action 'none'`;
  return markup`<!doctype html>
<html lang="en">
<head>
<meta charset="utf-8">
<meta http-equiv="Content-Security-Policy" content="${policy}">
<meta name="viewport" content="width=device-width, initial-scale=1">
<meta name="color-scheme" content="light dark">
<title>${oneLine(title, longestText)}</title>
<style>${stylesheet}</style>
</head>
<body>
<a class="skip" href="#main">Skip to the matrix</a>
<header>
<h1>${oneLine(report.matrix, longestText)}</h1>
<p class="verdict ${tone}"><span aria-hidden="true">${mark}</span> ${headline(report)}</p>
${shares(report)}
<ul class="counts">${verdictCounts(report.cells).map(
    ({ verdict, count }) =>
      markup`<li class="v-${verdict}"><span aria-hidden="true">${marks[verdict]}</span> ${count} ${verdict}</li>`,
  )}</ul>
${answers(report)}<p class="about">Run ${oneLine(report.run, longestText)}, <time datetime="${report.started}">${readableTime(report.started)}</time>, ${duration(Math.max(0, took))}, exit code ${report.exitCode}</p>
${remarks(report).map((remark, i) => markup`<p class="${simulated && i === 0 ? "remark simulated" : "remark"}">${oneLine(joinRemedy(remark.trim()), longestText)}</p>\n`)}</header>
<main id="main">
${matrixOverview(report.cells)}
${why}
${changesSection(report.cells)}${testedSection(report.cells)}${timeline(report)}
${passed}
</main>
<footer><p>Written by mesos-matrix; the data is in <a href="report.json">report.json</a>.</p></footer>${isPacked ? markup`\n<script>${pageScript}</script>` : ""}
</body>
</html>
`.text;
}

/** A bar that shows each verdict's share of the run. */
function shares({ cells }: RunReport): Markup {
  let from = 0;
  const parts = verdictCounts(cells).map(({ verdict, count }) => {
    const part = markup`<rect class="v-${verdict}" x="${((from * 100) / cells.length).toFixed(2)}%" width="${((count * 100) / cells.length).toFixed(2)}%" height="100%"/>`;
    from += count;
    return part;
  });
  return markup`<svg class="shares" aria-hidden="true" focusable="false">${parts}</svg>`;
}

function hashOf({ text }: Markup): string {
  return `'sha256-${createHash("sha256").update(text).digest("base64")}'`;
}

function readableTime(iso: string): string {
  return `${iso.slice(0, 10)} ${iso.slice(11, 19)} UTC`;
}
