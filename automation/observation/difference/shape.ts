import { deepest, type Json, type JsonFields } from "../exchange/message";
import { isMapping } from "../../../core/base/json";
import { excerpt, withoutIds } from "../exchange/mask";

/** The structure that a number of JSON values have at one path. The items of a list count as values of its path. */
interface Shape {
  /** How many of the parent's objects have this field. */
  occurrences: number;
  emptyLists: number;
  objects: number;
  /** The JSON type, or null if it varies. */
  type?: string | null;
  fields?: Map<string, Shape>;
  /** The strings that look like enum values. */
  constants?: Set<string>;
  /** The last list whose items have names. */
  named?: readonly JsonFields[];
}

/** One way in which two sets of bodies differ. */
export interface Mismatch {
  /** `replaced` is another type or enum value, and `value` a further enum value. */
  readonly kind: "lacked" | "also had" | "replaced" | "value" | "order";
  readonly path: string;
  /** The two values, such as `a string instead of a number`. Absent if a whole field differs. */
  readonly text?: string;
  /** The field or the enum values, or the fields that a reader of the first item now misses. */
  readonly names: readonly string[];
  /** The names of two items that changed places. */
  readonly words?: readonly string[];
  readonly siblings: readonly string[];
  readonly isEmptyList?: boolean;
}

/** Compares bodies by their shape. A field that comes and goes is left out, because timing decides that. */
export function mismatches(
  here: readonly (Json | undefined)[],
  there: readonly (Json | undefined)[],
): Mismatch[] {
  return compare(add(empty(), here as Json, 0), add(empty(), there as Json, 0), "");
}

function compare(here: Shape, there: Shape, prefix: string): Mismatch[] {
  if (here.fields === undefined || there.fields === undefined) return [];
  const ownKeys = [...here.fields.keys()];
  const otherKeys = [...there.fields.keys()];
  return [...new Set([...otherKeys, ...ownKeys])].flatMap((name): Mismatch[] => {
    const own = here.fields?.get(name);
    const other = there.fields?.get(name);
    const path = prefix + name;
    const place = { path, names: [name], siblings: own ? ownKeys : otherKeys };
    if (own && other) {
      const found = valueMismatch(own, other);
      return [...(found ? [{ ...place, ...found }] : []), ...compare(own, other, `${path}.`)];
    }
    const { occurrences = 0, emptyLists } = own ?? other ?? {};
    const kind = own ? "also had" : "lacked";
    return occurrences < (own ? here : there).objects
      ? []
      : [{ ...place, kind, isEmptyList: emptyLists === occurrences }];
  });
}

function valueMismatch(own: Shape, other: Shape): (Pick<Mismatch, "kind"> & Partial<Mismatch>) | undefined {
  const list = (items: readonly string[]): string => excerpt(items.slice(0, 5).join(", "));
  if (own.type && other.type && own.type !== other.type)
    return { kind: "replaced", text: `${own.type} instead of ${other.type}` };

  const added = [...(own.constants ?? [])].filter((value) => other.constants?.has(value) === false);
  const lost = [...(other.constants ?? [])].filter((value) => own.constants?.has(value) === false);
  // How far a task has got is a matter of timing.
  const isProgress = [added, lost].some((values) =>
    /^TASK_(?:STAGING|STARTING|KILLING)$/.test(values[0] ?? ""),
  );
  if (added.length > 0 && (lost.length === 0 || isProgress))
    return { kind: "value", text: list(added), names: added };
  if (added.length > 0)
    return { kind: "replaced", text: `${list(added)} instead of ${list(lost)}`, names: added };

  const here = orderOf(own, other);
  const there = orderOf(other, own);
  const at = here.findIndex((name, i) => name !== there[i]);
  if (at < 0) return undefined;
  const names = Object.keys(other.named?.[0] ?? {}).filter((key) => own.named?.[0]?.[key] === undefined);
  const words = [here[at] ?? "", there[at] ?? ""];
  return { kind: "order", text: `the order ${list(here)} instead of ${list(there)}`, names, words };
}

/** Returns the names of a list's items, as far as the other list has them too. */
function orderOf({ named = [] }: Shape, { named: others = [] }: Shape): string[] {
  const shared = new Set(others.map(nameOf));
  return [...new Set(named.map(nameOf))].filter((name) => name !== "" && shared.has(name));
}

/** Mesos lists tasks, executors and frameworks by the hash of their ids or by when they ended, so their order is chance. */
function hasFixedPlace(item: Json): boolean {
  return (
    nameOf(item) !== "" && isMapping(item) && (item.id ?? item.task_id ?? item.executor_id) === undefined
  );
}

function nameOf(item: Json | undefined): string {
  const name = isMapping(item) ? (item.name ?? item.key) : undefined;
  return typeof name === "string" ? name : "";
}

function empty(): Shape {
  return { occurrences: 0, emptyLists: 0, objects: 0 };
}

function add(shape: Shape, value: Json | undefined, depth: number): Shape {
  if (depth > deepest) return shape;
  if (typeof value === "string") {
    if (/^[A-Z][A-Z_]{2,60}$/.test(value)) (shape.constants ??= new Set()).add(value);
  } else if (isMapping(value)) {
    shape.objects++;
    shape.fields ??= new Map();
    for (const key in value) {
      const name = shape.fields.has(key) || !/\d/.test(key) ? key : withoutIds(key);
      let field = shape.fields.get(name);
      if (field === undefined) shape.fields.set(name, (field = empty()));
      const type = typeOf(value[key]);
      field.type = field.occurrences++ === 0 || field.type === type ? type : null;
      add(field, value[key], depth + 1);
    }
  } else if (Array.isArray(value)) {
    if (value.length === 0) shape.emptyLists++;
    else if (value.length > 1 && hasFixedPlace(value[0] as Json)) shape.named = value as JsonFields[];
    for (const item of value as Json[]) add(shape, item, depth + 1);
  }
  return shape;
}

/** A hidden value may have had any type. */
function typeOf(value: Json | undefined): string | null {
  if (typeof value === "string") return value.startsWith("[secret") ? null : "a string";
  if (typeof value !== "object") return typeof value === "number" ? "a number" : "a boolean";
  return value === null ? "null" : Array.isArray(value) ? "a list" : "an object";
}
