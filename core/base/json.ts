import { orUndefined } from "./errors";

export type Mapping = Readonly<Record<string, unknown>>;

/** Whether a parsed value is an object with keys, rather than a list, a scalar or null. */
export function isMapping(value: unknown): value is Mapping {
  return typeof value === "object" && value !== null && !Array.isArray(value);
}

/** Parses text that may not be JSON, such as a damaged file or a program's output. Returns undefined if it is not. */
export function parseJson(text: string): unknown {
  return orUndefined((): unknown => JSON.parse(text));
}

/** The value at `path`, or undefined if it is missing. */
export function valueAt(value: unknown, path: readonly (string | number)[]): unknown {
  let at = value;
  for (const key of path) {
    if (typeof at !== "object" || at === null || !Object.hasOwn(at, key)) return undefined;
    at = (at as Readonly<Record<string | number, unknown>>)[key];
  }
  return at;
}

/** Lists the texts in a value, at any depth. */
export function stringsOf(value: unknown): string[] {
  if (typeof value === "string") return [value];
  return typeof value === "object" && value !== null ? Object.values(value).flatMap(stringsOf) : [];
}

/** Leaves out the fields that say nothing, so that a container without them has the spec and plan that it always had. */
export function nonEmpty<T extends object>(fields: T): { [Key in keyof T]?: NonNullable<T[Key]> } {
  const says = ([, value]: [string, unknown]): boolean =>
    typeof value === "object" && value !== null ? Object.keys(value).length > 0 : value !== undefined;
  return Object.fromEntries(Object.entries(fields).filter(says)) as {
    [Key in keyof T]?: NonNullable<T[Key]>;
  };
}
