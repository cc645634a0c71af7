// Parses Compose files directly, because `docker compose config` does not report where a value came from.
// Compose reports the mistakes, so a broken file only gives empty answers here.
import { dirname, resolve } from "node:path";
import { parseDocument } from "yaml";
import { isMapping, stringsOf, valueAt } from "../../base/json";
import { isFormat1 } from "./format-1";
import { exceededLimit } from "./limits";

/** A file that Compose reads. */
export interface NamedFile {
  readonly path: string;
  readonly kind: "compose" | "env";
}

/**
 * Lists the files that a Compose file names. Some may not exist, because a path is tried in both folders that Compose
 * may resolve it against.
 * @param project the folder of the first Compose file
 */
export function filesNamedIn(file: string, text: string, project: string): NamedFile[] {
  const document = documentOf(text);
  const services = Object.values(mappingAt(document, "services"));
  const includes = [valueAt(document, ["include"])].flat();
  const pathsOf = (entries: unknown): string[] =>
    [entries].flat().flatMap((one) => stringsOf(isMapping(one) ? one.path : one));
  const at = (owners: readonly unknown[], ...path: string[]): string[] =>
    owners.flatMap((owner) => pathsOf(valueAt(owner, path)));
  const folders = [dirname(file), project];
  const named = (kind: NamedFile["kind"], paths: readonly string[]): NamedFile[] =>
    paths.flatMap((path) => folders.map((folder) => ({ path: resolve(folder, path), kind })));
  return [
    ...named("compose", [...pathsOf(includes), ...at(services, "extends", "file")]),
    ...named("env", [".env", ...at([...services, ...includes], "env_file"), ...at(services, "label_file")]),
  ];
}

/** Lists the variables that a Compose file takes from the shell or from `.env`. */
export function variablesNamedIn(text: string): string[] {
  const document = documentOf(text);
  const definitions = ["secrets", "configs"].flatMap((key) => Object.values(mappingAt(document, key)));
  const args = Object.values(mappingAt(document, "services")).map((one) => valueAt(one, ["build", "args"]));
  const names = [
    ...[...text.replaceAll("$$", "").matchAll(/\$\{?(\w+)/g)].map(([, name = ""]) => name),
    ...definitions.flatMap((one) => stringsOf(valueAt(one, ["environment"]))),
    // An argument without a value is passed on.
    ...args.flatMap((one) =>
      isMapping(one) ? Object.keys(one).filter((name) => one[name] === null) : stringsOf(one),
    ),
  ];
  return names.filter((name) => /^[A-Za-z_]\w*$/.test(name));
}

/** Lists the profiles that Compose would enable for these services, if it were asked to start them. */
export function profilesOf(services: readonly string[], text: string): string[] {
  const document = documentOf(text);
  return services.flatMap((name) => stringsOf(valueAt(document, ["services", name, "profiles"])).slice(0, 1));
}

/** Lists every `NAME=value` that a Compose file spells out, in a list or as a mapping. */
export function assignmentsIn(text: string): string[] {
  const within = (value: unknown): string[] => {
    if (Array.isArray(value))
      return value.flatMap((item) => (typeof item === "string" ? item : within(item)));
    return Object.entries(isMapping(value) ? value : {}).flatMap(([name, child]) =>
      typeof child === "object" ? within(child) : `${name}=${child as string}`,
    );
  };
  return within(documentOf(text));
}

/** Returns the mapping under a key, or an empty one. */
export function mappingAt(document: unknown, key: string): Readonly<Record<string, unknown>> {
  const value = valueAt(document, [key]);
  return isMapping(value) ? value : {};
}

/** Lists the sources of the mounts and configs as they are written, apart from relative ones. */
export function mountSourcesIn(text: string): string[] {
  const document = documentOf(text);
  const volumes = Object.values(mappingAt(document, "services")).flatMap((one) => valueAt(one, ["volumes"]));
  return stringsOf([
    volumes.map((one) =>
      typeof one === "string" ? /^(?:\$\{[^}]*\}|[^:])*(?=:)/.exec(one)?.[0] : valueAt(one, ["source"]),
    ),
    Object.values(mappingAt(document, "configs")).map((one) => valueAt(one, ["file"])),
  ]).filter((source) => !source.startsWith("."));
}

/** Parses a Compose file of any format into one that has its services under `services`. */
export function documentOf(text: string): unknown {
  const document = parsed(text);
  return isFormat1(document) ? { services: document } : document;
}

/** Returns null for an empty file, and undefined for a broken or oversized one. */
export function parsed(text: string): unknown {
  if (exceededLimit(text) !== undefined) return undefined;
  try {
    const document: unknown = parseDocument(text, {
      merge: true,
      uniqueKeys: false,
      logLevel: "silent",
    }).toJS({
      maxAliasCount: 10_000,
    });
    // This throws if an alias contains itself.
    JSON.stringify(document);
    return document;
  } catch {
    return undefined;
  }
}

export function hasSyntaxError(text: string): boolean {
  return parseDocument(text, { uniqueKeys: false, logLevel: "silent" }).errors.length > 0;
}
