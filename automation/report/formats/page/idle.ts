import { listAt, textAt } from "../../../observation/exchange/json";
import type { Message } from "../../../observation/exchange/message";

/**
 * Finds the messages of a framework that has nothing to do: heartbeats, and offers that it declined. An offer that
 * was never answered is not idle, because holding it may be the bug.
 */
export function idleMessages(messages: readonly Message[], lost?: ReadonlySet<Message>): Message[] {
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
