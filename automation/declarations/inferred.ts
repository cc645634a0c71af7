// Prints the types that zod infers. Public declarations must not import zod, whose own do not compile under every tsconfig.
import { z } from "zod";

/** Declares each name as the type of its schema's input. */
export function inferredTypes(schemas: Readonly<Record<string, z.ZodType>>): string[] {
  return Object.entries(schemas).map(([name, schema]) => `export type ${name} = ${typeOf(schema)};`);
}

function typeOf(schema: z.core.$ZodType): string {
  if (schema instanceof z.ZodOptional) return `${typeOf(schema.unwrap())} | undefined`;
  if (schema instanceof z.ZodUnion) return schema.options.map(typeOf).join(" | ");
  if (schema instanceof z.ZodEnum) return schema.options.map((one) => JSON.stringify(one)).join(" | ");
  if (schema instanceof z.ZodLiteral) return JSON.stringify(schema.value);
  if (schema instanceof z.ZodArray) return `(${typeOf(schema.element)})[]`;
  if (schema instanceof z.ZodRecord) return `Record<string, ${typeOf(schema.valueType)}>`;
  if (schema instanceof z.ZodObject) return mappingOf(schema);
  const { type } = schema as z.ZodType;
  if (["string", "number", "boolean", "null", "unknown"].includes(type)) return type;
  throw new Error(`zod's ${type} has no TypeScript form yet`);
}

function mappingOf({ shape, def }: z.ZodObject): string {
  const members = Object.entries<z.ZodType>(shape).map(
    ([key, one]) => `${JSON.stringify(key)}${one instanceof z.ZodOptional ? "?" : ""}: ${typeOf(one)};`,
  );
  if (def.catchall instanceof z.ZodUnknown) members.push("[key: string]: unknown;");
  return `{\n${members.join("\n")}\n}`;
}
