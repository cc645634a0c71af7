import { isDeepStrictEqual } from "node:util";

/** Deep equality for plain values, ignoring key order and properties that are undefined. */
export function same(one: unknown, other: unknown): boolean {
  return isDeepStrictEqual(normalized(one), normalized(other));
}

/** Converts a value to JSON and back, as happens when Pulumi stores it in the state. */
function normalized(value: unknown): unknown {
  return value === undefined ? undefined : JSON.parse(JSON.stringify(value));
}
