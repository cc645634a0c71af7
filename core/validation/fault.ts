import { printable } from "../base/text";
import { valueAt } from "../base/json";

/** The location of a value, as a list of keys and indexes that starts at the document's (or view's) root. */
export type Path = readonly (string | number)[];

/**
 * The kinds of problems. `syntax` is text that is not YAML, and `compose` a file that Compose refuses. `incompatible` breaks a
 * compatibility rule, and `invalid` any other rule.
 */
export type ProblemKind =
  | "unknown-key"
  | "unknown-value"
  | "missing"
  | "wrong-type"
  | "invalid"
  | "incompatible"
  | "syntax"
  | "compose";

/** A rule violation and its remedy. */
export interface Finding {
  /** `invalid` if left out. */
  readonly kind?: ProblemKind;
  readonly expected?: string;
  readonly example?: string;
  readonly message: string;
  readonly remedy: string;
}

/** A validation error and its remedy, together with its location in the document. */
export interface Fault extends Finding {
  readonly path: Path;
  /** Whether the error is in the YAML key or in its value. */
  readonly at: "key" | "value";
  /** The id of the compatibility rule that was broken, if any. */
  readonly rule?: string;
  /** For a misplaced key, the document paths where it may belong. A value that is missing there is the same mistake. */
  readonly belongsAt?: readonly Path[];
}

/** Validates one value. Returns undefined if it is valid. */
export type Rule<T> = (value: T) => Finding | undefined;

/** Formats a path as `agents[0].env.PATH`. Ambiguous keys are quoted: `cluster["a b"]`. */
export function formatPath(path: Path): string {
  return path.reduce<string>((text, part) => {
    if (typeof part === "number") return `${text}[${part}]`;
    if (!/^[\w:*-]+$/.test(part)) return `${text}[${printable(JSON.stringify(part.slice(0, 60)))}]`;
    return text === "" ? part : `${text}.${part}`;
  }, "");
}

const LONGEST = 60;

/**
 * Formats a user's value for a message: truncated, on one line, and quoted if it is a string. For a list or mapping,
 * only the type is shown.
 */
export function show(value: unknown): string {
  if (typeof value === "string") {
    const short = value.length > LONGEST ? `${value.slice(0, LONGEST)}...` : value;
    return printable(JSON.stringify(short));
  }
  if (value === null || value === undefined) return "nothing";
  if (Array.isArray(value)) return "a list";
  if (typeof value === "object") return "a mapping";
  return typeof value === "number" || typeof value === "boolean" ? String(value) : typeof value;
}

/** A part of a parsed YAML document. It holds plain values, and can map each one back to its place in the document. */
export interface View {
  readonly value: unknown;
  /** Converts a path relative to `value` into a document path. */
  toDocument(path: Path): Path;
  /** Returns a scalar as the user typed it (`1.10`, not 1.1). The path is relative to `value`. */
  textAt(path: Path): string | undefined;
}

/**
 * Returns a view of the part of a document at the path `prefix`. If `value` is given, it replaces that part's content.
 */
export function viewAt(view: View, prefix: Path, value: unknown = valueAt(view.value, prefix)): View {
  return {
    value,
    toDocument: (path) => view.toDocument([...prefix, ...path]),
    textAt: (path) => view.textAt([...prefix, ...path]),
  };
}

/** Drops the errors about values that are missing only because their key is in the wrong place. */
export function withoutConsequences(faults: readonly Fault[], document: unknown): Fault[] {
  const explained = new Set(
    faults
      .flatMap(({ belongsAt = [] }) => belongsAt)
      .flatMap((path) => path.map((_, i) => formatPath(path.slice(0, i + 1)))),
  );
  return faults.filter(
    ({ path }) => !explained.has(formatPath(path)) || (valueAt(document, path) ?? null) !== null,
  );
}

/** Whether `path` equals `prefix` or is nested under it. */
export function startsWith(path: Path, prefix: Path): boolean {
  return prefix.length <= path.length && prefix.every((part, i) => part === path[i]);
}
