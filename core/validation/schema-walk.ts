import { z } from "zod";
import { isMapping } from "../base/json";
import type { Path } from "./fault";

/** Returns the schemas that apply at `path`. A union yields several, and an invalid path yields none. */
export function schemasAt(schema: z.ZodType, path: Path): z.ZodType[] {
  const bare = unwrap(schema);
  const [head, ...rest] = path;
  if (head === undefined) return [bare];
  if (bare instanceof z.ZodUnion) return branches(bare).flatMap((branch) => schemasAt(branch, path));
  const child = childOf(bare, head);
  return child === undefined ? [] : schemasAt(child, rest);
}

/** Lists the keys that `schema` allows in a mapping, in the order in which they are declared. */
export function keysOf(schema: z.ZodType): string[] {
  const bare = unwrap(schema);
  if (bare instanceof z.ZodUnion) return branches(bare).flatMap(keysOf);
  return bare instanceof z.ZodObject ? Object.keys(bare.shape) : [];
}

/** Flattens nested unions into their branches. Any other schema is returned as a one-item list. */
export function alternativesOf(schema: z.ZodType): z.ZodType[] {
  const bare = unwrap(schema);
  return bare instanceof z.ZodUnion ? branches(bare).flatMap(alternativesOf) : [bare];
}

/** Whether `schema` accepts a string, number or boolean, possibly among other types. */
export function takesScalar(schema: z.ZodType): boolean {
  const bare = unwrap(schema);
  if (bare instanceof z.ZodUnion) return branches(bare).some(takesScalar);
  return bare instanceof z.ZodString || bare instanceof z.ZodNumber || bare instanceof z.ZodBoolean;
}

/** Lists all key paths in `schema`, using 0 for array indexes. The free-form keys of records are skipped. */
export function pathsIn(schema: z.ZodType): readonly Path[] {
  const paths = listedPaths.get(schema) ?? listPaths(schema);
  listedPaths.set(schema, paths);
  return paths;
}

/** The results of `pathsIn`, which is called for every unknown key of a file. */
const listedPaths = new WeakMap<z.ZodType, readonly Path[]>();

function listPaths(schema: z.ZodType): Path[] {
  const bare = unwrap(schema);
  if (bare instanceof z.ZodUnion) return branches(bare).flatMap(pathsIn);
  if (bare instanceof z.ZodArray) return pathsIn(bare.element as z.ZodType).map((path) => [0, ...path]);
  if (!(bare instanceof z.ZodObject)) return [];
  return Object.entries(bare.shape as Record<string, z.ZodType>).flatMap(([key, child]) => [
    [key],
    ...pathsIn(child).map((path) => [key, ...path]),
  ]);
}

/**
 * Removes keys from the mappings for which `schema` has a fixed set of keys.
 * @param isDropped is asked about each key that is not in that set
 */
export function withoutUnknownKeys(
  value: unknown,
  schema: z.ZodType,
  isDropped: (path: Path, value: unknown) => boolean,
): unknown {
  const copy = (at: unknown, schemas: readonly z.ZodType[], path: Path): unknown => {
    if (typeof at !== "object" || at === null || schemas.length === 0) return at;
    const below = (key: string | number): z.ZodType[] => schemas.flatMap((one) => schemasAt(one, [key]));
    if (!isMapping(at)) return (at as unknown[]).map((item, i) => copy(item, below(i), [...path, i]));
    const isFixed = schemas.flatMap(keysOf).length > 0;
    const kept = Object.entries(at).filter(
      ([key, child]) => !isFixed || below(key).length > 0 || !isDropped([...path, key], child),
    );
    return Object.fromEntries(kept.map(([key, child]) => [key, copy(child, below(key), [...path, key])]));
  };
  return copy(value, [schema], []);
}

export function isExtension(path: Path): boolean {
  return String(path.at(-1)).startsWith("x-");
}

function unwrap(schema: z.ZodType): z.ZodType {
  return schema instanceof z.ZodOptional ? unwrap(schema.unwrap() as z.ZodType) : schema;
}

function branches(union: z.ZodUnion): z.ZodType[] {
  return union.options as z.ZodType[];
}

function childOf(schema: z.ZodType, key: string | number): z.ZodType | undefined {
  if (schema instanceof z.ZodObject) {
    const shape = schema.shape as Record<string, z.ZodType>;
    return Object.hasOwn(shape, key) ? shape[key] : undefined;
  }
  if (schema instanceof z.ZodArray)
    return typeof key === "number" ? (schema.element as z.ZodType) : undefined;
  if (schema instanceof z.ZodRecord)
    return typeof key === "string" ? (schema.valueType as z.ZodType) : undefined;
  return undefined;
}
