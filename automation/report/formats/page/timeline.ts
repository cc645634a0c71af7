import { drillCharts } from "./drill";
import { anchor } from "./matrix";
import { place, type TimeRange, timeScale } from "./scale";
import { markup, type Markup } from "../../../../core/base/markup";
import type { CellResult, PhaseSpan, RunReport } from "../../run-report";
import { drillSummary } from "../../claims";
import { marks, standingOf } from "../../summary";
import { duration, oneLine } from "../../text";

const longestName = 120;

const phaseNames: Readonly<Record<PhaseSpan["phase"], string>> = {
  images: "prepare images",
  create: "create containers",
  ready: "wait until ready",
  turn: "wait for its turn",
  test: "test",
  destroy: "remove",
};

/** Renders a timeline of each cell's phases as a bar, with a text equivalent for screen readers. */
export function timeline(report: RunReport): Markup {
  const start = Date.parse(report.started);
  const run = { start, length: Math.max(1, Date.parse(report.ended) - start) };
  const { row: scale, lines } = timeScale(run);
  const drilled = report.cells.some(({ drill }) => drill !== undefined);
  const legend = Object.entries({ ...phaseNames, ...(drilled ? { fault: "fault" } : {}) });
  return markup`<section aria-labelledby="timeline"><h2 id="timeline">Timeline</h2>
<ul class="legend">${legend.map(([phase, text]) => markup`<li><span class="swatch p-${phase}" aria-hidden="true"></span>${text}</li>`)}</ul>
<ol class="timeline">
${scale}
${prepared(report, run, lines)}${baselines(report, run, lines)}${report.cells.map((cell) => row(cell, run, lines))}</ol>${drillCharts(report.cells)}</section>`;
}

function row(cell: CellResult, run: TimeRange, lines: readonly Markup[]): Markup {
  const time = cell.started === null ? "not started" : duration(cell.seconds);
  return markup`<li><a href="#${anchor(cell)}"><span class="v-${standingOf(cell)}" aria-hidden="true">${marks[standingOf(cell)]}</span> ${oneLine(cell.displayName, longestName)}</a>${bar(cell.phases, run, lines, fault(cell, run))}<span class="time">${time}</span><span class="spoken">${words(cell, run.start)}</span></li>
`;
}

/** Renders the timeline row for image preparation, which begins before the first cell. */
function prepared({ images }: RunReport, run: TimeRange, lines: readonly Markup[]): Markup {
  if (images === null) return markup``;
  const span = { phase: "images" as const, ...images };
  return markup`<li><span>images of all cells</span>${bar([span], run, lines)}<span class="time">${duration(images.seconds)}</span></li>
`;
}

/** Renders one row for all baselines, which run before the cells. */
function baselines({ cells }: RunReport, run: TimeRange, lines: readonly Markup[]): Markup {
  const byFolder = new Map(cells.map(({ drill }) => [drill?.baseline?.folder, drill?.baseline]));
  const spans = [...byFolder.values()].flatMap((one) => (one ? { phase: "test" as const, ...one } : []));
  if (spans.length === 0) return markup``;
  const from = Math.min(...spans.map(({ started }) => Date.parse(started)));
  const to = Math.max(...spans.map(({ started, seconds }) => Date.parse(started) + seconds * 1000));
  return markup`<li><span>baseline</span>${bar(spans, run, lines)}<span class="time">${duration((to - from) / 1000)}</span></li>\n`;
}

/** A cell's phases on one line: `create 4.0 s, ready 7.0 s`. */
export function phaseSummary({ phases }: CellResult): string {
  return phases.map(({ phase, seconds }) => `${phase} ${duration(seconds)}`).join(", ");
}

function words(cell: CellResult, from: number): string {
  if (cell.started === null) return "";
  const at = duration(Math.max(0, Date.parse(cell.started) - from) / 1000);
  return `from ${at}${cell.phases.length === 0 ? "" : `, ${phaseSummary(cell)}`}`;
}

function bar(
  phases: readonly PhaseSpan[],
  run: TimeRange,
  lines: readonly Markup[],
  over = markup``,
): Markup {
  return markup`<svg class="bar" aria-hidden="true" focusable="false">${lines}${phases.map((span) => segment(span, run))}${over}</svg>`;
}

function segment(span: PhaseSpan, run: TimeRange): Markup {
  return markup`<rect class="p-${span.phase}" ${extent(span, run)} height="100%"><title>${phaseNames[span.phase]}: ${duration(span.seconds)}</title></rect>`;
}

/** Renders a drill's fault as a strip along the top of its cell's bar. */
function fault({ drill }: CellResult, run: TimeRange): Markup {
  return drill === undefined
    ? markup``
    : markup`<rect class="p-fault" ${extent(drill, run)} height="45%"><title>${oneLine(drillSummary(drill), longestName)}</title></rect>`;
}

function extent({ started, seconds }: Pick<PhaseSpan, "started" | "seconds">, run: TimeRange): Markup {
  const x = place(Date.parse(started) - run.start, run);
  // Use a minimum width, so that even a very short phase is visible.
  const width = Math.max(0.2, Math.min(100 - Number(x), (seconds * 100_000) / run.length));
  return markup`x="${x}%" width="${width.toFixed(2)}%"`;
}
