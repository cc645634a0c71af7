import type { Path } from "./fault";
import { isMapping } from "../base/json";

export type Scalar = string | number | boolean;

/** Copies a document, applying `change` to every string, number and boolean. */
export function mapScalars(
  value: unknown,
  change: (scalar: Scalar, path: Path) => unknown,
  path: Path = [],
): unknown {
  if (Array.isArray(value)) return value.map((item, i) => mapScalars(item, change, [...path, i]));
  if (isMapping(value)) {
    return Object.fromEntries(
      Object.entries(value).map(([key, item]) => [key, mapScalars(item, change, [...path, key])]),
    );
  }
  const isScalar = typeof value === "string" || typeof value === "number" || typeof value === "boolean";
  return isScalar ? change(value, path) : value;
}

/** Converts a string of plain digits to a number. Other values are unchanged. */
export function asNumber(value: Scalar): Scalar {
  return typeof value === "string" && /^ *-?\d{1,15}(?:\.\d{1,15})? *$/.test(value) ? Number(value) : value;
}

/** Converts true/false, yes/no or on/off (as in YAML 1.1) to a boolean. Other values are returned unchanged. */
export function asBoolean(value: Scalar): Scalar {
  if (typeof value !== "string") return value;
  if (/^(?:true|yes|on)$/i.test(value)) return true;
  return /^(?:false|no|off)$/i.test(value) ? false : value;
}
