// Explains a difference from the baselines with the recorded messages: what the fault lost, and what was sent next. Pure.
import { stepText } from "../../../../core/drills/message-moment";
import { isActive } from "../../../../core/observation/operator-state";
import { hasArrived } from "../../../observation/exchange/delivery";
import { type Message, textAt } from "../../../observation/exchange/message";
import { detailsOf, offersIn, operationsIn, statusIn, tasksIn } from "../../../observation/exchange/fields";
import { faultLabel } from "../../../report/fault-moment";
import type { StepDifference } from "./difference";
import { afterFault, type StepFault } from "./fault";
import { hasRun, usedOffer } from "./launches";
import { quoted } from "./work";

const maxMessages = 6;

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
  const related = after
    .filter((one) => isRelated(difference, tasks, one))
    .map((one) => messageText(one, tasks));
  return [
    `${faultLabel}${faultText(fault)}`,
    `then: ${related.length === 0 ? "the framework sent nothing about it" : shortList(related)}`,
    ...remediesFor(difference, before, after).slice(0, 1),
  ];
}

function shortList(lines: readonly string[]): string {
  const distinct = [...new Set(lines)];
  return [...distinct.slice(0, maxMessages), ...(distinct.length > maxMessages ? ["..."] : [])].join(", ");
}

function faultText({ name, when, message, lost }: StepFault): string {
  const step = `${stepText(when)}${message === undefined ? "" : subjectSuffix(message)}`;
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
  return [type, statusIn(message)?.state ?? []].flat().join(" ") + subjectSuffix(message);
}

/** Whether a message concerns the difference's tasks or offers. Routine updates and acknowledgements do not count. */
function isRelated(
  { launches, offers }: StepDifference,
  tasks: ReadonlySet<string>,
  message: Message,
): boolean {
  const { kind, type } = message;
  if (kind === "response") return false;
  if (type === "SUBSCRIBE" || type === "ERROR" || type === "TEARDOWN") return true;
  if (offers !== undefined) return offersIn(message).some((id) => offers.includes(id));
  if (launches === undefined) return nonLaunchOperations(message).length > 0;
  const named = tasksIn(message);
  if (named.length === 0) return type === "RECONCILE" || type === "SUPPRESS" || type === "REVIVE";
  const isRoutine = kind === "event" ? isActive(statusIn(message)?.state ?? "") : type === "ACKNOWLEDGE";
  return !isRoutine && named.some((id) => tasks.has(id));
}

function messageText(message: Message, tasks: ReadonlySet<string>): string {
  const text = `${statusIn(message)?.state ?? message.type}${subjectSuffix(message, tasks)}`;
  return message.kind === "event" ? `Mesos sent ${text}` : text;
}

/** Names a message's tasks or operations, as in ` for "web" and 2 more`. */
function subjectSuffix(message: Message, among?: ReadonlySet<string>): string {
  const [first, ...others] = tasksIn(message).filter((id) => among?.has(id) ?? true);
  const operations = nonLaunchOperations(message);
  if (first !== undefined)
    return ` for ${quoted(first)}${others.length === 0 ? "" : ` and ${others.length} more`}`;
  if (operations.length > 0) return ` with ${operations.join(" and ")}`;
  return message.type === "RECONCILE" ? " without task ids" : "";
}

function nonLaunchOperations(message: Message): string[] {
  const types = new Set(operationsIn(message).map((one) => textAt(one, "type")));
  return [...types].filter((type) => /^(?!LAUNCH)[A-Z_]+$/.test(type));
}

/** Recognises common mistakes of frameworks in the messages before and after the fault. */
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
  const tasksOf = (part: readonly Message[], type: string): Set<string> =>
    new Set(part.filter((one) => one.type === type).flatMap(tasksIn));
  const ids = (status: string): string[] => launches.flatMap((one) => (one.status === status ? one.id : []));
  const reconciled = tasksOf(after, "RECONCILE");
  if (kind === "omissions") {
    const sent = tasksOf(before, "ACCEPT");
    const updated = tasksOf(after, "UPDATE");
    return ids("dropped")
      .filter((id) => sent.has(id) && !reconciled.has(id) && !updated.has(id))
      .map(
        (id) =>
          `the framework never asked about ${quoted(id)}; reconcile an unconfirmed launch by its task id`,
      );
  }
  if (kind === "leftovers") {
    const sent = tasksOf(before, "KILL");
    const repeated = tasksOf(after, "KILL");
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
  const finished = new Set(ids("finished"));
  const lost = /^TASK_(?:LOST|GONE|UNKNOWN)$/;
  const reportedLost = new Set(
    after.flatMap((one) => (lost.test(statusIn(one)?.state ?? "") ? tasksIn(one) : [])),
  );
  return before
    .flatMap((one) => statusIn(one) ?? [])
    .filter(({ state, uuid }) => state === "TASK_FINISHED" && uuid !== "" && acknowledged.has(uuid))
    .filter(({ task }) => finished.has(task) && reconciled.has(task) && reportedLost.has(task))
    .map(
      ({ task }) =>
        `the framework asked about ${quoted(task)} after acknowledging its end; save an update before acknowledging it`,
    );
}
