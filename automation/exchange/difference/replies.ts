import type { Json } from "../message";
import { listAt, textAt, valueAt } from "./json";
import { excerpt, withoutIds } from "./mask";
import { last, type Moment, type Reply } from "./thread";

const stages = new Map([
  ["TASK_STAGING", 0],
  ["TASK_STARTING", 1],
  ["TASK_RUNNING", 2],
  ["TASK_KILLING", 3],
]);

/** The states of a task whose agent or offer went away. Which tasks they hit differs from run to run. */
const displaced = /^TASK_(?:LOST|UNREACHABLE|DROPPED|GONE|GONE_BY_OPERATOR|UNKNOWN)$/;

/** Describes a task's status update. */
export function updateReply(moment: Moment, status: Json | undefined): Reply {
  const state = textAt(status, "state") || "an unknown state";
  const reason = textAt(status, "reason");
  const needsAcknowledgement = textAt(status, "uuid") !== "";
  const common = { ...moment, needsAcknowledgement, body: status, text: textAt(status, "message") };
  if (displaced.test(state)) return { ...common, mark: state, stage: last, bad: true, byChance: true };
  const stage = stages.get(state);
  if (stage === undefined) {
    const mark = reason === "" || reason === "REASON_RECONCILIATION" ? state : `${state} (${reason})`;
    return { ...common, mark, stage: last, bad: state !== "TASK_FINISHED" };
  }
  const healthy = valueAt(status, "healthy");
  if (typeof healthy === "boolean")
    return { ...common, mark: `${state} (${healthy ? "healthy" : "unhealthy"})`, bad: !healthy };
  return reason === "REASON_TASK_CHECK_STATUS_UPDATED"
    ? { ...common, mark: `${state} (${reason})` }
    : { ...common, mark: state, stage };
}

/** Describes the status update of an offer operation. */
export function operationReply(moment: Moment, status: Json | undefined): Reply {
  const mark = textAt(status, "state");
  const common = { ...moment, mark, body: status, text: textAt(status, "message") };
  return mark === "OPERATION_PENDING"
    ? common
    : { ...common, stage: last, bad: mark !== "OPERATION_FINISHED" };
}

/** Describes the response to a call or a request, or a further record of its stream. */
export function responseReply(moment: Moment, isFirst: boolean): Reply {
  const { status, body, clipped } = moment.message;
  const whole = clipped === undefined ? { body } : {};
  if (!isFirst || status === undefined) return { ...moment, ...whole, mark: textAt(body, "type") || "more" };
  const text = typeof body === "string" ? body : "";
  return { ...moment, ...whole, mark: String(status), stage: last, bad: status >= 400, text };
}

/** Describes an event that concerns the framework as a whole. It leaves out those that depend on timing. */
export function eventReplies(moment: Moment): Reply[] {
  const { type, body } = moment.message;
  if (type === "HEARTBEAT" || type.startsWith("RESCIND")) return [];
  const content = valueAt(body, type.toLowerCase());
  if (type === "ERROR") return [{ ...moment, mark: type, bad: true, text: textAt(content, "message") }];
  if (type === "FAILURE") {
    if (valueAt(content, "status") === 0) return [];
    const of = valueAt(content, "executor_id") === undefined ? "an agent" : "an executor";
    return [{ ...moment, mark: `FAILURE of ${of}` }];
  }
  if (type !== "OFFERS") return [{ ...moment, mark: type, body: content }];
  return listAt(content, "offers").flatMap((offer) => [
    { ...moment, mark: type, body: offer },
    ...contentsOf(offer).map((what) => ({ ...moment, mark: `an offer with ${what}` })),
  ]);
}

/** Lists the kinds of resources and the attributes in an offer. Amounts depend on which tasks happen to run. */
function contentsOf(offer: Json): string[] {
  const resources = listAt(offer, "resources").map((resource) => {
    const role = textAt(listAt(resource, "reservations").at(-1), "role") || textAt(resource, "role");
    const what =
      valueAt(resource, "disk", "persistence") === undefined ? textAt(resource, "name") : "a volume";
    return role === "" || role === "*" ? what : `${what} reserved for ${role}`;
  });
  const attributes = listAt(offer, "attributes").map(
    (attribute) => `the attribute ${textAt(attribute, "name")}`,
  );
  return [...resources, ...attributes].map((what) => excerpt(withoutIds(what)));
}
