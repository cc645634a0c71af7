import { SAXParser } from "sax";
import { xmlText } from "../../../core/base/xml-text";
import { legalPieces } from "./junit-text";

/** Real files nest a few levels, plus one for each nested group of tests. */
const maxDepth = 100;
/** An element takes far more memory than its few bytes in the file. */
const maxElements = 500_000;

export interface XmlElement {
  readonly name: string;
  readonly attributes: Readonly<Record<string, string | undefined>>;
  readonly children: XmlElement[];
  readonly comments: string[];
  /** The text directly inside the element. */
  text: string;
}

/**
 * Parses a JUnit file and returns its root element. Custom entities are not expanded.
 * @throws Error with a message that continues a sentence that begins with the file's name
 */
export function parseJunit(bytes: Uint8Array): XmlElement {
  const open: XmlElement[] = [];
  let root: XmlElement | undefined;
  let elements = 0;
  // An attribute can hold a whole stack trace.
  const parser = new SAXParser(true, { strictEntities: true, maxBufferLength: Infinity });
  parser.onerror = ({ message }) => {
    throw new Error(`is not well-formed XML (line ${parser.line + 1}: ${message.split("\n")[0]})`);
  };
  parser.onopentag = ({ name, attributes }) => {
    if (root === undefined && name !== "testsuites" && name !== "testsuite")
      throw new Error(`is not a JUnit file: its root is ${name}, not testsuites or testsuite`);
    if (open.length === maxDepth) throw new Error(`is nested more than ${maxDepth} elements deep`);
    if (++elements > maxElements) throw new Error(`has more than ${maxElements} elements`);
    const element: XmlElement = { name, attributes, children: [], comments: [], text: "" };
    root ??= element;
    open.at(-1)?.children.push(element);
    open.push(element);
  };
  const addText = (piece: string): void => {
    const element = open.at(-1);
    if (element !== undefined) element.text += piece;
  };
  parser.ontext = addText;
  parser.oncdata = addText;
  parser.oncomment = (comment) => void open.at(-1)?.comments.push(comment);
  parser.onclosetag = () => void open.pop();
  const xml = xmlText(bytes).trimStart();
  for (const piece of legalPieces(xml)) parser.write(piece);
  if (xml !== "") parser.close();
  if (root === undefined) throw new Error("is empty");
  return root;
}
