import { withoutJvmBoilerplate } from "./jvm-output";

/** The level, time, thread and source of a log line. From glog 0.5 on, as in Clusterd, the date includes the year. */
export const glogPrefix = /^[IWEF](?:\d{4}){1,2} \d\d:\d\d:\d\d(?:\.\d+ +\d+ [^\]]*\] )?/;

/**
 * These patterns match the first and last lines of the advice that an agent prints after "Failed to perform recovery".
 * The advice is the same whatever the cause. From Mesos 1.5 on, it suggests removing all of the host's containers and
 * images. Source: apache/mesos src/slave/slave.cpp.
 */
const adviceStart = /^(?:To remedy this do as follows:|If recovery failed due to a change in configuration)/;
const adviceEnd = /^(?:Step 2: Restart the (?:agent|slave)|Finally, restart the agent)\./;

/** A line of the stack trace that glog prints after a failed check or a signal. */
const stackFrame = /^\s+@\s+(?:0x[0-9a-f]+|\(nil\))\s|^\*\*\* Check failure stack trace: \*\*\*/;

/** glog's report of a signal. After a failed check, it only describes the abort, which is a SIGSEGV for PID 1. */
const signalReport = /^\*\*\* Aborted at |^PC: @|^\*\*\* SIG\w+ .* stack trace: /;

/** Matches a line of a Java stack trace, including the dependency injection chain that Guice appends. */
const javaFrame =
  /^\s+(?:at [\w$.<>/-]+\(|\.\.\. \d+ (?:more|common frames omitted)|while locating |for (?:the \w+ )?parameter )/;

/**
 * Strips the boilerplate that Mesos or a JVM prints after a fatal error. Otherwise a short excerpt from the end of the
 * log would not include the error itself.
 */
export function withoutLogNoise(lines: readonly string[]): string[] {
  // The excerpt may begin in the middle of the agent's recovery advice.
  const boundary = lines.find((line) => adviceStart.test(line) || adviceEnd.test(line));
  let inAdvice = boundary !== undefined && adviceEnd.test(boundary);
  let hasFailedCheck = false;
  return withoutJvmBoilerplate(lines).filter((line) => {
    if (hasFailedCheck && signalReport.test(line)) return false;
    hasFailedCheck = line.includes("] Check failed: ") || (hasFailedCheck && stackFrame.test(line));
    const isAdvice = inAdvice || adviceStart.test(line);
    inAdvice = isAdvice && !adviceEnd.test(line);
    return !isAdvice && !stackFrame.test(line) && !javaFrame.test(line);
  });
}

/** Matches the lines that an executor (from mesos-matrix or from Mesos) adds to a task's output. */
const executorLine =
  /^\[mesos-[\w-]+\] |^(?:Received|Starting|Registered|Subscribed|Forked|Executing|Marked) |^Command (?:exited|terminated) with /;

/** Whether a line of a sandbox's output came from the task itself rather than from its executor. */
export function isTaskLine(line: string): boolean {
  return !executorLine.test(line) && !glogPrefix.test(line);
}
