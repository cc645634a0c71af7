import { advise } from "../base/advice";
import { printable, withRemedy } from "../base/text";
import type { Fault, Finding, ProblemKind } from "./fault";

/**
 * A position in a user's file. Line and column are 1-based, or both 0 for a problem with the whole file
 * (missing, too big, not text).
 */
export interface Place {
  readonly file: string;
  readonly line: number;
  readonly column: number;
}

/** One problem in the user's config. All strings except `place.file` are safe to print on a terminal. */
export interface Problem {
  /** The problem's location. For settings from a program, `file` names the function or resource, and `line` is 0. */
  readonly place: Place;
  /** The key path: `cluster.agents[0].count`, `mesos-matrix:cluster.masters` or "". */
  readonly path: string;
  /** The kind of mistake. Compare this, because a message may be reworded. */
  readonly kind: ProblemKind;
  /** A description of a valid key or value, such as `a whole number`. Only some problems have it. */
  readonly expected?: string;
  /** A valid value, written so that YAML and JavaScript both read it. Only some problems have it. */
  readonly example?: string;
  /** A user-facing description of the invalid value and the rule that it breaks. */
  readonly message: string;
  /** What to write instead. */
  readonly cure: string;
  /** The id of the compatibility rule that was broken, if any. */
  readonly rule?: string;
}

/** An error that lists all the problems in a config file, in the order in which they appear. */
export class ConfigError extends Error {
  override readonly name = "ConfigError";
  constructor(
    readonly problems: readonly Problem[],
    options?: ErrorOptions,
  ) {
    super(problems.map(formatProblem).join("\n"), options);
    Object.defineProperties(this, {
      // Node prints the fields of an uncaught error, which would repeat the message. It does not call a getter.
      problems: {
        get: () => problems,
        set: (other: readonly Problem[]) => {
          problems = other;
        },
      },
      // Pulumi's SDK prints an error with this field without its stack trace.
      __pulumiRunError: { value: true },
    });
  }
}

/** Gives a finding its position and key path. */
export function problemAt(place: Place, path: string, finding: Finding & Pick<Fault, "rule">): Problem {
  const { kind = "invalid", expected, example, message, remedy, rule } = finding;
  return {
    place,
    path,
    kind,
    ...(expected !== undefined && { expected }),
    ...(example !== undefined && { example }),
    message,
    cure: remedy,
    ...(rule !== undefined && { rule }),
  };
}

/** Builds a problem that has no line. @param source a file, a function's name or "command line" */
export function problemIn(source: string, path: string, message: string, remedy: string): Problem {
  return problemAt({ file: source, line: 0, column: 0 }, path, { message, remedy });
}

/** Builds the error for a file or folder that cannot be used at all. */
export function fileError(
  file: string,
  message: string,
  remedy: string,
  options?: ErrorOptions,
): ConfigError {
  return new ConfigError([problemIn(file, "", message, remedy)], options);
}

export const commandLine: Place = { file: "command line", line: 0, column: 0 };

/** Builds the error for an invalid command-line argument or API option. */
export function optionError(path: string, message: string, remedy: string): ConfigError {
  return new ConfigError([problemAt(commandLine, path, { message, remedy })]);
}

/**
 * Formats a problem as `file:line:column: path: message`, with the remedy on the next line. A problem with the whole
 * file is formatted as `file: message`.
 */
export function formatProblem(problem: Problem): string {
  const { place } = problem;
  const position = place.line === 0 ? "" : `:${place.line}:${place.column}`;
  return `${printable(place.file)}${position}: ${problemText(problem)}`;
}

/** Formats a problem's key path, message and remedy, without the file name and position. */
export function problemText({ path, message, cure, rule }: Problem): string {
  const hints = rule === undefined ? [] : [explainHint(rule)];
  return withRemedy(path === "" ? message : `${path}: ${message}`, cure, ...hints);
}

/** Returns the hint that tells the user where to read more about a rule. */
export function explainHint(rule: string): string {
  return `details: ${advise("explain", rule)}`;
}

/** Returns what `read` returns, or the ConfigError that it throws. */
export function orProblems<T>(read: () => T): T | ConfigError {
  try {
    return read();
  } catch (error) {
    if (error instanceof ConfigError) return error;
    throw error;
  }
}
