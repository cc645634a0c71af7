import type { Exchange, Message } from "../exchange/message";
import { final } from "./action";
import { sortIntoActions } from "./actions";
import { matchActions, type Matched, type Side } from "./match";

/** A message next to its counterpart in the other record. At least one of them is present. */
export interface AlignedRow {
  readonly failed?: Message;
  readonly passed?: Message;
}

/**
 * Lays two records side by side. Every message is in exactly one row. The failed record keeps its order, and a
 * message of the passing one that has no counterpart follows its predecessor.
 */
export function alignExchanges(failed: Exchange, passed: Exchange): AlignedRow[] {
  const records = matchActions(sortIntoActions(failed), sortIntoActions(passed));
  const places = new Map(keysOf(records, "here").map((key, index) => [key, index]));
  const partners = new Map<number, Message>();
  const followers = new Map<number, AlignedRow[]>();
  let previous = -1;
  for (const [index, key] of keysOf(records, "there").entries()) {
    const message = passed.messages[index];
    const place = places.get(key);
    if (message === undefined) continue;
    if (place !== undefined) {
      partners.set(place, message);
      previous = place;
    } else if (followers.has(previous)) followers.get(previous)?.push({ passed: message });
    else followers.set(previous, [{ passed: message }]);
  }
  const rows = failed.messages.flatMap((message, index) => {
    const partner = partners.get(index);
    return [{ failed: message, ...(partner && { passed: partner }) }, ...(followers.get(index) ?? [])];
  });
  return [...(followers.get(-1) ?? []), ...rows];
}

/** Gives each message a unique key, which is the same for its counterpart. */
function keysOf(records: Matched, side: Side): string[] {
  const wanted = new Map<number, string>();
  /** The index of the update that each ACKNOWLEDGE refers to. */
  const acknowledged = new Map<number | undefined, number>();
  for (const { replies } of records[side].actions)
    for (const { acknowledgement, index } of replies)
      if (acknowledgement) acknowledged.set(acknowledgement.index, index);
  for (const [part, match] of records.matches.entries()) {
    if (match[side][0]?.kind === "call") continue;
    for (const [nth, { kind, opening, replies }] of match[side].entries()) {
      const opens = opening.message.kind !== "event" && kind !== "subscription";
      if (opens && !wanted.has(opening.index)) wanted.set(opening.index, `${part}.${nth}`);
      for (const { index, label, stage } of replies)
        if (!wanted.has(index)) wanted.set(index, `${part}.${nth} ${stage === final ? "end" : label}`);
    }
  }
  const keys: string[] = [];
  const byId = new Map<number | undefined, string>();
  const counts = new Map<string, number>();
  for (const { index, message } of records[side].entries) {
    const { id, kind, type, inReplyTo } = message;
    const parent = kind === "response" ? byId.get(inReplyTo) : keys[acknowledged.get(index) ?? -1];
    const key = parent === undefined ? (wanted.get(index) ?? `${kind} ${type}`) : `${parent} ${kind}`;
    const count = counts.get(key) ?? 0;
    counts.set(key, count + 1);
    keys.push(`${key}/${count}`);
    byId.set(id, `${key}/${count}`);
  }
  return keys;
}
