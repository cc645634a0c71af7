/** A test that failed, as the tool that ran it tells. */
interface FailedTest {
  /** Empty where its lines say it. */
  readonly name: string;
  readonly lines: readonly string[];
}

/** What tools of tests print for each test that failed, where their last lines say nothing of it. */
const tools: readonly ((lines: readonly string[]) => readonly FailedTest[])[] = [
  ofPytest,
  ofCargo,
  ofRustc,
  ofCompiler,
  ofGoPanic,
  ofGo,
  ofVitest,
  ofTap,
  ofMocha,
  ofJest,
  ofUnittest,
  ofMinitest,
  ofRspec,
  ofGoogleTest,
  ofCtest,
];

/**
 * What a known tool says of the tests that failed, each with its name: of one all, of several a line each. Undefined: no such tool spoke.
 * @param most lines of the answer
 * @param isTrace whether a line only says where a program stood
 * @param named false: without the names
 */
export function toldByTool(
  lines: readonly string[],
  most: number,
  isTrace: (line: string) => boolean,
  named: boolean,
): string | undefined {
  for (const tool of tools) {
    const failed = tool(lines).filter((test) => test.lines.length > 0);
    if (failed.length === 0) continue;
    const told = failed.flatMap(({ name, lines: [line = "", ...rest] }) => [
      name === "" || !named ? line : `${name}: ${line}`,
      ...(failed.length === 1 ? rest : []),
    ]);
    return told.slice(0, most).join("\n");
  }
  return ofBuildTool(lines, isTrace)?.slice(0, most).join("\n");
}

/** The lines before the first that is the end; all where none is. */
function until(lines: readonly string[], isEnd: (line: string) => boolean): readonly string[] {
  const end = lines.findIndex(isEnd);
  return end < 0 ? lines : lines.slice(0, end);
}

/** It marks what is wrong with an E. An error that caused another one stands before it, and does not count. */
function ofPytest(lines: readonly string[]): FailedTest[] {
  // Between the parts of a comparison stands an E alone.
  const wrong = /^E(?: {3,}|$)/;
  const tests: { readonly name: string; lines: string[] }[] = [];
  for (const [i, line] of lines.entries()) {
    const name = /^_{3,} (.+?) _{3,}$/.exec(line)?.[1];
    if (name !== undefined) tests.push({ name, lines: [] });
    const test = tests.at(-1);
    if (test === undefined || !wrong.test(line)) continue;
    const before = wrong.test(lines[i - 1] ?? "") ? test.lines : [];
    test.lines = [...before, line.replace(wrong, "")];
  }
  // It says where each value of an assertion comes from, down to the objects; the first step is enough,
  // unless that only names a method.
  const origin = /^ *\+ {3,}(?:where|and) /;
  return tests.map(({ name, lines: said }) => ({
    name,
    lines: said.filter(
      (line, i) =>
        line.trim() !== "" && (!origin.test(line) || /<(?:built-in|bound) method/.test(said[i - 1] ?? "")),
    ),
  }));
}

/** After the name of a test what it wrote: a panic with its place, or the error that it returned. */
function ofCargo(lines: readonly string[]): FailedTest[] {
  return sections(lines, /^---- (.+) stdout ----$/).map(({ name, lines: below }) => {
    const said = until(below, (text) => /^(?:stack backtrace|failures):$|^note: /.test(text));
    const start = said.findLastIndex((text) => /^thread '.*' .*panicked at |^Error: /.test(text));
    const [, place] = /panicked at (\S+:\d+):\d+:$/.exec(said[start] ?? "") ?? [];
    if (place === undefined) return { name, lines: said.slice(Math.max(0, start)) };
    const [message = "", ...rest] = said.slice(start + 1);
    return { name, lines: [`${place}: ${message}`, ...rest] };
  });
}

/** Each error has its place in the line below it. */
function ofRustc(lines: readonly string[]): FailedTest[] {
  return lines.flatMap((line, i) => {
    const place = /^ *--> (\S+:\d+):\d+$/.exec(lines[i + 1] ?? "")?.[1];
    return place !== undefined && /^error(?:\[E\d+\])?: /.test(line)
      ? { name: "", lines: [`${place}: ${line}`] }
      : [];
  });
}

/** gcc and clang; warnings may come after the error. */
function ofCompiler(lines: readonly string[]): FailedTest[] {
  const errors = lines.filter((line) => /^\S+:\d+:\d+: (?:fatal )?error: /.test(line));
  return errors.map((line) => ({ name: "", lines: [line] }));
}

/** A panic ends all tests of a package: before its stacks it says why, and there the first file that is not Go's own. */
function ofGoPanic(lines: readonly string[]): FailedTest[] {
  const at = lines.findIndex((line) => line.startsWith("panic: "));
  if (at < 0 || !lines.some((line) => /^goroutine \d+ \[/.test(line))) return [];
  const stacks = lines.slice(at).map((line) => /^\s+(\/\S+\.go:\d+)\b/.exec(line)?.[1]);
  const place = stacks.find((file) => file !== undefined && !/\/go[\d.]*\/src\/|\/pkg\/mod\//.test(file));
  const said = until(lines.slice(at), (line) => line.trim() === "").map((line) => line.trim());
  return [{ name: "", lines: place === undefined ? said : [...said, `at ${place.replace(/^.*\//, "")}`] }];
}

/** Below the name of a failed test stands what it said; `go test -v` prints that before, among what the others say. */
function ofGo(lines: readonly string[]): FailedTest[] {
  const said = new Map<string, string>();
  const failed: string[] = [];
  const isVerbose = lines.some((line) => line.startsWith("=== RUN "));
  let current = "";
  for (const line of lines) {
    const [, next] = /^=== \w+ +(\S+)/.exec(line) ?? [];
    const [, end, name] = /^ *--- (FAIL|PASS|SKIP): (\S+) \(/.exec(line) ?? [];
    current = next ?? name ?? current;
    if (end === "FAIL" && name !== undefined) failed.push(name);
    // The last word counts where all are told in turn.
    if (/^ {4,}\S+\.go:\d+: /.test(line) && (isVerbose || !said.has(current))) said.set(current, line.trim());
  }
  return failed.flatMap((name) => {
    const text = said.get(name);
    return text === undefined ? [] : [{ name, lines: [text] }];
  });
}

/** After the head of a test its message, until the place in the source. */
function ofVitest(lines: readonly string[]): FailedTest[] {
  return lines.flatMap((head, i) => {
    const name = /^ FAIL {2}(.+)$/.exec(head)?.[1];
    if (name === undefined) return [];
    // Tests that fail alike stand above one message.
    const alike = lines.slice(i + 1).findIndex((line) => !line.startsWith(" FAIL  "));
    const message = until(lines.slice(i + 1 + Math.max(0, alike)), (line) => /^ ❯ |^⎯{3}/.test(line));
    return { name, lines: message.filter((line) => line.trim() !== "") };
  });
}

/** The Test Anything Protocol, with the details of node's test runner: a test around others that failed says nothing itself. */
function ofTap(lines: readonly string[]): FailedTest[] {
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

/** For each line that fits `head`: what that captures, and the lines with text up to the next such line. */
function sections(lines: readonly string[], head: RegExp): FailedTest[] {
  return lines.flatMap((line, i) => {
    const name = head.exec(line)?.[1];
    if (name === undefined) return [];
    const below = until(lines.slice(i + 1), (text) => head.test(text));
    return { name, lines: below.filter((text) => text.trim() !== "") };
  });
}

/** Below the count of failures: a title, which may take several lines and ends with a colon, then the error. */
function ofMocha(lines: readonly string[]): FailedTest[] {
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

/** What tests log has a heading like a failure. A long run repeats its failures at the end. */
function ofJest(lines: readonly string[]): FailedTest[] {
  const summary = Math.max(0, lines.lastIndexOf("Summary of all failing tests"));
  const tests = sections(lines.slice(summary), /^ {2}● (.+)$/).filter(({ name }) => name !== "Console");
  return tests.map(({ name, lines: below }) => {
    const said = below.map((line) => line.trim());
    // Then come the source around the place, the stack, and the counts.
    return {
      name,
      lines: until(said, (line) => /^(?:> *)?\d* \| |^\d+ \||^at |^Test(?: Suite)?s: /.test(line)),
    };
  });
}

/** The error is the first line without indentation below the last traceback. */
function ofUnittest(lines: readonly string[]): FailedTest[] {
  const isRuler = (line: string): boolean => /^[-=]{70}$/.test(line);
  if (!lines.includes("=".repeat(70))) return [];
  return sections(lines, /^(?:FAIL|ERROR): (\w+) \([\w.]+\)/).map(({ name, lines: below }) => {
    const body = until(below.slice(below.findIndex(isRuler) + 1), isRuler);
    const trace = body.slice(body.findLastIndex((line) => line.startsWith("Traceback ")) + 1);
    return { name, lines: trace.slice(until(trace, (line) => /^\w/.test(line)).length) };
  });
}

/** Below `1) Failure:` the name of the test, then its message; an error's stack is indented. */
function ofMinitest(lines: readonly string[]): FailedTest[] {
  return sections(lines, /^ *(?:\d+\) )?(Failure|Error):$/).flatMap(({ lines: [head = "", ...below] }) => {
    if (!head.includes("#") || !head.endsWith(":")) return [];
    const said = until(below, (line) => /^\d+ runs, |^ +\S+:\d+:in |^ *\d+\) Skipped:$/.test(line));
    return { name: head.replace(/(?: \[[^[\]]*\])?:$/, ""), lines: comparedByMinitest(said) };
  });
}

/** Both values in one line: short ones stand below each other, and long ones come as a diff. */
function comparedByMinitest(said: readonly string[]): readonly string[] {
  const [first = "", second = "", , wanted = "", got = ""] = said;
  if (said.length === 2 && second.startsWith("  Actual: ")) return [`${first}, ${second.trim()}`];
  const isDiff = said.length === 5 && first === "--- expected";
  return isDiff ? [`expected ${wanted.slice(1)}, got ${got.slice(1)}`] : said;
}

/** Below the name of an example the line of its source, then the message, then the stack behind `#`. */
function ofRspec(lines: readonly string[]): FailedTest[] {
  const start = lines.lastIndexOf("Failures:");
  return sections(start < 0 ? [] : lines.slice(start), /^ +\d+\) (.+)$/).map(({ name, lines: below }) => {
    const said = until(
      below.map((line) => line.trim()),
      (line) => line.startsWith("# "),
    );
    const message = said.filter((line) => !/^Failure\/Error:|^\(compared using /.test(line));
    return { name, lines: said.length === 0 ? [] : [(message.length > 0 ? message : said).join(" ")] };
  });
}

/** Between the start of a test and its verdict, each check that failed: its place, then what it compared. The first counts. */
function ofGoogleTest(lines: readonly string[]): FailedTest[] {
  const place = /^(?:.*\/)?([^/]+): Failure$/;
  // Nothing marks the end of a check: the test goes on, and so does its log.
  const longestCheck = 5;
  const glog = /^[IWEF]\d{4} /;
  return sections(lines, /^\[ RUN {6}\] (.+)$/).flatMap(({ name, lines: below }) => {
    const said = until(below, (line) => /^\[ +(?:FAILED|OK|SKIPPED) +\] /.test(line));
    const first = said.findIndex((line) => place.test(line));
    if (first < 0) return [];
    const message = until(
      said.slice(first + 1, first + 1 + longestCheck),
      (line) => place.test(line) || glog.test(line),
    ).map((line) => line.trim());
    return { name, lines: [[`${place.exec(said[first] ?? "")?.[1] ?? ""}:`, ...message].join(" ")] };
  });
}

/** It lists what failed at its end. What a test printed stands below its verdict, and only with --output-on-failure. */
function ofCtest(lines: readonly string[]): FailedTest[] {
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

/** Where build tools say before their farewell what failed: Maven, Gradle. */
const summaries: readonly { readonly head: RegExp; readonly end: RegExp }[] = [
  {
    head: /^\[ERROR\] (?:Failures|Errors|COMPILATION ERROR ?): *$/,
    end: /^\[(?:INFO|ERROR)\] *$|^\[INFO\] \d/,
  },
  // Surefire 2
  { head: /^Results :$/, end: /^Tests run: / },
  { head: /^\S.* > .* FAILED$/, end: /^\s*$/ },
];
/** What Maven puts before a line, and its rulers. */
const level = /^\[(?:ERROR|INFO)\] +(?:-+$)?|^(?:Failed tests|Tests in error):/;

function ofBuildTool(
  lines: readonly string[],
  isTrace: (line: string) => boolean,
): readonly string[] | undefined {
  for (const { head, end } of summaries) {
    const start = lines.findLastIndex((line) => head.test(line)) + 1;
    if (start === 0) continue;
    const listed = until(lines.slice(start), (line) => end.test(line)).filter((line) => !isTrace(line));
    const text = listed.map((line) => line.replace(level, "").trim()).filter(Boolean);
    // What fails before each test fails for all of them.
    if (text.length > 0) return [...new Set(text)];
  }
  return undefined;
}
