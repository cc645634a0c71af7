import type { Path } from "./fault";
import { valueAt } from "../../base/json";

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

/** Whether `path` equals `prefix` or is nested under it. */
export function startsWith(path: Path, prefix: Path): boolean {
  return prefix.length <= path.length && prefix.every((part, i) => part === path[i]);
}
