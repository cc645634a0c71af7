import { LineCounter, parseDocument, type YAMLError } from "yaml";
import { type Fault, formatPath, type View, withoutConsequences } from "../../validation/fault";
import { ConfigError, type Place, type Problem, withCure } from "../../validation/problem";
import { NodeFinder } from "./yaml-nodes";
import { readNodes } from "./yaml-values";
import { movedLine, type MovedLine } from "./indentation";
import { count, printable } from "../../base/text";

const MAX_SYNTAX_ERRORS = 10;

const parseOptions = {
  prettyErrors: false,
  schema: "core",
  // Disable the parser's duplicate key check, which is quadratic and takes a minute for 1 MB. `readNodes` finds
  // duplicate keys instead.
  uniqueKeys: false,
  logLevel: "error",
} as const;

/** Parser errors that bad indentation can cause. */
const indentationErrors: readonly YAMLError["code"][] = [
  "BAD_INDENT",
  "BLOCK_AS_IMPLICIT_KEY",
  "MISSING_CHAR",
  "MULTILINE_IMPLICIT_KEY",
  "UNEXPECTED_TOKEN",
];

const tooDeep: [string, string] = [
  "lists or mappings are nested too deep to be read",
  "look for a bracket that is never closed",
];

/** A parsed YAML file: its values, their source positions, and the faults found before schema validation. */
export interface YamlSource extends View {
  readonly faults: readonly Fault[];
  /**
   * Converts faults to problems with file positions, deduplicated and in file order. The first `hidden` segments of
   * each key path are omitted.
   */
  problems(faults: readonly Fault[], hidden?: number): Problem[];
}

/**
 * Parses YAML text. Throws ConfigError unless it is a single valid document.
 * @param read validates a text; used to suggest the indentation fix that leaves the fewest problems
 */
export function readSource(text: string, file: string, read?: (text: string) => unknown): YamlSource {
  const plain = withPlainWhitespace(text);
  refuseFence(plain, file);
  rejectExtremeNesting(plain, file);
  const lines = new LineCounter();
  const document = parsed(plain, lines);
  const placeOf = (offset: number): Place => {
    const { line, col } = lines.linePos(offset);
    return { file, line: Math.max(line, 1), column: Math.max(col, 1) };
  };
  const errors = primaryErrors([...document.errors, ...document.warnings]);
  const [first] = errors;
  if (first !== undefined) {
    const { line } = placeOf(first.pos[0]);
    const short = shortFormWithKeys(plain, file, (other) => faultsIn(other, read));
    if (short !== undefined) throw new ConfigError([short]);
    const moved = indentationErrors.includes(first.code)
      ? movedLine(plain, line, (other) => faultsIn(other, read))
      : undefined;
    if (moved !== undefined) throw new ConfigError([indented(moved, file)]);
    const bare = needsQuotes(plain.split("\n")[line - 1] ?? "");
    if (bare !== undefined)
      throw new ConfigError([{ place: { file, line, column: bare.column }, path: "", ...withCure(bare) }]);
    throw new ConfigError(
      errors.map((error) => ({ place: placeOf(error.pos[0]), path: "", ...withCure(explained(error)) })),
    );
  }
  const values = readNodes(document.contents);
  if (values.refused !== undefined) {
    const { offset, ...finding } = values.refused;
    throw new ConfigError([{ place: placeOf(offset), path: "", ...withCure(finding) }]);
  }
  const nodes = new NodeFinder(document.contents, values.anchors);
  const place = ({ path, at }: Fault): Place => placeOf(nodes.offset(path, at));
  return {
    value: values.value,
    faults: values.faults,
    toDocument: (path) => path,
    textAt: (path) => nodes.text(path),
    problems: (faults, hidden = 0) =>
      sorted(
        withoutConsequences(faults, values.value).map((fault) =>
          problemOf(
            { ...fault, path: fault.path.length > hidden ? fault.path.slice(hidden) : fault.path },
            place(fault),
          ),
        ),
      ),
  };
}

function parsed(text: string, lineCounter?: LineCounter): ReturnType<typeof parseDocument> {
  const { stackTraceLimit } = Error;
  // Turn off stack traces while parsing. The parser creates an Error for every problem, and would otherwise spend most
  // of its time capturing their stack traces.
  Error.stackTraceLimit = 0;
  try {
    return parseDocument(text, lineCounter === undefined ? parseOptions : { ...parseOptions, lineCounter });
  } finally {
    Error.stackTraceLimit = stackTraceLimit;
  }
}

function faultsIn(text: string, read: (text: string) => unknown = () => undefined): number | undefined {
  const { errors, warnings } = parsed(text);
  if (errors.length + warnings.length > 0) return undefined;
  try {
    read(text);
    return 0;
  } catch (error) {
    return error instanceof ConfigError ? error.problems.length : Infinity;
  }
}

/** Detects keys below a section that is written in its short form, such as `image:` below `mesos: 1.11.0`. */
function shortFormWithKeys(
  text: string,
  file: string,
  faults: (text: string) => number | undefined,
): Problem | undefined {
  const pattern = /^( *)(\w+): +(["']?\d[\w.-]{1,30}["']?) *\r?\n(?=(\1 +)\w+:)/m;
  const found = pattern.exec(text);
  if (found === null || faults(text.replace(pattern, "$1$2:\n$4version: $3\n")) !== 0) return undefined;
  const [, indent = "", key = "", version = ""] = found;
  return {
    place: { file, line: text.slice(0, found.index).split("\n").length, column: indent.length + 1 },
    path: "",
    message: `${key} has both a value and keys below it`,
    cure: `move the value to a line of its own below ${key}:, as version: ${version}`,
  };
}

/** Detects an unquoted range, whose `>` starts a block in YAML, or `${VAR}`, whose brace starts a mapping. */
function needsQuotes(line: string): { column: number; message: string; remedy: string } | undefined {
  const range = /(?<=: )>=? ?\d[\w.<>= -]*\w/.exec(line);
  if (range !== null)
    return {
      column: range.index + 1,
      message: "this is not YAML: the range is not in quotes",
      remedy: `write "${range[0]}"`,
    };
  const found = /(?<=[:,[{]\s*)(?!["'{[])[^\s"',]*\$\{\w+\}[^\s"',}\]]*/.exec(line);
  return found === null
    ? undefined
    : {
        column: found.index + 1,
        message: "this is not YAML: ${...} is not in quotes",
        remedy: `write "${printable(found[0])}"`,
      };
}

const spaces = (width: number): string => (width === 0 ? "no space" : count(width, "space"));

function indented({ line, has, wants }: MovedLine, file: string): Problem {
  return {
    place: { file, line, column: has + 1 },
    path: "",
    message: `this line is indented by ${spaces(has)}, which matches none of the lines around it`,
    cure: `indent it by ${spaces(wants)}, with the lines that belong to it`,
  };
}

/**
 * Matches lists or mappings that are nested hundreds of levels deep. No real file does this, and the parser would take
 * seconds to reject it.
 */
const extremeNesting = /(?:[[{]\s*){200}|(?:- ){200}/;

function rejectExtremeNesting(text: string, file: string): void {
  const found = extremeNesting.exec(text);
  if (found === null) return;
  const before = text.slice(0, found.index).split("\n");
  const place = { file, line: before.length, column: (before.at(-1) ?? "").length + 1 };
  throw new ConfigError([{ place, path: "", message: tooDeep[0], cure: tooDeep[1] }]);
}

function problemOf({ path, message, remedy, rule }: Fault, place: Place): Problem {
  return { place, path: formatPath(path), message, cure: remedy, ...(rule === undefined ? {} : { rule }) };
}

function sorted(problems: readonly Problem[]): Problem[] {
  const unique = new Map<string, Problem>();
  for (const problem of problems) {
    const key = `${problem.place.line}:${problem.place.column}:${problem.message}`;
    if (!unique.has(key)) unique.set(key, problem);
  }
  return [...unique.values()].sort(
    (a, b) =>
      a.place.line - b.place.line || a.place.column - b.place.column || (a.message < b.message ? -1 : 1),
  );
}

/**
 * Drops errors that merely follow from an earlier one. The parser reports resource exhaustion at every nesting level,
 * and a single tab causes errors on all later lines.
 */
function primaryErrors(errors: readonly YAMLError[]): readonly YAMLError[] {
  const exhausted = errors.find(({ code }) => code === "RESOURCE_EXHAUSTION");
  if (exhausted !== undefined) return [exhausted];
  const tabs = errors.filter(({ code }) => code === "TAB_AS_INDENT");
  return (tabs.length > 0 ? tabs : errors).slice(0, MAX_SYNTAX_ERRORS);
}

function explained({ code, message }: YAMLError): { message: string; remedy: string } {
  const known: Partial<Record<YAMLError["code"], [string, string]>> = {
    MULTIPLE_DOCS: [
      "a second YAML document begins here",
      "write one document per file: remove --- and what follows",
    ],
    TAB_AS_INDENT: ["this is not YAML: a tab is used instead of spaces", "indent with spaces"],
    RESOURCE_EXHAUSTION: tooDeep,
    TAG_RESOLVE_FAILED: [
      `YAML tags are not supported (${printable(message)})`,
      message.includes("!reset") ? "write null, without the tag" : "remove the !... tag",
    ],
    BLOCK_AS_IMPLICIT_KEY: [
      "this is not YAML: a second `key: value` begins on one line",
      "put the value in quotes if it holds a colon and a space, or begin a new line",
    ],
  };
  const [what, remedy] = known[code] ?? [
    `this is not YAML: ${printable(message.slice(0, 200))}`,
    message.startsWith("Missing , ")
      ? "put a comma before this item, or close the bracket that is open above"
      : "check the brackets, quotes and indentation here and just above",
  ];
  return { message: what, remedy };
}

/** Unicode spaces that web pages and word processors substitute for plain ones. */
const OTHER_SPACES = /[\u00A0\u2000-\u200A\u202F\u3000]/g;

/** The part of a line before its value: indentation, list markers, and a key with its colon. */
const LEAD =
  /^[ \u00A0\u2000-\u200A\u202F\u3000]*(?:-[ \u00A0\u2000-\u200A\u202F\u3000]+)*(?:[^\s:#'"]+:[ \u00A0\u2000-\u200A\u202F\u3000]+)?/gm;

/**
 * Replaces Unicode spaces with plain spaces wherever YAML requires them. Also replaces the lone carriage returns that
 * some programs use as line endings. Character offsets are preserved.
 */
export function withPlainWhitespace(text: string): string {
  return text.replace(/\r(?!\n)/g, "\n").replace(LEAD, (lead) => lead.replace(OTHER_SPACES, " "));
}

/** Throws ConfigError if the YAML was pasted together with its Markdown code fence. */
function refuseFence(text: string, file: string): void {
  const lines = text.split(/\r?\n/);
  const first = lines.findIndex((line) => line.trim() !== "");
  const fence = /^\s*(```+|~~~+)/.exec(lines[first] ?? "")?.[1];
  if (fence === undefined) return;
  const last = lines.findIndex((line, i) => i > first && line.trim().startsWith(fence));
  const which = last < 0 ? `line ${first + 1}` : `lines ${first + 1} and ${last + 1}`;
  throw new ConfigError([
    {
      place: { file, line: first + 1, column: 1 },
      path: "",
      message: "the file begins with a Markdown fence, which is not YAML",
      cure: `remove ${which}`,
    },
  ]);
}
