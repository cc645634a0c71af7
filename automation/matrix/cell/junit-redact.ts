import { redaction, type Secrets } from "../../../engine/redact";
import { xmlEscaped } from "../../../plan/hidden/values";
import { declaredEncoding, decoded } from "./junit-text";
import { parseJunit, type XmlElement } from "./junit-xml";

/**
 * Redacts secrets in a JUnit file. Works on the parsed values, because a tool may have written part of a secret as
 * entities, and because redacting the markup would make the file unreadable.
 * @returns the original bytes if they contain no secret, and otherwise text to be written as UTF-8
 * @throws Error if the encoding is not supported
 */
export function redactedJunit(bytes: Uint8Array, secrets: Secrets): Uint8Array | string {
  if (Array.isArray(secrets) && secrets.length === 0) return bytes;
  const clean = redaction(secrets);
  const text = decoded(bytes);
  const cleaned = clean(text);
  let root: XmlElement;
  try {
    root = parseJunit(bytes);
  } catch {
    // The copy is still evidence, and reading it later reports what is wrong.
    return cleaned === text ? bytes : cleaned.replace(declaredEncoding, "$1UTF-8");
  }
  let found = cleaned !== text;
  const rewritten = xmlOf(root, (value, attribute) => {
    // CI systems follow a test by its name, so `test[/a?b=1]` must not get a mark that differs in each run.
    const isName = attribute === "name" || attribute === "classname";
    const redacted = isName && "known" in secrets ? secrets.known(value) : clean(value);
    found ||= redacted !== value;
    return redacted;
  });
  return found ? `<?xml version="1.0" encoding="UTF-8"?>\n${rewritten}\n` : bytes;
}

function xmlOf(element: XmlElement, clean: (text: string, attribute?: string) => string): string {
  const attributes = Object.entries(element.attributes).map(
    ([name, value = ""]) => ` ${name}="${xmlEscaped(clean(value, name)).replaceAll("\n", "&#10;")}"`,
  );
  const inside = [
    xmlEscaped(clean(element.text.trim())),
    ...element.children.map((child) => `\n${xmlOf(child, clean)}`),
    ...element.comments.map((comment) => `\n<!--${clean(comment)}-->`),
  ];
  return `<${element.name}${attributes.join("")}>${inside.join("")}</${element.name}>`;
}
