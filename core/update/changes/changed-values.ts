import { isMapping } from "../../base/json";
import type { SecretFilter } from "../../redaction/filter";
import { redactJson } from "../../redaction/in-json";
import { same } from "../../base/same";

/** A value on both sides of a change. Undefined stands for a value that is missing. */
type Sides = readonly [before: unknown, after: unknown];

export interface ChangedValue {
  readonly path: string;
  /** Both sides as they may be shown, or undefined if the change is in something hidden. */
  readonly shown: Sides | undefined;
  readonly how: "added" | "changed" | "removed";
}

/**
 * Lists the innermost values that differ between two documents, each with its path.
 * @param filter must already know the values that are hidden elsewhere in the preview
 * @param field the name of the field that holds the documents
 */
export function changedValues(sides: Sides, filter: SecretFilter, field = ""): ChangedValue[] {
  if (same(...sides)) return [];
  const hide = (): Sides => [redactJson(sides[0], filter, field), redactJson(sides[1], filter, field)];
  // The first pass learns the values, which may also be in an earlier field or on the other side.
  hide();
  return changes(sides, hide(), field).map((change) => ({ ...change, path: filter.text(change.path) }));
}

/** Says how a value changed, without saying to what. */
export function howChanged(before: unknown, after: unknown): ChangedValue["how"] {
  if (before === undefined) return "added";
  return after === undefined ? "removed" : "changed";
}

function changes(sides: Sides, hidden: Sides, path: string): ChangedValue[] {
  const [before, after] = sides;
  if (same(before, after)) return [];
  const inner = (key: string | number, innerPath: string): ChangedValue[] => {
    const at = (value: unknown): unknown =>
      typeof value === "object" && value !== null ? (value as Record<string, unknown>)[key] : undefined;
    return changes([at(before), at(after)], [at(hidden[0]), at(hidden[1])], innerPath);
  };
  // A mapping that is added or removed is shown as a whole, unless something in it is hidden.
  const opens = (value: unknown): boolean =>
    isMapping(value) || (value === undefined && !same(sides, hidden));
  if (opens(before) && opens(after))
    return Object.keys({ ...(before as object), ...(after as object) }).flatMap((key) =>
      inner(key, path === "" ? key : `${path}.${key}`),
    );
  if (Array.isArray(before) && Array.isArray(after) && before.length === after.length)
    return before.flatMap((_, i) => inner(i, `${path}[${i}]`));
  const isHidden = same(hidden[0], hidden[1]) || hidden.includes("[secret]");
  return [{ path, shown: isHidden ? undefined : hidden, how: howChanged(before, after) }];
}
