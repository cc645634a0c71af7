// Ties a fault at a message to the record. The gate and the recorder number messages independently, and the record is
// made on the scheduler's side of the gate: it has the calls that were lost, but not the events and answers. Pure.
import { isDeepStrictEqual } from "node:util";
import { groupBy } from "../../core/base/collections";
import type { MessageMoment } from "../../core/model/spec/drill-spec";
import { momentText } from "../../core/drills/message-moment";
import { hasArrived } from "../observation/exchange/delivery";
import { jsonAt, listAt, type Message, textAt } from "../observation/exchange/message";
import type { DrillResult, FaultMoment, HeldMessage } from "./run-report";

const mostLost = 50;
/** A message that was recorded further from its time at the gate is another one. */
const slackMilliseconds = 5000;

/** Begins the line that names the fault and all that it lost. */
export const faultLabel = "the fault: ";

/** Describes the messages that a gate held. Their bodies stay out of the report, because they may contain secrets. */
export function faultMoment(when: MessageMoment, message: Message, lost: readonly Message[]): FaultMoment {
  return {
    name: momentText(when),
    delivery: when.delivery,
    message: heldMessageOf(message),
    lost: lost.slice(0, mostLost).map(heldMessageOf),
  };
}

export interface PlacedFault {
  /** The recorded messages, and a placeholder with a negative id for each lost message that the record lacks. */
  readonly messages: readonly Message[];
  readonly lost: ReadonlySet<Message>;
  /** The message at which the fault came. */
  readonly held: Message | undefined;
  /** The first message after the fault, if there is one. */
  readonly next: Message | undefined;
}

/** Finds a drill's fault in its cell's record: by its message if it has one, and otherwise by its time. */
export function placeFault(
  { moment, started }: Pick<DrillResult, "moment" | "started">,
  recorded: readonly Message[],
): PlacedFault {
  const messages = [...recorded];
  const lost = new Set<Message>();
  const indexAfter = (time: string): number => messages.findLastIndex(({ at }) => at <= time) + 1;
  let held: Message | undefined;
  // A lost update is sent again with the same uuid, so an event that did not pass must not be searched for.
  if (moment !== undefined && (moment.message.kind === "call" || moment.delivery === "after"))
    held = findRecorded(moment.message, recorded, lost);
  for (const one of moment?.lost ?? []) {
    let message = one.kind === "call" ? findRecorded(one, recorded, lost) : undefined;
    if (message === undefined) {
      const index = Math.max(indexAfter(one.at), held === undefined ? 0 : messages.indexOf(held) + 1);
      message = placeholder(one, -1 - lost.size, messages.slice(0, index), held);
      messages.splice(index, 0, message);
    }
    lost.add(message);
    if (isDeepStrictEqual(one, moment?.message)) held ??= message;
  }
  const index =
    held === undefined
      ? indexAfter(started)
      : messages.indexOf(held) + (moment?.delivery === "after" ? 1 : 0);
  for (const message of recorded) if (!hasArrived(message)) lost.add(message);
  return { messages, lost, held, next: messages[index] };
}

/** Finds the record's copies of the calls among a gate's messages. */
export function recordedCalls(held: readonly HeldMessage[], recorded: readonly Message[]): Set<Message> {
  const found = new Set<Message>();
  for (const one of held) {
    const message = one.kind === "call" ? findRecorded(one, recorded, found) : undefined;
    if (message !== undefined) found.add(message);
  }
  return found;
}

/** Names the messages that a fault lost, such as `REQUEST, ACCEPT, DECLINE (2)`. Empty if there are none. */
export function lostText({ lost }: FaultMoment): string {
  const names = groupBy(lost, ({ kind, type, state }) =>
    [kind === "response" ? "the answer to" : [], type, state ?? []].flat().join(" "),
  );
  return [...names].map(([name, { length }]) => (length === 1 ? name : `${name} (${length})`)).join(", ");
}

export function isPlaceholder({ id }: Message): boolean {
  return id < 0;
}

export function heldMessageOf({ kind, type, at, status, body }: Message): HeldMessage {
  const content = jsonAt(body, type.toLowerCase());
  const subject = jsonAt(content, "status") ?? content;
  const state = textAt(subject, "state");
  const task = textAt(subject, "task_id", "value");
  const key =
    textAt(subject, "uuid") ||
    textAt(listAt(content, "offer_ids")[0], "value") ||
    textAt(listAt(content, "offers")[0], "id", "value");
  return {
    ...{ kind, type, at },
    ...(status !== undefined && { status }),
    ...(state !== "" && { state }),
    ...(task !== "" && { task }),
    ...(key !== "" && { key }),
  };
}

/** Ids only rank the candidates, because hiding a secret may have changed them. */
function findRecorded(
  wanted: HeldMessage,
  recorded: readonly Message[],
  taken: ReadonlySet<Message>,
): Message | undefined {
  return recorded
    .filter((one) => one.kind === wanted.kind && one.type === wanted.type)
    .filter((one) => one.peer === undefined && !taken.has(one))
    .map((message) => {
      const { key, task, at } = heldMessageOf(message);
      const unlike = Number(key !== wanted.key) + Number(task !== wanted.task);
      return { message, unlike, away: Math.abs(Date.parse(at) - Date.parse(wanted.at)) };
    })
    .filter(({ away }) => away <= slackMilliseconds)
    .sort((a, b) => a.unlike - b.unlike || a.away - b.away)[0]?.message;
}

/** Gives a lost message enough of its context to be labelled, and to be aligned with its counterpart in the baseline. */
function placeholder(
  { kind, type, at, status, state, task }: HeldMessage,
  id: number,
  earlier: readonly Message[],
  held: Message | undefined,
): Message {
  const own = earlier.filter(({ peer }) => peer === undefined);
  const cause = kind === "response" ? type : "SUBSCRIBE";
  const call = [...own, held].findLast((one) => one?.kind === "call" && one.type === cause);
  const { framework, pid } = own.findLast((one) => one.framework !== undefined) ?? call ?? {};
  const { master = "", connection = 0, protocol = "json" } = call ?? {};
  return {
    ...{ kind, id, at, master, connection, protocol, type },
    ...(call !== undefined && protocol !== "libmesos" && { inReplyTo: call.id }),
    ...(framework !== undefined && { framework }),
    ...(pid !== undefined && { pid }),
    ...(status !== undefined && { status }),
    ...(state !== undefined && { body: { type, update: { status: { state, task_id: { value: task } } } } }),
  };
}
