// Rewrites a user's value into a shape that the schema accepts, so that a remedy keeps what the user meant.
import { parse } from "yaml";
import { z } from "zod";
import { orUndefined } from "../base/errors";
import { isMapping, type Mapping, valueAt } from "../base/json";
import { enumValuesOf, withCoercedValues } from "./coercion";
import { fromMilliseconds } from "./duration";
import { type Path, yamlText } from "./fault";
import { hintOf } from "./hints";
import { meantBy } from "./other-words";
import { alternativesOf, keysOf, schemasAt, takesScalar } from "./schema-walk";

/** Limits the search, which tries several shapes at each level. */
const MOST_STEPS = 3;
const LARGEST_VALUE = 2000;
const LONGEST_TEXT = 160;

/** Returns the value itself if it is valid, else a valid value with the same contents, or undefined. */
export function reshaped(value: unknown, schemas: readonly z.ZodType[]): unknown {
  // A script's value may be a function, or contain itself.
  const text = orUndefined((): string | undefined => JSON.stringify(value));
  if (text === undefined || text.length > LARGEST_VALUE) return undefined;
  return search(value, schemas, MOST_STEPS);
}

/** Formats the value for `path` as one line of YAML. What may be secret, or does not fit, is shown as `...`. */
export function inlineYaml(value: unknown, path: Path): string {
  const isPrivate = path.some(mayBeSecret);
  const texts = [9, 3, 2, 1].map((depth) => flow(value, isPrivate, depth));
  return texts.find((text) => text.length <= LONGEST_TEXT) ?? "...";
}

/**
 * Replaces the free text in settings with `...`, because a remedy that repeats valid settings could print a secret in them.
 * @param own the keys that the remedy is about, which stay
 */
export function withoutFreeText(value: unknown, own: readonly string[] = []): unknown {
  if (Array.isArray(value)) return value.map((item) => withoutFreeText(item, own));
  if (!isMapping(value)) return typeof value === "string" ? "..." : value;
  const isKept = (key: string, inner: unknown): boolean =>
    own.includes(key) || (typeof inner === "string" && plainKeys.test(key));
  return Object.fromEntries(
    Object.entries(value).map(([key, inner]) => [
      key,
      isKept(key, inner) ? inner : withoutFreeText(inner, own),
    ]),
  );
}

const plainKeys = /^(?:version|image|kind|region|resources|containerizers|timings|mesos|marathon|zookeeper)$/;

function search(value: unknown, schemas: readonly z.ZodType[], steps: number): unknown {
  const isValid = (one: unknown): boolean => schemas.some((schema) => accepts(schema, one));
  if (isValid(value)) return value;
  if (steps === 0 || value === null) return undefined;
  for (const schema of schemas) {
    for (const shape of shapesOf(value, schema, steps === MOST_STEPS)) {
      const found = withValidParts(shape, schema, steps - 1).find(isValid);
      if (found !== undefined) return found;
    }
  }
  return undefined;
}

function accepts(schema: z.ZodType, value: unknown): boolean {
  const textAt = (path: Path): string => String(valueAt(value, path));
  const view = withCoercedValues({ value, textAt, toDocument: (path: Path) => path }, schema);
  return schema.safeParse(view.value).success;
}

/** Lists other ways to write the outermost level of a value. The likeliest is first. */
function shapesOf(value: unknown, schema: z.ZodType, isOutermost: boolean): unknown[] {
  const hinted = hintOf(schema)?.remedyFor?.(value);
  const own =
    hinted === undefined ? [] : [orUndefined(() => parse(hinted, { logLevel: "error" }) as unknown)];
  // A lone value stands for a mapping's main key, which is its first.
  const keys = Array.isArray(value) ? keysOf(schema) : takesScalar(schema) ? [] : keysOf(schema).slice(0, 1);
  const belowKeys = keys.map((key) => ({ [key]: value }));
  if (typeof value === "boolean") return own;
  if (typeof value === "number") return [...own, [value], ...belowKeys, asDuration(value)];
  if (typeof value === "string")
    return [
      ...own,
      ...ruleCorrections(value, schema),
      value.split(/, */),
      ...belowKeys,
      asPairs(value.split(/, *| +/)),
    ];
  if (Array.isArray(value)) {
    const joined = isOutermost && value.every((item) => typeof item === "string") ? [value.join(",")] : [];
    return [...own, value, ...listShapes(value), ...joined, ...belowKeys];
  }
  return isMapping(value) ? [...own, value, ...mappingShapes(value)] : [];
}

/** Returns the value that a broken rule suggests, if it suggests exactly one. */
function ruleCorrections(text: string, schema: z.ZodType): string[] {
  const issues = schema.safeParse(text).error?.issues ?? [];
  const remedies = issues.map((issue) => (issue.code === "custom" ? String(issue.params?.remedy) : ""));
  return remedies.flatMap((remedy) => /^write "?([\w.-]+)"?$/.exec(remedy)?.[1] ?? []);
}

function asDuration(time: number): string {
  return `${fromMilliseconds(time) ?? time}s`;
}

function listShapes(items: readonly unknown[]): readonly unknown[] {
  const only = items.length === 1 ? items : [];
  if (items.length === 0) return [];
  if (items.every(isMapping)) {
    if (!items.every(({ name }) => typeof name === "string")) return [...only, merged(items)];
    const named = items.map(({ name, ...rest }) => ({ [String(name)]: rest.value ?? rest }));
    return [merged(named), ...only];
  }
  return [asPairs(items), ...only];
}

/** Reads items such as `KEY=value`, `rack:a` and `--flag`. */
function asPairs(items: readonly unknown[]): Mapping | undefined {
  const entries = items.flatMap((item): Mapping[] => {
    const [, key, flag, value] =
      /^(?:(?:--)?([\w.-]+)[=:] ?|--([\w-]+)$)(.*)$/s.exec(typeof item === "string" ? item : "") ?? [];
    if (value === undefined) return [];
    return [
      flag === undefined ? { [key ?? ""]: value } : { [flag.replace(/^no-/, "")]: !flag.startsWith("no-") },
    ];
  });
  return entries.length === items.length ? merged(entries) : undefined;
}

/** Returns undefined if a key occurs twice, because one of its values would be lost. */
function merged(parts: readonly Mapping[]): Mapping | undefined {
  const entries = parts.flatMap((part) => Object.entries(part));
  return new Map(entries).size === entries.length ? Object.fromEntries(entries) : undefined;
}

function mappingShapes(value: Mapping): unknown[] {
  const entries = Object.entries(value);
  const byId = entries.flatMap(([id, inner]) => (isMapping(inner) ? { id, ...inner } : []));
  const wrapped =
    entries.length === 1
      ? entries.filter(([key]) => /^(?:enabled|paths?|files?|pattern|value)$/.test(key))
      : [];
  return [
    [value],
    ...(byId.length === entries.length ? [byId, Object.values(value)] : []),
    ...wrapped.map(([, inner]) => inner),
  ];
}

/** Corrects the keys and items of a collection. A mapping without its `kind` is returned with each possible one. */
function withValidParts(value: unknown, schema: z.ZodType, steps: number): unknown[] {
  const part = (inner: unknown, key: string | number): unknown =>
    search(inner, schemasAt(schema, [key]), steps) ?? inner;
  if (Array.isArray(value)) return [value.map(part)];
  if (!isMapping(value)) return value === undefined ? [] : [value];
  const known = keysOf(schema);
  const free = known.filter((key) => !(key in value));
  const isOpen = alternativesOf(schema).some((one) => one instanceof z.ZodRecord);
  const result = merged(
    Object.entries(value).map(([written, inner]) => {
      const key = known.includes(written) || isOpen ? written : (meantBy(written, free)[0] ?? written);
      return { [key]: part(inner, key) };
    }),
  );
  const kinds = known.includes("kind") ? schemasAt(schema, ["kind"]).flatMap(enumValuesOf) : [];
  return result === undefined ? [] : [result, ...kinds.map((kind) => ({ kind, ...result }))];
}

function mayBeSecret(key: string | number): boolean {
  return /^env|^args$|passw|secret|credential|token|key$/i.test(String(key));
}

function flow(value: unknown, isPrivate: boolean, depth: number): string {
  if (typeof value !== "object" || value === null) {
    const isReference = /^(?:https?:\/\/)?\$\{MESOS_MATRIX_\w+\}$/.test(String(value));
    if (value === "..." || (isPrivate && !isReference) || /:\S*@/.test(String(value))) return "...";
    return typeof value === "string" ? yamlText(value) : String(value);
  }
  if (depth === 0) return "...";
  if (Array.isArray(value)) return `[${value.map((item) => flow(item, isPrivate, depth - 1)).join(", ")}]`;
  const entries = Object.entries(value).map(
    ([key, inner]) => `${yamlText(key)}: ${flow(inner, isPrivate || mayBeSecret(key), depth - 1)}`,
  );
  return entries.length === 0 ? "{}" : `{ ${entries.join(", ")} }`;
}
