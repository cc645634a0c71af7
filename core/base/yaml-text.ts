// This YAML is printed to terminals, and the library's `stringify` leaves characters such as U+202E unescaped.
import { isMapping } from "./json";
import { printable } from "./text";

/** Quotes `text` if needed, so that it round-trips as a YAML scalar inside a flow-style list or mapping. */
export function yamlText(text: string): string {
  const plain = /^[A-Za-z./_][\w./@%+=-]*$/.test(text) && !/^(?:true|false|null|~)$/i.test(text);
  return plain ? text : printable(JSON.stringify(text));
}

/** Writes a value as YAML on one line. */
export function flowText(value: unknown): string {
  if (Array.isArray(value)) return `[${value.map(flowText).join(", ")}]`;
  if (!isMapping(value)) return typeof value === "string" ? yamlText(value) : JSON.stringify(value);
  return `{ ${flowEntries(value)} }`;
}

/** Writes a mapping's entries on one line, without the braces. */
export function flowEntries(mapping: object): string {
  return Object.entries(mapping)
    .map(([key, one]) => `${yamlText(key)}: ${flowText(one)}`)
    .join(", ");
}

/** Writes a mapping as lines of YAML. A value that is short enough stays on its key's line. */
export function yamlLines(mapping: object, indent = ""): string[] {
  return Object.entries(mapping).flatMap(([key, value]: [string, unknown]) => {
    const start = `${indent}${yamlText(key)}:`;
    const line = `${start} ${flowText(value)}`;
    if (isMapping(value) && (line.length > 72 || key === "containers"))
      return [start, ...yamlLines(value, `${indent}  `)];
    if (!Array.isArray(value) || line.length <= 72 || !value.every(isMapping)) return line;
    const item = (one: object): string[] =>
      yamlLines(one, `${indent}    `).map((text, i) => (i === 0 ? `${indent}  - ${text.trimStart()}` : text));
    return [start, ...value.flatMap(item)];
  });
}
