import { glogPrefix } from "../../../core/mesos/log-noise";
import { until } from "./build-errors";

/** A failed test, as reported by the tool that ran it. */
interface FailedTest {
  /** The test's name. Empty if the message lines already include it. */
  readonly name: string;
  readonly lines: readonly string[];
}

/** Parsers for test tools whose last lines of output do not explain the failures. */
const tools: readonly ((lines: readonly string[]) => readonly FailedTest[])[] = [
  parsePytest,
  parseCargo,
  parseRustc,
  parseCompiler,
  parseGoPanic,
  parseGo,
  parseVitest,
  parseTap,
  parseMocha,
  parseJest,
  parseUnittest,
  parseMinitest,
  parseRspec,
  parseGoogleTest,
  parseCtest,
  parseSbtTests,
];

/**
 * Summarises the test failures in a known tool's output. A single failure is quoted in full. If
 * there are several, each gets one line. Returns undefined if no tool is recognised.
 * @param maxLines the maximum number of lines
 * @param isTrace whether a line is part of a stack trace
 * @param named whether to include the names
 */
export function messageFromTestTool(
  lines: readonly string[],
  maxLines: number,
  isTrace: (line: string) => boolean,
  named: boolean,
): string | undefined {
  for (const tool of tools) {
    const failed = tool(lines).filter((test) => test.lines.length > 0);
    if (failed.length === 0) continue;
    const summaryLines = failed.flatMap(({ name, lines: [line = "", ...rest] }) => [
      name === "" || !named ? line : `${name}: ${line}`,
      ...(failed.length === 1 ? rest : []),
    ]);
    return summaryLines.slice(0, maxLines).join("\n");
  }
  return parseBuildTool(lines, isTrace)?.slice(0, maxLines).join("\n");
}

/**
 * Parses pytest failures, whose error lines start with E. In a chain of exceptions, only the last one is
 * used.
 */
function parsePytest(lines: readonly string[]): FailedTest[] {
  // pytest separates the parts of a comparison with a line that contains only "E".
  const errorPrefix = /^E(?: {3,}|$)/;
  const tests: { readonly name: string; lines: string[] }[] = [];
  for (const [i, line] of lines.entries()) {
    const name = /^_{3,} (.+?) _{3,}$/.exec(line)?.[1];
    if (name !== undefined) tests.push({ name, lines: [] });
    const test = tests.at(-1);
    if (test === undefined || !errorPrefix.test(line)) continue;
    const before = errorPrefix.test(lines[i - 1] ?? "") ? test.lines : [];
    test.lines = [...before, line.replace(errorPrefix, "")];
  }
  // Drop pytest's "where" and "and" lines, which show where an assertion's values came from. Keep them after a
  // line that names only a method, because that line does not show the values.
  const origin = /^ *\+ {3,}(?:where|and) /;
  return tests.map(({ name, lines: messageLines }) => ({
    name,
    lines: messageLines.filter(
      (line, i) =>
        line.trim() !== "" &&
        (!origin.test(line) || /<(?:built-in|bound) method/.test(messageLines[i - 1] ?? "")),
    ),
  }));
}

/**
 * Parses cargo test failures. Each test's name is followed by a panic with its location, or by the error that
 * it returned.
 */
function parseCargo(lines: readonly string[]): FailedTest[] {
  return sections(lines, /^---- (.+) stdout ----$/).map(({ name, lines: below }) => {
    const messageLines = until(below, (text) => /^(?:stack backtrace|failures):$|^note: /.test(text));
    const start = messageLines.findLastIndex((text) => /^thread '.*' .*panicked at |^Error: /.test(text));
    const [, place] = /panicked at (\S+:\d+):\d+:$/.exec(messageLines[start] ?? "") ?? [];
    if (place === undefined) return { name, lines: messageLines.slice(Math.max(0, start)) };
    const [message = "", ...rest] = messageLines.slice(start + 1);
    return { name, lines: [`${place}: ${message}`, ...rest] };
  });
}

/** Parses rustc errors. Each error's location is on the following line. */
function parseRustc(lines: readonly string[]): FailedTest[] {
  return lines.flatMap((line, i) => {
    const place = /^ *--> (\S+:\d+):\d+$/.exec(lines[i + 1] ?? "")?.[1];
    return place !== undefined && /^error(?:\[E\d+\])?: /.test(line)
      ? { name: "", lines: [`${place}: ${line}`] }
      : [];
  });
}

/** Parses gcc and clang errors, which may be followed by warnings. */
function parseCompiler(lines: readonly string[]): FailedTest[] {
  const errors = lines.filter((line) => /^\S+:\d+:\d+: (?:fatal )?error: /.test(line));
  return errors.map((line) => ({ name: "", lines: [line] }));
}

/**
 * Parses a Go panic, which ends all tests in a package. Returns the panic message, and the first file in the
 * stack that is not part of Go itself.
 */
function parseGoPanic(lines: readonly string[]): FailedTest[] {
  const at = lines.findIndex((line) => line.startsWith("panic: "));
  if (at < 0 || !lines.some((line) => /^goroutine \d+ \[/.test(line))) return [];
  const stacks = lines.slice(at).map((line) => /^\s+(\/\S+\.go:\d+)\b/.exec(line)?.[1]);
  const place = stacks.find((file) => file !== undefined && !/\/go[\d.]*\/src\/|\/pkg\/mod\//.test(file));
  const messageLines = until(lines.slice(at), (line) => line.trim() === "").map((line) => line.trim());
  return [
    {
      name: "",
      lines: place === undefined ? messageLines : [...messageLines, `at ${place.replace(/^.*\//, "")}`],
    },
  ];
}

/**
 * Parses Go test failures. A test's messages normally follow its name. With `go test -v`, they come before its
 * result and are mixed with the messages of other tests.
 */
function parseGo(lines: readonly string[]): FailedTest[] {
  const messageLines = new Map<string, string>();
  const failed: string[] = [];
  const isVerbose = lines.some((line) => line.startsWith("=== RUN "));
  let current = "";
  for (const line of lines) {
    const [, next] = /^=== \w+ +(\S+)/.exec(line) ?? [];
    const [, end, name] = /^ *--- (FAIL|PASS|SKIP): (\S+) \(/.exec(line) ?? [];
    current = next ?? name ?? current;
    if (end === "FAIL" && name !== undefined) failed.push(name);
    // Use the last message in verbose output, and the first one otherwise.
    if (/^ {4,}\S+\.go:\d+: /.test(line) && (isVerbose || !messageLines.has(current)))
      messageLines.set(current, line.trim());
  }
  return failed.flatMap((name) => {
    const text = messageLines.get(name);
    return text === undefined ? [] : [{ name, lines: [text] }];
  });
}

/** Parses Vitest failures. Each message runs from its heading to the source location. */
function parseVitest(lines: readonly string[]): FailedTest[] {
  return lines.flatMap((head, i) => {
    const name = /^ FAIL {2}(.+)$/.exec(head)?.[1];
    if (name === undefined) return [];
    // Vitest prints one message for several tests that fail in the same way.
    const alike = lines.slice(i + 1).findIndex((line) => !line.startsWith(" FAIL  "));
    const message = until(lines.slice(i + 1 + Math.max(0, alike)), (line) => /^ ❯ |^⎯{3}/.test(line));
    return { name, lines: message.filter((line) => line.trim() !== "") };
  });
}

/**
 * Parses TAP output, including the details that Node's test runner adds. A parent of failed subtests has no
 * message of its own.
 */
function parseTap(lines: readonly string[]): FailedTest[] {
  return lines.flatMap((head, i) => {
    const name = /^ *not ok \d+ - (?!.*# (?:TODO|SKIP)\b)(.+)$/i.exec(head)?.[1];
    if (name === undefined) return [];
    const after = lines.slice(i + 1);
    const end = after.findIndex((line) => /^ *\.\.\.$/.test(line));
    const details = after.slice(0, Math.max(0, end));
    if (details.some((line) => line.includes("failureType: 'subtestsFailed'"))) return [];
    const at = details.findIndex((line) => /^ *error: /.test(line));
    const [, indent = "", value = ""] = /^( *)error: (.*)$/.exec(details[at] ?? "") ?? [];
    if (!/^[|>]-?$/.test(value))
      return { name, lines: value === "" ? [] : [value.replace(/^(["'])(.*)\1$/, "$2")] };
    const below = until(details.slice(at + 1), (line) => !line.startsWith(`${indent} `));
    return { name, lines: below.map((line) => line.trim()) };
  });
}

/**
 * Splits the output into sections at the lines that match `head`. Each section consists of the name that the
 * pattern captured and the non-blank lines that follow.
 */
function sections(lines: readonly string[], head: RegExp): FailedTest[] {
  return lines.flatMap((line, i) => {
    const name = head.exec(line)?.[1];
    if (name === undefined) return [];
    const below = until(lines.slice(i + 1), (text) => head.test(text));
    return { name, lines: below.filter((text) => text.trim() !== "") };
  });
}

/**
 * Parses Mocha failures, which are listed after the failure count. Each failure consists of a title and an
 * error. The title may span several lines, and ends with a colon.
 */
function parseMocha(lines: readonly string[]): FailedTest[] {
  const count = lines.findLastIndex((line) => /^ {2}\d+ failing$/.test(line));
  return sections(count < 0 ? [] : lines.slice(count), /^ {2}\d+\) (.+)$/).map((test) => {
    const all = [test.name, ...test.lines].map((line) => line.trim());
    const error = all.findIndex((line) => line.endsWith(":")) + 1;
    return {
      name: all.slice(0, error).join(" ").slice(0, -1),
      lines: until(all.slice(error), (line) => line.startsWith("at ")),
    };
  });
}

/**
 * Parses Jest failures. Jest prints console output under the same kind of heading as a failure, and repeats the
 * failures at the end of a long run.
 */
function parseJest(lines: readonly string[]): FailedTest[] {
  const summary = Math.max(0, lines.lastIndexOf("Summary of all failing tests"));
  const tests = sections(lines.slice(summary), /^ {2}● (.+)$/).filter(({ name }) => name !== "Console");
  return tests.map(({ name, lines: below }) => {
    const messageLines = below.map((line) => line.trim());
    // The message is followed by a source excerpt, the stack and the counts.
    return {
      name,
      lines: until(messageLines, (line) => /^(?:> *)?\d* \| |^\d+ \||^at |^Test(?: Suite)?s: /.test(line)),
    };
  });
}

/** Parses Python unittest failures. The error is the first unindented line after the last traceback. */
function parseUnittest(lines: readonly string[]): FailedTest[] {
  const isRuler = (line: string): boolean => /^[-=]{70}$/.test(line);
  if (!lines.includes("=".repeat(70))) return [];
  return sections(lines, /^(?:FAIL|ERROR): (\w+) \([\w.]+\)/).map(({ name, lines: below }) => {
    const body = until(below.slice(below.findIndex(isRuler) + 1), isRuler);
    const trace = body.slice(body.findLastIndex((line) => line.startsWith("Traceback ")) + 1);
    return { name, lines: trace.slice(until(trace, (line) => /^\w/.test(line)).length) };
  });
}

/**
 * Parses minitest failures. Each starts with a line such as `1) Failure:`, followed by the test's name and
 * message. Stack trace lines are indented.
 */
function parseMinitest(lines: readonly string[]): FailedTest[] {
  return sections(lines, /^ *(?:\d+\) )?(Failure|Error):$/).flatMap(({ lines: [head = "", ...below] }) => {
    if (!head.includes("#") || !head.endsWith(":")) return [];
    const messageLines = until(below, (line) => /^\d+ runs, |^ +\S+:\d+:in |^ *\d+\) Skipped:$/.test(line));
    return { name: head.replace(/(?: \[[^[\]]*\])?:$/, ""), lines: minitestComparison(messageLines) };
  });
}

/**
 * Puts the expected and actual values on one line. minitest prints short values on separate lines, and long
 * ones as a diff.
 */
function minitestComparison(messageLines: readonly string[]): readonly string[] {
  const [first = "", second = "", , wanted = "", got = ""] = messageLines;
  if (messageLines.length === 2 && second.startsWith("  Actual: ")) return [`${first}, ${second.trim()}`];
  const isDiff = messageLines.length === 5 && first === "--- expected";
  return isDiff ? [`expected ${wanted.slice(1)}, got ${got.slice(1)}`] : messageLines;
}

/**
 * Parses RSpec failures. Each consists of the example's name, its source line, the message, and a stack trace
 * whose lines start with `#`.
 */
function parseRspec(lines: readonly string[]): FailedTest[] {
  const start = lines.lastIndexOf("Failures:");
  return sections(start < 0 ? [] : lines.slice(start), /^ +\d+\) (.+)$/).map(({ name, lines: below }) => {
    const messageLines = until(
      below.map((line) => line.trim()),
      (line) => line.startsWith("# "),
    );
    const message = messageLines.filter((line) => !/^Failure\/Error:|^\(compared using /.test(line));
    return {
      name,
      lines: messageLines.length === 0 ? [] : [(message.length > 0 ? message : messageLines).join(" ")],
    };
  });
}

/**
 * Parses GoogleTest failures. Between a test's start and result lines, GoogleTest prints a location and a
 * comparison for each failed check. Only the first check is used.
 */
function parseGoogleTest(lines: readonly string[]): FailedTest[] {
  const place = /^(?:.*\/)?([^/]+): Failure$/;
  // Limit the lines per failed check, because nothing separates a check's message from the log output that follows.
  const longestCheck = 5;
  return sections(lines, /^\[ RUN {6}\] (.+)$/).flatMap(({ name, lines: below }) => {
    const messageLines = until(below, (line) => /^\[ +(?:FAILED|OK|SKIPPED) +\] /.test(line));
    const first = messageLines.findIndex((line) => place.test(line));
    if (first < 0) return [];
    const message = until(
      messageLines.slice(first + 1, first + 1 + longestCheck),
      (line) => place.test(line) || glogPrefix.test(line),
    ).map((line) => line.trim());
    return { name, lines: [[`${place.exec(messageLines[first] ?? "")?.[1] ?? ""}:`, ...message].join(" ")] };
  });
}

/**
 * Parses ctest failures, which are listed at the end of the output. If ctest ran with --output-on-failure, each
 * failed test's output follows its result line.
 */
function parseCtest(lines: readonly string[]): FailedTest[] {
  const verdicts = sections(lines, /^ *\d+\/\d+ Test +#\d+: (.+?) \.{3}/);
  const list = lines.lastIndexOf("The following tests FAILED:");
  return (list < 0 ? [] : lines.slice(list)).flatMap((line) => {
    const [, name, how = ""] = /^\s+\d+ - (.+) \(([^()]+)\)/.exec(line) ?? [];
    if (name === undefined) return [];
    const below = verdicts.find((test) => test.name === name)?.lines ?? [];
    const last = until(below, (text) => /^ +Start +\d+: |^\d+% tests passed/.test(text)).at(-1);
    if (how !== "Failed") return { name, lines: [last === undefined ? how : `${how}, after: ${last}`] };
    return { name, lines: [last ?? "failed; ctest shows why with --output-on-failure"] };
  });
}

/** Parses the failures of ScalaTest, MUnit and JUnit as sbt prints them. */
function parseSbtTests(lines: readonly string[]): FailedTest[] {
  return lines.flatMap((line, i) => {
    const scalaTest = /^\[info\] +(?:- )?(.+) \*\*\* (?:FAILED|ABORTED) \*\*\*/.exec(line)?.[1];
    if (scalaTest !== undefined) {
      const below = until(lines.slice(i + 1), (text) => !/^\[info\] {3,}(?!at |- )\S/.test(text));
      return { name: scalaTest, lines: below.map((text) => text.replace("[info]", "").trim()) };
    }
    const [, name, message = ""] =
      /^\[error\] Test (\S+) failed: (.*?)(?:, took [\d.]+ ?s(?:ec)?)?$/.exec(line) ??
      /^==> X (.+?) +[\d.]+s (.*)/.exec(line) ??
      [];
    return name === undefined ? [] : { name, lines: [message] };
  });
}

/** The failure summaries that Maven and Gradle print before their closing boilerplate. */
const summaries: readonly { readonly head: RegExp; readonly end: RegExp }[] = [
  {
    head: /^\[ERROR\] (?:Failures|Errors|COMPILATION ERROR ?): *$/,
    end: /^\[(?:INFO|ERROR)\] *$|^\[INFO\] \d/,
  },
  // Surefire 2
  { head: /^Results :$/, end: /^Tests run: / },
  { head: /^\S.* > .* FAILED$/, end: /^\s*$/ },
];
/** Matches Maven's line prefixes and separator lines. */
const level = /^\[(?:ERROR|INFO)\] +(?:-+$)?|^(?:Failed tests|Tests in error):/;

function parseBuildTool(
  lines: readonly string[],
  isTrace: (line: string) => boolean,
): readonly string[] | undefined {
  for (const { head, end } of summaries) {
    const start = lines.findLastIndex((line) => head.test(line)) + 1;
    if (start === 0) continue;
    const listed = until(lines.slice(start), (line) => end.test(line)).filter((line) => !isTrace(line));
    const text = listed.map((line) => line.replace(level, "").trim()).filter(Boolean);
    // Skip duplicates, because a failure in a setup method is repeated for every test.
    if (text.length > 0) return [...new Set(text)];
  }
  return undefined;
}
