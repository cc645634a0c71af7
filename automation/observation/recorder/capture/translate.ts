import { gunzipSync } from "node:zlib";
import { isMapping } from "../../../../core/base/json";
import type { Json, JsonFields, Message } from "../../exchange/message";
import { maxBody, RecordIoReader } from "./body";
import { type WireMessage, libprocessPid } from "./connection";
import type { Head } from "./http";
import { asV1, withoutPackage } from "./libmesos";
import { decodeProtobuf, type Definitions } from "./protobuf";

/** The events of the operator API. Its SUBSCRIBED and HEARTBEAT look like those of a scheduler. */
const operatorEvent = /^(?:TASK|AGENT|FRAMEWORK)_(?:ADDED|UPDATED|REMOVED)$/;

/** A message's body as it was sent. */
export interface WireBody {
  /** In bytes. */
  readonly size: number;
  /** Its JSON text, if it came as a JSON object. */
  readonly source: string | undefined;
}

/** A message, and why its body is missing if it is a call or an event that could not be decoded. */
export interface Translated extends WireBody {
  readonly message: Message;
  readonly problem: string | undefined;
}

interface Content {
  readonly value?: Json;
  /** The JSON text of the value, if it came as JSON. */
  readonly source?: string;
  readonly problem?: string;
}

/** Whether a part can be decoded only with Mesos' message definitions. */
export function isProtobuf({ role, head, body, request }: WireMessage): boolean {
  if (role === "record" && !("content-type" in head.headers)) return body.bytes?.[0] !== 0x7b;
  return request.wire !== undefined || declaresProtobuf(head);
}

function declaresProtobuf({ headers }: Head): boolean {
  return (
    (headers["content-type"]?.includes("protobuf") ?? false) ||
    (headers["message-content-type"]?.includes("protobuf") ?? false)
  );
}

/** Turns what was on the wire into messages, with nothing hidden. */
export class Translator {
  /** The framework id of each libmesos scheduler. */
  readonly #frameworks = new Map<string, string>();
  #messages = 0;
  #connections = 0;
  #second = { number: -1, text: "" };
  /** The definitions, or why there are none. */
  definitions: Definitions | string | undefined;

  translate(part: WireMessage): Translated {
    const { wire } = part.request;
    const { fields, content } = wire === undefined ? this.#ofHttp(part) : this.#ofLibmesos(part, wire);
    const { kind } = fields;
    const { size } = part.body;
    const id = ++this.#messages;
    const matters = kind === "call" || kind === "event";
    const connection = (part.connection.number ??= ++this.#connections);
    const message: Message = Object.assign(
      { kind, id, at: this.#time(part.at), ...part.connection.place, connection },
      fields,
      content.value === undefined
        ? (size > 0 || part.cut === true) && { clipped: size }
        : { body: content.value },
    );
    if (part.role === "request") Object.assign(part.request, { id, type: message.type });
    return {
      message,
      problem: matters || typeof this.definitions === "string" ? content.problem : undefined,
      size,
      source: isMapping(content.value) ? content.source : undefined,
    };
  }

  /** Formats a time. Formatting a date is slow, so that is done only once per second. */
  #time(at: number): string {
    const second = Math.floor(at / 1000);
    const milliseconds = Math.floor(at) % 1000;
    if (second !== this.#second.number)
      this.#second = { number: second, text: new Date(at).toISOString().slice(0, -4) };
    return `${this.#second.text}${String(milliseconds).padStart(3, "0")}Z`;
  }

  #ofLibmesos(part: WireMessage, wire: string): Described {
    const pid = libprocessPid(part.head, part.role === "sent" ? part.connection.peer : undefined);
    const content = this.#decode(part, wire);
    const decoded = content.value as JsonFields | undefined;
    const { type, body } =
      decoded === undefined ? { type: withoutPackage(wire), body: undefined } : asV1(wire, decoded);
    const framework = frameworkIn(body) ?? idIn(decoded?.update, "framework_id") ?? this.#frameworks.get(pid);
    if (framework !== undefined) this.#frameworks.set(pid, framework);
    const kind = part.role === "sent" ? "event" : "call";
    return {
      fields: {
        kind,
        protocol: "libmesos",
        type,
        wire,
        pid,
        ...ofFramework(framework),
      },
      content: body === undefined ? content : { value: body },
    };
  }

  #ofHttp(part: WireMessage): Described {
    const { role, request, head } = part;
    const { api } = request;
    const protocol = api === undefined ? "http" : isProtobuf(part) ? "protobuf" : "json";
    const name = role === "request" ? "Call" : role === "record" ? "Event" : "Response";
    const node = part.connection.place.agent === undefined ? "master" : "agent";
    const definition =
      protocol === "protobuf" ? `mesos.v1.${api === "operator" ? node : "scheduler"}.${name}` : undefined;
    const content = this.#decode(part, definition);
    const first: unknown = Array.isArray(content.value) ? content.value[0] : content.value;
    const named = (first as JsonFields | null | undefined)?.type;
    const type = typeof named === "string" ? named : "UNKNOWN";
    const reply = request.id === undefined ? {} : { inReplyTo: request.id };
    if (role === "record") {
      request.framework ??= frameworkIn(content.value);
      if (api === "operator" || operatorEvent.test(type))
        return {
          fields: { kind: "response", protocol, type: request.type ?? "POST /api/v1 SUBSCRIBE", ...reply },
          content,
        };
      return {
        fields: { kind: "event", protocol, type, ...ofFramework(request.framework), ...reply },
        content,
      };
    }
    const { headers } = head;
    if (role === "response") {
      // An error is plain text whatever the call's encoding, and a response belongs to its call's protocol.
      const asked = request.head && api && declaresProtobuf(request.head) ? "protobuf" : protocol;
      const fields = {
        protocol: asked,
        type: request.type ?? lineOf(request.head),
        ...reply,
        status: head.status,
        headers,
      } as const;
      return { fields: { kind: "response", ...fields }, content };
    }
    const details = { url: head.url, headers };
    if (api !== "scheduler")
      return {
        fields: {
          kind: "request",
          protocol,
          type: api ? `${lineOf(head)} ${type}` : lineOf(head),
          ...details,
        },
        content,
      };
    return {
      fields: { kind: "call", protocol, type, ...ofFramework(frameworkIn(content.value)), ...details },
      content,
    };
  }

  /** @param definition the name of the protobuf message. Without it, the body is JSON or text. */
  #decode({ role, head, body, cut }: WireMessage, definition: string | undefined): Content {
    let { bytes } = body;
    if (bytes === undefined) return { problem: `a message of ${body.size} bytes was too large to decode` };
    if (cut === true) return {};
    try {
      if (head.headers["content-encoding"] === "gzip" && bytes.length > 0)
        bytes = gunzipSync(bytes, { maxOutputLength: maxBody });
      if (bytes.length === 0 && (definition === undefined || head.status > 0)) return {};
      const isStream = role === "request" && head.headers["content-type"]?.includes("recordio") === true;
      return isStream ? this.#decodeStream(bytes, definition) : this.#decodeOne(bytes, definition);
    } catch {
      return { problem: `a message is not valid ${definition === undefined ? "gzip" : "protobuf"}` };
    }
  }

  /** A container's input is a stream of calls in one request. */
  #decodeStream(bytes: Buffer, definition: string | undefined): Content {
    const records = new RecordIoReader().add(bytes) ?? [];
    const calls = records.map((record) => this.#decodeOne(record.bytes ?? Buffer.alloc(0), definition));
    if (calls.length > 0 && calls.every(({ value }) => isMapping(value)))
      return { value: calls.map(({ value }) => value ?? null) };
    return { problem: calls.find(({ problem }) => problem)?.problem ?? "a message is not valid RecordIO" };
  }

  #decodeOne(bytes: Buffer, definition: string | undefined): Content {
    if (definition === undefined) return textOrJson(bytes);
    if (typeof this.definitions !== "object")
      return { problem: `protobuf was not decoded: ${this.definitions ?? ""}` };
    return { value: decodeProtobuf(this.definitions, definition, bytes) };
  }
}

interface Described {
  readonly fields: Omit<Message, "id" | "at" | "master" | "connection" | "body" | "clipped">;
  readonly content: Content;
}

/** Returns a request's method and path. */
function lineOf(head: Head | undefined): string {
  return `${head?.method ?? ""} ${head?.url.replace(/^\w+:\/\/[^/]*|\?.*/g, "") ?? ""}`;
}

function textOrJson(bytes: Buffer): Content {
  const text = bytes.toString();
  try {
    return { value: JSON.parse(text) as Json, source: text };
  } catch {
    // Secrets cannot be recognised in binary data, such as protobuf with the wrong content type.
    return /[^\P{Cc}\s]|\uFFFD/u.test(text)
      ? { problem: "a message is neither text nor declared as protobuf" }
      : { value: text };
  }
}

function ofFramework(id: string | undefined): Pick<Message, "framework"> {
  return id === undefined ? {} : { framework: id };
}

function frameworkIn(body: Json | undefined): string | undefined {
  const { subscribed, offers } = (body ?? {}) as Readonly<Record<string, JsonFields | undefined>>;
  const [offer] = Array.isArray(offers?.offers) ? (offers.offers as readonly Json[]) : [];
  return idIn(body, "framework_id") ?? idIn(subscribed, "framework_id") ?? idIn(offer, "framework_id");
}

function idIn(message: Json | undefined, field: string): string | undefined {
  const id = ((message as JsonFields | null | undefined)?.[field] as JsonFields | null | undefined)?.value;
  return typeof id === "string" && id !== "" ? id : undefined;
}
