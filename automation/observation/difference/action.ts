import type { Json, Message } from "../exchange/message";

/** A message with its place in the record. */
export interface RecordEntry {
  readonly message: Message;
  readonly index: number;
  /** In milliseconds. */
  readonly time: number;
}

/** Something that the test asked of Mesos, with all replies: a subscription's events, a task's updates, a response. */
export interface Action {
  /** `unreachable` follows a task after its agent went away. `earlier` began before the record did. */
  readonly kind:
    | "subscription"
    | "launch"
    | "kill"
    | "operation"
    | "call"
    | "request"
    | "unreachable"
    | "earlier";
  /** Its name in a sentence: a quoted name, or the type of a call. */
  readonly name: string;
  /** Descriptions without ids, the most specific first. They find the same action in another record. */
  readonly keys: readonly string[];
  readonly opening: RecordEntry;
  /** The part of the opening message that concerns this action. */
  readonly sent: Json | undefined;
  readonly replies: Reply[];
  /** When the test stopped listening. Undefined if it listened until the record ended. */
  until?: RecordEntry;
  /** Whether no further reply was due, or we cannot know because of a gap. */
  settled: boolean;
}

export interface Reply extends RecordEntry {
  readonly action: Action;
  /** The reply without its ids: `TASK_FAILED (REASON_…)`, `404`, `OFFERS`. */
  readonly label: string;
  /** Its place in a task's life, or `final` for any reply that ends an action. Absent if it can come at any time. */
  readonly stage?: number | undefined;
  readonly failed?: boolean;
  /** Whether it depends on luck, such as which agent a task happened to run on. */
  readonly byChance?: boolean;
  readonly body?: Json | undefined;
  /** Mesos' explanation of a failure. */
  readonly text?: string;
  /** Null if the update needs an acknowledgement, and has none. */
  acknowledgement?: RecordEntry | null | undefined;
}

export const final = 9;

/** Whether a framework does this all the time, so that it says nothing about how far the test got. */
export function isRoutine({ kind, name }: Action): boolean {
  if (kind !== "call") return kind === "unreachable" || kind === "earlier";
  return /^(?:ACKNOWLEDGE|DECLINE|ACCEPT|SUBSCRIBE|REVIVE|SUPPRESS|RECONCILE$|KILL)/.test(name);
}

/** Whether it removes something. A test that has already failed still does that. */
export function isCleanup({ kind, name }: Action): boolean {
  return kind === "kill" || (kind !== "launch" && kind !== "subscription" && removal.test(name));
}

const removal = /\b(?:teardown|shutdown|unreserve|destroy|remove|kill|delete)/i;

/** Whether it only reads. A test may learn of an earlier failure that way. */
export function isRead({ kind, name }: Action): boolean {
  return kind === "request" && /^(?:GET|HEAD) |\b(?:GET|LIST|READ)_/.test(name);
}
