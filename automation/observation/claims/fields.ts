import { listAt, textAt, valueAt } from "../exchange/json";
import type { Message } from "../exchange/message";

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
  const status = valueAt(body, "update", "status");
  return {
    task: textAt(status, "task_id", "value"),
    agent: textAt(status, "agent_id", "value"),
    state: textAt(status, "state"),
    reason: textAt(status, "reason"),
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
