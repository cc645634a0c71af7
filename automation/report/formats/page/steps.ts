import type { Row } from "./rows";
import type { TimedCase } from "../../../observation/exchange/difference/cases";
import type { Comparison } from "../../../observation/exchange/difference/result";
import type { Exchange, Gap, Message } from "../../../observation/exchange/message";

export type Side = keyof Row;

/** One line of the sequence: a message of one cell or both, a gap in a record, or the start of a test case. */
export interface Step extends Row {
  /** The empty `202 Accepted` responses to these calls, which get no line of their own. */
  readonly accepted?: Row;
  readonly gap?: { readonly side: Side; readonly text: string };
  readonly testCase?: TimedCase;
  readonly mark?: Mark;
}

/** Ties a step to the finding with this index. */
export interface Mark {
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

/** Turns aligned records into the lines of a sequence. */
export function stepsOf(
  rows: readonly Row[],
  records: Partial<Record<Side, Exchange>>,
  findings: Comparison["findings"],
  cases: readonly TimedCase[] = [],
): Step[] {
  const toBegin = cases.toReversed();
  const marks = marksOf(findings);
  const steps: Step[] = [];
  const places = {
    failed: new Map<number | undefined, number>(),
    passed: new Map<number | undefined, number>(),
  };
  const gaps = {
    failed: (records.failed?.gaps ?? []).toReversed(),
    passed: (records.passed?.gaps ?? []).toReversed(),
  };
  const addGaps = (side: Side, before: number): void => {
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
    const mark = present.map(([side, { id }]) => marks.get(`${side} ${id}`)).find((one) => one !== undefined);
    const calls = present.map(([side, message]) =>
      isAccepted(message) ? places[side].get(message.inReplyTo) : undefined,
    );
    const [place = -1] = calls;
    const call = steps[place];
    if (call !== undefined && mark === undefined && calls.every((one) => one === place)) {
      steps[place] = { ...call, accepted: { ...call.accepted, ...row } };
      continue;
    }
    const counterpart = mark?.isReaction === false ? findings[mark.finding]?.counterpart : undefined;
    const instead =
      row.passed === undefined && isLoneCounterpart(steps.at(-1), counterpart) ? steps.pop() : undefined;
    for (const [side, { id }] of present) places[side].set(id, steps.length);
    steps.push(mark === undefined ? row : { ...instead, ...row, mark });
  }
  for (const side of ["failed", "passed"] as const) addGaps(side, Infinity);
  return steps;
}

/** Decides which steps are visible at first: those around the marks or, if there are none, the last ones. */
export function stretchesOf(steps: readonly Step[]): Stretch[] {
  const marked = steps.flatMap(({ mark }, i) => (mark === undefined ? [] : [i]));
  const windows =
    steps.length <= short || marked.length === 0
      ? [[Math.max(0, steps.length - short), steps.length] as const]
      : marked.map((i) => [windowStart(steps, i), Math.min(steps.length, i + 1 + stepsAfter)] as const);
  const stretches: Stretch[] = [];
  let done = 0;
  for (const [from, to] of [...windows, [steps.length, steps.length] as const]) {
    // Folding one or two steps would save no room.
    if (from > done) stretches.push({ from: done, to: from, folded: from - done > 2 });
    if (to > Math.max(from, done)) stretches.push({ from: Math.max(from, done), to, folded: false });
    done = to;
  }
  return stretches;
}

/** Includes the start of the mark's test case, if that is close. */
function windowStart(steps: readonly Step[], mark: number): number {
  const earliest = Math.max(0, mark - 2 * stepsBefore);
  const caseStart = steps.slice(earliest, mark).findLastIndex(({ testCase }) => testCase !== undefined);
  return Math.max(0, Math.min(mark - stepsBefore, caseStart < 0 ? mark : earliest + caseStart));
}

/** Folds all of a stretch except its marked steps. */
export function foldedAroundMarks({ from, to }: Stretch, steps: readonly Step[]): Stretch[] {
  const stretches: Stretch[] = [];
  for (let i = from; i < to; i++) {
    const folded = steps[i]?.mark === undefined;
    const start = stretches.at(-1)?.folded === folded ? stretches.pop()?.from : undefined;
    stretches.push({ from: start ?? i, to: i + 1, folded });
  }
  return stretches;
}

export function sidesOf({ failed, passed }: Row): (readonly [Side, Message])[] {
  return [...(failed ? [["failed", failed] as const] : []), ...(passed ? [["passed", passed] as const] : [])];
}

/** Maps `side id` to a mark. If a message is part of several findings, the most relevant one marks it. */
function marksOf(findings: Comparison["findings"]): Map<string, Mark> {
  const marks = new Map<string, Mark>();
  for (const [finding, { message, counterpart, reaction }] of [...findings.entries()].reverse()) {
    if (reaction !== undefined) marks.set(`failed ${reaction}`, { finding, isReaction: true });
    if (message !== undefined) marks.set(`failed ${message}`, { finding, isReaction: false });
    else if (counterpart !== undefined) marks.set(`passed ${counterpart}`, { finding, isReaction: false });
  }
  return marks;
}

/** Whether a step has only the message with this id, which the passing cell received in place of another. */
function isLoneCounterpart(step: Step | undefined, id: number | undefined): boolean {
  return id !== undefined && step?.passed?.id === id && step.failed === undefined && step.mark === undefined;
}

function isAccepted({ kind, status, body }: Message): boolean {
  return kind === "response" && status === 202 && (body ?? "") === "";
}
