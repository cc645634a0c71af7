// The tests' client of the v1 scheduler API. Build other test frameworks on it.
import assert from "node:assert/strict";
import { request, type IncomingMessage } from "node:http";
import { text } from "node:stream/consumers";
import { until } from "./until";

/** A master's address. */
interface Listening {
  /** Defaults to 127.0.0.1. */
  readonly host?: string;
  readonly port: number;
  /** Aborts the request to it. */
  readonly signal?: AbortSignal | undefined;
}

export interface Offer {
  readonly id: { readonly value: string };
  readonly agent_id: { readonly value: string };
  readonly resources: readonly { readonly name: string }[];
}

interface ContainerId {
  readonly value: string;
  readonly parent?: ContainerId;
}

/** The fields of a TaskStatus that tests use. */
export interface TaskStatus {
  readonly task_id: { readonly value: string };
  readonly state: string;
  readonly message?: string;
  readonly source?: string;
  readonly reason?: string;
  readonly agent_id?: { readonly value: string };
  readonly executor_id?: { readonly value: string };
  /** The time of the update, in seconds since the Unix epoch. */
  readonly timestamp: number;
  /** The update's id in base64. An update without a uuid needs no acknowledgement. */
  readonly uuid?: string;
  readonly healthy?: boolean;
  readonly check_status?: { readonly type: string; readonly command?: { readonly exit_code?: number } };
  readonly container_status?: {
    readonly container_id: ContainerId;
    readonly executor_pid?: number;
  };
  readonly data?: string;
}

/** The fields of a scheduler event that tests use. */
export interface SchedulerEvent {
  readonly type: string;
  readonly subscribed?: { readonly framework_id: { readonly value: string } };
  readonly offers?: { readonly offers: readonly Offer[] };
  readonly update?: { readonly status: TaskStatus };
}

interface SubscribeOptions {
  readonly acknowledges?: boolean;
  /** Called for every event from SUBSCRIBED on, so possibly before `subscribe` returns. */
  readonly onEvent?: (event: SchedulerEvent, scheduler: TestScheduler) => void;
  /** Closes the subscription, even if the master has not answered yet. */
  readonly signal?: AbortSignal;
}

/** A test framework that uses the v1 scheduler API with JSON. It acknowledges status updates by default. */
export class TestScheduler implements Disposable {
  readonly updates: TaskStatus[] = [];
  readonly offers: Offer[] = [];
  /** Whether the master has closed the event stream or the connection has failed. */
  ended = false;
  readonly events: SchedulerEvent[] = [];
  readonly stream: string | undefined;

  private constructor(
    private readonly master: Listening,
    readonly response: IncomingMessage,
    private readonly options: SubscribeOptions,
  ) {
    this.stream = response.headers["mesos-stream-id"]?.toString();
    readRecords(response, (record) => this.take(JSON.parse(record) as SchedulerEvent));
    response.on("error", () => (this.ended = true));
    response.on("close", () => (this.ended = true));
  }

  /**
   * Subscribes, with `info` overriding the default FrameworkInfo. Fails unless the master sends SUBSCRIBED.
   * @param address the master, also as `host:port`
   */
  static async subscribe(
    address: Listening | string,
    info: Record<string, unknown> = {},
    options: SubscribeOptions = {},
  ): Promise<TestScheduler> {
    const master = typeof address === "string" ? listeningAt(address) : address;
    const framework_info = { user: "root", name: "test", failover_timeout: 60, ...info };
    const call = { framework_id: info.id, type: "SUBSCRIBE", subscribe: { framework_info } };
    const response = await post({ ...master, signal: options.signal }, call);
    if (response.statusCode !== 200)
      assert.fail(`SUBSCRIBE got ${response.statusCode!}: ${await text(response)}`);
    const scheduler = new TestScheduler(master, response, options);
    await until("SUBSCRIBED", () => {
      if (scheduler.events.some(({ type }) => type === "SUBSCRIBED")) return true;
      assert.ok(!scheduler.ended, `the stream ended before SUBSCRIBED: ${JSON.stringify(scheduler.events)}`);
      return undefined;
    });
    return scheduler;
  }

  get id(): { readonly value: string } {
    const subscribed = this.events.find((event) => event.type === "SUBSCRIBED")?.subscribed;
    assert.ok(subscribed);
    return subscribed.framework_id;
  }

  /** Sends a scheduler call and asserts that the response status is 202. */
  async call(call: Record<string, unknown>): Promise<void> {
    const response = await post(this.master, { framework_id: this.id, ...call }, this.stream);
    const answer = await text(response);
    assert.equal(response.statusCode, 202, `${JSON.stringify(call)} got ${response.statusCode!}: ${answer}`);
  }

  /** Launches a shell command on the next offer, and returns the agent's id. */
  async launch(id: string, value: string, cpus = 0.1, more: Record<string, unknown> = {}): Promise<string> {
    const offer = await until("an offer", () => this.offers.shift());
    const task = {
      name: id,
      task_id: { value: id },
      agent_id: offer.agent_id,
      resources: scalars({ cpus, mem: 32 }),
      command: { value },
      ...more,
    };
    const operations = [{ type: "LAUNCH", launch: { task_infos: [task] } }];
    const filters = { refuse_seconds: 0 };
    await this.call({ type: "ACCEPT", accept: { offer_ids: [offer.id], operations, filters } });
    return offer.agent_id.value;
  }

  /** Waits for the first update that reports the task in this state. */
  reached(id: string, state: string): Promise<TaskStatus> {
    return until(`${id} in ${state}`, () =>
      this.updates.find((status) => status.task_id.value === id && status.state === state),
    );
  }

  [Symbol.dispose](): void {
    this.response.destroy();
  }

  private take(event: SchedulerEvent): void {
    this.events.push(event);
    this.offers.push(...(event.offers?.offers ?? []));
    const status = event.update?.status;
    if (status !== undefined) this.updates.push(status);
    this.options.onEvent?.(event, this);
    if (status === undefined) return;
    const { uuid, agent_id, task_id } = status;
    if (uuid === undefined || this.options.acknowledges === false) return;
    this.call({ type: "ACKNOWLEDGE", acknowledge: { agent_id, task_id, uuid } }).catch(() => undefined);
  }
}

/** Converts amounts such as `{ cpus: 0.1 }` to Mesos' resources. */
export function scalars(amounts: Readonly<Record<string, number>>): object[] {
  return Object.entries(amounts).map(([name, value]) => ({ name, type: "SCALAR", scalar: { value } }));
}

/** Splits a RecordIO stream into records. Each record is preceded by its length in bytes and a newline. */
export function readRecords(response: IncomingMessage, take: (record: string) => void): void {
  let pending: Buffer = Buffer.alloc(0);
  response.on("data", (chunk: Buffer) => {
    pending = Buffer.concat([pending, chunk]);
    for (;;) {
      const start = pending.indexOf("\n") + 1;
      const end = start + Number(pending.toString("latin1", 0, start));
      if (start === 0 || pending.length < end) return;
      take(pending.toString("utf8", start, end));
      pending = pending.subarray(end);
    }
  });
}

/** Posts an encoded call to the scheduler API, or to another path, on a new connection. */
export function postCall(
  master: Listening,
  body: string | Buffer,
  headers: Readonly<Record<string, string>>,
  stream?: string,
  // Use the /master prefix, which is required when other libprocess actors share the master's port.
  path = "/master/api/v1/scheduler",
): Promise<IncomingMessage> {
  return new Promise((resolve, reject) => {
    const outgoing = request({
      host: master.host ?? "127.0.0.1",
      port: master.port,
      path,
      method: "POST",
      agent: false,
      signal: master.signal,
      headers: { ...headers, ...(stream === undefined ? {} : { "Mesos-Stream-Id": stream }) },
    });
    outgoing.on("error", reject);
    outgoing.on("response", resolve);
    outgoing.end(body);
  });
}

function listeningAt(address: string): Listening {
  const colon = address.lastIndexOf(":");
  return { host: address.slice(0, colon), port: Number(address.slice(colon + 1)) };
}

function post(master: Listening, call: Record<string, unknown>, stream?: string): Promise<IncomingMessage> {
  return postCall(master, JSON.stringify(call), { "Content-Type": "application/json" }, stream);
}
