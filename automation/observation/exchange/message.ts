// Pure.
import { isAscii } from "node:buffer";
import { closeSync, openSync, readSync } from "node:fs";
import { StringDecoder } from "node:string_decoder";
import { isMapping, parseJson, valueAt } from "../../../core/base/json";

/** The name of the record in a cell's folder. docs/reports.md describes its format. */
export const exchangeFile = "exchange.jsonl";

/** The type of a request that stands for a TLS connection which ended before its first real one. */
export const tlsHandshake = "TLS handshake";

/** The type of the call that a libmesos driver makes when it aborts. */
export const deactivation = "DeactivateFrameworkMessage";

/** The text of the gap that a Mesos without a key log leaves. */
export const noKeyLog =
  "the exchange is not recorded, because this Mesos logs no TLS keys; it must link OpenSSL dynamically";

export type Json = string | number | boolean | null | readonly Json[] | JsonFields;
export interface JsonFields {
  readonly [field: string]: Json | undefined;
}

/** One message between the test and a master or an agent. */
export interface Message {
  /**
   * `call`: a scheduler call. `event`: a scheduler event. `request`: any other request, including
   * operator calls. `response`: the answer to a call or a request, or one record of an operator stream.
   */
  readonly kind: "call" | "event" | "request" | "response";
  /** Unique and ascending within a file, but not an index, because messages may have been dropped. */
  readonly id: number;
  /** When the message's last byte passed the node's interface, in ISO 8601. */
  readonly at: string;
  /** The master's key in the plan. Empty for a request to an agent, and for its response. */
  readonly master: string;
  /** The agent's key in the plan. */
  readonly agent?: string;
  /** The key of the node at the other end: Marathon, or an agent with a scheduler as its task. Only in a local cluster. */
  readonly peer?: string;
  /** Messages with the same number shared a TCP connection. */
  readonly connection: number;
  /** `json` and `protobuf` are the encodings of the v1 APIs. `http` is any other endpoint. */
  readonly protocol: "json" | "protobuf" | "libmesos" | "http";
  /**
   * The v1 type of a call or an event (`SUBSCRIBE`, `OFFERS`), or a request's method and path (`GET /state`,
   * `POST /api/v1 GET_TASKS`). A response has the type of what it answers. A libmesos message that has no
   * equivalent in v1 has its own short name (`AuthenticateMessage`).
   */
  readonly type: string;
  /** The name of a libmesos message (`mesos.internal.LaunchTasksMessage`). */
  readonly wire?: string;
  /** The address of a libmesos scheduler's process (`scheduler-1f2e@10.0.0.1:40312`). */
  readonly pid?: string;
  /** The id of the framework that made a call or received an event, if it is known. */
  readonly framework?: string;
  /** False for a call that a fault kept from Mesos, and for an event to a dead process. Absent in older records. */
  readonly arrived?: boolean;
  /** Which process of the framework's scheduler made a call or was sent an event, counted from 1. */
  readonly process?: number;
  /** The id of the call or request that a response answers, or of the SUBSCRIBE whose stream carried an event. */
  readonly inReplyTo?: number;
  /** A response's HTTP status. */
  readonly status?: number;
  /** The path and query of an HTTP call or request. */
  readonly url?: string;
  /** The HTTP headers, with lowercase names. */
  readonly headers?: Readonly<Record<string, string>>;
  /**
   * Calls and events have the shape of the v1 JSON API (`{ type: "UPDATE", update: { status } }`), whatever their
   * protocol. Other bodies are parsed JSON, text, or the list of calls in a streamed request. A protobuf field without
   * a definition appears as `"#17"`.
   */
  readonly body?: Json;
  /** The size in bytes of a body that was too large to keep in full. */
  readonly clipped?: number;
}

/** A stretch of the exchange that is missing. A record with a gap cannot show that something was never sent. */
export interface Gap {
  readonly kind: "gap";
  readonly reason: "not-started" | "cut-short" | "undecodable" | "dropped";
  /** One line for a report. */
  readonly text: string;
  /** The id of the last message before the gap, or 0. */
  readonly after: number;
  /** Set if no event or accepted call is missing: the gap is an agent's, or no framework was subscribed meanwhile. */
  readonly minor?: true;
}

/** The versions of Mesos that the cluster started with. */
export interface Versions {
  readonly masters: string;
  readonly agents: readonly string[];
}

/** One line of the file. The header comes first, and a file that lacks the `end` line was cut short. */
export type ExchangeLine =
  | { readonly kind: "header"; readonly format: 1; readonly versions?: Versions }
  | Message
  | Gap
  | { readonly kind: "end"; readonly at?: string };

/** The contents of a record. It is complete only if it has no gaps. */
export interface Exchange {
  readonly messages: readonly Message[];
  readonly gaps: readonly Gap[];
  readonly versions?: Versions;
  /** When the test ended, in ISO 8601. */
  readonly ended?: string;
}

/** Returns the record in a folder of the run, such as that of a cell. */
export type Records = (folder: string) => Exchange | undefined;

/** Reads a record, or returns undefined if the file does not exist. Damage becomes a gap instead of an error. */
export function readExchange(file: string): Exchange | undefined {
  let descriptor: number;
  try {
    descriptor = openSync(file, "r");
  } catch (error) {
    if (["ENOENT", "ENOTDIR"].includes((error as NodeJS.ErrnoException).code ?? "")) return undefined;
    return unreadable(error);
  }
  try {
    return parseExchange(linesOf(descriptor));
  } catch (error) {
    return unreadable(error);
  } finally {
    closeSync(descriptor);
  }
}

/** Parses the lines of a record. */
function parseExchange(lines: Iterable<string>): Exchange {
  const messages: Message[] = [];
  const gaps: Gap[] = [];
  const missing = (reason: Gap["reason"], text: string): void => {
    if (gaps.at(-1)?.text !== text) gaps.push({ kind: "gap", reason, text, after: messages.at(-1)?.id ?? 0 });
  };
  let ended = false;
  const about: { versions?: Versions; ended?: string } = {};
  for (const text of lines) {
    if (text.trim() === "") continue;
    const line = parseLine(text);
    ended = line?.kind === "end";
    if (line === undefined) missing("undecodable", `${exchangeFile} has a damaged line`);
    else if (line.kind === "gap") gaps.push(line);
    else if (line.kind === "header") {
      if (typeof line.versions?.masters === "string") about.versions = line.versions;
      if ((line.format as number) === 1) continue;
      missing("undecodable", `${exchangeFile} was written by a newer mesos-matrix`);
      return { messages, gaps };
    } else if (line.kind !== "end") messages.push(line);
    else if (typeof line.at === "string") about.ended = line.at;
  }
  if (!ended) missing("cut-short", "the recording was interrupted");
  return { messages: inTimeOrder(messages), gaps, ...about };
}

/** Agents have a capture of their own, whose messages reach the file a little earlier or later than the masters'. */
function inTimeOrder(messages: Message[]): Message[] {
  const ofAgents = messages.filter(({ agent }) => agent !== undefined).reverse();
  if (ofAgents.length === 0) return messages;
  const merged: Message[] = [];
  for (const message of messages) {
    if (message.agent !== undefined) continue;
    for (let next; (next = ofAgents.at(-1)) !== undefined && next.at < message.at; ofAgents.pop())
      merged.push(next);
    merged.push(message);
  }
  return merged.concat(ofAgents.reverse());
}

const isNumber = (value: unknown): boolean => typeof value === "number";
const isText = (value: unknown): boolean => typeof value === "string";

function parseLine(text: string): ExchangeLine | undefined {
  const line = parseJson(text.trim());
  if (!isMapping(line)) return undefined;
  const isMessage = ["call", "event", "request", "response"].includes(line.kind as string);
  const valid = isMessage
    ? [line.id, line.connection].every(isNumber) &&
      [line.at, line.master, line.protocol, line.type].every(isText)
    : line.kind === "gap"
      ? isNumber(line.after) && isText(line.reason) && isText(line.text)
      : line.kind === "header" || line.kind === "end";
  return valid ? (line as unknown as ExchangeLine) : undefined;
}

function* linesOf(descriptor: number): Generator<string> {
  const buffer = Buffer.allocUnsafe(1 << 20);
  const decoder = new StringDecoder();
  let rest = "";
  for (let size; (size = readSync(descriptor, buffer)) > 0;) {
    const bytes = buffer.subarray(0, size);
    // Most records are all ASCII, which needs no decoding.
    const lines = (isAscii(bytes) ? decoder.end() + bytes.toString("latin1") : decoder.write(bytes)).split(
      "\n",
    );
    lines[0] = rest + (lines[0] ?? "");
    rest = lines.pop() ?? "";
    yield* lines;
  }
  yield rest;
}

function unreadable(error: unknown): Exchange {
  const text = `${exchangeFile} cannot be read (${(error as NodeJS.ErrnoException).code ?? "unknown error"})`;
  return { messages: [], gaps: [{ kind: "gap", reason: "undecodable", text, after: 0 }] };
}

// A body is whatever a client sent, so every access must tolerate any shape.

export function jsonAt(value: Json | undefined, ...path: string[]): Json | undefined {
  return valueAt(value, path) as Json | undefined;
}

export function textAt(value: Json | undefined, ...path: string[]): string {
  const found = jsonAt(value, ...path);
  return typeof found === "string" ? found : "";
}

export function listAt(value: Json | undefined, ...path: string[]): readonly Json[] {
  const found = jsonAt(value, ...path);
  return Array.isArray(found) ? (found as readonly Json[]) : [];
}

/** The depth at which a walk through a body stops. No Mesos message comes close. */
export const deepest = 32;
