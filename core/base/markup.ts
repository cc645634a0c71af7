/** HTML or XML that is already escaped, and so is safe to output. */
export class Markup {
  constructor(readonly text: string) {}
}

type Value = string | number | Markup | readonly Markup[];

/**
 * A template tag for HTML and XML. Every value is escaped for element content and double-quoted attributes.
 * `Markup` values and lists of them are inserted unchanged.
 */
export function markup(parts: TemplateStringsArray, ...values: readonly Value[]): Markup {
  return new Markup(
    parts.map((part, i) => part + (i < values.length ? written(values[i] ?? "") : "")).join(""),
  );
}

/** Escapes text for an element's content only. This is much faster than `markup` for JSON, which is full of quotes. */
export function elementText(text: string): Markup {
  return new Markup(text.replace(notXml, "").replace(/[&<>]/g, (char) => entities[char] ?? ""));
}

const entities: Readonly<Record<string, string>> = {
  "&": "&amp;",
  "<": "&lt;",
  ">": "&gt;",
  '"': "&quot;",
  "'": "&#39;",
};

/** Matches the characters that XML 1.0 forbids, and the control characters that it discourages. */
const notXml = /[^\t\n\r\u0020-\u007e\u00a0-\ud7ff\ue000-\ufffd\u{10000}-\u{10ffff}]/gu;

function written(value: Value): string {
  if (value instanceof Markup) return value.text;
  if (typeof value === "object") return value.map(({ text }) => text).join("");
  return String(value)
    .replace(notXml, "")
    .replace(/[&<>"']/g, (char) => entities[char] ?? "");
}
