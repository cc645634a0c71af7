import { claimCounts, claimMark, drillSummary, failedClaims, outcomeWord } from "../../claims";
import type { CellResult, Claim, DrillResult, Lane } from "../../run-report";
import { marks, needsReason, standingOf } from "../../summary";
import { duration, oneLine, readable } from "../../text";
import { clip } from "../../../../core/base/text";
import { anchor } from "./matrix";
import { place, type TimeRange, timeScale } from "./scale";
import { markup, type Markup } from "../../../../core/base/markup";

const longestName = 120;
/** Has room for a task's whole id and its agent. */
const longestLane = 300;
const longestMessage = 5000;
/** If a run has more than this many drills, the charts of successful drills are collapsed by default. */
const maxExpanded = 7;
/** How much time the chart shows before the fault, as a fraction of the time that it shows after the fault. */
const leadIn = 0.12;

/** Renders a drill's claims. If the cell failed, only the failed claims are open. */
export function claimList(cell: CellResult): Markup {
  const { drill } = cell;
  if (drill === undefined) return markup``;
  const failed = failedClaims(drill);
  return markup`${failed.length === 0 ? "" : claimItems(failed)}<details class="log"${failed.length === 0 && cell.verdict !== "failed" ? markup` open` : ""}><summary>${oneLine(drillSummary(drill), longestName)}: ${claimCounts(drill)}</summary>
${claimItems(drill.claims.filter((claim) => !failed.includes(claim)))}<p class="message"><a href="#drill-${anchor(cell)}">Timeline of the drill</a></p></details>
`;
}

function claimItems(claims: readonly Claim[]): Markup {
  const items = claims.map(
    (claim) =>
      markup`<li class="v-${claim.unverified ? "unverified" : claim.outcome}"><span class="word"><span aria-hidden="true">${claimMark(claim)}</span> ${outcomeWord(claim)}</span><span>${oneLine(claim.title, longestName)}<span class="seen">${readable(clip(claim.message, longestMessage), longestMessage)}</span></span></li>\n`,
  );
  return markup`<ul class="claims">${items}</ul>\n`;
}

/**
 * Renders a chart for each drill. Each chart has its own time scale, because a fault would be too brief to see on
 * the time scale of the whole run.
 */
export function drillCharts(cells: readonly CellResult[]): Markup[] {
  const drilled = cells.flatMap((cell) => (cell.drill === undefined ? [] : [{ cell, drill: cell.drill }]));
  return drilled.map(({ cell, drill }) => {
    const open = needsReason(cell) || drilled.length <= maxExpanded;
    return markup`<details class="drill"${open ? markup` open` : markup``}>
<summary><h3><span class="v-${standingOf(cell)} word" aria-hidden="true">${marks[standingOf(cell)]}</span> ${oneLine(cell.displayName, longestName)} <small>${claimCounts(drill)}</small></h3></summary>
<div id="drill-${anchor(cell)}" class="body">${chart(drill)}</div></details>
`;
  });
}

function chart(drill: DrillResult): Markup {
  const fault = Date.parse(drill.started);
  const watched = Math.max(1, Date.parse(drill.ended) - fault);
  const span = { start: fault - watched * leadIn, length: watched * (1 + leadIn) };
  const { row, lines } = timeScale(span, watched * leadIn);
  const bar = (name: string, blocks: readonly Markup[], spoken: string): Markup =>
    markup`<li><span>${oneLine(name, longestLane)}</span><svg class="bar" aria-hidden="true" focusable="false">${lines}${blocks}</svg><span class="spoken">${spoken}</span></li>\n`;
  const lanes = drill.lanes.map((lane) => {
    const changes = lane.changes.map(({ at, state }) => ({ at: Date.parse(at), state: oneLine(state, 40) }));
    const when = (at: number): string =>
      at < fault ? "before the fault" : `at ${duration((at - fault) / 1000)}`;
    const blocks = changes.map(({ at, state }, i) => {
      // Draw the first state from the start of the chart, because it was already in effect when recording began.
      const from = i === 0 && at < fault ? span.start : at;
      const text = { label: label(state), title: `${state} ${when(at)}` };
      return block(from, changes[i + 1]?.at ?? span.start + span.length, tone(lane, state), text, span);
    });
    return bar(lane.name, blocks, changes.map(({ at, state }) => `${state} ${when(at)}`).join(", "));
  });
  const summary = oneLine(drillSummary(drill), longestName);
  const text = { label: duration(drill.seconds), title: summary };
  const name = [drill.name, ...(drill.targets.length === 0 ? [] : [drill.targets.join(", ")])].join(": ");
  const omitted =
    drill.omittedLanes === 0
      ? markup``
      : markup`<p class="about">${drill.omittedLanes} more frameworks and tasks are not shown.</p>`;
  return markup`<ol class="timeline">${row}
${bar(name, [block(fault, fault + drill.seconds * 1000, "fault", text, span)], summary)}${lanes}</ol>${omitted}`;
}

/**
 * Renders one block of a chart. A nested svg element clips the label to the block. The label is omitted if
 * too little of it would be visible.
 */
function block(
  from: number,
  to: number,
  shade: string,
  { label: text, title }: { readonly label: string; readonly title: string },
  span: TimeRange,
): Markup {
  const x = place(from - span.start, span);
  const width = Math.max(0.3, Number(place(to - span.start, span)) - Number(x));
  return markup`<svg class="s-${shade}" x="${x}%" width="${width.toFixed(2)}%"><title>${title}</title><rect width="100%" height="100%"/><text x="5" y="72%">${width > text.length * 0.9 ? text : ""}</text></svg>`;
}

function label(state: string): string {
  return state === "none" ? "no leader" : state.replace(/^TASK_/, "").toLowerCase();
}

function tone({ kind }: Lane, state: string): "up" | "away" | "lost" | "idle" {
  if (/^(?:none|disconnected|inactive|TASK_UNREACHABLE)$/.test(state)) return "away";
  if (kind === "leader" || state === "subscribed" || state === "TASK_RUNNING") return "up";
  return /^TASK_(?:LOST|FAILED|ERROR|DROPPED|GONE)/.test(state) ? "lost" : "idle";
}
