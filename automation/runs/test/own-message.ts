import { readableLine } from "../../report/text";
import { clip } from "../../../core/base/text";
import { withoutJvmBoilerplate } from "../../../core/mesos/jvm-output";
import { buildError } from "./build-errors";
import { messageFromTestTool } from "./test-tools";
import { fatalException, withoutErrorFields } from "../../../core/observation/stack-traces";

/** How many lines at the end of a test's output are examined. */
export const linesForMessage = 300;
/** Limits on the length of a failure message, in lines and in characters, so that it stays readable in a table. */
const maxLines = 20;
const longest = 4000;

/** Stack trace lines of Node, Java, .NET, Python, Go, Ruby and Rust, and Jest's source excerpts. */
const trace =
  /^(?:\[ERROR\])?\s+at \S|^\s*\.\.\. \d+ (?:more|common frames)|^\s+File ".*", line \d+|^goroutine \d+ \[|^\s+\S+\.go:\d+ \+0x|^created by |^[\w./*()-]+\([^()]*\)$|^\s+from \S+:\d+:in |^\s*stack backtrace:$|^\s+\d+: (?:.*::|0x)|^\s*(?:> *)?\d* \| /;
/** Boilerplate that tools print after any failure. */
const failureBoilerplate =
  /^[^\p{L}\p{N}]*$|^Node\.js v\d|^npm (?:ERR!|error)|^make(?:\[\d+\])?: \*\*\* .*Error \d+|^exit status \d+$|^FAIL(?:\s|$)|^=+ .* =+$|^[-=]{20,}$|^Ran \d+ tests? in |^FAILED \([a-z ]+=\d+|^\s*note: run with `RUST_BACKTRACE|^\s*note: Some details are omitted|^\[ERROR\] *(?:$|To see the full|Re-run Maven|For more information|\[Help \d|Please refer|-> \[Help|After correcting|mvn )|^\[INFO\]|^error: test failed, to rerun pass |^error: \d+ targets? failed|^for a test that begins now: |^ +`-|^(?:Test Suites|Tests|Snapshots|Time): |^Ran all test suites|^rake aborted!$|^Command failed with status \(|^Tasks: TOP |^\(See full trace by running task/u;
/** libmesos logs its own shutdown after the test has said why it failed. */
const driverLog = /^I\d{4} [\d:.]+ +\d+ \w+\.[ch]pp:\d+\] /;
/** Matches the first line of a multi-line failure message. */
const heading =
  /^(?:● |panic: |(?:[\w.-]+: )?error: |thread '.*' .*panicked at |(?:[\w ]+ )?(?:"[^"]*" )?[\w.$]*(?:Error|Exception)(?: \[\w+\])?(?::|$))/;

/** Matches the line that Rust prints before a panic message. Older Rust releases print both on the same line. */
const panicked = /^thread '.*' (?:\(\d+\) )?panicked at \S+:$/;

/**
 * Extracts the failure message from a test's output. This is the test tool's summary, the build tool's error or
 * the exception that ended the test. Failing those, it is the last block of text that is neither a stack trace nor
 * the test tool's boilerplate.
 * @param named whether to include the names of the failed tests
 */
export function ownMessage(output: readonly string[], named = true): string {
  const readable = output.map((line) => readableLine(line, longest));
  const lines = withoutList(withoutErrorFields(withoutJvmBoilerplate(readable)));
  const summary = messageFromTestTool(lines, maxLines, (line) => trace.test(line), named);
  if (summary !== undefined) return clip(summary, longest);
  const error = buildError(lines) ?? fatalException(lines);
  if (error !== undefined) return clip(error.slice(0, maxLines).join("\n"), longest);
  const says = (line: string): boolean =>
    ![trace, failureBoilerplate, driverLog].some((one) => one.test(line));
  const last = lines.findLastIndex(says);
  // If a tool found no tests, its output is all boilerplate, so fall back to the first non-empty line.
  if (last < 0) return lines.find((line) => line.trim() !== "")?.trim() ?? "";
  const before = lines.slice(0, last + 1);
  const gap = before.findLastIndex((line) => trace.test(line));
  const start = before.findLastIndex((line) => heading.test(line.trim()));
  const whole = start > gap && last - start < maxLines ? before.slice(start) : before.slice(last);
  const text = whole.filter((line) => line.trim() !== "" && !panicked.test(line.trim())).join("\n");
  return clip(text.trim(), longest);
}

/** Removes the list of failed tests that cargo prints at the end. */
function withoutList(lines: readonly string[]): readonly string[] {
  const end = lines.findLastIndex((line) => line.startsWith("test result: FAILED"));
  const start = lines.lastIndexOf("failures:", end);
  return end < 0 || start < 0 ? lines : [...lines.slice(0, start), ...lines.slice(end + 1)];
}
