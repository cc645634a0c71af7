import { LineCounter, parseDocument, type YAMLError } from "yaml";
import { type Fault, formatPath, type View, withoutConsequences, type Finding } from "../../validation/fault";
import { ConfigError, type Place, type Problem, problemAt } from "../../validation/problem";
import { NodeFinder } from "./yaml-nodes";
import { readNodes } from "./yaml-values";
import { printable } from "../../base/text";

const MAX_SYNTAX_ERRORS = 10;

const parseOptions = {
  prettyErrors: false,
  schema: "core",
  // Disable the parser's duplicate key check, which is quadratic and takes a minute for 1 MB. `readNodes` finds
  // duplicate keys instead.
  uniqueKeys: false,
  logLevel: "error",
} as const;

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

/** Parses YAML text. Throws ConfigError unless it is a single valid document. */
export function readSource(text: string, file: string): YamlSource {
  const plain = withPlainWhitespace(text);
  refuseFence(plain, file);
  rejectExtremeNesting(plain, file);
  const lines = new LineCounter();
  const document = parsed(plain, lines);
  const placeOf = (offset: number): Place => {
    const { line, col } = lines.linePos(offset);
    return { file, line: Math.max(line, 1), column: Math.max(col, 1) };
  };
  const errors = primaryErrors([...document.errors, ...document.warnings], lines);
  if (errors.length > 0)
    throw new ConfigError(errors.map((error) => syntaxProblem(placeOf(error.pos[0]), explained(error))));
  const values = readNodes(document.contents);
  if (values.refused !== undefined) {
    const { offset, ...finding } = values.refused;
    throw new ConfigError([syntaxProblem(placeOf(offset), finding)]);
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
          problemAt(
            place(fault),
            formatPath(fault.path.length > hidden ? fault.path.slice(hidden) : fault.path),
            fault,
          ),
        ),
      ),
  };
}

function parsed(text: string, lineCounter: LineCounter): ReturnType<typeof parseDocument> {
  const { stackTraceLimit } = Error;
  // Turn off stack traces while parsing. The parser creates an Error for every problem, and would otherwise spend most
  // of its time capturing their stack traces.
  Error.stackTraceLimit = 0;
  try {
    return parseDocument(text, { ...parseOptions, lineCounter });
  } finally {
    Error.stackTraceLimit = stackTraceLimit;
  }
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
  throw new ConfigError([syntaxProblem(place, { message: tooDeep[0], remedy: tooDeep[1] })]);
}

function syntaxProblem(place: Place, finding: Finding): Problem {
  return problemAt(place, "", { ...finding, kind: "syntax" });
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
 * a single tab causes errors on all later lines, and a missing quote causes several on its own line.
 */
function primaryErrors(errors: readonly YAMLError[], lines: LineCounter): readonly YAMLError[] {
  const exhausted = errors.find(({ code }) => code === "RESOURCE_EXHAUSTION");
  if (exhausted !== undefined) return [exhausted];
  const tabs = errors.filter(({ code }) => code === "TAB_AS_INDENT");
  const byLine = Map.groupBy(tabs.length > 0 ? tabs : errors, ({ pos }) => lines.linePos(pos[0]).line);
  return [...byLine.values()].flatMap((onLine) => onLine.slice(0, 1)).slice(0, MAX_SYNTAX_ERRORS);
}

function explained({ code, message }: YAMLError): Finding {
  const known: Partial<Record<YAMLError["code"], [string, string]>> = {
    MULTIPLE_DOCS: [
      "a second YAML document begins here",
      "write one document per file: remove --- and what follows",
    ],
    TAB_AS_INDENT: ["this is not YAML: a tab is used instead of spaces", "indent with spaces"],
    RESOURCE_EXHAUSTION: tooDeep,
    TAG_RESOLVE_FAILED: [
      `YAML tags are not supported (${printable(message)})`,
      "remove the !... tag; to unset a Compose file's key, write null",
    ],
    BLOCK_AS_IMPLICIT_KEY: [
      "this is not YAML: a second `key: value` begins on one line",
      "check the indentation here and just below, and quote a value that has a colon and a space",
    ],
  };
  const [what, remedy] = known[code] ?? [
    `this is not YAML: ${printable(message.slice(0, 200))}`,
    "check the indentation and brackets here and just above, and quote a value that has one of > { } [ ] *",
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
  const finding = {
    message: "the file begins with a Markdown fence, which is not YAML",
    remedy: `remove ${which}`,
  };
  throw new ConfigError([syntaxProblem({ file, line: first + 1, column: 1 }, finding)]);
}
