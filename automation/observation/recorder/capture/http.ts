import { HTTPParser } from "http-parser-js";
import type { Reader } from "./tcp";

/** The start line and the headers of a request or a response. */
export interface Head {
  readonly method: string;
  readonly url: string;
  readonly status: number;
  /** The names are in lowercase. */
  readonly headers: Readonly<Record<string, string>>;
}

export interface HttpHandler {
  /** Returns true if the message has no body, whatever its headers say. */
  head(head: Head): boolean;
  body(bytes: Buffer, at: number): void;
  /** @param whole false if the connection ended in the middle of the message */
  complete(at: number, whole: boolean): void;
  /** Reports that the current message, if any, cannot be read. */
  broken(problem: "lost" | "tls" | "not-http"): void;
}

const starts = { REQUEST: /^(?:\r\n)?[A-Z-]{3,12} \S/, RESPONSE: /^HTTP\/1\.\d \d{3}/ };

/** Matches an HTTP chunk that begins with a RecordIO record, which is how a master sends each event. */
const eventStart = /^[\da-f]+\r\n\d+\n/i;
const eventStreamHead = Buffer.from("HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n");

/**
 * Parses one direction of an HTTP connection. If it joins in the middle or loses its place, it resumes at the next
 * segment that begins a message or an event.
 */
export class HttpReader implements Reader {
  readonly #type: keyof typeof starts;
  readonly #handler: HttpHandler;
  #parser: InstanceType<typeof HTTPParser> | undefined;
  #at = 0;
  #inMessage = false;
  #isFirst: boolean;
  /** Whether the current response is an event stream whose real head was not captured. */
  resumedStream = false;

  constructor(type: keyof typeof starts, fromStart: boolean, handler: HttpHandler) {
    this.#type = type;
    this.#handler = handler;
    this.#isFirst = fromStart;
    if (fromStart) this.#parser = this.#newParser();
  }

  data(bytes: Buffer, at: number): void {
    this.#at = at;
    const isHandshake = this.#isFirst && bytes[0] === 0x16;
    this.#isFirst = false;
    if (isHandshake) this.#break("tls");
    else if (this.#parser === undefined) this.#resume(bytes.toString("latin1", 0, 32));
    if (this.#parser?.execute(bytes) instanceof Error) this.#break("not-http");
  }

  lost(): void {
    this.#break("lost");
  }

  end(at: number): void {
    this.#at = at;
    this.#parser?.finish();
    if (this.#inMessage) this.#handler.complete(at, false);
  }

  #break(problem: "lost" | "tls" | "not-http"): void {
    this.#parser = undefined;
    this.#inMessage = false;
    this.#handler.broken(problem);
  }

  #resume(start: string): void {
    this.resumedStream = this.#type === "RESPONSE" && eventStart.test(start);
    if (!this.resumedStream && !starts[this.#type].test(start)) return;
    this.#parser = this.#newParser();
    if (this.resumedStream) this.#parser.execute(eventStreamHead);
  }

  #newParser(): InstanceType<typeof HTTPParser> {
    const parser = new HTTPParser(this.#type);
    parser[HTTPParser.kOnHeadersComplete] = ({ method, url, statusCode, headers }) => {
      this.#inMessage = true;
      const head = {
        method: HTTPParser.methods[method] ?? "",
        url,
        status: statusCode,
        headers: byName(headers),
      };
      return this.#handler.head(head) ? 1 : 0;
    };
    parser[HTTPParser.kOnBody] = (bytes) => this.#handler.body(bytes, this.#at);
    parser[HTTPParser.kOnMessageComplete] = () => {
      this.#inMessage = false;
      this.#handler.complete(this.#at, true);
      this.resumedStream = false;
    };
    return parser;
  }
}

function byName(list: readonly string[]): Record<string, string> {
  const headers: Record<string, string> = {};
  for (let i = 0; i < list.length; i += 2) headers[list[i]?.toLowerCase() ?? ""] = list[i + 1] ?? "";
  return headers;
}
