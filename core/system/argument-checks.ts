// Checks the arguments of a script, which no compiler may have seen.
import { parseDuration } from "../validation/duration";
import { formatPath, type Path, show } from "../validation/fault";
import { ConfigError, type Problem, problemIn, problemAt } from "../validation/problem";
import { oneOf } from "../base/text";
import { isMapping } from "../base/json";
import { type Mistake, render } from "../validation/mistake";

/** What an argument or option must be. */
export interface ArgumentKind {
  /** Completes the sentence "... must be". */
  readonly wanted: string;
  readonly accepts: (value: unknown) => boolean;
  /** The kinds of an object's keys, all of which are optional. */
  readonly keys?: Readonly<Record<string, ArgumentKind>>;
}

export const text: ArgumentKind = {
  wanted: "a string that is not empty",
  accepts: (value) => typeof value === "string" && value !== "",
};
export const flag: ArgumentKind = { wanted: "true or false", accepts: (value) => typeof value === "boolean" };
export const callback: ArgumentKind = {
  wanted: "a function",
  accepts: (value) => typeof value === "function",
};
export const wholeNumber: ArgumentKind = {
  wanted: "a whole number from 0",
  accepts: (value) => isWhole(value, 0),
};
export const seconds: ArgumentKind = {
  wanted: 'a number of seconds, or a time such as "5m"',
  accepts: (value) =>
    typeof value === "string" ? parseDuration(value) !== undefined : typeof value === "number" && value >= 0,
};
export const abortSignal: ArgumentKind = {
  wanted: "an AbortSignal",
  accepts: (value) => isMapping(value) && "aborted" in value,
};

/** Converts a value that `seconds` has accepted. */
export function inSeconds(time: number | string | undefined): number | undefined {
  return typeof time === "string" ? parseDuration(time) : time;
}

export function choice(values: readonly string[]): ArgumentKind {
  return { wanted: oneOf(values.map(show)), accepts: (value) => values.some((one) => one === value) };
}

export function listOf(item: ArgumentKind): ArgumentKind {
  return {
    wanted: `an array, in which each item is ${item.wanted}`,
    accepts: (value) => Array.isArray(value) && value.every(item.accepts),
  };
}

/** The type parameter makes the compiler ask for the kind of each new option. */
export function objectOf<Options>(keys: Readonly<Record<keyof Options, ArgumentKind>>): ArgumentKind {
  return { wanted: "an object", accepts: isMapping, keys };
}

export function isWhole(value: unknown, least: number): value is number {
  return typeof value === "number" && Math.floor(value) === value && value >= least;
}

/**
 * Checks the argument `name` of the function `call`.
 * @throws ConfigError with every problem
 */
export function checkArgument(call: string, name: string, value: unknown, kind: ArgumentKind): void {
  const problem = (path: Path, mistake: Mistake): Problem =>
    problemAt({ file: call, line: 0, column: 0 }, formatPath(path), render(mistake));
  const check = (path: Path, given: unknown, { wanted, accepts, keys }: ArgumentKind): Problem[] => {
    const label = String(path.at(-1));
    if (!accepts(given))
      return [
        problem(path, {
          kind: given === undefined ? "missing" : "wrong-type",
          label,
          given,
          expected: wanted,
        }),
      ];
    if (keys === undefined) return [];
    return Object.entries(given as object).flatMap(([key, inner]) => {
      if (inner === undefined || inner === null) return [];
      const own = Object.hasOwn(keys, key) ? keys[key] : undefined;
      if (own !== undefined) return check([...path, key], inner, own);
      const known = Object.keys(keys);
      const places = known
        .filter((one) => Object.hasOwn(keys[one]?.keys ?? {}, key))
        .map((one) => `in ${one}`);
      return problem([...path, key], {
        kind: "unknown-key",
        given: key,
        expected: "an option",
        known,
        places,
      });
    });
  };
  const problems = check([name], value, kind);
  if (problems.length > 0) throw new ConfigError(problems);
}

/**
 * Refuses the values that converting settings to JSON would drop, change or fail on.
 * @throws ConfigError
 */
export function requirePlain(
  call: string,
  value: unknown,
  path: Path = [],
  parents: readonly unknown[] = [],
): void {
  if (value === null || ["undefined", "string", "boolean"].includes(typeof value) || Number.isFinite(value))
    return;
  const isCircular = parents.includes(value);
  if (isCircular || !(Array.isArray(value) || classOf(value) === "Object")) {
    const message = isCircular ? "this object contains itself" : `${described(value)} was given`;
    const remedy = "pass only strings, numbers, booleans, arrays and plain objects";
    throw new ConfigError([argumentProblem(call, path, message, remedy)]);
  }
  for (const [key, inner] of Array.isArray(value) ? value.entries() : Object.entries(value as object))
    requirePlain(call, inner, [...path, key], [...parents, value]);
}

/**
 * Parses text that we generated from an object. The user never sees that text, so its problems get no line numbers.
 */
export function withoutLines<T>(file: string, parse: () => T): T {
  try {
    return parse();
  } catch (error) {
    if (!(error instanceof ConfigError)) throw error;
    const place = { file, line: 0, column: 0 };
    throw new ConfigError(error.problems.map((one) => (one.place.file === file ? { ...one, place } : one)));
  }
}

/** Makes a missing `await` an error. A script would otherwise read these keys as undefined, and might exit with 0. */
export function mustAwait<T>(
  call: string,
  promise: Promise<T>,
  keys: readonly (keyof T & string)[],
): Promise<T> {
  for (const key of keys)
    void Object.defineProperty(promise, key, {
      get: () => {
        throw new ConfigError([
          argumentProblem(call, [key], "this was read from a promise", `write await ${call}(...)`),
        ]);
      },
    });
  return promise;
}

export function argumentProblem(call: string, path: Path, message: string, remedy: string): Problem {
  return problemIn(call, formatPath(path), message, remedy);
}

/** Never prints an object's contents, which may be secret. */
function described(value: unknown): string {
  if (typeof value === "string") return show(value);
  if (value === undefined || value === null || typeof value === "number" || typeof value === "boolean")
    return String(value);
  if (Array.isArray(value) && value.every((item) => typeof item === "string"))
    return `[${value.map(show).join(", ")}]`;
  return `a value of type ${classOf(value)}`;
}

/** Unlike `instanceof`, this also works for the objects of a test runner's sandbox. */
function classOf(value: unknown): string {
  return Object.prototype.toString.call(value).slice("[object ".length, -1);
}
