/** Matches the first line of a JVM exception. A suppressed exception is indented, and so does not match. */
const throwable =
  /^(?:Caused by: |Exception in thread "[^"]*" )?(?:[\w$]+\.)+[\w$]*(?:Exception|Error|Throwable)(?::|$)/;
const frame = /^\s+at \S+\(.*\)|^\s+\.\.\. \d+ (?:more|common frames)/;
const maxLines = 20;

/**
 * Finds the exception that ended a JVM or Python program, even if the program printed more while it shut down.
 * For a chain of exceptions, returns the lines of the JVM's root cause or of Python's last one.
 */
export function fatalException(lines: readonly string[]): string[] | undefined {
  return jvmException(lines) ?? pythonException(lines);
}

function jvmException(lines: readonly string[]): string[] | undefined {
  const uncaught = lines.findLastIndex((line) => line.startsWith('Exception in thread "main" '));
  if (uncaught < 0) {
    // A logged exception may have been handled, so it counts only if nothing follows it.
    const endsInTrace = frame.test(lines.findLast((line) => /\w/.test(line)) ?? "");
    return endsInTrace
      ? messageAt(
          lines,
          lines.findLastIndex((line) => throwable.test(line)),
        )
      : undefined;
  }
  const next = lines.findIndex((line, i) => i > uncaught && throwable.test(line) && !isCause(line));
  const chain = lines.slice(uncaught, next < 0 ? undefined : next);
  return messageAt(chain, Math.max(0, chain.findLastIndex(isCause)));
}

function isCause(line: string): boolean {
  return line.startsWith("Caused by: ");
}

function pythonException(lines: readonly string[]): string[] | undefined {
  // The traceback of an uncaught exception starts at the top level of the program.
  const start = lines.findLastIndex(
    (line, i) =>
      line === "Traceback (most recent call last):" &&
      /, in (?:<module>|_run_module_as_main)$/.test(lines[i + 1] ?? ""),
  );
  return start < 0
    ? undefined
    : messageAt(
        lines,
        lines.findIndex((line, i) => i > start && /^\w/.test(line)),
      );
}

/** An exception's first line, and the rest of its message. */
function messageAt(lines: readonly string[], start: number): string[] | undefined {
  if (start < 0) return undefined;
  const message = lines.slice(start, start + maxLines);
  const end = message.findIndex((line) => frame.test(line) || !/\w/.test(line));
  return end < 0 ? message : message.slice(0, end);
}
