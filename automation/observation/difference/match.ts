import { groupBy } from "../../../core/base/collections";
import { isRoutine, type Action, type Reply } from "./action";
import type { SortedRecord } from "./actions";

/** `here` is the record that is being explained, and `there` the one that it is compared with. */
export type Side = "here" | "there";
export type Sides<T> = Readonly<Record<Side, T>>;

export const opposite = { here: "there", there: "here" } as const;

/** The actions that are the same in both records, each side in its own order. */
export type Match = Sides<readonly Action[]>;

/** Two records, with their actions matched. */
export interface Matched extends Sides<SortedRecord> {
  readonly matches: readonly Match[];
  /** The actions that resemble nothing in the other record, apart from routine calls. */
  readonly unmatched: Match;
}

const levels = 4;

/**
 * The second stage: groups actions by their most specific key that occurs on both sides. Ids, order and the number of
 * actions in a group make no difference.
 */
export function matchActions(here: SortedRecord, there: SortedRecord): Matched {
  const matches: Match[] = [];
  let rest: Match = { here: here.actions, there: there.actions };
  for (let level = 0; level < levels; level++) {
    const groups = { here: grouped(rest.here, level), there: grouped(rest.there, level) };
    for (const [key, group] of groups.here) {
      const partners = groups.there.get(key);
      if (partners !== undefined) matches.push({ here: group, there: partners });
    }
    rest = { here: unlike(rest.here, groups.there, level), there: unlike(rest.there, groups.here, level) };
  }
  // A surplus action may resemble one that already has a partner. Only the second key is specific enough for that.
  const alone = (left: readonly Action[], { actions }: SortedRecord): Action[] => {
    const notable = left.filter((action) => !isRoutine(action));
    return notable.length === 0 ? [] : unlike(notable, grouped(actions, 1), 1);
  };
  return {
    here,
    there,
    matches,
    unmatched: { here: alone(rest.here, there), there: alone(rest.there, here) },
  };
}

/** Returns the replies to some actions by their labels, each list in the record's order. */
export function repliesByLabel(actions: readonly Action[]): Map<string, Reply[]> {
  const byLabel = groupBy(
    actions.flatMap(({ replies }) => replies),
    ({ label }) => label,
  );
  for (const replies of byLabel.values()) replies.sort((a, b) => a.index - b.index);
  return byLabel;
}

function keyOf({ kind, keys }: Action, level: number): string {
  return level < keys.length ? `${kind} ${keys[level] ?? ""}` : "";
}

function grouped(actions: readonly Action[], level: number): Map<string, Action[]> {
  const groups = groupBy(actions, (action) => keyOf(action, level));
  groups.delete("");
  return groups;
}

function unlike(actions: readonly Action[], groups: ReadonlyMap<string, unknown>, level: number): Action[] {
  return actions.filter((action) => !groups.has(keyOf(action, level)));
}
