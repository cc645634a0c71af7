import { withoutStackTraces } from "../../../core/observation/stack-traces";
import { fatalException } from "./exceptions";

/** The relevant part of a failing container's log. */
export interface CrashOutput {
  /** The last lines outside any stack trace. The error comes first if it is not one of them. */
  readonly lines: readonly string[];
  readonly error: string | undefined;
}

const quotedLines = 3;
/** How far from the end an error may be. A usage text or the messages of a shutdown often follow it. */
const searchedLines = 40;

/** The first line of an error, by the conventions of runtimes and of loggers. */
const errorLine =
  /^(?:panic: |fatal error: |Caused by: |F\d{4,8} \d)|^[\w.$]*(?:Error|Exception)(?: \[\w+\])?(?::|$)|\b(?:FATAL|CRITICAL|PANIC)\b|level"?[=:]"?(?:fatal|panic)/;

export function crashOutput(log: readonly string[]): CrashOutput {
  const told = withoutStackTraces(log);
  const recent = told.slice(-searchedLines);
  // After a restart, the log also has the exceptions from earlier runs.
  const uncaught = fatalException(log)?.[0]?.trimEnd();
  const error = recent.find((line) => line === uncaught) ?? recent.findLast((line) => errorLine.test(line));
  const last = told.slice(-quotedLines);
  const lines = error === undefined || last.includes(error) ? last : [error, "...", ...last];
  return { lines, error };
}
