import type { IncomingMessage } from "node:http";
import { text } from "node:stream/consumers";
import { type Asked, loginOf, postToNode } from "../../connection/authorized-get";

// The small part of the Mesos scheduler API that we need. Source: apache/mesos docs/scheduler-http-api.md.

export interface Id {
  readonly value: string;
}

export interface Offer {
  readonly id: Id;
  readonly agent_id: Id;
  readonly resources: readonly { readonly name: string; readonly scalar?: { readonly value: number } }[];
}

export interface StatusUpdate {
  readonly task_id: Id;
  readonly agent_id?: Id;
  readonly state: string;
  readonly message?: string;
  readonly uuid?: string;
}

export interface SchedulerEvent {
  readonly subscribed?: { readonly framework_id: Id };
  readonly offers?: { readonly offers?: readonly Offer[] };
  readonly update?: { readonly status: StatusUpdate };
  readonly error?: { readonly message: string };
}

export interface FrameworkInfo {
  readonly name: string;
  readonly role: string;
  readonly capabilities: readonly { readonly type: string }[];
}

export interface Scheduler {
  /** The scheduler's event stream. Iterating over it throws if the signal is aborted. */
  readonly events: AsyncIterable<SchedulerEvent>;
  call(type: string, body?: object): Promise<void>;
  /** Removes the framework and its tasks, and disconnects. */
  remove(): Promise<void>;
}

const path = "/api/v1/scheduler";
const callMilliseconds = 10_000;

/**
 * Subscribes a framework to the master. The framework has no failover timeout, so Mesos removes it automatically if
 * this process dies.
 * @throws Error if the master rejects the subscription
 */
export async function subscribe(
  master: Asked,
  framework: FrameworkInfo,
  signal: AbortSignal,
): Promise<Scheduler> {
  const open = (info: object, headers: Record<string, string>): Promise<IncomingMessage> =>
    postToNode(master, path, { type: "SUBSCRIBE", subscribe: { framework_info: info } }, headers, signal);
  // Send the principal even if the master does not authenticate frameworks, because ACLs still apply to it.
  const login = await loginOf(master);
  const headers: Record<string, string> = login === undefined ? {} : { authorization: login.authorization };
  const stream = await open({ user: "root", ...framework, principal: login?.principal }, headers);
  if (stream.statusCode !== 200) throw await refusal("SUBSCRIBE", stream);
  const streamId = stream.headers["mesos-stream-id"];
  if (typeof streamId === "string") headers["Mesos-Stream-Id"] = streamId;

  let id: Id | undefined;
  const call = async (type: string, body: object = {}): Promise<void> => {
    const timeout = AbortSignal.timeout(callMilliseconds);
    const answer = await postToNode(master, path, { framework_id: id, type, ...body }, headers, timeout);
    if (answer.statusCode !== 202) throw await refusal(type, answer);
    answer.resume();
  };
  async function* events(): AsyncGenerator<SchedulerEvent> {
    for await (const event of records(stream)) {
      if (event.error !== undefined)
        throw new Error(`the master refused the framework: ${event.error.message}`);
      id ??= event.subscribed?.framework_id;
      yield event;
    }
  }
  const remove = async (): Promise<void> => {
    // A failed TEARDOWN can be ignored, because closing the connection also removes the framework.
    if (id !== undefined) await call("TEARDOWN").catch(() => undefined);
    stream.destroy();
  };
  return { events: events(), call, remove };
}

async function refusal(type: string, answer: IncomingMessage): Promise<Error> {
  return new Error(`the master answered ${type} with ${answer.statusCode ?? 0} ${await text(answer)}`.trim());
}

/** Parses a RecordIO stream, in which each record is its length in bytes, a line feed, and the JSON. */
async function* records(stream: IncomingMessage): AsyncGenerator<SchedulerEvent> {
  let pending = Buffer.alloc(0);
  for await (const chunk of stream.iterator({ destroyOnReturn: false })) {
    pending = Buffer.concat([pending, chunk as Buffer]);
    for (;;) {
      const start = pending.indexOf("\n") + 1;
      const end = start + Number(pending.subarray(0, start).toString());
      if (start === 0 || pending.length < end) break;
      yield JSON.parse(pending.subarray(start, end).toString()) as SchedulerEvent;
      pending = pending.subarray(end);
    }
  }
}
