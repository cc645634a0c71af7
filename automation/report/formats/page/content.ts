import { printable } from "../../../../core/base/text";
import { deepest, type Json, type JsonFields, type Message } from "../../../observation/exchange/message";
import { withoutIds } from "../../../observation/exchange/mask";
import { elementText, markup, type Markup } from "../../../../core/base/markup";

/** One line of a printed body. */
interface Line {
  readonly text: string;
  /** The path of the enclosing field, without the positions in lists. */
  readonly path: string;
}

/**
 * Renders a message in full: how it travelled, its headers and its body.
 * @param other if given, the lines that its body lacks are highlighted, except for differences in ids and times
 */
export function messageContent(message: Message, other?: Message): Markup {
  const {
    id,
    at,
    protocol,
    wire,
    master,
    agent = master,
    connection,
    url,
    status,
    headers,
    clipped,
    body,
  } = message;
  const about = [`message ${id}`, wire ?? protocol, `${agent}, connection ${connection}`, at].join(" · ");
  const head = [
    ...(url === undefined ? [] : [`URL ${url}`]),
    ...(status === undefined ? [] : [`HTTP ${status}`]),
    ...Object.entries(headers ?? {}).map(([name, value]) => `${name}: ${value}`),
  ].map((line) => `${printable(line)}\n`);
  const known = other === undefined ? undefined : new Set(linesOf(other.body).map(keyOf));
  const lines = linesOf(body);
  const text =
    known === undefined
      ? elementText(lines.map((line) => printable(line.text)).join("\n"))
      : lines.map((line) =>
          known.has(keyOf(line))
            ? markup`${printable(line.text)}\n`
            : markup`<mark>${printable(line.text)}</mark>\n`,
        );
  const cut = clipped === undefined ? "" : ` · clipped: the body had ${String(clipped)} bytes`;
  return markup`<p>${printable(about + cut)}</p><pre><span class="head">${head.join("")}</span>${text}</pre>`;
}

function keyOf({ text, path }: Line): string {
  // The value of an id is arbitrary, and a status update's uuid is in base64, which no pattern can recognise.
  const field = /^\s*"(?:\w+_p?id|id|uuid|timestamp)":/.exec(text)?.[0];
  return `${path} ${field ?? withoutIds(text.replace(/,$/, ""))}`;
}

function linesOf(body: Json | undefined): Line[] {
  if (body === undefined) return [];
  if (typeof body === "string") return body.split(/\r?\n/).map((text) => ({ text, path: "" }));
  const lines: Line[] = [];
  const print = (value: Json | undefined, name: string, comma: string, path: string, depth: number): void => {
    const start = "  ".repeat(depth) + name;
    if (typeof value !== "object" || value === null || depth >= deepest || isSmall(value)) {
      lines.push({ text: start + JSON.stringify(value) + comma, path });
      return;
    }
    const isList = Array.isArray(value);
    const entries = Object.entries(value as JsonFields);
    // Releases send the same fields in different orders, which would make two bodies hard to compare.
    if (!isList) entries.sort(byName);
    lines.push({ text: start + (isList ? "[" : "{"), path });
    for (const [i, [key, inner]] of entries.entries()) {
      const field = isList ? "" : `${JSON.stringify(key)}: `;
      print(inner, field, i < entries.length - 1 ? "," : "", path + name, depth + 1);
    }
    lines.push({ text: "  ".repeat(depth) + (isList ? "]" : "}") + comma, path: path + name });
  };
  print(body, "", "", "", 0);
  return lines;
}

function byName([one]: readonly [string, unknown], [other]: readonly [string, unknown]): number {
  return Number(other === "type") - Number(one === "type") || (one < other ? -1 : 1);
}

/** Whether a value fits on one line, as Mesos' many `{"value": …}` wrappers do. */
function isSmall(value: object): boolean {
  const values = Object.values(value) as unknown[];
  return values.length <= 1 && typeof values[0] !== "object";
}
