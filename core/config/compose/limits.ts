// Finds a Compose file that would keep our parser or Compose busy for minutes, before either reads all of it.
import { CST, isAlias, isCollection, isPair, isScalar, Lexer, parseAllDocuments, Parser } from "yaml";
import type { Finding } from "../../validation/fault";

const maxDepth = 100;
const maxValues = 100_000;
const maxMebibytes = 16;

const tooDeep: Finding = {
  message: `lists and mappings are nested more than ${maxDepth} deep, or an alias contains itself`,
  remedy: "flatten them, or look for a bracket that is never closed",
};
const tooLarge: Finding = {
  message: `the file has more than ${maxValues} keys and values, or ${maxMebibytes} MiB of text, once its aliases (*name) are expanded`,
  remedy: "use fewer aliases of aliases, and check whether it is the right file",
};

/** Returns the limit that a Compose file exceeds, if any. */
export function exceededLimit(text: string): Finding | undefined {
  return writtenExcess(text) ?? expandedExcess(text);
}

/** Feeds the parser one token at a time, so that it can stop at the limit. */
function writtenExcess(text: string): Finding | undefined {
  const parser = new Parser();
  let values = 0;
  for (const token of new Lexer().lex(text)) {
    Array.from(parser.next(token));
    if (parser.stack.length > maxDepth) return tooDeep;
    if (token === CST.SCALAR || /^["'[{*]/.test(token)) values += 1;
    if (values > maxValues) return tooLarge;
  }
  return undefined;
}

function expandedExcess(text: string): Finding | undefined {
  if (!text.includes("*")) return undefined;
  const anchors = new Map<string, unknown>();
  // An alias means the anchor that preceded it, even if a later one has the same name.
  const targets = new Map<unknown, unknown>();
  let values = 0;
  let characters = 0;
  const walk = (node: unknown, depth: number, isRepeated: boolean): Finding | undefined => {
    if (isAlias(node) && !isRepeated) targets.set(node, anchors.get(node.source));
    if (isAlias(node)) return walk(targets.get(node), depth, true);
    if (isPair(node)) return walk(node.key, depth, isRepeated) ?? walk(node.value, depth, isRepeated);
    values += 1;
    if (isScalar(node)) characters += String(node.value).length;
    if (depth > maxDepth) return tooDeep;
    if (values > maxValues || characters > maxMebibytes * 2 ** 20) return tooLarge;
    if (!isScalar(node) && !isCollection(node)) return undefined;
    if (node.anchor !== undefined && !isRepeated) anchors.set(node.anchor, node);
    return isCollection(node) ? firstIn(node.items, depth + 1, isRepeated) : undefined;
  };
  const firstIn = (nodes: readonly unknown[], depth: number, isRepeated: boolean): Finding | undefined =>
    nodes.reduce<Finding | undefined>((found, node) => found ?? walk(node, depth, isRepeated), undefined);
  const documents = parseAllDocuments(text, { uniqueKeys: false, logLevel: "silent" });
  return firstIn(
    documents.map(({ contents }) => contents),
    0,
    false,
  );
}
