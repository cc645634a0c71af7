// A quick case's estimate is off by more than its duration, so times alone cannot tell its requests from its neighbours'.
import type { Action } from "./action";
import { sortIntoActions, type SortedRecord } from "./actions";
import { matchActions, type Matched, type Sides } from "./match";
import { mentionsIn } from "./wording";

/** A failed case, and the period in which it really ended, in milliseconds. */
export interface Ending {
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
export function refusalsOfCases(endings: readonly Ending[], records: Matched): Map<string, Matched> {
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
      const [there, usual] = [match.there.at(-1), new Set(match.there.map(statusOf))];
      return match.here.flatMap((here) => {
        const [status, time] = [statusOf(here), here.replies.at(-1)?.time ?? 0];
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
