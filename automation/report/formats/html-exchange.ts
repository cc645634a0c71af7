import { alignExchanges } from "../../exchange/difference/align";
import type { Exchange } from "../../exchange/message";
import type { CellDifference, CellResult } from "../run-report";
import { differenceLines } from "../summary";
import { oneLine } from "../text";
import { anchor } from "./html-matrix";
import { type Column, count, hasPackedSteps, type Room, type Sequence, sequence } from "./html-sequence";
import { type Mark, type Step, stepsOf } from "./html-steps";
import { markup, type Markup } from "./markup";

/** Returns the record of the cell with this name, if it has one. */
export type Records = (cell: string) => Exchange | undefined;

const longestName = 60;
const longestLine = 1000;
const maxGaps = 5;

/**
 * Returns a function that renders a cell's difference and exchange. The cells share the page's room, so call it for
 * the most important ones first.
 */
export function exchangeSections(records: Records): (cell: CellResult) => Markup {
  const room: Room = { plain: 3_000_000, total: 160_000_000 };
  return (cell) => {
    const columns = columnsOf(cell, records);
    const [own, other] = columns;
    if (own === undefined) return difference(cell, []);
    const rows =
      other === undefined
        ? own.record.messages.map((failed) => ({ failed }))
        : alignExchanges(own.record, other.record);
    const sides = Object.fromEntries(columns.map(({ side, record }) => [side, record]));
    const steps = stepsOf(rows, sides, cell.difference?.findings ?? []);
    const body = sequence({ columns, steps, caption: (mark) => caption(cell, mark) }, room);
    const search = hasPackedSteps(body) ? searchBox : "";
    const diagram =
      rows.length === 0
        ? markup``
        : markup`<div class="exchange ${other === undefined ? "alone" : "paired"}">${search}
<div class="ends">${columns.map((column) => heading(column, other !== undefined))}</div>
<div class="steps">${body}</div></div>\n`;
    const empty = rows.length === 0 ? markup`<p class="about">No messages were recorded.</p>\n` : "";
    return markup`${difference(cell, steps)}<h4>Exchange with the masters${rows.length === 0 ? "" : markup` <small>each line opens to the full message</small>`}</h4>\n${columns.map(gapRemarks)}${empty}${diagram}`;
  };
}

const searchBox = markup`<p class="search" hidden><label>Find in all messages <input type="search" placeholder="a task, a state, any text"></label> <output></output></p>`;

function columnsOf({ name, displayName, difference: compared }: CellResult, records: Records): Column[] {
  const own = records(name);
  if (own === undefined) return [];
  const first: Column = { side: "failed", name: oneLine(displayName, longestName), record: own };
  const other = compared === undefined ? undefined : records(compared.against.name);
  if (compared === undefined || other === undefined) return [first];
  return [first, { side: "passed", name: oneLine(compared.against.displayName, longestName), record: other }];
}

function heading({ side, name, record }: Column, isPaired: boolean): Markup {
  const verdict = isPaired ? markup`<span class="v-${side} word">${side}</span> ` : "";
  const { length } = record.messages;
  return markup`<span class="half"><span></span><span class="end"><small>test</small><span>${verdict}<b>${name}</b> <small>${count(length)} ${length === 1 ? "message" : "messages"}</small></span><small>Mesos</small></span></span>`;
}

function gapRemarks({ name, record }: Column): Markup {
  const texts = [...new Set(record.gaps.map(({ text }) => oneLine(text, longestLine)))];
  if (texts.length === 0) return markup``;
  const more = texts.length > maxGaps ? `; and ${texts.length - maxGaps} more` : "";
  return markup`<p class="remark incomplete">The record of ${name} is incomplete: ${texts.slice(0, maxGaps).join("; ")}${more}</p>\n`;
}

/** Renders the result of the comparison, with a link to each finding's step. */
function difference(cell: CellResult, steps: readonly Step[]): Markup {
  if (cell.difference === undefined) return markup``;
  const { outcome, findings, notes } = cell.difference;
  const title = oneLine((differenceLines(cell)[0] ?? "").replace(/:$/, ""), longestLine);
  const marks = steps.flatMap(({ mark }) => mark ?? []);
  const items = findings.map((finding, i) => {
    const mark = marks.find((one) => one.finding === i && !one.isReaction);
    const link =
      mark === undefined ? "" : markup` <a href="#${caption(cell, mark).id}">Go to the message</a>`;
    const also = outcome === "found" && i > 0;
    return markup`<p${also ? markup` class="also"` : ""}>${also ? "Also: " : ""}${oneLine(finding.text, longestLine)}${knownChange(finding)}${link}</p>\n`;
  });
  const rest = notes.map((note) => markup`<p class="also">${oneLine(note, longestLine)}</p>\n`);
  return markup`<div class="difference ${outcome}"><h4>${title}</h4>\n${items}${rest}</div>\n`;
}

/** Renders the change between two releases that accounts for a finding. */
export function knownChange({ change }: CellDifference["findings"][number]): Markup {
  if (change === undefined) return markup``;
  const text = `Since ${change.since}: ${change.fact} (${change.source})`;
  return markup`<span class="seen">${oneLine(text, longestLine)}</span>`;
}

function caption(cell: CellResult, { finding, isReaction }: Mark): ReturnType<Sequence["caption"]> {
  const isFirst = finding === 0 && cell.difference?.outcome === "found";
  return {
    id: `${isReaction ? "reaction" : "difference"}-${finding + 1}-${anchor(cell)}`,
    text: isReaction ? "The framework's reaction" : isFirst ? "First difference" : "Difference",
    isMain: isFirst && !isReaction,
  };
}
