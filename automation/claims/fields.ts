import type { Json, JsonObject, Message } from "../exchange/message";

/** Follows a path into a message's body, which may have any shape, because the framework wrote it. */
export function fieldAt(value: Json | undefined, ...path: readonly string[]): Json | undefined {
  return path.reduce<Json | undefined>(
    (found, name) => (typeof found === "object" && found !== null ? (found as JsonObject)[name] : undefined),
    value,
  );
}

export function textAt(value: Json | undefined, ...path: readonly string[]): string {
  const found = fieldAt(value, ...path);
  return typeof found === "string" ? found : "";
}

export function listAt(value: Json | undefined, ...path: readonly string[]): readonly Json[] {
  const found = fieldAt(value, ...path);
  return Array.isArray(found) ? (found as readonly Json[]) : [];
}

export interface TaskStatus {
  readonly task: string;
  readonly agent: string;
  readonly state: string;
  readonly message: string;
  /** Empty if the update needs no acknowledgement. */
  readonly uuid: string;
}

/** Returns the status in an UPDATE event, and undefined for any other message. */
export function statusIn({ kind, type, body }: Message): TaskStatus | undefined {
  if (kind !== "event" || type !== "UPDATE") return undefined;
  const status = fieldAt(body, "update", "status");
  return {
    task: textAt(status, "task_id", "value"),
    agent: textAt(status, "agent_id", "value"),
    state: textAt(status, "state"),
    message: textAt(status, "message"),
    uuid: textAt(status, "uuid"),
  };
}

/** Returns the tasks that an ACCEPT call launches, alone or in groups. */
export function launchedIn({ kind, type, body }: Message): { readonly id: string; readonly name: string }[] {
  if (kind !== "call" || type !== "ACCEPT") return [];
  return listAt(body, "accept", "operations")
    .flatMap((one) => [
      ...listAt(one, "launch", "task_infos"),
      ...listAt(one, "launch_group", "task_group", "tasks"),
    ])
    .map((task) => ({ id: textAt(task, "task_id", "value"), name: textAt(task, "name") }));
}
