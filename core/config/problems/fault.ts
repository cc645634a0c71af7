import { printable } from "../../base/text";

/** The location of a value, as a list of keys and indexes that starts at the document's (or view's) root. */
export type Path = readonly (string | number)[];

/** A rule violation and its remedy. */
export interface Finding {
  readonly message: string;
  readonly cure: string;
}

/** A validation error and its remedy, together with its location in the document. */
export interface Fault extends Finding {
  readonly path: Path;
  /** Whether the error is in the YAML key or in its value. */
  readonly at: "key" | "value";
  /** The id of the compatibility rule that was broken, if any. */
  readonly rule?: string;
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
