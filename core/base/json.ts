export type Mapping = Readonly<Record<string, unknown>>;

/** Whether a parsed value is an object with keys, rather than a list, a scalar or null. */
export function isMapping(value: unknown): value is Mapping {
  return typeof value === "object" && value !== null && !Array.isArray(value);
}

/** Parses text that may not be JSON, such as a damaged file or a program's output. Returns undefined if it is not. */
export function parseJson(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    return undefined;
  }
}
