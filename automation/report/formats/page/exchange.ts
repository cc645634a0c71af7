import { activityOf } from "../../../observation/exchange/difference/actions";
import { alignExchanges } from "./rows";
import { timedCases, type TimedCase } from "../../../observation/exchange/difference/cases";
import type { Exchange } from "../../../observation/exchange/message";
import { casesOf, findingLabel, testStart, tiedFindings } from "../../explanation";
import type { CellResult } from "../../run-report";
import { capitalized, oneLine } from "../../text";
import { differenceBox } from "./difference";
import { anchor } from "./matrix";
import { type Column, count, hasPackedSteps, type Room, type Sequence, sequence } from "./sequence";
import { type Mark, stepsOf } from "./steps";
import { markup, type Markup } from "../markup";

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
    if (own === undefined) return differenceBox(cell, () => undefined);
    const rows =
      other === undefined
        ? own.record.messages.map((failed) => ({ failed }))
        : alignExchanges(own.record, other.record);
    const sides = Object.fromEntries(columns.map(({ side, record }) => [side, record]));
    const tied = cell.difference === undefined ? [] : tiedFindings(cell.difference);
    const steps = stepsOf(rows, sides, tied, casesIn(cell, own.record));
    const body = sequence({ columns, steps, caption: (mark) => caption(cell, mark) }, room);
    const search = hasPackedSteps(body) ? searchBox : "";
    const diagram =
      rows.length === 0
        ? markup``
        : markup`<div class="exchange ${other === undefined ? "alone" : "paired"}">${search}
<div class="ends">${columns.map((column) => heading(column, other !== undefined))}</div>
<div class="steps">${body}</div></div>\n`;
    const empty = rows.length === 0 ? markup`<p class="about">No messages were recorded.</p>\n` : "";
    const marks = steps.flatMap(({ mark }) => (mark?.isReaction === false ? mark : []));
    const box = differenceBox(cell, (i) => {
      const mark = marks.find(({ finding }) => finding === i);
      return mark && caption(cell, mark).id;
    });
    return markup`${box}<h4>Exchange with Mesos${rows.length === 0 ? "" : markup` <small>each line opens to the full message</small>`}</h4>\n${columns.map(gapRemarks)}${empty}${diagram}`;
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

function casesIn(cell: CellResult, record: Exchange): TimedCase[] {
  const cases = casesOf(cell.tests, testStart(cell));
  return cases.length < 2 ? [] : timedCases(cases, activityOf(record));
}

function caption(cell: CellResult, { finding, isReaction }: Mark): ReturnType<Sequence["caption"]> {
  const label = findingLabel(cell.difference?.findings[finding] ?? { text: "" });
  return {
    id: `${isReaction ? "reaction" : "difference"}-${finding + 1}-${anchor(cell)}`,
    text: isReaction ? "The framework's reaction" : oneLine(capitalized(label), longestName),
    isMain: !isReaction,
  };
}
