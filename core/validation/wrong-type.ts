import type { z } from "zod";
import { inlineYaml, reshaped } from "./reshape";
import { type Fault, type Finding, formatPath, type Path, show, type View } from "./fault";
import { hintOf } from "./hints";
import { schemasAt } from "./schema-walk";
import { valueAt } from "../base/json";
import { printable } from "../base/text";

/** Reports a value that is missing or has the wrong type. */
export function wrongType(path: Path, schema: z.ZodType, view: View): Fault {
  const value = valueAt(view.value, path);
  const schemas = schemasAt(schema, path);
  const hint = schemas.map(hintOf).find((found) => found !== undefined);
  const label = labelOf(path) || labelOf(view.toDocument(path)) || "the file";
  const wanted = `${label} must be ${hint?.wanted ?? "something else"}`;
  const key = view.toDocument(path).at(-1);
  const keyed = (text: string): string =>
    typeof key === "string" && key === path.at(-1) ? `${key}: ${text}` : text;
  const example = hint === undefined ? "remove it" : `write ${keyed(hint.example)}`;
  const at = "value";

  if (value === undefined) {
    const remedy = hint === undefined ? "add it" : `add ${keyed(hint.example)}`;
    return { path, at, message: `${label} is missing: it must be ${hint?.wanted ?? "given"}`, remedy };
  }
  if (value === null)
    return {
      path,
      at,
      message: `${label} is empty, but it must be ${hint?.wanted ?? "given"}`,
      remedy: example,
    };
  const special = hint?.remedyFor?.(value);
  const fitting = reshaped(value, schemas);
  const other = special ?? (fitting === undefined ? undefined : inlineYaml(fitting, path));
  const remedy = other === undefined ? undefined : `write ${keyed(other)}`;
  if (typeof value === "object")
    return { path, at, message: `${show(value)} was given, but ${wanted}`, remedy: remedy ?? example };
  const typed = view.textAt(path) ?? show(value);
  const message = `${describeValue(value, typed)}, but ${wanted}`;
  if (value === false && remedy === undefined)
    return { path, at, message, remedy: `remove it, or ${example}` };
  const quoted = special === undefined ? quotingRemedy(value, typed, schemas, keyed) : undefined;
  return { path, at, message, remedy: quoted ?? remedy ?? example };
}

/** Formats the last key of a path, with any indexes that follow it: `agents[1]`. */
function labelOf(path: Path): string {
  return formatPath(path.slice(path.findLastIndex((part) => typeof part === "string")));
}

function describeValue(value: unknown, typed: string): string {
  if (typeof value === "number") {
    const read = typed === String(value) ? "" : `, which YAML reads as ${value}`;
    return `${printable(typed.slice(0, 60))} is a number${read}`;
  }
  return typeof value === "boolean" ? `${value} is a boolean` : `${show(value)} is text`;
}

/** Suggests quoting a value, if it would have the right type as a string. */
function quotingRemedy(
  value: unknown,
  typed: string,
  schemas: readonly z.ZodType[],
  keyed: (text: string) => string,
): string | undefined {
  if (typeof value === "string") return undefined;
  for (const schema of schemas) {
    const result = schema.safeParse(typed);
    if (result.success) return `put it in quotes: ${keyed(printable(JSON.stringify(typed.slice(0, 60))))}`;
    const remedy = typeof value === "boolean" ? undefined : ruleRemedy(result.error);
    if (remedy !== undefined) return remedy;
  }
  return undefined;
}

function ruleRemedy(error: z.ZodError): string | undefined {
  const issue = error.issues.find(({ code }) => code === "custom");
  return issue?.code === "custom" ? (issue.params as Pick<Finding, "remedy">).remedy : undefined;
}
