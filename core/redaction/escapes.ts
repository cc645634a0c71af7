// An encoder may escape any character, so the forms of a value cannot be listed. The text is unescaped instead.
import type { Span } from "./matcher";

/** A text with one level of escapes undone. */
export interface Reading {
  readonly text: string;
  /** Returns the stretch of the original text that a stretch of this one stands for. */
  readonly source: (span: Span) => Span;
}

interface Escaping {
  readonly sign: string;
  readonly pattern: RegExp;
  readonly decode: (escape: string) => string;
}

const letters: Readonly<Record<string, string>> = { b: "\b", f: "\f", n: "\n", r: "\r", t: "\t" };
const entities: Readonly<Record<string, string>> = { amp: "&", apos: "'", gt: ">", lt: "<", quot: '"' };

/** Those of JSON and of most languages' string literals, of URLs, and of XML. */
const escapings: readonly Escaping[] = [
  {
    sign: "\\",
    pattern: /\\(?:u[dD][89abAB][\da-fA-F]{2}\\u[\da-fA-F]{4}|u[\da-fA-F]{4}|x[\da-fA-F]{2}|["'/\\bfnrt])/g,
    decode: (escape) =>
      escape.length === 2
        ? (letters[escape.charAt(1)] ?? escape.charAt(1))
        : String.fromCharCode(...(escape.match(/[\da-f]+/gi) ?? []).map((hex) => parseInt(hex, 16))),
  },
  {
    sign: "%",
    pattern: /%[\da-f]{2}/gi,
    decode: (escape) => String.fromCharCode(parseInt(escape.slice(1), 16)),
  },
  {
    sign: "&",
    pattern: /&(?:amp|apos|gt|lt|quot|#\d{1,6}|#x[\da-fA-F]{1,5});/g,
    decode: (escape) =>
      entities[escape.slice(1, -1)] ?? String.fromCodePoint(Number(`0${escape.slice(2, -1)}`)),
  },
];

/** A log line in JSON may quote a request in JSON, which has JSON in a field. */
const deepest = 3;

/** Returns what a text says once its escapes are undone. Each kind is undone alone, because a value may contain another. */
export function readingsOf(text: string): Reading[] {
  const readings: Reading[] = [];
  for (const escaping of escapings) {
    if (!text.includes(escaping.sign)) continue;
    let outer: Reading = { text, source: (span) => span };
    for (let level = 0; level < deepest; level++) {
      const inner = unescaped(outer, escaping);
      if (inner.text.length === outer.text.length) break;
      readings.push(inner);
      // A log is searched as Latin-1, in which the characters that are not escaped appear as their bytes.
      if (/[\xc2-\xf4][\x80-\xbf]/.test(outer.text))
        readings.push(unescaped(outer, { ...escaping, decode: (one) => asBytes(escaping.decode(one)) }));
      outer = inner;
    }
  }
  return readings;
}

function unescaped(outer: Reading, { pattern, decode }: Escaping): Reading {
  let offsets: number[] | undefined;
  // Few texts have a value in them, so only those pay for this.
  const offsetsOf = (): number[] => {
    const found: number[] = [];
    let at = 0;
    for (const { 0: escape, index } of outer.text.matchAll(pattern)) {
      while (at < index) found.push(at++);
      for (let left = decode(escape).length; left > 0; left--) found.push(at);
      at += escape.length;
    }
    while (at <= outer.text.length) found.push(at++);
    return found;
  };
  return {
    text: outer.text.replace(pattern, decode),
    source: ({ start, end }) => {
      offsets ??= offsetsOf();
      return outer.source({ start: offsets[start] ?? 0, end: offsets[end] ?? 0 });
    },
  };
}

function asBytes(text: string): string {
  return Buffer.from(text).toString("latin1");
}
