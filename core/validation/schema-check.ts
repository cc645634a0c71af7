import type { z } from "zod";
import { enumValuesOf } from "./coercion";
import { hintOf } from "./hints";
import type { Fault, Path, View } from "./fault";
import { nearest } from "../base/nearest";
import { alternativesOf, keysOf, schemasAt } from "./schema-walk";
import { isMapping, valueAt } from "../base/json";
import { unknownKey } from "./unknown-key";
import { wrongType } from "./wrong-type";

type Issue = z.core.$ZodIssue;

/**
 * The result of validating part of a document. `output` is set only if there are no errors. Error paths are relative to
 * the whole document.
 */
export interface SchemaCheck<T> {
  readonly output: T | undefined;
  readonly faults: readonly Fault[];
}

/**
 * Validates part of a document, and translates Zod's issues into user-facing errors. `home` is the schema of the whole
 * document, which is used to suggest where a misplaced key belongs.
 */
export function checkSchema<S extends z.ZodType>(
  schema: S,
  view: View,
  home: z.ZodType,
): SchemaCheck<z.output<S>> {
  const result = schema.safeParse(view.value);
  if (result.success) return { output: result.data, faults: [] };
  const faults = result.error.issues.flatMap((issue) => translated(issue, schema, view, home));
  return {
    output: undefined,
    faults: faults.map((fault) => ({ ...fault, path: view.toDocument(fault.path) })),
  };
}

function translated(issue: Issue, schema: z.ZodType, view: View, home: z.ZodType): Fault[] {
  const path = issue.path as Path;
  if (isMisspelt(issue, schema, view)) return [];
  if (issue.code === "custom") {
    const { remedy, at } = issue.params as { remedy: string; at: Fault["at"] };
    return [{ path, at, message: issue.message, remedy: asImage(path, schema, view) ?? remedy }];
  }
  if (issue.code === "unrecognized_keys") {
    return issue.keys.map((key) => unknownKey([...path, key], schema, view, home));
  }
  // If one branch of a union accepts this type of value, report only that branch's issues, because they describe the
  // problem most precisely.
  const branches = issue.code === "invalid_union" ? issue.errors : [];
  const fitting = branches.find((issues) => issues.every((inner) => !isRootTypeError(inner)));
  if (fitting === undefined) return [wrongType(path, schema, view)];
  return fitting.flatMap((inner) =>
    translated({ ...inner, path: [...path, ...inner.path] }, schema, view, home),
  );
}

/** Whether Zod reports a key as missing only because the user misspelt it. The misspelling is reported separately. */
function isMisspelt(issue: Issue, schema: z.ZodType, view: View): boolean {
  const parent = issue.path.slice(0, -1) as Path;
  const siblings = valueAt(view.value, parent);
  if (!isMapping(siblings) || valueAt(view.value, issue.path as Path) !== undefined) return false;
  const known = schemasAt(schema, parent).flatMap(keysOf);
  return Object.keys(siblings).some(
    (key) => !known.includes(key) && nearest(key, known) === issue.path.at(-1),
  );
}

function isRootTypeError(issue: Issue): boolean {
  return issue.path.length === 0 && issue.code === "invalid_type";
}

/** Recognises an image's name in place of a version, as in `loadBalancer: haproxy`. */
function asImage(path: Path, schema: z.ZodType, view: View): string | undefined {
  const image = valueAt(view.value, path);
  const schemas = schemasAt(schema, path);
  if (typeof image !== "string" || !schemas.flatMap(keysOf).includes("version")) return undefined;
  const names = schemasAt(schema, [...path, "image"])
    .flatMap(alternativesOf)
    .flatMap(enumValuesOf);
  if (!names.includes(image)) return undefined;
  const [version] =
    path.at(-1) === "loadBalancer"
      ? []
      : schemasAt(schema, [...path, "version"]).flatMap((one) => hintOf(one)?.example ?? []);
  return `write { ${version === undefined ? "" : `version: ${version}, `}image: ${image} }`;
}
