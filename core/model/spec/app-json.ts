import type { JsonObject, JsonValue } from "./spec";
import { isMapping } from "../../base/json";

export function isList(value: JsonValue | undefined): value is readonly JsonValue[] {
  return Array.isArray(value);
}

/** Returns the objects in a list, or an empty list if the value is not a list. */
export function objects(value: JsonValue | undefined): JsonObject[] {
  return isList(value) ? value.filter((item) => isMapping(item)) : [];
}
