// Checks the arguments of a script, which no compiler may have seen.
import { parseDuration } from "../validation/duration";
import { formatPath, type Path, show } from "../validation/fault";
import { meantBy, sharingWords } from "../validation/other-words";
import { asBoolean, asNumber } from "../validation/scalars";
import { ConfigError, type Problem, problemIn } from "../validation/problem";
import { oneOf } from "../base/text";
import { inJavaScript, literal } from "../validation/script-hints";
import { isMapping } from "../base/json";

/** What an argument or option must be. */
export interface ArgumentKind {
  /** Completes the sentence "pass ...". */
  readonly wanted: string;
  readonly accepts: (value: unknown) => boolean;
  /** The only values that are accepted. */
  readonly values?: readonly string[];
  /** The kinds of an object's keys, all of which are optional. */
  readonly keys?: Readonly<Record<string, ArgumentKind>>;
  /** Returns the remedy for a key that users expect, but that does not exist. */
  readonly instead?: (key: string, value: unknown) => string | undefined;
  /** Keeps the option out of suggestions. */
  readonly isHidden?: true;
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
export const internal: ArgumentKind = { wanted: "anything", accepts: () => true, isHidden: true };
export const abortSignal: ArgumentKind = {
  wanted: "an AbortSignal",
  accepts: (value) => isMapping(value) && "aborted" in value,
};

/** Converts a value that `seconds` has accepted. */
export function inSeconds(time: number | string | undefined): number | undefined {
  return typeof time === "string" ? parseDuration(time) : time;
}

export function choice(values: readonly string[]): ArgumentKind {
  return { wanted: oneOf(values.map(show)), values, accepts: (value) => values.some((one) => one === value) };
}

export function listOf(item: ArgumentKind): ArgumentKind {
  return {
    wanted: `an array, in which each item is ${item.wanted}`,
    accepts: (value) => Array.isArray(value) && value.every(item.accepts),
  };
}

/** The type parameter makes the compiler ask for the kind of each new option. */
export function objectOf<Options>(
  keys: Readonly<Record<keyof Options, ArgumentKind>>,
  remedies: Readonly<Record<string, string>> = {},
  otherwise?: ArgumentKind["instead"],
): ArgumentKind {
  const instead: typeof otherwise = (key, value) =>
    Object.hasOwn(remedies, key) ? remedies[key] : otherwise?.(key, value);
  return { wanted: "an object", accepts: isMapping, keys, instead };
}

export function isWhole(value: unknown, least: number): value is number {
  return typeof value === "number" && Math.floor(value) === value && value >= least;
}

/**
 * Checks the argument `name` of the function `call`.
 * @param unknownKeys `warn` is for the calls that earlier releases accepted, which ignored such keys
 * @throws ConfigError with every problem
 */
export function checkArgument(
  call: string,
  name: string,
  value: unknown,
  kind: ArgumentKind,
  unknownKeys: "refuse" | "warn" = "refuse",
): void {
  const problems: Problem[] = [];
  const ignored = unknownKeys === "warn" ? [] : problems;
  const check = (path: Path, given: unknown, own: ArgumentKind): void => {
    const { wanted, accepts, keys, instead } = own;
    if (!accepts(given)) {
      const meant = fitting(given, own);
      const remedy = meant === undefined ? `pass ${wanted}` : `pass ${literal(meant)}; it must be ${wanted}`;
      problems.push(argumentProblem(call, path, `${described(given)} was given`, remedy));
    } else if (keys !== undefined) {
      for (const [key, inner] of Object.entries(given as object)) {
        const known = Object.hasOwn(keys, key) ? keys[key] : undefined;
        if (inner === undefined || inner === null) continue;
        if (known !== undefined) check([...path, key], inner, known);
        else
          ignored.push(
            argumentProblem(
              call,
              [...path, key],
              "there is no such option",
              suggestion(key, inner, keys, instead?.(key, inner)),
            ),
          );
      }
    }
  };
  check([name], value, kind);
  if (problems.length > 0) throw new ConfigError(problems);
  if (ignored.length > 0) process.emitWarning(new ConfigError(ignored).message, "ConfigWarning");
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
    const remedy =
      classOf(value) === "Promise"
        ? "await it first"
        : classOf(value) === "URL"
          ? "pass a string, such as fileURLToPath(url)"
          : typeof value === "function" && ["test", "test.command"].includes(formatPath(path))
            ? 'write test: { command: ["npm", "test"] }, or pass the function to withCluster'
            : "pass only strings, numbers, booleans, arrays and plain objects";
    throw new ConfigError([argumentProblem(call, path, message, remedy)]);
  }
  for (const [key, inner] of Array.isArray(value) ? value.entries() : Object.entries(value as object))
    requirePlain(call, inner, [...path, key], [...parents, value]);
}

/**
 * Parses text that we generated from an object. The user never sees that text, so its problems get no line numbers,
 * and remedies in JavaScript.
 */
export function withoutLines<T>(file: string, parse: () => T): T {
  try {
    return parse();
  } catch (error) {
    if (!(error instanceof ConfigError)) throw error;
    const place = { file, line: 0, column: 0 };
    throw new ConfigError(
      error.problems.map((one) => (one.place.file === file ? inJavaScript({ ...one, place }) : one)),
    );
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

function suggestion(
  key: string,
  value: unknown,
  keys: Readonly<Record<string, ArgumentKind>>,
  otherwise: string | undefined,
): string {
  const known = Object.entries(keys).filter(([, { isHidden }]) => isHidden !== true);
  const names = known.map(([name]) => name);
  const meant = [...meantBy(key, names), ...(otherwise === undefined ? sharingWords(key, names) : [])];
  const [near] = meant;
  if (near !== undefined && keys[near]?.accepts(value) === true) return `did you mean ${near}?`;
  const entries = [
    ...meant.map((name) => [name, keys[name] && fitting(value, keys[name])] as const),
    // The key may be that of an inner object, or a value, as in `verbose: true`.
    ...known.map(([name, kind]) => [name, kind.keys?.[key] && fitting({ [key]: value }, kind)] as const),
    ...known.map(
      ([name, { values }]) => [name, values?.find((one) => value === true && one === key)] as const,
    ),
  ];
  const [name, found] = entries.find(([, one]) => one !== undefined) ?? [];
  if (name !== undefined) return `write ${name}: ${literal(found)} instead`;
  if (otherwise !== undefined) return otherwise;
  return near === undefined
    ? `remove it; the options are ${names.join(", ")}`
    : `did you mean ${near}? It must be ${keys[near]?.wanted ?? ""}`;
}

/** Converts a simple value to one that `kind` accepts, if that keeps its meaning. */
function fitting(value: unknown, kind: ArgumentKind): unknown {
  const { accepts, keys = {}, values = [] } = kind;
  const below = (key: string, inner: unknown): unknown => {
    const own = Object.hasOwn(keys, key) ? keys[key] : undefined;
    const found = own && fitting(inner, own);
    return found === undefined ? undefined : { [key]: found };
  };
  if (isMapping(value)) {
    const [[key, inner] = [], ...others] = Object.entries(value);
    return key === undefined || others.length > 0 ? undefined : below(key, inner);
  }
  if (![value].flat().every((one) => ["string", "number", "boolean"].includes(typeof one))) return undefined;
  const written = String(value);
  const [, index, count] = /^(\d+)\/(\d+)$/.exec(written) ?? [];
  const exact = Object.keys(keys).filter((key) => key === "only" || keys[key]?.values?.includes(written));
  return [
    value,
    [value],
    ...(typeof value === "string" ? [asNumber(value), asBoolean(value)] : []),
    ...(value === true ? [accepts("auto") && accepts(1) ? "auto" : 1] : []),
    ...(value === false && accepts("auto") ? [1] : []),
    ...meantBy(written, values),
    ...(index === undefined ? [] : [{ index: Number(index), count: Number(count) }]),
    ...exact.map((key) => below(key, value)),
  ].find((one) => one !== undefined && accepts(one));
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
