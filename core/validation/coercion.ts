import { z } from "zod";
import { mesosDnsKeyType } from "../mesos/services/mesos-dns";
import type { Path, View } from "./fault";
import { valueAt } from "../base/json";
import { asBoolean, asNumber, mapScalars, type Scalar } from "./scalars";
import { alternativesOf, isExtension, schemasAt, withoutUnknownKeys } from "./schema-walk";

/**
 * Coerces values that have the wrong type or letter case but are unambiguous: `count: "3"`, `rack: 1`, `kind: matrix`.
 * All other values are left unchanged, so that schema errors quote what the user actually wrote. Keys that begin with
 * `x-` are dropped, because they only hold anchors, as in Compose.
 */
export function withCoercedValues<V extends View>(view: V, schema: z.ZodType): V {
  const value = mapScalars(withoutUnknownKeys(view.value, schema, isExtension), (scalar, path) => {
    if (path.at(-3) === "mesosDns" && path.at(-2) === "config") return dnsValue(scalar, path, view);
    const wanted = schemasAt(schema, path).flatMap(alternativesOf);
    if (typeof scalar === "string") return fromText(scalar, wanted);
    // Convert a number to a string only if the result matches what the user wrote. `1.10` and `010`
    // would change, so they are ambiguous.
    const text = String(scalar);
    const isText = !accepts(wanted, scalar) && view.textAt(path) === text && accepts(wanted, text);
    return isText ? text : scalar;
  });
  return { ...view, value };
}

/** Returns a field's allowed values, if it is an enum. */
export function enumValuesOf(schema: z.ZodType): string[] {
  const { enum: words, const: word } = schema.meta() ?? {};
  return [words, word].flat().filter((one) => typeof one === "string");
}

function fromText(text: string, wanted: readonly z.ZodType[]): Scalar {
  if (wanted.some((one) => one instanceof z.ZodString)) {
    return wanted.flatMap(enumValuesOf).find((word) => word.toLowerCase() === text.toLowerCase()) ?? text;
  }
  if (wanted.some((one) => one instanceof z.ZodNumber)) return asNumber(text);
  return wanted.some((one) => one instanceof z.ZodBoolean) ? asBoolean(text) : text;
}

function accepts(wanted: readonly z.ZodType[], value: Scalar): boolean {
  return wanted.some((one) => one.safeParse(value).success);
}

/**
 * Coerces a value under `mesosDns.config`. The types of these keys depend on the Mesos-DNS release, so the schema does
 * not know them.
 */
function dnsValue(scalar: Scalar, path: Path, view: View): Scalar {
  const version = valueAt(view.value, [...path.slice(0, -2), "version"]);
  const type =
    typeof version === "string"
      ? mesosDnsKeyType(version.replace(/^v/i, ""), String(path.at(-1)))
      : undefined;
  return type === "number" ? asNumber(scalar) : type === "flag" ? asBoolean(scalar) : scalar;
}
