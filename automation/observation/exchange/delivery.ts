// Decides which messages of a record arrived, and which process of a scheduler sent or got them. Pure.
import { type Message, textAt } from "./message";

/** The killing of a scheduler by a drill. */
export interface Crash {
  /** When its process could do nothing more, in epoch milliseconds. */
  readonly at: number;
  /** The frameworks of that process. Default: all. */
  readonly frameworks?: readonly string[] | undefined;
  /** The ids of the tasks that were killed, if the scheduler is an app. */
  readonly tasks?: readonly string[] | undefined;
}

/** A call that is captured more than this many milliseconds after a crash is from a live process. */
const lastCallMilliseconds = 1000;

/** What the capture cannot see while it runs. */
export interface Losses {
  /** The recorded messages that did not arrive, apart from the events after the crash. */
  readonly messages: ReadonlySet<Message>;
  readonly crash?: Crash | undefined;
}

/** Returns the messages with `arrived` and `process`, in the same order. */
export function withDeliveries(messages: readonly Message[], { messages: lost, crash }: Losses): Message[] {
  const processes = new SchedulerProcesses(crash);
  return messages.map((message) => {
    const stamped = processes.stamp(message);
    return lost.has(message) ? { ...stamped, arrived: false } : stamped;
  });
}

/** A record of an earlier release does not say, so its messages count as delivered. */
export function hasArrived({ arrived }: Message): boolean {
  return arrived !== false;
}

/** Returns the HTTP calls within a period that Mesos never answered. */
export function unansweredCalls(messages: readonly Message[], from: number, to: number): Message[] {
  const answered = new Set(messages.map(({ inReplyTo }) => inReplyTo));
  return messages.filter(
    ({ kind, protocol, id, at }) =>
      kind === "call" &&
      protocol !== "libmesos" &&
      !answered.has(id) &&
      Date.parse(at) > from &&
      Date.parse(at) <= to,
  );
}

/** A master sends this when its connection to a driver closes. Source: apache/mesos src/master/master.cpp, `exited`. */
export function isFarewell({ kind, protocol, type, body }: Message): boolean {
  return (
    kind === "event" &&
    protocol === "libmesos" &&
    type === "ERROR" &&
    textAt(body, "error", "message") === "Framework disconnected"
  );
}

/** Returns the farewells to processes that had exited, and what followed them. A live driver would have answered by aborting. */
export function sentToExited(
  messages: readonly Message[],
  mayBeAlive: (farewell: Message) => boolean,
): Message[] {
  const lastCalls = new Map(messages.flatMap(({ kind, pid, id }) => (kind === "call" ? [[pid, id]] : [])));
  const exited = new Set<string | undefined>();
  return messages.filter((message) => {
    const { kind, pid, id } = message;
    if (isFarewell(message) && (lastCalls.get(pid) ?? 0) < id && !mayBeAlive(message)) exited.add(pid);
    return kind === "event" && exited.has(pid);
  });
}

/**
 * Numbers the processes of each framework's scheduler, one message at a time. A libmesos driver has an address of its
 * own. HTTP shows no process, so there the number rises only with the first subscription after a drill's crash.
 */
export class SchedulerProcesses {
  readonly #crash: Crash | undefined;
  /** The senders of each framework's messages, in the order of their first one. */
  readonly #senders = new Map<string, string[]>();
  /** The framework and sender of each process that has shown to be alive since the crash. */
  readonly #survivors = new Set<string>();
  /** The sender of each HTTP subscription, by the id of its call. */
  readonly #streams = new Map<number | undefined, string>();

  constructor(crash?: Crash) {
    this.#crash = crash;
  }

  stamp(message: Message): Message {
    const { kind, type, id, framework } = message;
    if (kind !== "call" && kind !== "event") return { ...message, arrived: true };
    const isAfterCrash = this.#isAfterCrash(message);
    const known = this.#senders.get(framework ?? "") ?? [];
    const sender =
      message.pid ??
      (type === "SUBSCRIBE" && isAfterCrash ? "restarted" : this.#streams.get(message.inReplyTo)) ??
      known.at(-1) ??
      "first";
    const process = `${framework ?? ""} ${sender}`;
    if (kind === "call" && type === "SUBSCRIBE") this.#streams.set(id, sender);
    const isNew = isAfterCrash && !known.includes(sender) && /^SUBSCRIBED?$/.test(type);
    if (isNew) this.#survivors.add(process);
    if (kind === "call" && Date.parse(message.at) > (this.#crash?.at ?? Infinity) + lastCallMilliseconds)
      this.#survivors.add(process);
    if (!known.includes(sender)) known.push(sender);
    if (framework !== undefined) this.#senders.set(framework, known);
    const isToDead = kind === "event" && isAfterCrash && !this.#survivors.has(process);
    // A message that names no framework belongs to a first process only if it asks for a new framework.
    const isNumbered = framework !== undefined || type === "SUBSCRIBE";
    return { ...message, arrived: !isToDead, ...(isNumbered && { process: known.indexOf(sender) + 1 }) };
  }

  #isAfterCrash({ at, framework = "" }: Message): boolean {
    const crash = this.#crash;
    return (
      crash !== undefined && Date.parse(at) >= crash.at && crash.frameworks?.includes(framework) !== false
    );
  }
}
