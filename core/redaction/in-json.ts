// Finds the values to hide in Mesos' messages and state, Marathon's apps and our own specs.
import { stringsOf } from "../base/json";
import { isMark, type SecretFilter } from "./filter";
import { hints, secretFlag } from "./in-text";
import { jsonIn, secretNameEnd } from "./values";

type Fields = Readonly<Record<string, unknown>>;

/** Classifies a field by its name. The first match wins. */
const kinds = [
  // Variables or labels, as a list of pairs or as a mapping.
  ["named", /^(?:env|environment|variables|labels|parameters?|volume_context|\w+_variables)$/],
  // A registry's login. The fields that hold a Credential or a Secret are named after it.
  ["secret", /^(?:auths|docker_config)$/],
  ["secret", secretNameEnd],
  ["id", /(?:^id|_ids?|Id)$/],
  ["name", /^(?:name|hostname|roles?|user|principal|image|type|state|reason|source|\w+_path)$/],
] as const;
type Kind = (typeof kinds)[number][0] | "other";
const knownKinds = new Map<string, Kind>();

/** The fields of a Credential or a Secret that only say which one it is. */
const harmless: ReadonlySet<string> = new Set(["type", "principal", "reference"]);

/** V8 scans twice as fast if long and short alternatives are in separate patterns. Escapes could hide anything. */
const mayNeedWalk = [
  `${hints.long}|"env|"label|"param|"data"|variables"|_context"|_config"|framework_info`,
  String.raw`${hints.short}|\\`,
].map((source) => new RegExp(source, "i"));

/** Whether `redactJson` could change the value that this JSON text stands for, or learn anything from it. */
export function mayHideInJson(source: string, filter: SecretFilter): boolean {
  return mayNeedWalk.some((pattern) => pattern.test(source)) || filter.finds(source);
}

/**
 * Hides the values of variables, labels, parameters, credentials and data by their position, and the filter's known
 * values in all other text. Names, structure and types stay, except that a hidden number becomes a string.
 * @param field the name of the field that holds the value
 */
export function redactJson<T>(value: T, filter: SecretFilter, field = ""): T {
  const walk = new Walk(filter);
  const hidden = walk.field(field, value);
  // A label may precede the task id that it is part of.
  for (const id of walk.ids) filter.noteId(id);
  for (const name of walk.names) filter.noteName(name);
  return inTexts(hidden, filter) as T;
}

class Walk {
  readonly ids: string[] = [];
  readonly names: string[] = [];

  constructor(private readonly filter: SecretFilter) {}

  field(key: string, value: unknown): unknown {
    const kind = kindOf(key);
    if (key === "attributes") {
      // An agent offers these to every framework, and they often have names such as `env`.
      for (const text of stringsOf(value)) this.names.push(text);
      return value;
    }
    if (kind === "named") return this.#embedded(value, (inner) => this.#named(inner));
    if (key === "data" && typeof value === "string") return this.#bytes(value);
    if (kind === "secret") return this.#secret(value);
    if (typeof value === "string") {
      if (kind === "id") this.ids.push(value);
      else if (kind === "name") this.names.push(value);
      return this.#embedded(value, (inner) => (inner === value ? value : this.field("", inner)));
    }
    if (Array.isArray(value))
      return value.map((item: unknown, i) =>
        isFlagValue(value[i - 1], item) ? this.#secret(item) : this.field(key, item),
      );
    if (!isFields(value)) return value;
    // Label and Parameter appear under many names, and new releases add more.
    if ("key" in value && typeof value.value === "string") return this.#pair(value);
    return mapFields(value, (name, inner) => {
      if (name !== "value" && name !== "data") return this.field(name, inner);
      // A file's contents and a container's output are logs. Remembering them would blank out our own copies.
      if (
        name === "data" &&
        typeof inner === "string" &&
        value.type !== "STDIN" &&
        (key === "data" || "offset" in value || "size" in value)
      )
        return this.filter.mark(inner);
      if (name === "value" && kind === "id") return this.field("id", inner);
      // GET_FLAGS lists each flag as a name and a value.
      if (name === "value" && typeof value.name === "string" && typeof inner === "string")
        return key === "flags" ? this.field(value.name, inner) : this.#valueOf(value.name, inner);
      return this.field(name, inner);
    });
  }

  /** Flags and forms carry JSON inside a string. */
  #embedded(value: unknown, hide: (inner: unknown) => unknown): unknown {
    const inner = typeof value === "string" ? jsonIn(value) : undefined;
    if (inner === undefined) return hide(value);
    const hidden = JSON.stringify(hide(inner));
    return hidden === JSON.stringify(inner) ? value : hidden;
  }

  #named(value: unknown): unknown {
    if (Array.isArray(value))
      return value.map((item: unknown) => (isFields(item) ? this.#pair(item) : this.#all(item)));
    if (!isFields(value)) return this.#all(value);
    // Mesos wraps its lists, as in `labels: { labels: [...] }`.
    return mapFields(value, (name, inner) =>
      Array.isArray(inner) ? this.#named(inner) : this.#valueOf(name, inner),
    );
  }

  #pair(pair: Fields): unknown {
    return mapFields(pair, (key, inner) => {
      if (key === "value") return this.#valueOf(pair.name ?? pair.key, inner);
      return key === "name" || key === "key" || key === "type" ? inner : this.#secret(inner);
    });
  }

  #valueOf(name: unknown, value: unknown): unknown {
    return typeof value !== "object" && this.filter.shows(name, value) ? value : this.#secret(value);
  }

  #secret(value: unknown): unknown {
    if (Array.isArray(value)) return value.map((item: unknown) => this.#secret(item));
    if (!isFields(value)) return this.#all(value);
    return mapFields(value, (key, inner) => {
      if (key === "data" && typeof inner === "string") return this.#bytes(inner);
      return harmless.has(key) ? inner : this.#secret(inner);
    });
  }

  #all(value: unknown): unknown {
    if (typeof value === "object" && value !== null) return this.#secret(value);
    return typeof value === "string" || typeof value === "number" ? this.filter.hide(String(value)) : value;
  }

  #bytes(base64: string): string {
    if (base64.length > 96 * 1024) return this.filter.mark(base64);
    const bytes = Buffer.from(base64, "base64");
    const text = bytes.toString();
    const isBase64 = bytes.toString("base64") === base64;
    // Text gets the same mark as in a variable. Binary data may still contain text.
    if (isBase64 && !text.includes("\uFFFD")) return this.filter.hide(text, true);
    if (isBase64) this.filter.learn(text, true);
    return this.filter.hide(base64, true);
  }
}

function kindOf(key: string): Kind {
  let kind = knownKinds.get(key);
  if (kind !== undefined) return kind;
  kind = kinds.find(([, pattern]) => pattern.test(key))?.[0] ?? "other";
  if (knownKinds.size < 2000) knownKinds.set(key, kind);
  return kind;
}

function inTexts(value: unknown, filter: SecretFilter): unknown {
  if (typeof value === "string") return value.length < 4 || isMark(value) ? value : filter.command(value);
  if (typeof value === "number") return filter.finds(String(value)) ? asMark(value, filter) : value;
  if (Array.isArray(value)) return value.map((item: unknown) => inTexts(item, filter));
  if (!isFields(value)) return value;
  const clean: Record<string, unknown> = {};
  for (const key of Object.keys(value))
    clean[/^[a-z][a-zA-Z_]*$/.test(key) ? key : filter.field(key)] = inTexts(value[key], filter);
  return clean;
}

/** A number is hidden only if all of it is a known value. */
function asMark(value: number, filter: SecretFilter): unknown {
  const clean = filter.known(String(value));
  return clean === filter.mark(String(value)) ? clean : value;
}

function mapFields(fields: Fields, map: (key: string, value: unknown) => unknown): Fields {
  const mapped: Record<string, unknown> = {};
  for (const key of Object.keys(fields)) if (fields[key] !== undefined) mapped[key] = map(key, fields[key]);
  return mapped;
}

function isFields(value: unknown): value is Fields {
  return typeof value === "object" && value !== null;
}

function isFlagValue(previous: unknown, item: unknown): boolean {
  return (
    typeof previous === "string" &&
    typeof item === "string" &&
    secretFlag.test(previous) &&
    !item.startsWith("-")
  );
}
