// Derives the direct effects of a fault: the calls that Mesos never got, and the scheduler's downtime. Pure.
import type { DrillName, MessageMoment } from "../../../../core/model/spec/drill-spec";
import { heldMessageOf, recordedCalls } from "../../../report/fault-moment";
import { hasArrived, withDeliveries } from "../../../observation/exchange/delivery";
import type { Message } from "../../../observation/exchange/message";

/** A fault at a message. Times are in epoch milliseconds. */
export interface StepFault {
  readonly name: DrillName;
  readonly when: MessageMoment;
  readonly message: Message | undefined;
  /** The messages that the gate held, and whose connections the fault broke. */
  readonly lost: readonly Message[];
  readonly started: number;
  readonly ended: number;
}

export interface Period {
  readonly from: number;
  readonly to: number;
}

/** Returns the periods in which the fault lasted or the scheduler had no subscription. They do not overlap. */
export function downtimeOf({ message, started, ended }: StepFault, messages: readonly Message[]): Period[] {
  const periods = [{ from: message === undefined ? started : Date.parse(message.at), to: ended }];
  let lastEvent = ended;
  for (const { kind, type, at } of messages) {
    const time = Date.parse(at);
    if (kind !== "event" || time <= ended) continue;
    if (type === "SUBSCRIBED") periods.push({ from: lastEvent, to: time });
    lastEvent = time;
  }
  return periods;
}

/** Returns the time at which the scheduler has been up for this many milliseconds since `start`. */
export function afterUptime(start: number, uptime: number, downtime: readonly Period[]): number {
  return downtime.reduce(
    (end, { from, to }) => (from <= end && to > start ? end + to - Math.max(from, start) : end),
    start + uptime,
  );
}

/** Marks the messages that a fault kept from arriving. The record is made on the scheduler's side, so it has lost calls too. */
export function afterFault(messages: readonly Message[], fault: StepFault | undefined): readonly Message[] {
  if (fault === undefined) return messages;
  return withDeliveries(messages, {
    messages: recordedCalls(fault.lost.map(heldMessageOf), messages),
    // The exchange is held from before `started` until the scheduler is dead.
    crash: fault.name === "scheduler-dies" ? { at: fault.started } : undefined,
  });
}

/** Returns a function that says whether Mesos accepted one of the calls in a record. */
export function acceptedIn(
  messages: readonly Message[],
  fault: StepFault | undefined,
): (call: Message) => boolean {
  const statuses = new Map(
    messages.flatMap((one) => (one.kind === "response" ? [[one.inReplyTo, one.status]] : [])),
  );
  return (call) => {
    const status = statuses.get(call.id);
    if (status !== undefined) return status < 300;
    // libmesos never gets an answer, and the fault may have taken that of an earlier call.
    const needsNoAnswer = call.protocol === "libmesos" || Date.parse(call.at) <= (fault?.started ?? Infinity);
    return needsNoAnswer && hasArrived(call);
  };
}
