import type { z } from "zod";
import { type Fault, formatPath, type Path, show, startsWith, type View } from "./fault";
import { nearest } from "./nearest";
import { alternativesOf, keysOf, pathsIn, schemasAt } from "./schema-walk";
import { isMapping, valueAt } from "../../base/json";
import { oneOf } from "../../base/text";
import { wrongType } from "./wrong-type";
import { hintOf } from "./hints";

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
    const { cure, at } = issue.params as { cure: string; at: Fault["at"] };
    return [{ path, at, message: issue.message, cure }];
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

function unknownKey(path: Path, schema: z.ZodType, view: View, home: z.ZodType): Fault {
  const key = String(path.at(-1));
  const parent = path.slice(0, -1);
  const parentName = formatPath(view.toDocument(parent).slice(-1));
  const known = schemasAt(schema, parent).flatMap(keysOf);
  // The schema's paths have 0 for every index.
  const place = (home === schema ? parent : view.toDocument(parent)).map((part) =>
    typeof part === "number" ? 0 : part,
  );
  const [own] = schemasAt(schema, parent).flatMap((one) => hintOf(one)?.otherKeyRemedy?.(key) ?? []);
  const { cure, homes = [] } =
    own === undefined ? remedyFor(key, known, valueAt(view.value, path), home, place) : { cure: own };
  return {
    path,
    at: "key",
    belongsAt: homes.map((one) => (home === schema ? view.toDocument([...one, key]) : [...one, key])),
    message:
      parentName === "" || parentName.startsWith("[")
        ? `there is no key ${show(key)} here`
        : `${parentName} has no key ${show(key)}`,
    cure,
  };
}

function remedyFor(
  key: string,
  known: readonly string[],
  value: unknown,
  home: z.ZodType,
  parent: Path,
): { cure: string; homes?: readonly Path[] } {
  if (key === "secure" && typeof value === "string") {
    return {
      cure: "`secure:` works in Pulumi.<stack>.yaml only; write { secret: { env: NAME } } or { secret: { file: PATH } }",
    };
  }
  const near = nearest(key, known);
  if (near !== undefined) return { cure: `did you mean ${near}?` };
  // Find the places where the schema allows this key. List the least nested places first, because the user probably
  // forgot to indent the key.
  const named = pathsIn(home)
    .filter((path) => path.at(-1) === key)
    .toSorted((a, b) => a.length - b.length);
  // A key of the same name that takes another type of value means something else.
  const fitting = named.filter((path) => schemasAt(home, path).some((one) => takesType(one, value)));
  const homes = (fitting.length > 0 ? fitting : named).map((path) => path.slice(0, -1));
  const places = [...new Set(homes.map((path) => formatPath(path) || "the top of the file"))];
  const belongs = `it belongs to ${oneOf(places.slice(0, 4))}`;
  if (homes.some((path) => startsWith(path, parent) || startsWith(parent, path)))
    return { cure: belongs, homes };
  const all = [...new Set(known)];
  const shown = all.length > 20 ? [...all.slice(0, 16), `and ${all.length - 16} more`] : all;
  const here = all.length === 0 ? "remove it" : `the keys here are ${shown.join(", ")}`;
  // The key is not merely indented wrongly, so the user may have meant it for this section.
  return { cure: homes.length === 0 ? here : `${here}; ${belongs}` };
}

function takesType(schema: z.ZodType, value: unknown): boolean {
  return alternativesOf(schema).some(
    (one) => one.safeParse(value).error?.issues.some(isRootTypeError) !== true,
  );
}
