// The kinds of value that several keys of a container share.
import { z } from "zod";
import { processTextRule } from "../../validation/field-rules";
import { type Finding, type Rule, show } from "../../validation/fault";
import { field, recordWithKeyRule, withRule } from "../../validation/hints";
import { milliseconds } from "../../validation/duration";

export const anyText = "text, in quotes where YAML would read something else";

export const textField = (rule: Rule<string>, wanted: string, example: string): z.ZodString =>
  field(withRule(z.string(), rule), { wanted, example });

export const booleanField = (wanted: string): z.ZodBoolean => field(z.boolean(), { wanted, example: "true" });

export const durationField = field(withRule(z.string(), durationRule), {
  wanted: "a time with its unit, such as 500ms, 5s or 1m30s",
  example: "5s",
  type: "Duration",
});

/** A mapping, which may also be written as a list of `NAME=value`. */
export function namedTexts(
  nameRule: Rule<string>,
  what: string,
): z.ZodUnion<readonly [z.ZodRecord<z.ZodString, z.ZodString>, z.ZodArray<z.ZodString>]> {
  const line = textField(
    (one) => nameRule(one.split("=")[0] ?? "") ?? processTextRule(one),
    "NAME=value",
    "a=b",
  );
  return field(
    z.union([recordWithKeyRule(textField(processTextRule, anyText, '"b"'), nameRule), z.array(line)]),
    {
      wanted: `${what}, as a mapping or a list of NAME=value`,
      example: "{ a: b }",
    },
  );
}

export function wordRule(one: string): Finding | undefined {
  return one === ""
    ? { message: "the text is empty", remedy: "write a value, or remove it" }
    : processTextRule(one);
}

function durationRule(time: string): Finding | undefined {
  if (milliseconds(time) !== undefined) return undefined;
  return { message: `${show(time)} is not a time with its unit`, remedy: "write it like 500ms, 5s or 1m30s" };
}
