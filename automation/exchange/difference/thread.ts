import type { Json, Message } from "../message";

/** A message with its place in the record. */
export interface Moment {
  readonly message: Message;
  readonly index: number;
  /** In milliseconds. */
  readonly time: number;
}

/**
 * Something that the test asked of Mesos, with all replies to it: a subscription and its events, a task and its
 * updates, a call and its response. Threads are independent, so their order does not matter.
 */
export interface Thread {
  readonly kind: "framework" | "task" | "kill" | "displaced" | "query" | "operation" | "call" | "request";
  /** Its label in a sentence: a quoted name, or the type of a call. */
  readonly label: string;
  /** Descriptions without ids, the most specific first. Threads with the same description play the same role. */
  readonly keys: readonly string[];
  readonly opening: Moment;
  /** The part of the opening message that concerns this thread. */
  readonly sent: Json | undefined;
  readonly replies: Reply[];
  /** When the test stopped listening. Undefined if it listened until the record ended. */
  until?: Moment;
  /** Whether no further reply was due, or we cannot know because of a gap. */
  settled: boolean;
}

export interface Reply extends Moment {
  /** Mesos' reply, without ids: `TASK_FAILED (REASON_…)`, `404`, `OFFERS`. */
  readonly mark: string;
  /** Its place in a task's life, or `last` for any reply that ends a thread. Absent if it can come at any time. */
  readonly stage?: number;
  /** Whether it reports a failure. */
  readonly bad?: boolean;
  /** Whether it depends on which agent a task happened to run on. */
  readonly byChance?: boolean;
  readonly body?: Json | undefined;
  /** Mesos' explanation of a failure. */
  readonly text?: string;
  readonly needsAcknowledgement?: boolean;
  acknowledgement?: Moment;
}

export const last = 9;

/** Whether opening the thread shows that the test is still on its way. Cleaning up after a failure does not. */
export function isProgress({ kind }: Thread): boolean {
  return kind === "framework" || kind === "task" || kind === "operation" || kind === "request";
}

/** Whether a framework sends this call as a matter of routine, at times that vary from run to run. */
export function isRoutine({ kind, label }: Thread): boolean {
  return (
    kind === "displaced" ||
    kind === "query" ||
    (kind === "call" &&
      /^(?:ACKNOWLEDGE|DECLINE|ACCEPT|SUBSCRIBE|REVIVE|SUPPRESS|RECONCILE$|KILL)/.test(label))
  );
}
