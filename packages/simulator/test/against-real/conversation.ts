import assert from "node:assert/strict";
import { EventEmitter, once } from "node:events";
import type { IncomingMessage } from "node:http";
import { isObject, type Json, type JsonObject } from "../../src/wire/json";
import { RecordDecoder } from "../../src/wire/recordio";
import type { Program } from "../integration/programs";
import { postCall } from "../../../../test/helpers/scheduler";

/** A master of either kind. */
export type Master = Pick<Program, "port">;

export interface Offer extends JsonObject {
  readonly id: { readonly value: string };
  readonly agent_id: { readonly value: string };
  readonly hostname: string;
  readonly resources: Resource[];
}

export interface InverseOffer extends JsonObject {
  readonly id: { readonly value: string };
}

export interface Resource extends JsonObject {
  readonly name: string;
}

type Event = JsonObject & { readonly type: string };

const json = { "Content-Type": "application/json", Accept: "application/json" };

/** One framework's talk with a master, written down without what is of the run: ids, addresses, times. */
export class Conversation implements Disposable {
  /** What was sent under which name, what was answered, which events came, in order. */
  readonly lines: Json[] = [];
  /** Offers that came and were not taken by `offers`. */
  private readonly held: Offer[] = [];
  private readonly inverse: InverseOffer[] = [];
  private readonly events: Event[] = [];
  private response: IncomingMessage | undefined;
  /** Says that something came, or that the stream ended. */
  private readonly news = new EventEmitter();
  private fences = 0;
  /** How often a master sends HEARTBEAT is a matter of time: the first of a stream counts. */
  private beats = false;
  id = "";
  stream = "";

  constructor(readonly master: Master) {}

  /** Subscribes, and waits for SUBSCRIBED and the first HEARTBEAT. */
  async subscribe(info: JsonObject = {}, more: JsonObject = {}): Promise<void> {
    const framework_info = { user: "root", name: "one", failover_timeout: 60, ...info };
    const call = { type: "SUBSCRIBE", subscribe: { framework_info, ...more }, framework_id: info.id };
    const response = await postCall(this.master, JSON.stringify(call), json);
    this.lines.push({
      sent: "SUBSCRIBE",
      status: response.statusCode ?? 0,
      headers: headersOf(response),
    });
    assert.equal(response.statusCode, 200);
    this.response = response;
    this.beats = false;
    this.stream = String(response.headers["mesos-stream-id"]);
    const decoder = new RecordDecoder();
    response.on("data", (chunk: Buffer) => {
      for (const record of decoder.push(chunk)) this.take(JSON.parse(record.toString()) as Event);
      this.news.emit("news");
    });
    response.on("error", () => undefined);
    response.on("close", () => {
      this.response = undefined;
      this.news.emit("news");
    });
    const subscribed = (await this.next("SUBSCRIBED")).subscribed as JsonObject;
    this.id = (subscribed.framework_id as { value: string }).value;
    await this.next("HEARTBEAT");
  }

  /** Sends a call under the framework's id and stream, over which `more` and `headers` go; undefined leaves out. */
  async call(
    name: string,
    more: JsonObject | string,
    headers: Readonly<Record<string, string | undefined>> = {},
  ): Promise<void> {
    const body = typeof more === "string" ? more : { framework_id: { value: this.id }, ...more };
    const all: typeof headers = { ...json, "Mesos-Stream-Id": this.stream, ...headers };
    const sent = Object.fromEntries(
      Object.entries(all).flatMap(([key, value]) => (value === undefined ? [] : [[key, value]])),
    );
    const response = await postCall(
      this.master,
      typeof body === "string" ? body : JSON.stringify(body),
      sent,
    );
    let text = "";
    for await (const chunk of response) text += String(chunk);
    this.lines.push({
      sent: name,
      status: response.statusCode ?? 0,
      ...(text === "" ? {} : { body: general(parsed(text)) }),
    });
  }

  /** Writes down every event but offers that the master sent until now: an answer to a question asked last comes last. */
  async fence(): Promise<void> {
    const value = `fence-${(this.fences += 1)}`;
    const call = {
      framework_id: { value: this.id },
      type: "RECONCILE",
      reconcile: { tasks: [{ task_id: { value } }] },
    };
    const response = await postCall(this.master, JSON.stringify(call), {
      ...json,
      "Mesos-Stream-Id": this.stream,
    });
    response.resume();
    assert.equal(response.statusCode, 202);
    const isFence = (event: Event): boolean => JSON.stringify(event).includes(`"${value}"`);
    await this.wait(`an answer to ${value}`, () => this.events.find(isFence));
    this.lines.push(
      ...this.events
        .splice(0)
        .filter((event) => !isFence(event) && isOfMaster(event))
        .map(general),
    );
  }

  /** Waits for an event of this type, and writes down what came before it, and it. */
  async next(type: string): Promise<Event> {
    const at = await this.wait(type, () => {
      const found = this.events.findIndex((event) => event.type === type);
      return found === -1 ? undefined : found;
    });
    const passed = this.events.splice(0, at + 1);
    this.lines.push(...passed.map(general));
    return passed.at(-1) ?? assert.fail();
  }

  /** Waits for this many offers and writes them down; in which events they come is a matter of time. */
  async offers(count: number): Promise<readonly Offer[]> {
    await this.wait(`${count} offers`, () => (this.held.length >= count ? true : undefined));
    const taken = this.held.splice(0, count);
    this.lines.push({ offers: taken.map(general).sort(byText) });
    return taken;
  }

  /** The same of inverse offers. */
  async inverseOffers(count: number): Promise<readonly InverseOffer[]> {
    await this.wait(`${count} inverse offers`, () => (this.inverse.length >= count ? true : undefined));
    const taken = this.inverse.splice(0, count);
    this.lines.push({ inverse_offers: taken.map(general).sort(byText) });
    return taken;
  }

  /** Ends the framework; the master closes its stream. */
  async end(): Promise<void> {
    await this.call("TEARDOWN", { type: "TEARDOWN" });
    await this.wait("the end of the stream", () => (this.response === undefined ? true : undefined));
    this.lines.push(...this.events.splice(0).filter(isOfMaster).map(general));
  }

  /** Breaks the stream. */
  [Symbol.dispose](): void {
    this.response?.destroy();
  }

  /** What `find` answers as soon as it does. */
  private async wait<T>(what: string, find: () => T | undefined): Promise<T> {
    const signal = AbortSignal.timeout(30_000);
    for (;;) {
      const found = find();
      if (found !== undefined) return found;
      await once(this.news, "news", { signal }).catch(() => {
        const stream = this.response === undefined ? "has ended" : "is open";
        assert.fail(`not within 30 s: ${what}; the stream ${stream}, after ${JSON.stringify(this.events)}`);
      });
    }
  }

  private take(event: Event): void {
    if (event.type === "INVERSE_OFFERS") {
      this.inverse.push(...(event.inverse_offers as { inverse_offers: InverseOffer[] }).inverse_offers);
      return;
    }
    if (event.type !== "OFFERS") {
      if (event.type !== "HEARTBEAT" || !this.beats) this.events.push(event);
      if (event.type === "HEARTBEAT") this.beats = true;
      return;
    }
    const { offers, ...others } = event.offers as { offers: Offer[] };
    assert.deepEqual(others, {});
    this.held.push(...offers);
  }
}

/** The recorded agents have no executor to start: how a task that the master lets through ends there says nothing. */
function isOfMaster({ type, update }: Event): boolean {
  return type !== "FAILURE" && (type !== "UPDATE" || JSON.stringify(update).includes('"SOURCE_MASTER"'));
}

function headersOf({ headers }: IncomingMessage): JsonObject {
  const known = ["content-type", "transfer-encoding", "mesos-stream-id"];
  return Object.fromEntries(known.map((name) => [name, general(String(headers[name]))]));
}

/** The one event of a stream that ends at once as JSON; other text as it is. */
function parsed(text: string): Json {
  const [, event] = /^\d+\n(\{.*\})$/s.exec(text) ?? [];
  return event === undefined ? text : (JSON.parse(event) as Json);
}

function byText(a: Json, b: Json): number {
  return JSON.stringify(a) < JSON.stringify(b) ? -1 : 1;
}

/** Without what differs from run to run, and with resources in an order of their own. */
export function general<T extends Json>(value: T): T {
  if (typeof value === "string") return generalText(value) as T;
  if (Array.isArray(value)) {
    const list = value.map(general);
    const isOfResources = list.length > 0 && list.every((one) => isObject(one) && "name" in one);
    return (isOfResources ? list.sort(byText) : list) as unknown as T;
  }
  if (!isObject(value)) return value;
  const entries = Object.entries(value).map(([name, member]): [string, Json] => [
    name,
    OF_THE_RUN.has(name) || member === undefined ? "…" : general(member),
  ]);
  return Object.fromEntries(entries.sort(([a], [b]) => (a < b ? -1 : 1))) as T;
}

const OF_THE_RUN = new Set(["timestamp", "port", "ip", "uuid", "hostname", "pid", "executor_pid"]);

function generalText(text: string): string {
  return text
    .replaceAll(/[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}/g, "UUID")
    .replaceAll(/UUID-(?:(S|O)\d+|\d{4})/g, "UUID-$1…")
    .replaceAll(/127\.0\.0\.1:\d+/g, "ADDRESS")
    .replaceAll(/ADDRESS \([^)]*\)/g, "ADDRESS (HOST)")
    .replaceAll(/slave\(\d\)/g, "slave(1)");
}
