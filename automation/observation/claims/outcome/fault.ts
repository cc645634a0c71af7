// Derives the direct effects of a fault: the calls that Mesos never got, and the scheduler's downtime. Pure.
import type { DrillName, MessageMoment } from "../../../../core/config/drills/drill-spec";
import type { Message } from "../../exchange/message";
import { tasksIn } from "../fields";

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

/** Returns the KILL calls that Mesos accepted. The record is made on the scheduler's side, so it has lost ones too. */
export function deliveredKills(messages: readonly Message[], fault: StepFault | undefined): Set<Message> {
  const { lost = [], started = Infinity } = fault ?? {};
  const isKill = ({ kind, type }: Message): boolean => kind === "call" && type === "KILL";
  const statuses = new Map(
    messages.flatMap((one) => (one.kind === "response" ? [[one.inReplyTo, one.status]] : [])),
  );
  const calls = messages.filter(isKill);
  const passedGate = calls.filter(({ at }) => Date.parse(at) <= started);
  const dropped = lost.filter(isKill).flatMap((held) => {
    const index = passedGate.findLastIndex((one) => tasksIn(one)[0] === tasksIn(held)[0]);
    return index < 0 ? [] : passedGate.splice(index, 1);
  });
  return new Set(
    calls.filter((call) => {
      const status = statuses.get(call.id);
      if (status !== undefined) return status < 300;
      // libmesos never gets an answer, and the fault may have taken that of an earlier call.
      return call.protocol === "libmesos" ? !dropped.includes(call) : passedGate.includes(call);
    }),
  );
}
