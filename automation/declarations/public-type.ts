import { z } from "zod";
import type { KeyDoc } from "../../core/validation/hints";

/** Gives a name to a part of a schema. */
export interface PublicType {
  readonly about: string;
  /** A mapping becomes an object type, and any other schema an alias. */
  readonly of: z.ZodType;
  /** The type from which it inherits some of the keys. */
  readonly base?: string;
  /** Takes only these keys. The name then does not stand for the whole mapping in other types. */
  readonly only?: readonly string[];
  /** The keys that files accept, but that a program has no use for. */
  readonly omit?: readonly string[];
  /** How keys differ in this type from the same keys in a file. */
  readonly changes?: Readonly<Record<string, Partial<KeyDoc>>>;
  /** The type of any further key. */
  readonly rest?: string;
}

export type PublicTypes = Readonly<Record<string, PublicType>>;

/** Lists what a value can be, looking through unions, lists and records. */
export function innerSchemas(schema: z.core.$ZodType): z.ZodType[] {
  if (schema instanceof z.ZodOptional || schema instanceof z.ZodNullable || schema instanceof z.ZodArray)
    return innerSchemas(schema.unwrap());
  if (schema instanceof z.ZodRecord) return innerSchemas(schema.valueType);
  return schema instanceof z.ZodUnion ? schema.options.flatMap(innerSchemas) : [schema as z.ZodType];
}

/** Returns the keys of the first mapping in a schema. */
export function shapeOf(schema: z.ZodType): Readonly<Record<string, z.ZodType>> {
  return innerSchemas(schema).find((part) => part instanceof z.ZodObject)?.shape ?? {};
}

/** Returns the schema of a key such as `agents.mounts`. */
export function keyAt(root: z.ZodType, path: string): z.ZodType {
  return path.split(".").reduce((parent, key) => {
    const child = shapeOf(parent)[key];
    if (child === undefined) throw new Error(`the schema has no key ${path}`);
    return child;
  }, root);
}

/** Returns the first mapping that a key holds, or else its first plain value. */
export function partAt(root: z.ZodType, path: string): z.ZodType {
  const parts = innerSchemas(keyAt(root, path));
  return parts.find((part) => part instanceof z.ZodObject) ?? parts[0] ?? z.never();
}
