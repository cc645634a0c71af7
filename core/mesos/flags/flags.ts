import flagFile from "../data/flags.json";
import { atLeast, inRange, newestRelease } from "../versions";

export type MesosRole = "master" | "agent";

/** The first and last version of a range, both inclusive. */
export type FlagRange = readonly [string, string];

/** A row of data/flags.json. The `notes` in that file describe each field. */
export interface FlagRow {
  readonly ranges: readonly FlagRange[];
  readonly type: string | readonly (readonly [string, string])[];
  readonly default?: unknown;
  readonly aliasOf?: string;
  readonly aliasRanges?: readonly FlagRange[];
  readonly aliases?: Readonly<Record<string, readonly FlagRange[]>>;
  /** The Mesos versions that refuse to start without this flag. */
  readonly required?: readonly FlagRange[];
  readonly onlyIf?: string | readonly (readonly [string, string])[];
  /** The repository that defines the flag, if it is not apache/mesos. */
  readonly source?: string;
}

const flags = flagFile.flags as unknown as Readonly<Record<string, Readonly<Record<string, FlagRow>>>>;

/** Looks up a flag. Returns undefined if no Mesos version has it for this role. */
export function flagRow(role: MesosRole | "libprocess" | "ssl", name: string): FlagRow | undefined {
  const table = flags[role] ?? {};
  return Object.hasOwn(table, name) ? table[name] : undefined;
}

/** Whether no release of Apache has a flag of this name, for masters or for agents. */
export function isNewFlag(name: string): boolean {
  const rows = [flagRow("master", name), flagRow("agent", name)];
  return !rows.some((row) => row?.ranges.some(([first]) => atLeast(newestRelease(), first)));
}

/** Returns the sorted names of all flags that exist for this role in any Mesos version. */
export function everyFlagName(role: MesosRole | "ssl"): string[] {
  return Object.keys(flags[role] ?? {}).sort();
}

/**
 * Whether a master or agent of this version accepts the flag `--name`. Deprecated aliases count too.
 * Source: data/flags.json, read from src/{master,slave}/flags.cpp at each tag.
 */
export function acceptsFlag(role: MesosRole, version: string, name: string): boolean {
  const row = flagRow(role, name);
  if (row === undefined) return false;
  return [...row.ranges, ...(row.aliasRanges ?? [])].some((range) => inRange(version, range));
}

/** Lists, in sorted order, the flag names and aliases that a master or agent of this version accepts. */
export function flagNames(role: MesosRole, version: string): string[] {
  return Object.keys(flags[role] ?? {})
    .filter((name) => acceptsFlag(role, version, name))
    .sort();
}

/**
 * The type of a flag at `version` (`bool`, `duration`, `string`, ...), or undefined if it is not accepted.
 */
export function flagType(role: MesosRole, version: string, name: string): string | undefined {
  if (!acceptsFlag(role, version, name)) return undefined;
  return atVersion(flagRow(role, name)?.type, version);
}

/** The default of a flag at `version` as text, or undefined if it has none. */
export function flagDefault(role: MesosRole, version: string, name: string): string | undefined {
  if (!acceptsFlag(role, version, name)) return undefined;
  const value = flagRow(role, name)?.default;
  const at = Array.isArray(value)
    ? (value as [string, unknown][]).filter(([from]) => atLeast(version, from)).at(-1)?.[1]
    : value;
  return typeof at === "string" || typeof at === "number" || typeof at === "boolean" ? String(at) : undefined;
}

/** Resolves a deprecated alias to the flag's name at `version`. Other names are returned unchanged. */
export function canonicalFlag(role: MesosRole, version: string, name: string): string {
  const row = flagRow(role, name);
  const asAlias = row?.aliasRanges?.some((range) => inRange(version, range)) ?? false;
  return asAlias && row?.aliasOf !== undefined ? row.aliasOf : name;
}

/**
 * Returns a flag property, such as its type or default, for one Mesos version. A property that changed over time is
 * stored as a list of [first version, value] pairs.
 */
export function atVersion(
  part: string | readonly (readonly [string, string])[] | undefined,
  version: string,
): string | undefined {
  if (part === undefined || typeof part === "string") return part;
  return part.filter(([from]) => atLeast(version, from)).at(-1)?.[1];
}
