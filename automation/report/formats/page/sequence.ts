import { gzipSync } from "node:zlib";
import type { Exchange, Message } from "../../../observation/exchange/message";
import { isPlaceholder } from "../../fault-moment";
import { oneLine } from "../../text";
import { messageContent } from "./content";
import { labeller, type Label } from "./label";
import {
  foldedAroundMarks,
  type FindingMark,
  type RowSide,
  sidesOf,
  type SequenceStep,
  type Stretch,
  stretchesOf,
} from "./steps";
import { markup, Markup } from "../../../../core/base/markup";

/** One cell's column of a sequence. */
export interface Column {
  readonly side: RowSide;
  readonly name: string;
  readonly record: Exchange;
}

export interface Sequence {
  readonly columns: readonly Column[];
  readonly steps: readonly SequenceStep[];
  /** The anchor and the caption of a marked step. */
  readonly caption: (mark: FindingMark) => {
    readonly id: string;
    readonly text: string;
    readonly isMain: boolean;
  };
}

/** How many more characters of messages the page can take. Rendering a sequence reduces both. */
export interface Room {
  /** Messages as plain HTML, which a browser parses on loading but can show without a script. */
  plain: number;
  /** All folded messages, before compression. */
  total: number;
}

const pageSize = 200;
const longestLabel = 120;
/** Has room for a task's whole id. */
const longestDetail = 300;
/** One sequence's share of `Room.total`. Two records of 10,000 messages each need about half of it. */
const sequenceRoom = 48_000_000;

/** Renders the steps as arrows between the test and Mesos. All but the interesting stretches are folded. */
export function sequence(given: Sequence, room: Room): Markup {
  const { steps } = given;
  const drawers = given.columns.map(drawerOf);
  const render = ({ from, to }: Stretch, limit: number): Markup | undefined => {
    let text = "";
    for (const step of steps.slice(from, to)) {
      text += line(step, drawers, given).text;
      if (text.length > limit) return undefined;
    }
    return new Markup(text);
  };
  const stretches = stretchesOf(steps)
    .flatMap((stretch) => {
      if (stretch.folded) return [stretch];
      const content = render(stretch, room.plain);
      if (content === undefined) return foldedAroundMarks(stretch, steps);
      room.plain -= content.text.length;
      return [stretch];
    })
    .map((stretch) => ({ ...stretch, pages: pagesOf(stretch) }));
  const fold = (range: Stretch, content: Markup, packed?: string): Markup =>
    markup`<details class="fold"${packed === undefined ? "" : markup` data-packed="${packed}"`}><summary>${overview(range, steps, drawers)}</summary>
<div>${content}</div></details>\n`;

  // If there is no room for everything, keep the ends of each stretch, which adjoin the start, a mark or the end.
  const byPriority = stretches
    .flatMap(({ pages }) => pages.map((page, i) => ({ page, rank: Math.min(i, pages.length - 1 - i) })))
    .sort((a, b) => a.rank - b.rank);
  const rendered = new Map<Stretch, Markup>();
  const floor = Math.max(0, room.total - sequenceRoom);
  for (const { page } of byPriority) {
    const content = render(page, room.total - floor);
    if (content === undefined) break;
    room.total -= content.text.length;
    const isPlain = steps.length <= pageSize && content.text.length <= room.plain;
    if (isPlain) room.plain -= content.text.length;
    rendered.set(page, isPlain ? fold(page, content) : fold(page, needsScript, pack(content)));
  }

  return markup`${stretches.map(({ pages, ...stretch }) => {
    if (!stretch.folded) return render(stretch, Infinity) ?? markup``;
    const omitted = pages.filter((page) => !rendered.has(page));
    const range = { from: omitted[0]?.from ?? 0, to: omitted.at(-1)?.to ?? 0 };
    const note = markup`<p class="gap omitted">Lines ${withCommas(range.from + 1)} to ${withCommas(range.to)} do not fit in this page; they are in exchange.jsonl.</p>\n`;
    const parts = markup`${pages.map((page) => rendered.get(page) ?? (page === omitted[0] ? note : markup``))}`;
    return pages.length === 1 || omitted.length === pages.length ? parts : fold(stretch, parts);
  })}`;
}

export function hasPackedSteps({ text }: Markup): boolean {
  return text.includes('<details class="fold" data-packed=');
}

export function withCommas(number: number): string {
  return String(number).replace(/\B(?=(?:\d{3})+$)/g, ",");
}

const needsScript = markup`<p class="gap">These lines need JavaScript; they are also in exchange.jsonl.</p>`;

/** The page's script unpacks this when the user opens the fold. */
function pack({ text }: Markup): string {
  return gzipSync(text).toString("base64");
}

function pagesOf({ from, to, folded }: Stretch): Stretch[] {
  return Array.from({ length: folded ? Math.ceil((to - from) / pageSize) : 0 }, (_, i) => ({
    from: from + i * pageSize,
    to: Math.min(to, from + (i + 1) * pageSize),
    folded,
  }));
}

interface Drawer extends Column {
  readonly label: (message: Message) => Label;
  readonly time: (message: Message) => string;
  readonly hasSeveralMasters: boolean;
}

function drawerOf(column: Column): Drawer {
  const { messages } = column.record;
  const start = Date.parse(messages[0]?.at ?? "");
  return {
    ...column,
    label: labeller(messages),
    time: ({ at }) => {
      const seconds = (Date.parse(at) - start) / 1000;
      return Number.isNaN(seconds) ? "" : `${seconds.toFixed(seconds < 100 ? 2 : seconds < 1000 ? 1 : 0)} s`;
    },
    hasSeveralMasters: messages.some(({ master }) => master !== "" && master !== messages[0]?.master),
  };
}

function line(step: SequenceStep, drawers: readonly Drawer[], { caption }: Sequence): Markup {
  const { gap, mark, testCase, fault } = step;
  if (fault !== undefined)
    return markup`<p class="fault"><b>${oneLine(fault.title, longestLabel)}</b> ${oneLine(fault.detail, 500)}</p>\n`;
  if (testCase !== undefined) {
    const failed = testCase.failure === undefined ? "" : markup` <span class="bad">failed</span>`;
    return markup`<p class="case">Test case <b>${oneLine(testCase.name, longestLabel)}</b> begins about here${failed}</p>\n`;
  }
  if (gap !== undefined) {
    const whose = drawers.find(({ side }) => side === gap.side)?.name ?? "";
    return markup`<p class="gap">Gap in the record of ${whose}: ${oneLine(gap.text, 500)}</p>\n`;
  }
  const contents = drawers.map(({ side }) => {
    const message = step[side];
    const accepted = step.accepted?.[side];
    if (message === undefined) return markup`<div></div>`;
    if (isPlaceholder(message))
      return markup`<div><p>This message never arrived, so its contents were not recorded.</p></div>`;
    const other = mark === undefined ? undefined : step[side === "failed" ? "passed" : "failed"];
    return markup`<div>${messageContent(message, other)}${accepted === undefined ? "" : messageContent(accepted)}</div>`;
  });
  const arrows = drawers.map((drawer) => arrow(step, drawer));
  if (mark === undefined)
    return markup`<details class="step"><summary>${arrows}</summary><div class="contents">${contents}</div></details>\n`;
  const { id, text, isMain } = caption(mark);
  return markup`<details class="step ${isMain ? "first" : "marked"}"><summary id="${id}"><span class="caption">${text}</span>${arrows}</summary><div class="contents">${contents}</div></details>\n`;
}

function arrow(step: SequenceStep, { side, name, label, time, hasSeveralMasters }: Drawer): Markup {
  const message = step[side];
  if (message === undefined) return markup`<span class="half"><time></time><span class="lane"></span></span>`;
  const { title, detail, tone } = label(message);
  const isSent = message.kind === "call" || message.kind === "request";
  const isLost = step.isLost === true && side === "failed";
  const verb = isSent ? "sent" : isLost ? "did not receive" : "received";
  const lost = isLost ? markup`<strong>lost</strong> ` : "";
  const notes = [
    ...(hasSeveralMasters || message.agent !== undefined
      ? [oneLine(message.agent ?? message.master, 40)]
      : []),
    ...(step.accepted?.[side] === undefined ? [] : ["202"]),
  ];
  const note = notes.length === 0 ? "" : markup` <small>${notes.join(" · ")}</small>`;
  return markup`<span class="half"><time>${time(message)}</time><span class="lane ${isSent ? "sent" : message.kind} ${isLost ? "lost" : tone}"><span class="spoken">${name} ${verb}</span><span class="label">${lost}<b>${oneLine(title, longestLabel)}</b> ${oneLine(detail, longestDetail)}</span>${note}</span></span>`;
}

/** Describes a folded stretch, so that failures and gaps in it can be found without opening it. */
function overview({ from, to }: Stretch, steps: readonly SequenceStep[], drawers: readonly Drawer[]): Markup {
  const troubles = new Map<string, number>();
  const times: string[] = [];
  const [first, other] = drawers;
  for (const step of steps.slice(from, to)) {
    if (step.gap !== undefined) troubles.set("gap", (troubles.get("gap") ?? 0) + 1);
    if (step.testCase?.failure !== undefined)
      troubles.set("failed case", (troubles.get("failed case") ?? 0) + 1);
    const message = sidesOf(step).find(([side]) => side === first?.side)?.[1];
    if (first === undefined || message === undefined) continue;
    times[Math.min(times.length, 1)] = first.time(message);
    const { title, tone } = first.label(message);
    if (tone === "bad") troubles.set(title, (troubles.get(title) ?? 0) + 1);
  }
  const bad = [...troubles].slice(0, 4).map(([title, n]) => `${withCommas(n)} × ${oneLine(title, 40)}`);
  const idle = steps.slice(from, to).every(({ isIdle }) => isIdle)
    ? ": only declined offers and heartbeats"
    : "";
  const when = times.length === 0 && other !== undefined ? `all in ${other.name}` : times.join(" to ");
  return markup`Lines ${withCommas(from + 1)} to ${withCommas(to)}${idle} <small>${when}</small> <span class="bad">${bad.join(", ")}</span>`;
}
