// Tells what happened between a fault and a difference, from the record alone. Pure.
import { stepText } from "../../../../core/config/drills/message-moment";
import { hasArrived } from "../../exchange/delivery";
import { type Message, textAt } from "../../exchange/message";
import { detailsOf, offersIn, operationsIn, statusIn, tasksIn } from "../fields";
import { isActive } from "../history";
import type { StepDifference } from "./difference";
import { afterFault, type StepFault } from "./fault";
import { hasRun, usedOffer } from "./launches";
import { quoted } from "./work";

const mostMessages = 6;

/** Begins the line that names the fault and all that it lost. */
export const faultLabel = "the fault: ";

/** Returns a line for the fault, one for what followed, and advice if the record shows a known mistake. */
export function accountOf(
  difference: StepDifference,
  fault: StepFault,
  messages: readonly Message[],
): string[] {
  const tasks = new Set(difference.launches?.map(({ id }) => id));
  const before = messages.filter(({ at }) => Date.parse(at) <= fault.started);
  const after = afterFault(messages, fault).filter(
    (one) => Date.parse(one.at) > fault.started && hasArrived(one),
  );
  const told = after.filter((one) => bearsOn(difference, tasks, one)).map((one) => lineOf(one, tasks));
  return [
    `${faultLabel}${faultText(fault)}`,
    `then: ${told.length === 0 ? "the framework sent nothing about it" : shortList(told)}`,
    ...remediesFor(difference, before, after).slice(0, 1),
  ];
}

function shortList(lines: readonly string[]): string {
  const distinct = [...new Set(lines)];
  return [...distinct.slice(0, mostMessages), ...(distinct.length > mostMessages ? ["..."] : [])].join(", ");
}

function faultText({ name, when, message, lost }: StepFault): string {
  const step = `${stepText(when)}${message === undefined ? "" : objectOf(message)}`;
  const chosen = when.delivery === "before" ? step : `the answer to ${stepText(when)}`;
  // The fault also takes what was queued behind the chosen message. After a cut, that may still have arrived.
  const names = (name === "connection-cut" ? [] : lost).filter((one) => one !== message).map(lostName);
  if (name === "message-lost") {
    // libmesos repeats a SUBSCRIBE while the gate holds the first.
    const others = [...new Set(names)].filter((one) => one !== chosen);
    const main = when.delivery === "before" ? step : `the answer to ${step}`;
    return `${main} was lost${others.length === 0 ? "" : `, and with it ${others.join(", ")}`}`;
  }
  const arrival = `${when.delivery} ${step} reached ${when.kind === "call" ? "Mesos" : "the scheduler"}`;
  const others = [...new Set(names)].join(", ");
  const also = others === "" ? "" : `, which ${when.delivery === "before" ? "also " : ""}lost ${others}`;
  return `${name === "scheduler-dies" ? "a crash" : name} ${arrival}${also}`;
}

function lostName(message: Message): string {
  const { kind, type } = message;
  if (kind === "response") return `the answer to ${type}`;
  return [type, statusIn(message)?.state ?? []].flat().join(" ") + objectOf(message);
}

function bearsOn(
  { launches, offers }: StepDifference,
  tasks: ReadonlySet<string>,
  message: Message,
): boolean {
  const { kind, type } = message;
  if (kind === "response") return false;
  if (type === "SUBSCRIBE" || type === "ERROR" || type === "TEARDOWN") return true;
  if (offers !== undefined) return offersIn(message).some((id) => offers.includes(id));
  if (launches === undefined) return otherOperations(message).length > 0;
  const named = tasksIn(message);
  if (named.length === 0) return type === "RECONCILE" || type === "SUPPRESS" || type === "REVIVE";
  const isRoutine = kind === "event" ? isActive(statusIn(message)?.state ?? "") : type === "ACKNOWLEDGE";
  return !isRoutine && named.some((id) => tasks.has(id));
}

function lineOf(message: Message, tasks: ReadonlySet<string>): string {
  const text = `${statusIn(message)?.state ?? message.type}${objectOf(message, tasks)}`;
  return message.kind === "event" ? `Mesos sent ${text}` : text;
}

function objectOf(message: Message, among?: ReadonlySet<string>): string {
  const [first, ...others] = tasksIn(message).filter((id) => among?.has(id) ?? true);
  const operations = otherOperations(message);
  if (first !== undefined)
    return ` for ${quoted(first)}${others.length === 0 ? "" : ` and ${others.length} more`}`;
  if (operations.length > 0) return ` with ${operations.join(" and ")}`;
  return message.type === "RECONCILE" ? " without task ids" : "";
}

function otherOperations(message: Message): string[] {
  const types = new Set(operationsIn(message).map((one) => textAt(one, "type")));
  return [...types].filter((type) => /^(?!LAUNCH)[A-Z_]+$/.test(type));
}

function remediesFor(
  { kind, launches = [], offers = [] }: StepDifference,
  before: readonly Message[],
  after: readonly Message[],
): string[] {
  const isAnswered = (one: Message): boolean =>
    one.kind === "call" && offersIn(one).some((id) => offers.includes(id));
  if (before.some(isAnswered) && !after.some(isAnswered))
    return [
      "Mesos never got the answer to that offer; if an ACCEPT or a DECLINE may be lost, decline the offer again",
    ];
  const named = (part: readonly Message[], type: string): Set<string> =>
    new Set(part.filter((one) => one.type === type).flatMap(tasksIn));
  const ids = (status: string): string[] => launches.flatMap((one) => (one.status === status ? one.id : []));
  const asked = named(after, "RECONCILE");
  if (kind === "omissions") {
    const [sent, told] = [named(before, "ACCEPT"), named(after, "UPDATE")];
    return ids("dropped")
      .filter((id) => sent.has(id) && !asked.has(id) && !told.has(id))
      .map(
        (id) =>
          `the framework never asked about ${quoted(id)}; reconcile an unconfirmed launch by its task id`,
      );
  }
  if (kind === "leftovers") {
    const [sent, repeated] = [named(before, "KILL"), named(after, "KILL")];
    return [...ids("running"), ...ids("finished"), ...ids("failed")]
      .filter((id) => sent.has(id) && !repeated.has(id))
      .map((id) => `the KILL for ${quoted(id)} was not repeated; send it until the task has ended`);
  }
  if (kind !== "repeats") return [];
  const [refused] = after
    .flatMap((one) => statusIn(one) ?? [])
    .filter(
      ({ task, reason }) => reason === usedOffer && launches.some((one) => one.id === task && hasRun(one)),
    );
  if (refused !== undefined)
    return [
      `Mesos refused a second ACCEPT for ${quoted(refused.task)}, but ran the first; reconcile instead of repeating an ACCEPT`,
    ];
  const acknowledged = new Set(before.map((one) => textAt(detailsOf(one), "uuid")));
  const [finished, lost] = [new Set(ids("finished")), /^TASK_(?:LOST|GONE|UNKNOWN)$/];
  const forgotten = new Set(
    after.flatMap((one) => (lost.test(statusIn(one)?.state ?? "") ? tasksIn(one) : [])),
  );
  return before
    .flatMap((one) => statusIn(one) ?? [])
    .filter(({ state, uuid }) => state === "TASK_FINISHED" && uuid !== "" && acknowledged.has(uuid))
    .filter(({ task }) => finished.has(task) && asked.has(task) && forgotten.has(task))
    .map(
      ({ task }) =>
        `the framework asked about ${quoted(task)} after acknowledging its end; save an update before acknowledging it`,
    );
}
