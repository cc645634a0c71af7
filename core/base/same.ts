import { isDeepStrictEqual } from "node:util";

/** Deep equality for plain values, ignoring key order and properties that are undefined. */
export function same(one: unknown, other: unknown): boolean {
  // Most values that are compared are equal, and normalising costs several times as much as comparing.
  return isDeepStrictEqual(one, other) || isDeepStrictEqual(normalized(one), normalized(other));
}

/** Converts a value to JSON and back, as happens when Pulumi stores it in the state. */
function normalized(value: unknown): unknown {
  return value === undefined ? undefined : JSON.parse(JSON.stringify(value));
}
