import { type Json, jsonAt, listAt, textAt } from "../exchange/message";
import { final, type Action, type RecordEntry, type Reply } from "./action";
import { excerpt, withoutIds } from "../exchange/mask";

const stages = new Map([
  ["TASK_STAGING", 0],
  ["TASK_STARTING", 1],
  ["TASK_RUNNING", 2],
  ["TASK_KILLING", 3],
]);

/** The states of a task whose agent or offer went away. Which tasks they hit differs from run to run. */
const displaced = /^TASK_(?:LOST|UNREACHABLE|DROPPED|GONE|GONE_BY_OPERATOR|UNKNOWN)$/;

/** Describes a task's status update. */
export function updateReply(
  action: Action,
  { message, index, time }: RecordEntry,
  body: Json | undefined,
): Reply {
  const state = textAt(body, "state") || "an unknown state";
  const reason = textAt(body, "reason");
  const text = textAt(body, "message");
  const acknowledgement = textAt(body, "uuid") === "" ? undefined : null;
  const reply = (label: string, stage?: number, failed = false, byChance = false): Reply => {
    return { message, index, time, action, body, text, acknowledgement, label, stage, failed, byChance };
  };
  if (displaced.test(state))
    return reply(state, final, true, action.kind === "launch" || action.kind === "kill");
  if (!stages.has(state)) {
    const label = reason === "" || reason === "REASON_RECONCILIATION" ? state : `${state} (${reason})`;
    return reply(
      label,
      final,
      state !== "TASK_FINISHED" && (state !== "TASK_KILLED" || action.kind !== "kill"),
    );
  }
  const healthy = jsonAt(body, "healthy");
  if (typeof healthy === "boolean")
    return reply(`${state} (${healthy ? "" : "un"}healthy)`, undefined, !healthy);
  return reason === "REASON_TASK_CHECK_STATUS_UPDATED"
    ? reply(`${state} (${reason})`)
    : reply(state, stages.get(state));
}

/** Describes the status update of an offer operation. */
export function operationReply(action: Action, entry: RecordEntry, body: Json | undefined): Reply {
  const label = textAt(body, "state");
  const common = { ...entry, action, label, body, text: textAt(body, "message") };
  return label === "OPERATION_PENDING"
    ? common
    : { ...common, stage: final, failed: label !== "OPERATION_FINISHED" };
}

/** Describes the response to a call or a request, or a further record of its stream. */
export function responseReply(action: Action, { message, index, time }: RecordEntry): Reply {
  const { status, clipped } = message;
  const body = clipped === undefined ? message.body : undefined;
  if (status === undefined)
    return { message, index, time, action, body, label: textAt(body, "type") || "more" };
  const label = String(status);
  const failed = status >= 300;
  const text = textAt(body);
  // A framework sends these all the time, so a change of the leader hits some of them.
  const byChance = failed && status !== 400 && /^(?:ACKNOWLEDGE|DECLINE)$/.test(action.name);
  return { message, index, time, action, body, label, stage: final, failed, byChance, text };
}

/** Describes an event that concerns the framework as a whole. It leaves out those that depend on timing. */
export function eventReplies(action: Action, { message, index, time }: RecordEntry): Reply[] {
  const { type } = message;
  const reply = (label: string, body?: Json): Reply => ({ message, index, time, action, label, body });
  if (type === "HEARTBEAT" || type.startsWith("RESCIND")) return [];
  const content = jsonAt(message.body, type.toLowerCase());
  if (type === "ERROR") {
    const text = textAt(content, "message");
    // A master also sends this to a driver that is exiting. It is recorded only if the driver's port is still open.
    return text === "Framework disconnected" ? [] : [{ ...reply(type), failed: true, text }];
  }
  if (type === "FAILURE") {
    const of = jsonAt(content, "executor_id") === undefined ? "an agent" : "an executor";
    return jsonAt(content, "status") === 0 ? [] : [reply(`FAILURE of ${of}`)];
  }
  if (type !== "OFFERS") return [reply(type, content)];
  return listAt(content, "offers").flatMap((offer) => [
    reply(type, offer),
    ...contentsOf(offer).map((what) => reply(`an offer with ${what}`)),
  ]);
}

/** Lists the kinds of resources and the attributes in an offer. Amounts depend on which tasks happen to run. */
function contentsOf(offer: Json): string[] {
  const resources = listAt(offer, "resources").map((resource) => {
    const role = textAt(listAt(resource, "reservations").at(-1), "role") || textAt(resource, "role");
    const what =
      jsonAt(resource, "disk", "persistence") === undefined ? textAt(resource, "name") : "a volume";
    return role === "" || role === "*" ? what : `${what} reserved for ${role}`;
  });
  const attributes = listAt(offer, "attributes").map(
    (attribute) => `the attribute ${textAt(attribute, "name")}`,
  );
  return [...resources, ...attributes].map((what) => excerpt(/\d/.test(what) ? withoutIds(what) : what));
}
