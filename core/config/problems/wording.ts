const LONGEST = 60;

/**
 * Formats a user's value for a message: truncated, on one line, and quoted if it is a string. For a list or mapping,
 * only the type is shown.
 */
export function show(value: unknown): string {
  if (typeof value === "string") {
    const short = value.length > LONGEST ? `${value.slice(0, LONGEST)}...` : value;
    return printable(JSON.stringify(short));
  }
  if (value === null || value === undefined) return "nothing";
  if (Array.isArray(value)) return "a list";
  if (typeof value === "object") return "a mapping";
  return typeof value === "number" || typeof value === "boolean" ? String(value) : typeof value;
}

/**
 * Escapes everything that a terminal would interpret or hide: control and format characters (escape
 * sequences, bidirectional overrides, zero-width characters), line separators and lone surrogates.
 */
export function printable(text: string): string {
  return text.replace(/[\p{Cc}\p{Cf}\p{Zl}\p{Zp}\p{Cs}]/gu, (char) => {
    const code = char.codePointAt(0) ?? 0;
    return code > 0xff ? `\\u{${code.toString(16)}}` : `\\x${code.toString(16).padStart(2, "0")}`;
  });
}

/** Escapes terminal control characters in a text, but keeps its line breaks. */
export function printableLines(text: string): string {
  return text.split("\n").map(printable).join("\n");
}

/** Formats a problem with its remedy indented below it, so that consecutive problems are easy to tell apart. */
export function withRemedy(problem: string, ...remedy: readonly string[]): string {
  return [problem, ...remedy].join("\n  ");
}

/** Indents every line of a message, for nesting it under a heading. */
export function indented(text: string): string {
  return `  ${text.replaceAll("\n", "\n  ")}`;
}

/** Joins a problem and its remedy into a single line, for output that cannot span several lines. */
export function joinRemedy(text: string): string {
  return text.replace(/:\n\s*/g, ": ").replace(/\n\s*/g, "; ");
}

/** Joins alternatives: `a`, `a or b`, `a, b or c`. */
export function oneOf(words: readonly string[]): string {
  const last = words.at(-1) ?? "";
  return words.length < 2 ? last : `${words.slice(0, -1).join(", ")} or ${last}`;
}

/** Quotes `text` if needed, so that it round-trips as a YAML scalar inside a flow-style list or mapping. */
export function yamlText(text: string): string {
  const plain = /^[A-Za-z./_][\w./@%+=-]*$/.test(text) && !/^(?:true|false|null|~)$/i.test(text);
  return plain ? text : printable(JSON.stringify(text));
}
