// Follows the edits that a config error suggests, as a user would. test/unit/config/problems.ts does so for every error
// that a test provokes.
import { type Document, isMap, isScalar, parse, parseDocument } from "yaml";
import { orUndefined } from "../../../core/base/errors";
import { isMapping, parseJson } from "../../../core/base/json";
import { formatPath, type Path } from "../../../core/validation/fault";
import { ConfigError, type Problem, problemText } from "../../../core/validation/problem";

const opening =
  /(?:^(?:write|add|did you mean|the nearest are)(?: it like| one of)?|(?<=^write .*)such as|a build of it, write) /g;
const key = /^(?:"[^"]+"|[\w.*[\]-]+): /;
const simpleValue = /^(?:"(?:[^"\\]|\\.)*"|'[^']*'|[\w$./][\w{}:./@=-]*[\w}]|\w)/;
/** What follows a value, but not the first word of a phrase. */
const afterValue = /^(?:$|[?;,]|\. | \(| (?:or|for(?! it)|below|in an|instead)\b)/;

/** Returns the values and the `key: value` entries that a remedy spells out, as YAML. */
export function suggestionsIn(remedy: string): string[] {
  return [...remedy.matchAll(opening)].flatMap((start) =>
    listAt(remedy.slice(start.index + start[0].length)),
  );
}

function listAt(text: string): string[] {
  const name = key.exec(text)?.[0] ?? "";
  const value = bracketed(text.slice(name.length)) ?? simpleValue.exec(text.slice(name.length))?.[0] ?? "";
  const rest = text.slice(name.length + value.length);
  if (value === "" || !afterValue.test(rest) || /^(?:more|less|instead|[A-Z]+)$/.test(value)) return [];
  const [separator] = /^(?:, or |, | or )/.exec(rest) ?? [];
  return [
    ...(/\.\.\.|: [A-Z]+ |^\{ \w+,/.test(value) ? [] : [name + value]),
    ...(separator === undefined ? [] : listAt(rest.slice(separator.length))),
  ];
}

function bracketed(text: string): string | undefined {
  if (!/^[[{]/.test(text)) return undefined;
  let depth = 0;
  for (const { 0: bracket, index } of text.matchAll(/[[\]{}]/g)) {
    depth += "[{".includes(bracket) ? 1 : -1;
    if (depth === 0) return text.slice(0, index + 1);
  }
  return undefined;
}

/**
 * Describes each suggestion of a problem that is refused too, or that the file has already.
 * @param read checks a file's text, and throws a ConfigError
 */
export function badSuggestions(problem: Problem, text: string, read: (text: string) => unknown): string[] {
  // The parser's check for duplicate keys is quadratic, and some tests have 20,000 keys.
  const document = parseDocument(text, { logLevel: "silent", uniqueKeys: false });
  // An edit through an alias belongs at its anchor, and a remedy with a caveat does not claim to be enough.
  const isIndirect = /: \*\w/.test(text) || /It is a flag of|which other versions have/.test(problem.cure);
  if (problem.path === "" || document.errors.length > 0 || isIndirect) return [];
  const inConfig = document.has("config") && !problem.path.startsWith("config");
  const path = [...(inConfig ? ["config"] : []), ...pathOf(problem.path)];
  const shown = (place: Path): string => formatPath(place.slice(inConfig ? 1 : 0));
  return suggestionsIn(problem.cure).flatMap((suggestion) => {
    const outcomes = editsFor(suggestion, problem, path).flatMap((edit) => {
      const edited = document.clone();
      const place = orUndefined(() => edit(edited));
      if (place === undefined) return [];
      // A new key may have the old key's wrong value. A compatibility rule is about the other settings too.
      const isLeft = ({ path: at, rule, message }: Problem): boolean =>
        (at === problem.path && message === problem.message) ||
        // The rule of an enclosing mapping may refuse the value.
        (rule === undefined && isBelow(shown(place), at) && message.includes(suggestion)) ||
        (rule === undefined && (edit.name === "rename" ? at === shown(place) : isBelow(at, shown(place))));
      return [problemsOf(String(edited), read).filter(isLeft)];
    });
    const [first] = outcomes;
    if (first === undefined || outcomes.some((left) => left.length === 0)) return [];
    return [`${problemText(problem)}\nbut ${suggestion} leads to\n${first.map(problemText).join("\n")}`];
  });
}

/** Changes a document, and returns the place of the change, or undefined if it does not apply. */
type Edit = (document: Document) => Path | undefined;

/** A remedy does not say whether it means the value, a part of it, the key, or a key nearby. A user would see which. */
function editsFor(suggestion: string, { message }: Problem, path: Path): Edit[] {
  const value = orUndefined(() => parse(suggestion) as unknown);
  const set =
    (place: Path, to: unknown): Edit =>
    (document) => {
      document.setIn(place, document.createNode(to));
      return place;
    };
  if (key.test(suggestion) && isMapping(value)) {
    const [name = "", inner] = Object.entries(value)[0] ?? [];
    if (path.includes(name)) return [set(path.slice(0, path.lastIndexOf(name) + 1), inner)];
    const parents = [
      ...path.map((_, i) => path.slice(0, path.length - i)),
      [...path, "when"],
      ["cluster"],
      [],
    ];
    const places = parents.map((parent) => [...parent, name]);
    const instead: Edit = (document) =>
      document.deleteIn(path) ? set([...path.slice(0, -1), name], inner)(document) : undefined;
    const inJson: Edit = (document) =>
      set(
        path,
        JSON.stringify({ ...(JSON.parse(String(document.getIn(path))) as object), ...value }),
      )(document);
    return [...places.map((place) => set(place, inner)), instead, inJson];
  }
  const word = typeof value === "string" ? value : suggestion;
  const parts = [...message.matchAll(/"([^"]+)"/g)].map(([, quoted = ""]) => quoted);
  const replacements = [...new Set([...parts, ...(message.match(/\w[\w./-]+\w/g) ?? [])])].map(
    (part): Edit =>
      (document) => {
        const old = document.getIn(path);
        if (typeof old !== "string" || !old.includes(part)) return undefined;
        return set(
          path,
          old.replace(part, () => word),
        )(document);
      },
  );
  const renamings = [path, [...path, parts[0] ?? ""]].map((place) => {
    const rename: Edit = (document) => {
      const parent = document.getIn(place.slice(0, -1), true);
      const pair = isMap(parent) ? parent.items.find((one) => String(one.key) === place.at(-1)) : undefined;
      if (!isScalar(pair?.key)) return undefined;
      pair.key = document.createNode(word);
      return [...place.slice(0, -1), word];
    };
    return rename;
  });
  const isWhole = isMapping(value) && Object.keys(value).length > 1;
  return [
    ...replacements,
    set(path, value),
    ...renamings,
    ...(isWhole ? [set(path.slice(0, -1), value)] : []),
  ];
}

/** Undoes `formatPath`. */
function pathOf(text: string): Path {
  return [...text.matchAll(/\[(\d+|"(?:[^"\\]|\\.)*")\]|[^.[]+/g)].map(([plain, json]) =>
    json === undefined ? plain : ((parseJson(json) ?? json) as string | number),
  );
}

function isBelow(path: string, parent: string): boolean {
  return path === parent || path.startsWith(`${parent}.`) || path.startsWith(`${parent}[`);
}

function problemsOf(text: string, read: (text: string) => unknown): readonly Problem[] {
  try {
    read(text);
    return [];
  } catch (error) {
    if (error instanceof ConfigError) return error.problems;
    throw error;
  }
}
