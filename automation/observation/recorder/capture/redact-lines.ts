import type { SecretFilter } from "../../../../core/redaction/filter";
import { redactJson, mayHideInJson } from "../../../../core/redaction/in-json";
import { jsonIn } from "../../../../core/redaction/values";
import type { Gap, Json, Message } from "../../exchange/message";
import type { WireBody } from "./translate";

type Headers = Readonly<Record<string, string>>;

/** The headers of HTTP and of Mesos that cannot authorize a request. The values of all others are hidden. */
const publicHeader =
  /^(?:(?:message-)?(?:accept(?:-\w+)?|content-\w+)|allow|cache-control|connection|date|expect|host|keep-alive|libprocess-from|location|mesos-stream-id|retry-after|sec-fetch-\w+|server|te|transfer-encoding|upgrade|user-agent|vary|www-authenticate)$/;

/** Matches a quoted string, even if the text ends within it, or a bare word, and the colon that makes it a field's name. */
const token = /("(?:[^"\\]|\\.)*"?|'[^']*'?|[^\s"'{}[\],:]+)(\s*:(?!\/))?/g;

/** The most that is kept of a body other than a call or an event, in characters. Tests often poll /state. */
const maxOtherBody = 256 * 1024;
const longestType = 200;

/** A line as it may be written. */
export interface CleanLine {
  readonly line: Message | Gap;
  /** The JSON text of its body, if that can be written as it was sent. */
  readonly source?: string | undefined;
}

/** Prepares the lines of a record for writing, and teaches its filter the values in them. */
export class LineFilter {
  readonly #filter: SecretFilter;
  readonly #texts = new Map<string, string>();
  readonly #publicHeaders = new Set<string>();

  constructor(filter: SecretFilter) {
    this.#filter = filter;
  }

  hide(line: Message | Gap, wire?: WireBody): CleanLine {
    if (line.kind === "gap") return { line: { ...line, text: this.#filter.error(line.text) } };
    const clean = this.#inEnvelope(line);
    if (line.body === undefined) return { line: clean };
    const body = redactBody(line, line.body, this.#filter, wire?.source);
    // Check the size on the wire first, which is free. Neither gzip nor protobuf shrinks JSON a hundredfold.
    if (
      line.kind !== "call" &&
      line.kind !== "event" &&
      wire !== undefined &&
      wire.size * 100 >= maxOtherBody
    ) {
      const text = typeof body === "string" ? body : JSON.stringify(body);
      if (text.length > maxOtherBody)
        return { line: { ...clean, body: text.slice(0, maxOtherBody), clipped: wire.size } };
    }
    return body === line.body ? { line: clean, source: wire?.source } : { line: { ...clean, body } };
  }

  /** Filters everything but the body. Nearly all messages stay as they are, and are not copied. */
  #inEnvelope(message: Message): Message {
    const { headers, url, pid, framework, type } = message;
    let clean = message;
    const set = <Key extends keyof Message>(key: Key, before: Message[Key], after: Message[Key]): void => {
      if (after !== before) clean = { ...clean, [key]: after };
    };
    if (headers !== undefined) set("headers", headers, this.#headers(headers));
    if (url !== undefined) set("url", url, this.#text(url));
    if (pid !== undefined) set("pid", pid, this.#text(pid));
    if (framework !== undefined) set("framework", framework, this.#text(framework));
    set("type", type, this.#text(type).slice(0, longestType));
    return clean;
  }

  /**
   * Filters the few texts that most messages repeat. The answers are cached, so a value that is learned later is removed
   * only when the record is filtered again at the end.
   */
  #text(text: string): string {
    let clean = this.#texts.get(text);
    if (clean === undefined) {
      if (this.#texts.size >= 1000) this.#texts.clear();
      this.#texts.set(text, (clean = this.#filter.field(text)));
    }
    return clean;
  }

  #headers(headers: Headers): Headers {
    let clean: Record<string, string> | undefined;
    for (const name in headers) {
      const value = headers[name] ?? "";
      if (!this.#publicHeaders.has(name) && publicHeader.test(name)) this.#publicHeaders.add(name);
      const shown = this.#publicHeaders.has(name) ? this.#text(value) : this.#redactHeader(value);
      if (shown !== value) (clean ??= { ...headers })[name] = shown;
    }
    return clean ?? headers;
  }

  #redactHeader(header: string): string {
    const [, scheme = "", credentials = ""] = /^(\w+) +(\S+)$/.exec(header) ?? [];
    const login = /^basic$/i.test(scheme) ? Buffer.from(credentials, "base64").toString() : "";
    for (const part of [credentials, login.slice(login.indexOf(":") + 1)]) this.#filter.learn(part);
    return this.#filter.hide(header);
  }
}

/** @param source the JSON text that the body was parsed from, if there is one */
function redactBody(message: Message, body: Json, filter: SecretFilter, source?: string): Json {
  if (typeof body === "string") return redactText(message, body, filter);
  // Nearly all messages pass this check, which is much cheaper than visiting each field.
  return mayHideInJson(source ?? JSON.stringify(body), filter) ? redactJson(body, filter) : body;
}

/** Text has no fields by which to find a secret, so it is kept only if we know what it is. */
function redactText({ kind, status = 0 }: Message, text: string, filter: SecretFilter): string {
  if (/^\s*[[{]/.test(text)) return filter.command(inBrokenJson(text, filter));
  // Mesos says why it refused a request.
  if (status >= 300) return filter.command(text);
  // A response may be a log, and remembering that would blank out our own copy.
  if (kind === "response" || kind === "event") return filter.mark(text);
  if (kind === "call" || !/^[a-z][a-zA-Z_]{0,31}=(?!=|\s*$)/.test(text)) return filter.hide(text, true);
  return filter.command(
    text.replace(/(?<=(?:^|&)[\w.-]+=)[^]*?(?=&[\w.-]+=|$)/g, (value) => inForm(value, filter)),
  );
}

/** Operator endpoints such as /reserve take JSON in the fields of a form, which clients do not always encode. */
function inForm(value: string, filter: SecretFilter): string {
  const isEncoded = /^(?:%20|%0A|\+)*%[57]B/i.test(value);
  const text = isEncoded ? (new URLSearchParams(`_=${value}`).get("_") ?? "") : value;
  if (!/^\s*[[{]/.test(text)) return /\s\S/.test(value) ? filter.hide(value) : value;
  const clean = jsonIn(text) === undefined ? inBrokenJson(text, filter) : redactJson(text, filter);
  return clean === text ? value : clean;
}

/** Invalid JSON has no reliable positions, so everything is hidden that is not a field's name or a `type`. */
function inBrokenJson(text: string, filter: SecretFilter): string {
  let field = "";
  return text.replace(token, (all, string: string, colon: string | undefined) => {
    const quote = /^["']?/.exec(string)?.[0] ?? "";
    const isClosed = quote !== "" && string.length > 1 && string.endsWith(quote);
    const value = string.slice(quote.length, isClosed ? -1 : undefined);
    const isType = field === "type";
    field = colon === undefined ? (isType ? "" : field) : value;
    if (colon !== undefined || isType) return all;
    const mark = /^(?:value|data|secret)$/.test(field) ? filter.hide(value) : filter.mark(value);
    return `${quote}${mark}${string.slice(quote.length + value.length)}`;
  });
}
