import type { z } from "zod";
import { hintOf } from "./hints";
import { type Fault, formatPath, type Path, show, startsWith, type View } from "./fault";
import { nearest } from "../base/nearest";
import { keysOf, pathsIn, schemasAt } from "./schema-walk";
import { valueAt } from "../base/json";
import { render } from "./mistake";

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
  if (issue.code === "custom") return [{ ...(issue.params as Omit<Fault, "path">), path }];
  if (issue.code === "unrecognized_keys")
    return issue.keys.map((key) => unknownKey(key, path, schema, view, home));
  // If one branch of a union accepts this type of value, report only that branch's issues, because they describe the
  // problem most precisely.
  const branches = issue.code === "invalid_union" ? issue.errors : [];
  const fitting = branches.find((issues) => issues.every((inner) => !isRootTypeError(inner)));
  if (fitting === undefined) return [wrongType(path, schema, view)];
  return fitting.flatMap((inner) =>
    translated({ ...inner, path: [...path, ...inner.path] }, schema, view, home),
  );
}

function isRootTypeError(issue: Issue): boolean {
  return issue.path.length === 0 && issue.code === "invalid_type";
}

function unknownKey(key: string, parent: Path, schema: z.ZodType, view: View, home: z.ZodType): Fault {
  const schemas = schemasAt(schema, parent);
  const known = [...new Set(schemas.flatMap(keysOf))];
  const inDocument = view.toDocument(parent);
  const places = placesOf(key, home, home === schema ? parent : inDocument);
  const finding = render({
    kind: "unknown-key",
    given: key,
    expected: inDocument.length === 0 ? "a top-level key" : `a key of ${labelOf(inDocument)}`,
    known,
    places: places.map((path) =>
      path.length === 1 ? "at the top level" : `in ${formatPath(path.slice(0, -1))}`,
    ),
  });
  const remedy = new Map(schemas.flatMap((one) => Object.entries(hintOf(one)?.unsupported ?? {}))).get(key);
  const near = nearest(key, known);
  const belongsAt =
    near === undefined
      ? places.map((path) => (home === schema ? view.toDocument(path) : path))
      : [view.toDocument([...parent, near])];
  return { ...finding, remedy: remedy ?? finding.remedy, path: [...parent, key], at: "key", belongsAt };
}

/** Finds the paths at which a document can have a key. Those below `parent` come first, and then the shortest. */
function placesOf(key: string, home: z.ZodType, parent: Path): Path[] {
  const section = parent.map((part) => (typeof part === "number" ? 0 : part));
  const isElsewhere = (path: Path): number => Number(!startsWith(path, section));
  const depth = (path: Path): number => path.filter((part) => part !== 0).length;
  const order = (a: Path, b: Path): number => isElsewhere(a) - isElsewhere(b) || depth(a) - depth(b);
  const paths = pathsIn(home).filter((path) => path.at(-1) === key);
  return paths.filter((path) => paths.every((other) => order(path, other) <= 0));
}

function wrongType(path: Path, schema: z.ZodType, view: View): Fault {
  const given = valueAt(view.value, path);
  const schemas = schemasAt(schema, path);
  const hint = schemas.map(hintOf).find((found) => found !== undefined);
  const typed = typeof given === "number" || typeof given === "boolean" ? view.textAt(path) : undefined;
  const lacksQuotes = typed !== undefined && schemas.some((one) => one.safeParse(typed).success);
  const finding = render({
    kind: given === undefined ? "missing" : "wrong-type",
    label: labelOf(path) || labelOf(view.toDocument(path)) || "the file",
    given,
    typed,
    expected: hint?.wanted ?? "something else",
    example: lacksQuotes ? show(typed) : hint?.example,
  });
  return { ...finding, path, at: "value" };
}

/** Formats the last key of a path, with any indexes that follow it: `agents[1]`. */
function labelOf(path: Path): string {
  return formatPath(path.slice(path.findLastIndex((part) => typeof part === "string")));
}
