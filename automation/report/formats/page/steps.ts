import type { PlacedFault } from "../../fault-moment";
import type { TimedCase } from "../../../observation/difference/cases";
import type { RecordComparison } from "../../../observation/difference/result";
import type { AlignedRow } from "../../../observation/difference/rows";
import { type Exchange, type Gap, listAt, type Message, textAt } from "../../../observation/exchange/message";

export type RowSide = keyof AlignedRow;

/** One line of the sequence: a message of one cell or both, a gap in a record, the start of a test case, or a fault. */
export interface SequenceStep extends AlignedRow {
  /** The empty `202 Accepted` responses to these calls, which get no line of their own. */
  readonly accepted?: AlignedRow;
  readonly gap?: { readonly side: RowSide; readonly text: string };
  readonly testCase?: TimedCase;
  readonly mark?: FindingMark;
  readonly fault?: FaultLine;
  /** Set if the cell's own message never arrived. */
  readonly isLost?: true;
  readonly isIdle?: true;
}

/** A drill's fault, with the text of its line. */
export interface FaultLine extends PlacedFault {
  readonly title: string;
  readonly detail: string;
}

/** Ties a step to the finding with this index. */
export interface FindingMark {
  readonly finding: number;
  readonly isReaction: boolean;
}

/** A range of steps, from inclusive and to exclusive. */
export interface Stretch {
  readonly from: number;
  readonly to: number;
  readonly folded: boolean;
}

/** A sequence of at most this many steps is shown in full. */
const short = 30;
const stepsBefore = 6;
const stepsAfter = 5;
/** A framework subscribes again and reconciles before it makes its mistake. */
const stepsAfterFault = 40;
/** Folding fewer steps would save no room. */
const shortestFold = 3;

/** Turns aligned records into the lines of a sequence. */
export function sequenceSteps(
  rows: readonly AlignedRow[],
  records: Partial<Record<RowSide, Exchange>>,
  findings: RecordComparison["findings"],
  cases: readonly TimedCase[] = [],
  fault?: FaultLine,
): SequenceStep[] {
  const idle = new Set(Object.values(records).flatMap(({ messages }) => idleMessages(messages, fault?.lost)));
  if (fault?.held !== undefined) idle.delete(fault.held);
  const toBegin = cases.toReversed();
  const marks = marksOf(findings);
  const steps: SequenceStep[] = [];
  const places = {
    failed: new Map<number | undefined, number>(),
    passed: new Map<number | undefined, number>(),
  };
  const gaps = {
    failed: (records.failed?.gaps ?? []).toReversed(),
    passed: (records.passed?.gaps ?? []).toReversed(),
  };
  const addGaps = (side: RowSide, before: number): void => {
    for (
      let gap: Gap | undefined;
      (gap = gaps[side].at(-1)) !== undefined && gap.after < before;
      gaps[side].pop()
    )
      steps.push({ gap: { side, text: gap.text } });
  };
  for (const row of rows) {
    const present = sidesOf(row);
    for (const [side, { id }] of present) addGaps(side, id);
    // If several cases began since the last message, only the last of them has messages to show.
    let testCase: TimedCase | undefined;
    while (row.failed !== undefined && (toBegin.at(-1)?.from ?? Infinity) <= Date.parse(row.failed.at))
      testCase = toBegin.pop();
    if (testCase !== undefined) steps.push({ testCase });
    if (row.failed !== undefined && row.failed === fault?.next) steps.push({ fault });
    const isLost = row.failed !== undefined && fault?.lost.has(row.failed) === true;
    const mark = present.map(([side, { id }]) => marks.get(`${side} ${id}`)).find((one) => one !== undefined);
    const calls = present.map(([side, message]) =>
      isAccepted(message) ? places[side].get(message.inReplyTo) : undefined,
    );
    const [place = -1] = calls;
    const call = steps[place];
    if (call !== undefined && mark === undefined && !isLost && calls.every((one) => one === place)) {
      steps[place] = { ...call, accepted: { ...call.accepted, ...row } };
      continue;
    }
    const counterpart = mark?.isReaction === false ? findings[mark.finding]?.counterpart : undefined;
    const instead =
      row.passed === undefined && isLoneCounterpart(steps.at(-1), counterpart) ? steps.pop() : undefined;
    for (const [side, { id }] of present) places[side].set(id, steps.length);
    const isIdle = present.every(([, message]) => idle.has(message));
    steps.push(
      mark === undefined
        ? { ...row, ...(isLost && { isLost }), ...(isIdle && { isIdle }) }
        : { ...instead, ...row, mark },
    );
  }
  if (fault !== undefined && fault.next === undefined)
    steps.splice(steps.findLastIndex(({ failed }) => failed !== undefined) + 1, 0, { fault });
  for (const side of ["failed", "passed"] as const) addGaps(side, Infinity);
  return steps;
}

/**
 * Decides which steps are visible at first: those around the marks and the fault or, if there are none, the last ones.
 * Idle steps are folded, and do not count.
 */
export function stretchesOf(steps: readonly SequenceStep[]): Stretch[] {
  const busy = steps.filter((step) => step.isIdle !== true || isMarked(step));
  const around = busy.flatMap((step, i) =>
    isMarked(step)
      ? busy.slice(windowStart(busy, i), i + 1 + (step.fault ? stepsAfterFault : stepsAfter))
      : [],
  );
  const isShort = busy.length <= short && !busy.some(({ fault }) => fault);
  const visible = new Set(isShort || around.length === 0 ? busy.slice(-short) : around);
  return foldedExcept((step) => visible.has(step), 0, steps).map(({ from, to, folded }) => ({
    from,
    to,
    folded: folded && to - from >= shortestFold,
  }));
}

function isMarked({ mark, fault }: SequenceStep): boolean {
  return mark !== undefined || fault !== undefined;
}

/** Includes the start of the mark's test case, if that is close. */
function windowStart(steps: readonly SequenceStep[], mark: number): number {
  const earliest = Math.max(0, mark - 2 * stepsBefore);
  const caseStart = steps.slice(earliest, mark).findLastIndex(({ testCase }) => testCase !== undefined);
  return Math.max(0, Math.min(mark - stepsBefore, caseStart < 0 ? mark : earliest + caseStart));
}

/** Folds all of a stretch except its marked steps. */
export function foldedAroundMarks({ from, to }: Stretch, steps: readonly SequenceStep[]): Stretch[] {
  return foldedExcept(isMarked, from, steps.slice(from, to));
}

/** @param first the index of the first of these steps in their sequence */
function foldedExcept(
  isVisible: (step: SequenceStep) => boolean,
  first: number,
  steps: readonly SequenceStep[],
): Stretch[] {
  const stretches: Stretch[] = [];
  for (const [offset, step] of steps.entries()) {
    const i = first + offset;
    const folded = !isVisible(step);
    const start = stretches.at(-1)?.folded === folded ? stretches.pop()?.from : undefined;
    stretches.push({ from: start ?? i, to: i + 1, folded });
  }
  return stretches;
}

export function sidesOf({ failed, passed }: AlignedRow): (readonly [RowSide, Message])[] {
  return [...(failed ? [["failed", failed] as const] : []), ...(passed ? [["passed", passed] as const] : [])];
}

/** Maps `side id` to a mark. If a message is part of several findings, the most relevant one marks it. */
function marksOf(findings: RecordComparison["findings"]): Map<string, FindingMark> {
  const marks = new Map<string, FindingMark>();
  for (const [finding, { message, counterpart, reaction }] of [...findings.entries()].reverse()) {
    if (reaction !== undefined) marks.set(`failed ${reaction}`, { finding, isReaction: true });
    if (message !== undefined) marks.set(`failed ${message}`, { finding, isReaction: false });
    else if (counterpart !== undefined) marks.set(`passed ${counterpart}`, { finding, isReaction: false });
  }
  return marks;
}

/** Whether a step has only the message with this id, which the passing cell received in place of another. */
function isLoneCounterpart(step: SequenceStep | undefined, id: number | undefined): boolean {
  return id !== undefined && step?.passed?.id === id && step.failed === undefined && step.mark === undefined;
}

function isAccepted({ kind, status, body }: Message): boolean {
  return kind === "response" && status === 202 && (body ?? "") === "";
}

/**
 * Finds the messages of a framework that has nothing to do: heartbeats, and offers that it declined. An offer that
 * was never answered is not idle, because holding it may be the bug.
 */
function idleMessages(messages: readonly Message[], lost?: ReadonlySet<Message>): Message[] {
  const arrived = messages.filter((message) => lost?.has(message) !== true);
  const refused = new Set(
    arrived.flatMap(({ status = 0, inReplyTo = [] }) => (status >= 300 ? inReplyTo : [])),
  );
  const declines = arrived.filter((message) => declinedIn(message).length > 0 && !refused.has(message.id));
  const declined = new Set(declines.flatMap(declinedIn));
  const calls = new Set(declines.map(({ id }) => id));
  return arrived.filter(({ kind, type, id, inReplyTo = 0, body }) => {
    if (kind !== "event") return calls.has(kind === "response" ? inReplyTo : id);
    const offers = listAt(body, "offers", "offers").map((offer) => textAt(offer, "id", "value"));
    return type === "HEARTBEAT" || (offers.length > 0 && offers.every((offer) => declined.has(offer)));
  });
}

/** An ACCEPT without operations declines its offers too. */
function declinedIn({ type, body }: Message): string[] {
  if (listAt(body, "accept", "operations").length > 0) return [];
  return listAt(body, type.toLowerCase(), "offer_ids").map((id) => textAt(id, "value"));
}
