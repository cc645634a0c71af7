import { printable } from "../../base/text";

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

/** Quotes `text` if needed, so that it round-trips as a YAML scalar inside a flow-style list or mapping. */
export function yamlText(text: string): string {
  const plain = /^[A-Za-z./_][\w./@%+=-]*$/.test(text) && !/^(?:true|false|null|~)$/i.test(text);
  return plain ? text : printable(JSON.stringify(text));
}
