// Pure.
import { type Json, jsonAt, listAt, type Message, textAt } from "./message";

export interface TaskStatus {
  readonly task: string;
  readonly agent: string;
  readonly state: string;
  readonly reason: string;
  readonly message: string;
  /** Empty if the update needs no acknowledgement. */
  readonly uuid: string;
}

/** Returns the status in an UPDATE event, and undefined for any other message. */
export function statusIn({ kind, type, body }: Message): TaskStatus | undefined {
  if (kind !== "event" || type !== "UPDATE") return undefined;
  const status = jsonAt(body, "update", "status");
  return {
    task: textAt(status, "task_id", "value"),
    agent: textAt(status, "agent_id", "value"),
    state: textAt(status, "state"),
    reason: textAt(status, "reason"),
    message: textAt(status, "message"),
    uuid: textAt(status, "uuid"),
  };
}

/** Returns the operations of an ACCEPT call. */
export function operationsIn({ kind, type, body }: Message): readonly Json[] {
  return kind === "call" && type === "ACCEPT" ? listAt(body, "accept", "operations") : [];
}

/** Returns the tasks that an ACCEPT call launches, alone or in groups. */
export function launchedIn(
  message: Message,
): { readonly id: string; readonly name: string; readonly info: Json }[] {
  return operationsIn(message)
    .flatMap((one) => [
      ...listAt(one, "launch", "task_infos"),
      ...listAt(one, "launch_group", "task_group", "tasks"),
    ])
    .map((info) => ({ id: textAt(info, "task_id", "value"), name: textAt(info, "name"), info }));
}

/** Returns the ids of the tasks that a call or an event names. */
export function tasksIn(message: Message): string[] {
  const details = detailsOf(message);
  const named = [details, jsonAt(details, "status"), ...listAt(details, "tasks")];
  return [
    ...launchedIn(message).map(({ id }) => id),
    ...named.map((one) => textAt(one, "task_id", "value")).filter((id) => id !== ""),
  ];
}

/** Returns the ids of the offers that an OFFERS event makes, or that an ACCEPT, a DECLINE or a RESCIND ends. */
export function offersIn(message: Message): string[] {
  const details = detailsOf(message);
  const made = listAt(details, "offers").map((offer) => jsonAt(offer, "id"));
  return [...made, ...listAt(details, "offer_ids"), jsonAt(details, "offer_id")]
    .map((id) => textAt(id, "value"))
    .filter((id) => id !== "");
}

/** The v1 API puts the contents of a call or an event in a field named after its type. */
export function detailsOf({ type, body }: Message): Json | undefined {
  return jsonAt(body, type.toLowerCase());
}
