import type { Json } from "../message";
import { deepest, isObject } from "./json";
import { withoutIds } from "./mask";

/** The structure that a number of JSON values have at one path. The items of a list count as values of its path. */
export interface Shape {
  /** How many of the parent's objects have this field. */
  occurrences: number;
  emptyLists: number;
  objects: number;
  fields?: Map<string, Shape>;
  /** The strings that look like enum values. */
  constants?: Set<string>;
}

/** A field that one side always has and the other never, or an enum value that only one side has. */
export interface Surplus {
  readonly kind: "field" | "value";
  readonly name: string;
  readonly path: string;
  readonly siblings: readonly string[];
  readonly isEmptyList: boolean;
}

export function shapeOf(values: readonly (Json | undefined)[]): Shape {
  const shape = empty();
  for (const value of values) add(shape, value, 0);
  return shape;
}

/** Lists what `shape` has and `other` lacks. A field that comes and goes is left out, because timing decides that. */
export function surplusOf(shape: Shape, other: Shape, prefix = ""): Surplus[] {
  if (shape.fields === undefined || other.objects === 0) return [];
  const siblings = [...shape.fields.keys()];
  return [...shape.fields].flatMap(([name, field]): Surplus[] => {
    const [path, counterpart] = [prefix + name, other.fields?.get(name)];
    if (counterpart === undefined) {
      const isEmptyList = field.emptyLists === field.occurrences;
      return field.occurrences < shape.objects ? [] : [{ kind: "field", name, path, siblings, isEmptyList }];
    }
    const values = [...(field.constants ?? [])].filter((value) => counterpart.constants?.has(value) !== true);
    return [
      ...values.map((value) => ({ kind: "value" as const, name: value, path, siblings, isEmptyList: false })),
      ...surplusOf(field, counterpart, `${path}.`),
    ];
  });
}

function empty(): Shape {
  return { occurrences: 0, emptyLists: 0, objects: 0 };
}

function fieldNamed(name: string, fields: Map<string, Shape>): Shape {
  const field = fields.get(name) ?? empty();
  fields.set(name, field);
  return field;
}

function add(shape: Shape, value: Json | undefined, depth: number): void {
  if (depth > deepest) return;
  if (typeof value === "string") {
    if (/^[A-Z][A-Z_]{2,60}$/.test(value)) (shape.constants ??= new Set()).add(value);
  } else if (isObject(value)) {
    shape.objects++;
    shape.fields ??= new Map();
    for (const key in value) {
      const field = shape.fields.get(key) ?? fieldNamed(/\d/.test(key) ? withoutIds(key) : key, shape.fields);
      field.occurrences++;
      add(field, value[key], depth + 1);
    }
  } else if (Array.isArray(value)) {
    if (value.length === 0) shape.emptyLists++;
    for (const item of value as Json[]) add(shape, item, depth + 1);
  }
}
