import { ownUserAgent } from "../../../../core/model/own-requests";
import { type Message, tlsHandshake } from "../../exchange/message";
import { Body, RecordIoReader } from "./body";
import { type Head, HttpReader } from "./http";
import type { SocketAddress, Reader } from "./tcp";
import type { FailedHandshake } from "./tls/session";

/** A request, and what the record calls it once it has been decoded. */
export interface Request {
  /** Undefined if only the response was captured. */
  readonly head: Head | undefined;
  /** The v1 API that it is for, if any. */
  readonly api: "scheduler" | "operator" | undefined;
  /** The name of the protobuf message, if it is a libmesos message. */
  readonly wire: string | undefined;
  id?: number;
  type?: string;
  framework?: string | undefined;
}

/** A message as it was on the wire. */
export interface WireMessage {
  /** `record` is one record of a streamed response. `sent` is a libmesos message from the master. */
  readonly role: "request" | "response" | "record" | "sent";
  readonly at: number;
  readonly connection: Connection;
  readonly request: Request;
  readonly head: Head;
  readonly body: Body;
  /** Set if the connection ended before the body did. */
  readonly cut?: boolean;
}

export interface ConnectionObserver {
  /** The node whose traffic is observed, and any at the other end. */
  readonly place: Pick<Message, "master" | "agent" | "peer">;
  /** The addresses of the cluster's masters and agents. */
  readonly nodes: ReadonlySet<SocketAddress>;
  onPart(part: WireMessage): void;
  onProblem(problem: "lost" | "tls" | "not-http"): void;
}

/** Follows one HTTP connection to or from a node, unless it turns out to be ours or that of another node. */
export class Connection {
  readonly #observer: ConnectionObserver;
  /** The other end. */
  readonly peer: SocketAddress;
  readonly #outgoing: boolean;
  readonly requests: Reader;
  readonly responses: Reader;
  /** The connection's number in the record. */
  number: number | undefined;
  #ignored = false;
  readonly #unanswered: Request[] = [];
  #sending:
    | { readonly request: Request; readonly head: Head; readonly body: Body; readonly early: WireMessage[] }
    | undefined;
  #answer:
    | { readonly request: Request; readonly head: Head; readonly body: Body; records?: RecordIoReader }
    | undefined;
  #streamed: Request | undefined;

  /** @param outgoing whether the master opened the connection */
  constructor(observer: ConnectionObserver, peer: SocketAddress, outgoing: boolean, fromStart: boolean) {
    this.#observer = observer;
    this.peer = peer;
    this.#outgoing = outgoing;
    const requests = new HttpReader("REQUEST", fromStart, {
      head: (head) => this.#beginRequest(head),
      body: (bytes) => this.#sending?.body.add(bytes),
      complete: (at, whole) => this.#endRequest(at, whole),
      broken: (problem) => this.#broken(problem),
    });
    const responses: HttpReader = new HttpReader("RESPONSE", fromStart, {
      head: (head) => this.#beginResponse(head, responses.resumedStream),
      body: (bytes, at) => this.#continueResponse(bytes, at),
      complete: (at, whole) => this.#endResponse(at, whole),
      broken: (problem) => {
        this.#answer = undefined;
        this.#broken(problem);
      },
    });
    this.requests = this.#unlessIgnored(requests);
    this.responses = this.#unlessIgnored(responses);
  }

  get place(): ConnectionObserver["place"] {
    return this.#observer.place;
  }

  get isIgnored(): boolean {
    return this.#ignored;
  }

  /** Reports the attempt as a request, because it is all that the record will have of this client. */
  handshakeFailed(failure: FailedHandshake, at: number): void {
    const [method = "", url = ""] = tlsHandshake.split(" ");
    const head = { method, url, status: 0, headers: {} };
    const body = new Body();
    body.add(Buffer.from(JSON.stringify(failure)));
    const request = { head, api: undefined, wire: undefined };
    this.#emit({ role: "request", at, connection: this, request, head, body });
  }

  #unlessIgnored(reader: Reader): Reader {
    return {
      data: (bytes, at) => (this.#ignored ? undefined : reader.data(bytes, at)),
      lost: () => (this.#ignored ? undefined : reader.lost()),
      end: (at) => (this.#ignored ? undefined : reader.end(at)),
    };
  }

  #beginRequest(head: Head): boolean {
    const request = { head, api: apiOf(head), wire: libmesosName(head) };
    this.#ignored ||= !this.#isOfTest(head, request.wire);
    this.#sending = { request, head, body: new Body(), early: [] };
    // A master answers libmesos messages only for some clients, and then always with 202.
    if (request.wire === undefined) this.#unanswered.push(request);
    return false;
  }

  #isOfTest(head: Head, wire: string | undefined): boolean {
    const agent = head.headers["user-agent"] ?? "";
    // On ssh hosts, an agent's capture also has what its master and its executors send it.
    if (this.place.agent !== undefined && (wire !== undefined || isFromMesos(head))) return false;
    if (wire === undefined) return !this.#outgoing && agent !== ownUserAgent && !/^mesos-dns/i.test(agent);
    const pid = libprocessPid(head, this.#outgoing ? this.peer : undefined);
    return !/^slave\(\d+\)@/.test(pid) && !this.#observer.nodes.has(pid.slice(pid.lastIndexOf("@") + 1));
  }

  #endRequest(at: number, whole: boolean): void {
    if (this.#sending === undefined) return;
    const { request, head, body, early } = this.#sending;
    this.#sending = undefined;
    this.#emit({
      role: this.#outgoing ? "sent" : "request",
      at,
      connection: this,
      request,
      head,
      body,
      cut: !whole,
    });
    for (const part of early) this.#emit({ ...part, at });
  }

  #beginResponse(head: Head, resumedStream: boolean): boolean {
    if (resumedStream) {
      this.#streamed ??= this.#unanswered.shift() ?? { head: undefined, api: "scheduler", wire: undefined };
      this.#answer = { request: this.#streamed, head, body: new Body(), records: new RecordIoReader() };
      return false;
    }
    const request = head.status < 200 ? undefined : this.#unanswered.shift();
    this.#answer = request && { request, head, body: new Body() };
    return request?.head?.method === "HEAD";
  }

  #continueResponse(bytes: Buffer, at: number): void {
    const answer = this.#answer;
    if (answer === undefined) return;
    const { request, head, body } = answer;
    if (answer.records === undefined && body.size === 0 && isStream(request, head, bytes)) {
      answer.records = new RecordIoReader();
      this.#streamed = request;
      this.#emit({ role: "response", at, connection: this, request, head, body });
    }
    if (answer.records === undefined) {
      body.add(bytes);
      return;
    }
    const records = answer.records.add(bytes);
    for (const record of records ?? [])
      this.#emit({ role: "record", at, connection: this, request, head, body: record });
    if (records !== undefined) return;
    this.#answer = undefined;
    this.#observer.onProblem("not-http");
  }

  #endResponse(at: number, whole: boolean): void {
    const answer = this.#answer;
    this.#answer = this.#streamed = undefined;
    if (answer === undefined || answer.records !== undefined) return;
    this.#emit({ role: "response", at, connection: this, ...answer, cut: !whole });
  }

  #broken(problem: "lost" | "tls" | "not-http"): void {
    // Forget the open requests, because their responses could now be matched with the wrong ones.
    this.#unanswered.length = 0;
    this.#sending = undefined;
    if (!this.#ignored) this.#observer.onProblem(problem);
    this.#ignored ||= problem === "tls";
  }

  #emit(part: WireMessage): void {
    if (this.#ignored) return;
    // A master may refuse a request before it has all of the body. Keep the order of cause and effect.
    if (this.#sending?.request === part.request) this.#sending.early.push(part);
    else this.#observer.onPart(part);
  }
}

function isFromMesos({ url, headers }: Head): boolean {
  return (
    "libprocess-from" in headers ||
    (headers["user-agent"] ?? "").startsWith("libprocess/") ||
    /\/api\/v1\/(?:executor|resource_provider)\b/.test(url)
  );
}

function libmesosName({ method, url }: Head): string | undefined {
  return method === "POST" ? /^\/[^/]+\/(mesos\.[\w.]+)$/.exec(url)?.[1] : undefined;
}

/**
 * Returns the process at the other end of a libmesos message.
 * @param receiver its address, if the master sent the message
 */
export function libprocessPid({ url, headers }: Head, receiver: SocketAddress | undefined): string {
  if (receiver !== undefined) return `${url.split("/")[1] ?? ""}@${receiver}`;
  return headers["libprocess-from"] ?? headers["user-agent"]?.replace(/^libprocess\//, "") ?? "";
}

function apiOf({ method, url }: Head): Request["api"] {
  const found = method === "POST" ? /\/api\/v1(\/scheduler)?\/?(?:\?|$)/.exec(url) : null;
  return found === null ? undefined : found[1] === undefined ? "operator" : "scheduler";
}

/** Only RecordIO begins with a digit: the APIs' other answers are JSON objects or protobuf messages. */
function isStream({ api }: Request, { status }: Head, start: Buffer): boolean {
  return status === 200 && api !== undefined && /\d/.test(start.toString("latin1", 0, 1));
}
