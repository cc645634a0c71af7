import type { SecretFilter } from "../../../plan/hidden/filter";
import { hideInJson, mayHideInJson } from "../../../plan/hidden/in-json";
import { jsonIn } from "../../../plan/hidden/values";
import type { Json } from "../message";

type Headers = Readonly<Record<string, string>>;

/** The headers of HTTP and of Mesos that cannot authorize a request. The values of all others are hidden. */
const publicHeader =
  /^(?:(?:message-)?(?:accept(?:-\w+)?|content-\w+)|allow|cache-control|connection|date|expect|host|keep-alive|libprocess-from|location|mesos-stream-id|retry-after|sec-fetch-\w+|server|te|transfer-encoding|upgrade|user-agent|vary|www-authenticate)$/;

/** Matches a quoted string, even if the text ends within it, and the colon that makes it a field's name. */
const quoted = /("(?:[^"\\]|\\.)*"?|'[^']*'?)(\s*:)?/g;

/**
 * Filters the few texts that most messages repeat: types, paths, framework ids and headers. Its answers are cached, so
 * a value that is learned later is removed only when the record is filtered again at the end.
 */
export class RepeatedTexts {
  readonly #texts = new Map<string, string>();
  readonly #publicHeaders = new Set<string>();

  constructor(private readonly filter: SecretFilter) {}

  text(text: string): string {
    let clean = this.#texts.get(text);
    if (clean === undefined) {
      if (this.#texts.size >= 1000) this.#texts.clear();
      this.#texts.set(text, (clean = this.filter.text(text)));
    }
    return clean;
  }

  headers(headers: Headers): Headers {
    let clean: Record<string, string> | undefined;
    for (const name in headers) {
      const value = headers[name] ?? "";
      if (!this.#publicHeaders.has(name) && publicHeader.test(name)) this.#publicHeaders.add(name);
      const shown = this.#publicHeaders.has(name) ? this.text(value) : this.#hide(value);
      if (shown !== value) (clean ??= { ...headers })[name] = shown;
    }
    return clean ?? headers;
  }

  #hide(header: string): string {
    const [, scheme = "", credentials = ""] = /^(\w+) +(\S+)$/.exec(header) ?? [];
    const login = /^basic$/i.test(scheme) ? Buffer.from(credentials, "base64").toString() : "";
    for (const part of [credentials, login.slice(login.indexOf(":") + 1)]) this.filter.learn(part);
    return this.filter.hide(header);
  }
}

/** @param source the JSON text that the body was parsed from, if there is one */
export function hideInBody(body: Json, filter: SecretFilter, source?: string): Json {
  if (typeof body === "string") return hideInText(body, filter);
  // Nearly all messages pass this check, which is much cheaper than visiting each field.
  return mayHideInJson(source ?? JSON.stringify(body), filter) ? hideInJson(body, filter) : body;
}

function hideInText(text: string, filter: SecretFilter): string {
  if (/^[\w.-]+=/.test(text))
    return filter.command(
      text.replace(/(?<=(?:^|&)[\w.-]+=)[^]*?(?=&[\w.-]+=|$)/g, (value) => inForm(value, filter)),
    );
  return filter.command(inBrokenJson(text, filter));
}

/** Operator endpoints such as /reserve take JSON in the fields of a form, which clients do not always encode. */
function inForm(value: string, filter: SecretFilter): string {
  const isEncoded = /^(?:%20|%0A|\+)*%[57]B/i.test(value);
  const text = isEncoded ? (new URLSearchParams(`_=${value}`).get("_") ?? "") : value;
  const clean = jsonIn(text) === undefined ? inBrokenJson(text, filter) : hideInJson(text, filter);
  return clean === text ? value : clean;
}

/** Invalid JSON has no reliable positions, so every string is hidden that is not a field's name or a `type`. */
function inBrokenJson(text: string, filter: SecretFilter): string {
  if (!/^\s*[[{]/.test(text)) return text;
  let field = "";
  return text.replace(quoted, (all, string: string, colon: string | undefined) => {
    const quote = string.charAt(0);
    const value = string.slice(1, string.length > 1 && string.endsWith(quote) ? -1 : undefined);
    if (colon !== undefined) field = value;
    if (colon !== undefined || field === "type") return all;
    const mark = /^(?:value|data|secret)$/.test(field) ? filter.hide(value) : filter.mark(value);
    return `${quote}${mark}${string.slice(1 + value.length)}`;
  });
}
