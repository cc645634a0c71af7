import { z } from "zod";
import { clusterFileSchema, matrixFileSchema } from "./file-schema";
import { enumValuesOf } from "./one-meaning";

/**
 * Editors accept an enum value in any letter case only if the enum has at most this many values. Larger enums, such as
 * the list of versions, are case-sensitive.
 */
const MAX_ENUM_VALUES = 10;

/**
 * Returns the JSON Schema of a Cluster or Matrix file, for editors. It covers keys, types and enums. Rules that depend
 * on versions, counts or other keys are only checked by `mesos-matrix check`.
 */
export function fileJsonSchema(kind: "cluster" | "matrix"): object {
  const schema = kind === "cluster" ? clusterFileSchema : matrixFileSchema;
  const json = z.toJSONSchema(schema, {
    io: "input",
    reused: "ref",
    override: ({ zodSchema, jsonSchema }) => allowOtherSpellings(zodSchema, jsonSchema),
  });
  return { title: `mesos-matrix ${kind} file`, ...json };
}

/**
 * Widens a JSON Schema so that editors accept any value that the config loader can convert, such as `"3"` for an
 * integer.
 */
function allowOtherSpellings(schema: z.core.$ZodType, json: Record<string, unknown>): void {
  if (json.type === "integer") Object.assign(json, { type: ["integer", "string"], pattern: "^\\d+$" });
  if (json.type === "boolean") {
    Object.assign(json, {
      type: ["boolean", "string"],
      pattern: anyCase(["true", "false", "yes", "no", "on", "off"]),
    });
  }
  if (!(schema instanceof z.ZodString)) return;
  const words = enumValuesOf(schema);
  if (words.length > 0 && words.length <= MAX_ENUM_VALUES) {
    delete json.enum;
    delete json.const;
    // Put the enum before the pattern, so that editors offer its values as completions.
    json.anyOf = [{ enum: words }, { pattern: anyCase(words) }];
  }
  const takes = (...texts: string[]): boolean => texts.some((text) => schema.safeParse(text).success);
  const others = [...(takes("1", "3.8", "1234567") ? ["number"] : []), ...(takes("true") ? ["boolean"] : [])];
  if (json.type === "string" && others.length > 0) json.type = ["string", ...others];
}

/** Builds a case-insensitive pattern by hand, because JSON Schema patterns have no `i` flag. */
function anyCase(words: readonly string[]): string {
  return `^(?:${words.join("|").replace(/[a-z]/gi, (letter) => `[${letter.toUpperCase()}${letter.toLowerCase()}]`)})$`;
}
