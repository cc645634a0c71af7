import { posix } from "node:path";
import { sortIntoActions } from "../../../observation/difference/actions";
import { timedCases, type TimedCase } from "../../../observation/difference/cases";
import type { Exchange, Records } from "../../../observation/exchange/message";
import { casesOf, findingLabel, testStart, tiedFindings } from "../../explanation";
import { placeFault } from "../../fault-moment";
import type { CellResult, DrillResult } from "../../run-report";
import { needsReason, standingOf } from "../../summary";
import { oneLine } from "../../text";
import { capitalized, plural } from "../../../../core/base/text";
import { differenceBox } from "./difference";
import { address, anchor } from "./matrix";
import { type Column, withCommas, hasPackedSteps, type Room, type Sequence, sequence } from "./sequence";
import { type FaultLine, type FindingMark, sequenceSteps } from "./steps";
import { markup, type Markup } from "../../../../core/base/markup";
import { alignExchanges } from "../../../observation/difference/rows";

const longestName = 60;
const longestLine = 1000;
const maxGaps = 5;

/** What a cell's record shows, and the record itself. */
export interface ExchangeParts {
  readonly difference: Markup;
  readonly diagrams: Markup;
}

/**
 * Returns a function that renders a cell's difference and exchange. The cells share the page's room, so call it for
 * the most important ones first.
 */
export function exchangeSections(records: Records): (cell: CellResult) => ExchangeParts {
  const room: Room = { plain: 3_000_000, total: 160_000_000 };
  const column = (side: Column["side"], folder: string, name: string): Column | undefined => {
    const record = records(folder);
    return record && { side, name: oneLine(name, longestName), record };
  };
  return (cell) => {
    const { drill, difference } = cell;
    const own = column("failed", cell.name, cell.displayName);
    if (own === undefined) return { difference: differenceBox(cell, () => undefined), diagrams: markup`` };
    const folder = needsReason(cell) ? drill?.baseline?.folder : undefined;
    const baseline = folder === undefined ? undefined : column("passed", folder, "baseline");
    const passing = difference && column("passed", difference.against.name, difference.against.displayName);
    const tied = difference === undefined ? [] : tiedFindings(difference);
    const fault = drill && faultOf(cell, drill, own.record);
    // A finding refers to the passing cell's messages, so it cannot be shown beside the baseline.
    const sequences =
      baseline === undefined
        ? [sequenceOf(cell, own, passing, tied, fault)]
        : [
            sequenceOf(cell, own, baseline, [], fault),
            ...(tied.length === 0 ? [] : [sequenceOf(cell, own, passing, tied)]),
          ];
    const marks = sequences.flatMap(({ steps }) =>
      steps.flatMap(({ mark }) => (mark?.isReaction === false ? mark : [])),
    );
    const link =
      folder === undefined || baseline === undefined
        ? ""
        : markup`<p class="about">The baseline is the same test without the fault: <a href="${address(posix.dirname(folder))}/report.html">its report</a></p>\n`;
    return {
      difference: differenceBox(cell, (i) => {
        const mark = marks.find(({ finding }) => finding === i);
        return mark && caption(cell, mark).id;
      }),
      diagrams: markup`${sequences.map((one) => diagram(cell, one, room))}${link}`,
    };
  };
}

function sequenceOf(
  cell: CellResult,
  own: Column,
  other: Column | undefined,
  findings: ReturnType<typeof tiedFindings>,
  fault?: FaultLine,
): Sequence {
  const failed = { ...own.record, messages: fault?.messages ?? own.record.messages };
  const rows =
    other === undefined
      ? failed.messages.map((message) => ({ failed: message }))
      : alignExchanges(failed, other.record);
  const sides = { failed, ...(other && { passed: other.record }) };
  return {
    columns: other === undefined ? [own] : [own, other],
    steps: rows.length === 0 ? [] : sequenceSteps(rows, sides, findings, casesIn(cell, own.record), fault),
    caption: (mark) => caption(cell, mark),
  };
}

function faultOf(cell: CellResult, drill: DrillResult, { messages }: Exchange): FaultLine {
  const { name, moment, started } = drill;
  const done = cell.events.find(({ source, at }) => source === "drill" && at >= started);
  return {
    ...placeFault(drill, messages),
    title: `Fault: ${name} ${moment?.name ?? ""}`,
    detail: done?.text ?? "",
  };
}

function diagram(cell: CellResult, given: Sequence, room: Room): Markup {
  const { columns, steps } = given;
  const gaps = columns.map(gapRemarks);
  if (steps.length === 0)
    return markup`<h4>Exchange with Mesos</h4>\n${gaps}<p class="about">No messages were recorded.</p>\n`;
  const body = sequence(given, room);
  const isPaired = columns.length > 1;
  return markup`<h4>Exchange with Mesos <small>each line opens to the full message</small></h4>
${gaps}<div class="exchange ${isPaired ? "paired" : "alone"}">${hasPackedSteps(body) ? searchBox : ""}
<div class="ends">${columns.map((column) => heading(cell, column, isPaired))}</div>
<div class="steps">${body}</div></div>\n`;
}

const searchBox = markup`<p class="search" hidden><label>Find in all messages <input type="search" placeholder="a task, a state, any text"></label> <output></output></p>`;

function heading(cell: CellResult, { side, name, record }: Column, isPaired: boolean): Markup {
  const word = side === "failed" ? standingOf(cell) : side;
  const verdict = isPaired ? markup`<span class="v-${word} word">${word}</span> ` : "";
  const { length } = record.messages;
  return markup`<span class="half"><span></span><span class="end"><small>test</small><span>${verdict}<b>${name}</b> <small>${withCommas(length)} ${plural(length, "message")}</small></span><small>Mesos</small></span></span>`;
}

function gapRemarks({ name, record }: Column): Markup {
  const texts = [...new Set(record.gaps.map(({ text }) => oneLine(text, longestLine)))];
  if (texts.length === 0) return markup``;
  const more = texts.length > maxGaps ? `; and ${texts.length - maxGaps} more` : "";
  return markup`<p class="remark incomplete">The record of ${name} is incomplete: ${texts.slice(0, maxGaps).join("; ")}${more}</p>\n`;
}

function casesIn(cell: CellResult, record: Exchange): TimedCase[] {
  const cases = casesOf(cell.tests, testStart(cell));
  return cases.length < 2 ? [] : timedCases(cases, sortIntoActions(record));
}

function caption(cell: CellResult, { finding, isReaction }: FindingMark): ReturnType<Sequence["caption"]> {
  const label = findingLabel(cell.difference?.findings[finding] ?? { text: "" });
  return {
    id: `${isReaction ? "reaction" : "difference"}-${finding + 1}-${anchor(cell)}`,
    text: isReaction ? "The framework's reaction" : oneLine(capitalized(label), longestName),
    isMain: !isReaction,
  };
}
