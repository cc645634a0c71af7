import type { SecretFilter } from "../../../core/redaction/filter";
import { xmlEscaped } from "../../../core/redaction/values";
import { xmlText } from "../../../core/base/xml-text";
import { parseJunit, type XmlElement } from "./junit-xml";

/** Matches an XML declaration up to the end of its encoding's name. */
const declaredEncoding = /^(\s*<\?xml[^>]*\sencoding\s*=\s*["'])[\w.:-]+/;

/** The attributes by which CI systems follow a test case from run to run. */
const naming: ReadonlySet<string> = new Set(["name", "classname", "package", "file"]);

/**
 * Redacts secrets in a JUnit file. Works on the parsed values, because a tool may have written part of a secret as
 * entities, and because redacting the markup would make the file unreadable.
 * @returns the original bytes if they contain no secret, and otherwise text to be written as UTF-8
 * @throws Error if the encoding is not supported
 */
export function redactedJunit(bytes: Uint8Array, filter: SecretFilter): Uint8Array | string {
  const text = xmlText(bytes);
  const cleaned = filter.text(text);
  let root: XmlElement;
  try {
    root = parseJunit(bytes);
  } catch {
    // The copy is still evidence, and reading it later reports what is wrong.
    return cleaned === text ? bytes : cleaned.replace(declaredEncoding, "$1UTF-8");
  }
  let found = cleaned !== text;
  const rewritten = xmlOf(root, (value, attribute = "") => {
    const redacted = naming.has(attribute) ? filter.caseName(value) : filter.text(value);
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
