import type { Exchange } from "../exchange/message";
import type { Action } from "./action";
import { sortIntoActions, type SortedRecord } from "./actions";
import { matchActions, type Matched, type Sides } from "./match";
import { mentionsIn } from "./wording";

/** A test case of a suite. Its name is the same in every cell. */
export interface Case {
  readonly name: string;
  /** An estimate, in ISO 8601. */
  readonly started?: string | undefined;
  readonly seconds: number;
  /** The message with which it failed. Absent if it did not. */
  readonly failure?: string | undefined;
}

/** A case and its time in the record, in milliseconds. */
export type TimedCase = Case & { readonly from: number; readonly to: number };

/** One run of a test. */
export interface RecordedRun {
  /** Undefined if the cell has no record. */
  readonly exchange: Exchange | undefined;
  /** Its cell's name in the notes. */
  readonly name?: string;
  /** The message with which it failed. */
  readonly failure?: string;
  readonly cases?: readonly Case[];
  /** A moment before its first case began, in ISO 8601. */
  readonly started?: string | undefined;
}

/** The failure of a test or of one case, and the parts of the two records in which to look for its cause. */
export interface TestFailure {
  readonly case?: string;
  readonly message: string;
  readonly records: Matched;
  /** False if the records may go on with other cases, so that their last step means nothing. */
  readonly endsThere: boolean;
}

export const mostCases = 20;

/** In milliseconds: tools round durations, take time to format a failure, and may give timestamps in whole seconds. */
const slack = { rounding: 50, formatting: 250, timestamps: 1500 };

/** Splits a failed attempt into its failed cases. */
export function failuresOf(here: RecordedRun, there: RecordedRun, records: Matched): TestFailure[] {
  const { cases = [] } = here;
  const failed = cases.filter(({ failure }) => failure !== undefined).slice(0, mostCases);
  if (failed.length === 0) return [{ message: here.failure ?? "", records, endsThere: true }];
  const timed = [timedCases(cases, records.here), timedCases(there.cases ?? [], records.there)] as const;
  const endings = timed[0]
    .filter(({ failure }) => failure !== undefined)
    .slice(0, mostCases)
    .map((one) => ({
      ...{ name: one.name, failure: one.failure ?? "" },
      ...{ earliest: one.to - mostLateness(here, one), latest: one.to + slack.rounding },
    }));
  const refusals = refusalsOfCases(endings, records);
  return failed.map(({ name, failure: message = "" }) => {
    const [own, usual] = timed.map((list) => list.find((one) => one.name === name));
    if (own === undefined) return { case: name, message, records, endsThere: name === cases.at(-1)?.name };
    // Nothing follows the last case, so whatever came after a refusal was its own doing.
    const refused = own === timed[0].at(-1) ? undefined : refusals.get(name);
    if (refused !== undefined) return { case: name, message, records: refused, endsThere: true };
    // A very short case may have run before its estimate. What is found there may also be its predecessor's.
    const isOnTime = during(records.here, own, 0).actions.length > 0;
    const refusal = quotedRefusal(possibleActions(here, records.here, own), message);
    const counterpart =
      refusal &&
      usual &&
      possibleActions(there, records.there, usual).findLast((one) => one.name === refusal.name);
    const part = (record: SortedRecord, one: TimedCase, request: Action | undefined): SortedRecord => {
      const early = request === undefined ? 0 : Math.max(0, one.from - request.opening.time);
      return during(record, one, early + (isOnTime ? 0 : slack.formatting));
    };
    const other = usual === undefined ? records.there : part(records.there, usual, counterpart);
    return {
      case: name,
      message,
      records: matchActions(part(records.here, own, refusal), other),
      endsThere: isOnTime || refusal !== undefined,
    };
  });
}

/** Returns the actions that may be a case's own. */
function possibleActions(attempt: RecordedRun, record: SortedRecord, one: TimedCase): readonly Action[] {
  return during(record, one, mostLateness(attempt, one)).actions;
}

/** An estimate can be late by all the time that its tool spent outside the cases, which is seconds on a busy machine. */
function mostLateness({ cases = [], started = "" }: RecordedRun, one: TimedCase): number {
  const earliest = cases
    .filter((other) => Date.parse(other.started ?? "") < Date.parse(one.started ?? ""))
    .reduce((time, { seconds }) => time + seconds * 1000, Date.parse(started));
  return Math.max(slack.timestamps, Date.parse(one.started ?? "") - earliest || 0);
}

/** A refusal is a case's own if it was the last reply, and the failure quotes its status. */
function quotedRefusal(actions: readonly Action[], failure: string): Action | undefined {
  const last = actions.at(-1);
  const status = last?.replies.at(-1)?.message.status ?? 0;
  return status >= 400 && new RegExp(`\\b${status}\\b`).test(failure) ? last : undefined;
}

/** Places test cases in a record, in their order. Returns none if their times are unknown, or if they overlap. */
export function timedCases(cases: readonly Case[], { actions }: SortedRecord): TimedCase[] {
  const estimates = cases
    .map((one) => ({ ...one, from: Date.parse(one.started ?? "") }))
    .flatMap((one) => (one.from > 0 ? { ...one, to: one.from + one.seconds * 1000 } : []))
    .sort((a, b) => a.from - b.from);
  if (estimates.some(({ from }, i) => from < (estimates[i - 1]?.to ?? 0) - slack.timestamps)) return [];
  const frameworks = actions.flatMap(({ kind, opening, until, replies }) =>
    kind === "subscription" ? { from: opening.time, to: (until ?? replies.at(-1) ?? opening).time + 1 } : [],
  );
  /** A boundary that cuts through a framework is a little off, if that framework fits into one of the two cases. */
  const corrected = (time: number, before?: Case, after?: Case): number => {
    const { from = time, to = time } = frameworks.findLast((one) => one.from < time && time < one.to) ?? {};
    const fits = (one?: Case): boolean => to - from <= (one?.seconds ?? -1) * 1000 + slack.rounding;
    return fits(after) && (!fits(before) || time - from < to - time) ? from : fits(before) ? to : time;
  };
  return estimates.map((one, i) => ({
    ...one,
    from: i === 0 ? 0 : corrected(one.from, estimates[i - 1], one),
    // The estimates count back from a file's time, which is that of the kernel's last tick, and may precede the last reply.
    to: corrected(one.to, one, estimates[i + 1]) + (i === estimates.length - 1 ? slack.rounding : 0),
  }));
}

function during({ exchange, entries }: SortedRecord, { from, to }: TimedCase, margin: number): SortedRecord {
  const messages = entries.filter(({ time }) => time >= from - margin && time < to).map((one) => one.message);
  return sortIntoActions({ ...exchange, messages, ended: new Date(to).toISOString() });
}

// A quick case's estimate is off by more than its duration, so times alone cannot tell its requests from its neighbours'.

/** A failed case, and the period in which it really ended, in milliseconds. */
interface Ending {
  readonly name: string;
  readonly failure: string;
  readonly earliest: number;
  readonly latest: number;
}

/** A refused action, and the same action in the other record, which did not get that status. */
interface Refusal extends Sides<Action> {
  readonly status: number;
  readonly time: number;
}

/**
 * Finds the refusal with which each case ended, unless that is ambiguous.
 * @param endings in the order of the cases
 * @returns the two records reduced to that request, by the case's name
 */
function refusalsOfCases(endings: readonly Ending[], records: Matched): Map<string, Matched> {
  const refusals = newRefusals(records);
  const options = endings.map((ending) => ({ name: ending.name, possible: possibleFor(ending, refusals) }));
  const found = new Map<string, Matched>();
  for (const own of options) {
    const possible = [...own.possible];
    const rivals = options.filter((other) => possible.some((one) => other.possible.has(one)));
    const contested = refusals.filter((one) => rivals.some((rival) => rival.possible.has(one)));
    const inTurn = contested.length === rivals.length ? contested[rivals.indexOf(own)] : undefined;
    const isOneRequest = new Set(possible.map(({ there }) => there)).size === 1;
    const refusal = inTurn ?? (isOneRequest ? possible.at(-1) : undefined);
    if (refusal !== undefined && own.possible.has(refusal))
      found.set(own.name, matchActions(only(refusal.here, records.here), only(refusal.there, records.there)));
  }
  return found;
}

function newRefusals({ matches }: Matched): Refusal[] {
  const statusOf = ({ replies }: Action): number => replies.at(-1)?.message.status ?? 0;
  return matches
    .flatMap((match) => {
      const there = match.there.at(-1);
      const usual = new Set(match.there.map(statusOf));
      return match.here.flatMap((here) => {
        const status = statusOf(here);
        const time = here.replies.at(-1)?.time ?? 0;
        return there === undefined || status < 400 || usual.has(status) ? [] : { here, there, status, time };
      });
    })
    .sort((a, b) => a.here.opening.index - b.here.opening.index);
}

function possibleFor({ failure, earliest, latest }: Ending, refusals: readonly Refusal[]): Set<Refusal> {
  const mentions = mentionsIn(failure);
  // If the message has a URL, its status may be another request's, or another server's.
  const hasUrl = /^.*https?:\/\//.test(failure);
  const quoted = refusals
    .filter(({ time, status }) => time >= earliest && time <= latest && mentions({ names: [String(status)] }))
    .filter(({ here }) => !hasUrl || failure.includes(here.opening.message.url?.split("?")[0] ?? ""));
  const named = quoted.filter(({ here }) =>
    mentions({ names: here.name.split(" ").filter((word) => /[_/]/.test(word)) }),
  );
  return new Set(named.length > 0 ? named : quoted);
}

function only({ opening, replies }: Action, { exchange }: SortedRecord): SortedRecord {
  return sortIntoActions({ ...exchange, messages: [opening, ...replies].map(({ message }) => message) });
}
