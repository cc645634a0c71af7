// Prints schemas as TypeScript. The types that zod infers would show neither names nor descriptions in an editor.
import { z } from "zod";
import { docOf, hintOf, type KeyDoc } from "../../core/validation/hints";
import { shapeOf, type PublicType, type PublicTypes } from "./public-type";

/** The named types that are available in one generated file. */
export interface TypeScope {
  readonly types: PublicTypes;
  /** The unions of strings that the file imports. */
  readonly unions: Readonly<Record<string, readonly string[]>>;
  /**
   * Set for values that scripts read. Unlike an interface, their types can be assigned to a Record, and their
   * optional keys may be undefined.
   */
  readonly isResult?: boolean;
}

export function declarations(types: PublicTypes, scope: TypeScope): string[] {
  return Object.entries(types).map(
    ([name, type]) => `${comment([type.about])}\nexport ${declaration(name, type, scope)}\n`,
  );
}

/** Returns the strings that a schema allows, or none if it allows others too. */
export function choicesOf(schema: z.ZodType): readonly string[] {
  if (schema instanceof z.ZodEnum) return schema.options.map(String);
  const { enum: choices = [], pattern } = schema.meta() ?? {};
  return hintOf(schema)?.values ?? (pattern === undefined ? (choices as string[]) : []);
}

export function isNeeded(key: z.ZodType, doc: Partial<KeyDoc> | undefined = docOf(key)): boolean {
  return doc?.needed ?? !(key instanceof z.ZodOptional);
}

function declaration(name: string, type: PublicType, scope: TypeScope): string {
  const choices = choicesOf(type.of);
  if (choices.length > 0) return `type ${name} = ${choices.map(sourceText).join(" | ")};`;
  if (!(type.of instanceof z.ZodObject)) return `type ${name} = ${structureOf(type.of, scope)};`;
  if (scope.isResult) return `type ${name} = ${body(type, scope)};`;
  return `interface ${name} ${type.base === undefined ? "" : `extends ${type.base} `}${body(type, scope)}`;
}

function body(type: Omit<PublicType, "about">, scope: TypeScope): string {
  const base = scope.types[type.base ?? ""];
  const inherited = base === undefined ? [] : declaredKeys(base).map(([key]) => key);
  const members = declaredKeys(type)
    .filter(([key]) => !inherited.includes(key))
    // A reader looks for the required settings first.
    .toSorted(([, a], [, b]) => (scope.isResult ? 0 : Number(isNeeded(b)) - Number(isNeeded(a))))
    .map(([key, schema]) => member(key, schema, type.changes?.[key], scope));
  if (type.rest !== undefined) members.push(`readonly [name: string]: ${type.rest};`);
  return `{\n${members.join("\n").replaceAll(/^/gm, "  ")}\n}`;
}

function declaredKeys({ of, only, omit = [] }: Omit<PublicType, "about">): [string, z.ZodType][] {
  return Object.entries(shapeOf(of)).filter(([key]) => (only?.includes(key) ?? true) && !omit.includes(key));
}

function member(
  key: string,
  schema: z.ZodType,
  changes: Partial<KeyDoc> | undefined,
  scope: TypeScope,
): string {
  const doc = { ...docOf(schema), ...changes };
  const about = scope.isResult ? schema.description : doc.about;
  if (about === undefined)
    throw new Error(`the key ${key} has no description (docs/contributing/extending.md)`);
  const fallback = doc.default === undefined ? doc.otherwise : sourceText(doc.default);
  const lines = [
    doc.see === undefined ? about : `${about} See docs/${doc.see}.`,
    ...(fallback === undefined ? [] : [`@default ${fallback}`]),
    ...(doc.samples ?? []).map((sample) => `@example ${sourceText(sample)}`),
  ];
  const type = doc.type ?? (doc.oneKey ? oneKeyOf(schema, scope) : typeOf(schema, scope));
  return `${comment(lines)}\nreadonly ${key}${isNeeded(schema, doc) ? "" : "?"}: ${type};`;
}

function oneKeyOf(of: z.ZodType, scope: TypeScope): string {
  return Object.keys(shapeOf(of))
    .map((key) => body({ of, only: [key], changes: { [key]: { needed: true } } }, scope))
    .join(" | ");
}

function typeOf(schema: z.ZodType, scope: TypeScope): string {
  return hintOf(schema)?.type ?? structureOf(schema, scope);
}

function structureOf(schema: z.ZodType, scope: TypeScope): string {
  const inner = (part: z.core.$ZodType): string => typeOf(part as z.ZodType, scope);
  if (choicesOf(schema).length > 0) return unionOf(choicesOf(schema), scope);
  if (schema instanceof z.ZodOptional) return inner(schema.unwrap()) + (scope.isResult ? " | undefined" : "");
  if (schema instanceof z.ZodNullable) return `${inner(schema.unwrap())} | null`;
  if (schema instanceof z.ZodUnion) return schema.options.map(inner).join(" | ");
  if (schema instanceof z.ZodLiteral) return sourceText(schema.value);
  if (schema instanceof z.ZodRecord) return `Readonly<Record<string, ${inner(schema.valueType)}>>`;
  if (schema instanceof z.ZodObject) return nameOf(schema, scope) ?? body({ of: schema }, scope);
  if (schema instanceof z.ZodArray) {
    const item = inner(schema.element);
    return `readonly ${item.includes(" ") ? `(${item})` : item}[]`;
  }
  // Only z.json() is lazy.
  if (schema instanceof z.ZodLazy) return "unknown";
  if (["string", "number", "boolean", "null", "unknown"].includes(schema.type)) return schema.type;
  throw new Error(`zod's ${schema.type} has no TypeScript form yet`);
}

/** Compares keys and descriptions instead of identity, because some schemas are built anew for each use. */
function nameOf(mapping: z.ZodObject, { types }: TypeScope): string | undefined {
  const signature = (schema: z.ZodType): string =>
    JSON.stringify(
      Object.entries(shapeOf(schema)).map(([key, one]) => [key, docOf(one)?.about ?? one.description]),
    );
  const wanted = signature(mapping);
  return Object.entries(types).find(
    ([, { of, only }]) => of instanceof z.ZodObject && only === undefined && signature(of) === wanted,
  )?.[0];
}

/** Uses the name of every union whose strings are all among the choices. */
function unionOf(choices: readonly string[], { types, unions }: TypeScope): string {
  const contained = [
    ...Object.entries(unions),
    ...Object.entries(types).map(([name, { of }]) => [name, choicesOf(of)] as const),
  ].filter(([, values]) => values.every((value) => choices.includes(value)));
  const parts = choices.map(
    (one) => contained.find(([, values]) => values.includes(one))?.[0] ?? sourceText(one),
  );
  return [...new Set(parts)].join(" | ");
}

function sourceText(value: unknown): string {
  if (Array.isArray(value)) return `[${value.map(sourceText).join(", ")}]`;
  if (typeof value !== "object" || value === null) return JSON.stringify(value);
  const entries = Object.entries(value).map(([key, one]) => `${key}: ${sourceText(one)}`);
  return `{ ${entries.join(", ")} }`;
}

function comment(lines: readonly string[]): string {
  // A glob in a description must not end the comment.
  const text = lines.join("\n * ").replaceAll("*/", "*\\/");
  return lines.length === 1 ? `/** ${text} */` : `/**\n * ${text}\n */`;
}
