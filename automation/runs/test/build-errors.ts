import { fatalException } from "../../../core/observation/stack-traces";

type Lines = readonly string[];

/** Parsers for the error sections of compilers and build tools. The more specific ones come first. */
const parsers: readonly ((lines: Lines) => Lines)[] = [
  parseJvmCompiler,
  parseGoBuild,
  parseGradle,
  parseMaven,
  parseSbt,
  parseNpm,
];

/** Returns a build tool's own account of why it failed, or undefined if no tool is recognised. */
export function buildError(lines: Lines): Lines | undefined {
  return parsers.map((parse) => parse(lines)).find((found) => found.length > 0);
}

/** Returns the lines before the first one that matches `isEnd`, or all lines if none matches. */
export function until(lines: Lines, isEnd: (line: string) => boolean): Lines {
  const end = lines.findIndex(isEnd);
  return end < 0 ? lines : lines.slice(0, end);
}

/** Parses javac and kotlinc errors. Gradle may print each of them twice. */
function parseJvmCompiler(lines: Lines): Lines {
  const errors = lines.filter((line) => /^\s*\S.*\.java:\d+: error: |^e: \S.*\.kts?:/.test(line));
  return [...new Set(errors.map((line) => line.trim().replace(/^(?:e: )?.*?([^/]+\.(?:java|kts?):)/, "$1")))];
}

function parseGoBuild(lines: Lines): Lines {
  if (!lines.some((line) => /^FAIL\s.* \[(?:build|setup) failed\]$/.test(line))) return [];
  return lines.filter((line) => /^(?:vet: )?\S+\.go:\d+:\d+: /.test(line));
}

/** Parses Gradle's "What went wrong" sections, each of which is a chain of ever more specific messages. */
function parseGradle(lines: Lines): Lines {
  const failures = lines.flatMap((head, i) => {
    if (head !== "* What went wrong:") return [];
    const section = until(lines.slice(i + 1), (line) => /^\* \w.*:$|^BUILD FAILED/.test(line));
    const [first = "", ...rest] = section.filter((line) => line.trim() !== "");
    const causes = rest.flatMap((line) => /^ *> (.*)/.exec(line)?.[1] ?? []);
    const chain = [first, ...causes].map((text) => text.replace(/\.$/, "")).join(": ");
    return [causes.length > 0 ? [chain] : [first, ...rest]];
  });
  const messages = failures.flat();
  if (!messages.some((line) => line.includes("finished with non-zero exit value"))) return messages;
  // Gradle knows only the exit code of a program that it started. The program's own output comes earlier.
  return [...(fatalException(until(lines, (line) => line.startsWith("FAILURE: "))) ?? []), ...messages];
}

/** Parses the error that follows Maven's BUILD FAILURE. With `--quiet`, Maven prints only the error. */
function parseMaven(lines: Lines): Lines {
  const banner = lines.lastIndexOf("[INFO] BUILD FAILURE");
  const start = lines.findIndex((line, i) =>
    banner < 0
      ? /^\[ERROR\] (?:Failed to execute goal|The build could not read) /.test(line)
      : i > banner && line.startsWith("[ERROR] "),
  );
  if (start < 0) return [];
  const advice = /^\[ERROR\] +(?:-> \[Help|To see the full stack|Please refer to|See \S+ for the individual)/;
  return until(lines.slice(start), (line) => advice.test(line) || !line.startsWith("[ERROR]"))
    .map((line) =>
      line.replace(/^\[ERROR\](?: Failed to execute goal .*?on project \S+:)?| -> \[Help \d+\]$/g, "").trim(),
    )
    .filter((line) => line !== "");
}

/** Parses sbt's errors. It ends with a line for each task that failed, such as `(Compile / run) ...`. */
function parseSbt(lines: Lines): Lines {
  if (!lines.some((line) => /^\[info\] welcome to sbt|^\[error\] (?:Total|elapsed) time: /.test(line)))
    return [];
  const errors = lines.flatMap(
    (line) => /^\[error\] (?!Total time|elapsed time)(.*\w.*)/.exec(line)?.[1] ?? [],
  );
  const compiler = errors.flatMap((line, i) => {
    const scala2 = /([^/]+\.(?:scala|java|sbt):\d+:(?:\d+:)? .*)/.exec(line)?.[1];
    // Scala 3 prints the location in a banner, and the message below a source excerpt.
    const scala3 = /^-- .*Error: (?:.*\/)?([^/]+:\d+:\d+)/.exec(line)?.[1];
    const message = (): string =>
      errors
        .slice(i + 1)
        .map((text) => /^ +\| *([^ ^].*)/.exec(text)?.[1])
        .find(Boolean) ?? "";
    return scala3 === undefined ? (scala2 ?? []) : `${scala3}: ${message()}`;
  });
  if (errors.some((line) => line.endsWith(") Compilation failed")) && compiler.length > 0) return compiler;
  const tasks = errors.flatMap((line) => /^\([^()]+\) (.*)/.exec(line)?.[1] ?? []);
  // These messages say only that something failed, which the lines before them describe.
  const telling = tasks.filter((line) => !/TestsFailedException|[Nn]onzero exit code/.test(line));
  if (telling.length > 0) return telling;
  return (
    fatalException(errors) ?? errors.filter((line) => !/^\s+at |^Failed: Total |^stack trace is /.test(line))
  );
}

/** Parses an error of npm itself. A script that failed has printed its own reason. */
function parseNpm(lines: Lines): Lines {
  const errors = lines.flatMap((line) => /^npm (?:error|ERR!) ?(.*)/.exec(line)?.[1] ?? []);
  if (!errors.some((line) => /^code E(?!LIFECYCLE)|^Missing script/.test(line))) return [];
  const start = errors.findIndex((line) => /\w/.test(line) && !/^(?:code|syscall|path|errno) /.test(line));
  const message = until(
    errors.slice(Math.max(0, start)),
    (line) => !line.includes(" ") || line.startsWith("A complete log"),
  );
  return message.map((line, i) => (i === 0 ? `npm error ${line}` : line));
}
