// Pulumi reads YAML with go-yaml 3, which follows YAML 1.1, and refuses some files that our reader accepts. Its errors often
// name the wrong line, or none. Sources: go-yaml/yaml readerc.go and scannerc.go; each rule was tried on Pulumi 3.259.0.
import { isMap, isScalar, LineCounter, parseDocument, Parser, visit, CST } from "yaml";
import { printable } from "../../base/text";
import type { Problem } from "../../validation/problem";
import { withPlainWhitespace } from "../yaml/source";
import { problemAt } from "../../validation/problem";

interface Obstacle {
  readonly offset: number;
  readonly what: string;
  readonly remedy: string;
}

/** A piece of the file, as the `yaml` package splits it. */
interface Piece {
  readonly type: string;
  readonly offset: number;
  readonly source: string;
  readonly isInFlow: boolean;
}

const mostProblems = 10;

/** Lists what keeps Pulumi from reading a stack's or project's file, which must be valid for our own reader. */
export function unreadableByPulumi(text: string, file: string): Problem[] {
  const plain = withPlainWhitespace(text);
  const lineCounter = new LineCounter();
  const document = parseDocument(plain, { lineCounter, uniqueKeys: false, logLevel: "error" });
  const pieces = [...new Parser().parse(plain)].flatMap((token) => piecesOf(token, false));
  return [
    ...otherSpaces(text, plain, pieces),
    ...controlCharacters(text),
    ...withoutSkippedSpace(pieces, plain).flatMap((piece) => obstaclesIn(piece, plain)),
    ...configObstacles(document),
  ]
    .sort((a, b) => a.offset - b.offset)
    .map(({ offset, what, remedy }) => {
      const { line, col: column } = lineCounter.linePos(offset);
      return problemAt({ file, line, column }, "", {
        kind: "syntax",
        message: `Pulumi cannot read ${what}`,
        remedy,
      });
    })
    .filter(({ place }, i, all) => place.line !== all[i - 1]?.place.line)
    .slice(0, mostProblems);
}

function piecesOf(node: unknown, isInFlow: boolean): Piece[] {
  if (typeof node !== "object" || node === null) return [];
  const token = node as CST.Token;
  const inner = Object.values(node).flatMap((part) =>
    piecesOf(part, isInFlow || token.type === "flow-collection"),
  );
  if (!("source" in token)) return inner;
  // The source of a block scalar follows its header.
  const header = token.type === "block-scalar" ? inner.map(({ source }) => source).join("") : "";
  return [
    ...inner,
    { type: token.type, offset: token.offset + header.length, source: token.source, isInFlow },
  ];
}

function codePoint(char: string): string {
  return `U+${char.charCodeAt(0).toString(16).toUpperCase().padStart(4, "0")}`;
}

/** Our reader takes such a space for a plain one. Inside a text that spans lines, it does no harm. */
function otherSpaces(text: string, plain: string, pieces: readonly Piece[]): Obstacle[] {
  const texts = pieces.filter(({ type }) => type.endsWith("scalar"));
  const isInText = (at: number): boolean =>
    texts.some(({ offset, source, type }) => {
      if (at < offset || at >= offset + source.length) return false;
      const indent = type === "block-scalar" ? (/^ *(?=\S)/m.exec(source)?.[0].length ?? 0) : 0;
      return at - plain.lastIndexOf("\n", at) > indent;
    });
  return [...text.matchAll(/[^\S \t\r\n]/g)]
    .filter(({ index }) => plain[index] === " ")
    .slice(0, 1000)
    .filter(({ index }) => !isInText(index))
    .map(({ 0: char, index }) => ({
      offset: index,
      what: `this space, which is ${char === "\u00A0" ? "a no-break space" : "not a plain one"} (${codePoint(char)})`,
      remedy: "type the spaces of this line again",
    }));
}

/** YAML 1.1 takes U+0085, U+2028 and U+2029 for line breaks, which is harmless only at the end of a line. */
function controlCharacters(text: string): Obstacle[] {
  const refused = /(?![\t\n\r\x85])[\p{Cc}\uFFFE\uFFFF]|[\x85\u2028\u2029](?![ \t]*(?:\r?\n|$))/gu;
  return [...text.matchAll(refused)].map(({ 0: char, index }) => ({
    offset: index,
    what: `the invisible character ${codePoint(char)}`,
    remedy: `remove it, or write it as \\u${codePoint(char).slice(2)} in double quotes`,
  }));
}

/**
 * go-yaml skips a leading tab in two places: between comments, and while it looks for the next line of a plain text, if
 * the tab is further right than that text's key.
 */
function withoutSkippedSpace(pieces: readonly Piece[], text: string): Piece[] {
  const sorted = pieces.toSorted((a, b) => a.offset - b.offset);
  const lineUpTo = (offset: number): string => text.slice(text.lastIndexOf("\n", offset) + 1, offset);
  let previous: Piece | undefined;
  return sorted.filter((piece, i) => {
    if (piece.type !== "space" && piece.type !== "newline") previous = piece;
    const indent = lineUpTo(piece.offset);
    if (piece.type !== "space" || previous === undefined || indent.trim() !== "") return true;
    if (previous.type === "comment") return sorted[i + 1]?.type !== "comment";
    const keyColumn = lineUpTo(previous.offset).search(/[^ -]|$/);
    return previous.type !== "scalar" || indent.length + piece.source.indexOf("\t") <= keyColumn;
  });
}

function obstaclesIn({ type, offset, source, isInFlow }: Piece, text: string): Obstacle[] {
  const at = (index: number, what: string, remedy: string): Obstacle[] =>
    index < 0 ? [] : [{ offset: offset + index, what, remedy }];
  const tab = (index: number): Obstacle[] => at(index, "a tab in this place", "use spaces instead");
  switch (type) {
    case "directive":
      return at(source.search(/^%YAML\s+(?!1\.1\b)/), "this version of YAML", "remove this line");
    case "anchor":
      return at(
        source.search(/(?<=.)[^\w-]/),
        `the anchor ${printable(source)}`,
        "use only letters, digits, - and _ in its name",
      );
    case "space":
      return !isInFlow && /^[ -]*$/.test(text.slice(text.lastIndexOf("\n", offset) + 1, offset))
        ? tab(source.indexOf("\t"))
        : [];
    case "block-scalar":
      return tab((/^[ \n]*\t/.exec(source)?.[0].length ?? 0) - 1);
    case "scalar":
      return isInFlow
        ? at(
            source.search(/\?|^:/),
            `${source.includes("?") ? "a question mark" : "a leading colon"} between brackets, unless the value is in quotes`,
            "put the value in quotes",
          )
        : [];
    case "double-quoted-scalar":
      return [...source.matchAll(/\\(?:u[dD][89a-fA-F]|.)/g)].flatMap(({ 0: escape, index }) => {
        if (escape === "\\/") return at(index, "the escape \\/", "write / without the backslash");
        return escape.length > 2 ? at(index, "a surrogate pair", "write the character itself") : [];
      });
    default:
      return [];
  }
}

/** Pulumi splits each key of the config at its colon, and converts each value to JSON. */
function configObstacles(document: ReturnType<typeof parseDocument>): Obstacle[] {
  const config: unknown = document.get("config", true);
  if (!isMap(config)) return [];
  const found: Obstacle[] = [];
  for (const { key, value } of config.items) {
    if (isScalar(key) && !/^[^:]*(?:(?::config)?:[^:]*)?$/.test(String(key.value)))
      found.push({
        offset: key.range?.[0] ?? 0,
        what: "a config key with more than one colon",
        remedy: "write it as NAMESPACE:NAME",
      });
    if (isScalar(value)) continue;
    visit(value as Parameters<typeof visit>[0], {
      // Digits that overflow, such as the commit 123e4567, are a text to Pulumi.
      Scalar: (_, { value: number, range, source = "" }) => {
        if (typeof number === "number" && /\.(?:inf|nan)$/i.test(source))
          found.push({ offset: range?.[0] ?? 0, what: "this number", remedy: "put it in quotes" });
      },
    });
  }
  return found;
}
