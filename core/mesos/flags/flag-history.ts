import { acceptsFlag, atVersion, flagRow, type FlagRange, type MesosRole } from "./flags";
import { allVersions, inRange, rulesOf } from "../versions";

/** The status of a flag name for one role and version. */
export type FlagStatus =
  | { readonly kind: "known" }
  /** No Mesos version has this flag for this role. */
  | { readonly kind: "unknown" }
  /**
   * The flag is called `to` in this Mesos version. The name that was looked up may still work as a deprecated alias,
   * but Mesos exits if both names are passed.
   */
  | { readonly kind: "renamed"; readonly to: string; readonly isOld: boolean }
  /** This version lacks the flag. `before` and `after` are the nearest versions that have it. */
  | { readonly kind: "absent"; readonly before: string | undefined; readonly after: string | undefined };

/** Flags that were renamed without an alias. Source: src/slave/flags.cpp at 0.24.0-rc1 and 1.0.0-rc3. */
const WITHOUT_ALIAS: Readonly<Record<string, string>> = {
  docker_sandbox_directory: "sandbox_directory",
  authenticate_http: "authenticate_http_readwrite",
};

/** Maps each preprocessor macro to the configure option that defines it. Source: configure.ac. */
const BUILD_OPTIONS: Readonly<Record<string, string>> = {
  USE_SSL_SOCKET: "--enable-ssl",
  WITH_NETWORK_ISOLATOR: "--with-network-isolator",
  ENABLE_PORT_MAPPING_ISOLATOR: "--enable-port-mapping-isolator",
  ENABLE_GRPC: "--enable-grpc",
  ENABLE_NVIDIA_GPU_SUPPORT: "--enable-nvidia-gpu-support",
  ENABLE_NETWORK_PORTS_ISOLATOR: "--enable-network-ports-isolator",
  ENABLE_XFS_DISK_ISOLATOR: "--enable-xfs-disk-isolator",
  ENABLE_SECCOMP_ISOLATOR: "--enable-seccomp-isolator",
};

/** Looks up a flag name for a role and version. Throws if the version is unknown. */
export function flagStatus(role: MesosRole, version: string, name: string): FlagStatus {
  const row = flagRow(role, name);
  if (row === undefined) return { kind: "unknown" };
  const isIn = (ranges: readonly FlagRange[] = []): boolean =>
    ranges.some((range) => inRange(version, range));
  if (isIn(row.ranges)) return { kind: "known" };
  const other = otherNames(role, name).find(({ to }) => isIn(flagRow(role, to)?.ranges));
  return other === undefined ? absent(row.ranges, version) : { kind: "renamed", ...other };
}

/** The configure option that a flag requires at `version`, or undefined if every Linux build has the flag. */
export function flagBuildOption(role: MesosRole, version: string, name: string): string | undefined {
  const macro = atVersion(flagRow(role, name)?.onlyIf, version);
  return macro === undefined ? undefined : BUILD_OPTIONS[macro];
}

/**
 * Merges sets of flags, with later sets taking precedence. Unknown flags and deprecated aliases are dropped. If a
 * renamed flag is given under both names, only the name that this Mesos version uses is kept.
 */
export function flagsAt<T>(
  role: MesosRole,
  version: string,
  ...levels: readonly Readonly<Record<string, T>>[]
): Record<string, T> {
  const known = levels.flatMap((level) =>
    Object.entries(level).filter(([name]) => flagStatus(role, version, name).kind === "known"),
  );
  return Object.fromEntries(known.sort(([a], [b]) => (a < b ? -1 : a > b ? 1 : 0)));
}

/** Picks the name of a renamed flag that this Mesos version accepts. `names` is ordered from newest to oldest. */
export function firstKnown(role: MesosRole, version: string, names: readonly string[]): string | undefined {
  return names.find((name) => acceptsFlag(role, version, name));
}

function otherNames(role: MesosRole, name: string): { to: string; isOld: boolean }[] {
  const row = flagRow(role, name);
  const newer = [row?.aliasOf, WITHOUT_ALIAS[name]].filter((to) => to !== undefined);
  const silent = Object.entries(WITHOUT_ALIAS).flatMap(([old, now]) => (now === name ? [old] : []));
  const older = [...Object.keys(row?.aliases ?? {}), ...silent];
  return [...newer.map((to) => ({ to, isOld: true })), ...older.map((to) => ({ to, isOld: false }))];
}

function absent(ranges: readonly FlagRange[], version: string): FlagStatus {
  const tags = allVersions().map(({ tag }) => tag);
  const at = tags.indexOf(rulesOf(version)?.tag ?? version);
  const ends = ranges.map(([first, last]) => [tags.indexOf(first), tags.indexOf(last)] as const);
  const before = Math.max(-1, ...ends.map(([, last]) => last).filter((last) => last < at));
  const after = Math.min(tags.length, ...ends.map(([first]) => first).filter((first) => first > at));
  return { kind: "absent", before: tags[before], after: tags[after] };
}

/** Explains when a flag that this Mesos version lacks was added or removed: `it was added in 1.5.0-rc1`. */
export function absenceOf({ before, after }: Extract<FlagStatus, { kind: "absent" }>): string {
  if (before === undefined) return `it was added in ${after ?? "none"}`;
  if (after === undefined) return `the last version with it is ${before}`;
  return `${before} has it, and then ${after}`;
}
