// The config's remedies are written for YAML files. This rewrites them for settings that come from JavaScript.
import { parseDocument } from "yaml";
import { isMapping } from "../base/json";
import { findVersion } from "../mesos/versions";
import { fromMilliseconds } from "./duration";
import type { Problem } from "./problem";
import { printable } from "../base/text";

export function inJavaScript(problem: Problem): Problem {
  return {
    ...problem,
    message: problem.message.replace(/^a (?:list|mapping) was given| must be .*/g, inScriptWords),
    cure:
      durationRemedy(problem) ??
      droppedZeroRemedy(problem) ??
      runOptionRemedy(problem) ??
      withLiterals(problem.cure.replace("the top of the file", "the top level")),
  };
}

/** Rewrites advice to pass a command-line option, because `runMatrix` takes its options in the second argument. */
function runOptionRemedy({ cure }: Problem): string | undefined {
  const [, option, value = "true"] = /^remove it, and pass --([\w-]+)(?: (\S+))? to run$/.exec(cure) ?? [];
  const name = option?.replace(/-(\w)/, (_, letter: string) => letter.toUpperCase());
  return name && withLiterals(`move it to the second argument, as { ${name}: ${value} }`);
}

function durationRemedy({ message, path }: Problem): string | undefined {
  const given = Number(/^(\d+) is a number, but .* with its unit/.exec(message)?.[1] ?? 0);
  if (given === 0) return undefined;
  if (path.endsWith("ttl") && given < 60) return `write "${given}h" for hours or "${given}m" for minutes`;
  const seconds = fromMilliseconds(given);
  return seconds === undefined
    ? `write "${given}s" for seconds or "${given}m" for minutes`
    : `write "${seconds}s" if you meant milliseconds`;
}

/** JavaScript has dropped the zero of 1.10 before we see it, and so has Pulumi if it saved a stack's file. */
export function droppedZeroRemedy(
  { message }: Pick<Problem, "message">,
  how = "JavaScript reads",
): string | undefined {
  const [, given] = /^(\d+\.\d) is a number, but .*\bMesos\b/.exec(message) ?? [];
  if (given === undefined || findVersion(`${given}0.0`) === undefined) return undefined;
  const other = findVersion(`${given}.0`) === undefined ? "" : `, or "${given}.0" if you meant that`;
  return `write "${given}0.0" for ${given}0, which ${how} as ${given}${other}`;
}

function inScriptWords(text: string): string {
  return withLiterals(text)
    .replace("text, in quotes where YAML would read something else", "a string")
    .replaceAll("a mapping from", "an object that maps")
    .replaceAll(/\ba mapping\b/g, "an object")
    .replaceAll(/\ba list\b/g, "an array");
}

const parts = new RegExp(
  [
    // Quoted text and commands stay as they are.
    /"(?:[^"\\]|\\.)*"|`[^`]*`/,
    /(?<collection>(?<=\w: )[[{].*|\{ \w+: .*)/,
    // A key that the sentence only mentions, as in "write name: instead".
    /(?<= [a-z]\w*):(?<afterKey>$|,| (?:and|at|in|instead|or|to|too|with)(?= |$))/,
    /(?<=\b(?:add|and|as|either|like|or|use|with|write) [\w.]+: )(?<scalar>[\w/~.](?:\S*[^\s,;)])?)/,
  ]
    .map(({ source }) => source)
    .join("|"),
  "g",
);

/** Quotes the strings in each piece of YAML that a sentence contains. */
export function withLiterals(text: string): string {
  return text.replaceAll(parts, (whole, collection?: string, afterKey?: string, scalar?: string) => {
    if (collection !== undefined) return leadingCollection(collection);
    if (scalar !== undefined) return /^(?:true|false|\d+(?:\.\d+)?)$/.test(scalar) ? scalar : literal(scalar);
    return afterKey ?? whole;
  });
}

/** The collection ends at the first closing bracket that makes it valid YAML. */
function leadingCollection(text: string): string {
  for (const { index } of text.matchAll(/[\]}]/g)) {
    const document = parseDocument(text.slice(0, index + 1), { logLevel: "error" });
    // A user's `*.js` would be an alias, which cannot be resolved.
    if (document.errors.length === 0 && !/[[ ]\*/.test(text.slice(0, index).replaceAll(/"[^"]*"/g, "")))
      return literal(document.toJS()) + withLiterals(text.slice(index + 1));
  }
  return text;
}

export function literal(value: unknown): string {
  if (value === "...") return value;
  if (Array.isArray(value)) return `[${value.map(literal).join(", ")}]`;
  if (!isMapping(value)) return printable(JSON.stringify(value));
  const entries = Object.entries(value).map(([key, inner]) => {
    const name = /^[a-z]\w*$/i.test(key) ? key : literal(key);
    return inner === null ? name : `${name}: ${literal(inner)}`;
  });
  return entries.length === 0 ? "{}" : `{ ${entries.join(", ")} }`;
}
