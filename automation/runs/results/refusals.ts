import { STATUS_CODES } from "node:http";
import { groupBy } from "../../../core/base/collections";
import { hasArrived } from "../../observation/exchange/delivery";
import { nameOf } from "../../observation/difference/actions";
import { type Exchange, type Message, textAt, tlsHandshake } from "../../observation/exchange/message";
import { excerpt, withoutIds } from "../../observation/exchange/mask";

/** Something that Mesos refused, once or several times. */
export interface Refusal {
  /** One line. It quotes text from the wire, so a report must escape it. */
  readonly text: string;
  /** The id of the last such message. */
  readonly message: number;
  readonly count: number;
}

const mostRefusals = 30;

/** Lists every 4xx and 5xx response and every ERROR event that arrived, the latest first. Repeats count as one. */
export function refusedRequests({ messages }: Exchange): Refusal[] {
  const refused = messages.filter(hasArrived).filter(isRefusal).reverse();
  const wanted = new Set(refused.map(({ inReplyTo }) => inReplyTo));
  const requests = new Map(messages.filter(({ id }) => wanted.has(id)).map((one) => [one.id, one]));
  const all = refused.map((one) => ({
    text: textOf(one, requests.get(one.inReplyTo ?? -1)),
    message: one.id,
  }));
  const groups = [...groupBy(all, ({ text }) => withoutIds(text)).values()];
  return groups.slice(0, mostRefusals).map((same) => ({ ...same[0], count: same.length }));
}

/** libmesos has messages of its own for a failed authentication. */
function isRefusal({ kind, type, body, status = 0, peer = "" }: Message): boolean {
  // Marathon asks again if a new leader is not ready, and that is no concern of the test's.
  if (status === 503 && peer.startsWith("marathon")) return false;
  if (type === tlsHandshake) return textAt(body, "endedBy") === "server";
  return status >= 400 || (kind === "event" && /^(?:ERROR$|Authentication(?:Failed|Error))/.test(type));
}

function textOf(message: Message, request: Message = message): string {
  const { status, type, body } = message;
  if (type === tlsHandshake) return `a TLS handshake: ${excerpt(textAt(body, "alert"), 60)}`;
  const [what, words] =
    status === undefined
      ? [`the framework: ${type}`, textAt(body, "error", "message") || textAt(body, "error")]
      : [`${nameOf(request)}: ${status} ${STATUS_CODES[status] ?? ""}`.trimEnd(), textAt(body)];
  // Some bodies only repeat the status.
  return words.trim() === "" || words.startsWith(`${status} `)
    ? what
    : `${what}, saying "${excerpt(words, 300)}"`;
}
