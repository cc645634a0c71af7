// Lets a schema say which of its strings may contain a secret, and finds those strings in a value.
import { z } from "zod";

/**
 * - `quote`: text of the test, Mesos or a container.
 * - `sentence`: our own words, which may have quotations in them.
 * - `case name`: the name of a test case, or of its class, suite or file.
 * - `verbatim`: an id, a setting or a fixed word, which programs compare and which must therefore stay as it is.
 */
export type TextKind = "quote" | "sentence" | "case name" | "verbatim";

/** The published JSON Schema has the kind too, in the one keyword that every validator ignores. */
const stringOf = (kind: TextKind): z.ZodString => z.string().meta({ $comment: kind });

export const quote = stringOf("quote");
export const sentence = stringOf("sentence");
export const caseName = stringOf("case name");
export const verbatim = stringOf("verbatim");

type Change = (text: string, kind: Exclude<TextKind, "verbatim">) => string;

/** Returns a copy of a value in which the free text and the names of test cases have passed through a function. */
export function mapTexts<T>(schema: z.core.$ZodType, value: T, change: Change): T {
  if (value === undefined || value === null) return value;
  if (schema instanceof z.ZodOptional || schema instanceof z.ZodNullable)
    return mapTexts(schema.unwrap(), value, change);
  if (schema instanceof z.ZodArray)
    return (value as unknown[]).map((item) => mapTexts(schema.element, item, change)) as T;
  if (schema instanceof z.ZodObject) {
    const shape: Partial<z.core.$ZodShape> = schema.shape;
    const fields = Object.entries(value as object).map(([key, inner]: [string, unknown]) => {
      const field = shape[key];
      return [key, field === undefined ? inner : mapTexts(field, inner, change)];
    });
    return Object.fromEntries(fields) as T;
  }
  const kind = z.globalRegistry.get(schema)?.$comment;
  return kind === "quote" || kind === "sentence" || kind === "case name"
    ? (change(value as string, kind) as T)
    : value;
}
