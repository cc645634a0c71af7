import { allVersions, type MesosVersion } from "./versions";

/** Options that control which versions a range includes in addition to Apache's releases. */
export interface RangeOptions {
  readonly candidates: boolean;
  /**
   * Whether to include the releases of the Clusterd fork. They are always included if a bound is a Clusterd version.
   */
  readonly clusterd?: boolean;
  /** Tests whether a version is available. If omitted, all versions count as available. */
  readonly has?: (tag: string) => boolean;
}

/** The result of parsing a version range: either its bounds, or the first token that is invalid. */
export type VersionRange =
  | {
      readonly bounds: readonly Bound[];
      /** Whether to keep only the newest patch release of each minor version. */
      readonly latestPatch: boolean;
    }
  | { readonly wrong: string };

interface Bound {
  readonly operator: ">=" | ">" | "<" | "<=" | "=";
  /**
   * The indexes of the first and last known version that this bound matches. A bound such as `1.4` matches a whole
   * release line, while a full version matches one tag.
   */
  readonly first: number;
  readonly last: number;
  readonly clusterd: boolean;
}

/**
 * The length limit for a version range. No real range is longer, and the regular expressions here are not designed for
 * long input.
 */
const MAX_LENGTH = 200;

const versions = allVersions();

/** Whether the text looks like a version range rather than a single version. */
export function looksLikeRange(text: string): boolean {
  return /[<>=\s]|latest/.test(text.trim());
}

/**
 * Parses a version range such as `>=1.4 <1.8 latest-patch`. A major.minor bound covers all of its
 * patch releases and release candidates: `>=1.4` starts at 1.4.0-rc1, and `<1.8` ends before
 * 1.8.0-rc1. A full version matches only itself.
 */
export function parseRange(text: string): VersionRange {
  if (text.length > MAX_LENGTH) return { wrong: text };
  const words = text
    .trim()
    .replace(/([<>=]+)\s+/g, "$1")
    .split(/\s+/);
  const bounds: Bound[] = [];
  for (const word of words.filter((one) => one !== "latest-patch")) {
    const bound = boundOf(word);
    if (bound === undefined) return { wrong: word };
    bounds.push(bound);
  }
  return { bounds, latestPatch: words.includes("latest-patch") };
}

/** The tags in a range, oldest first. Never includes `master`, which is not a release. */
export function versionsIn(
  { bounds, latestPatch }: Exclude<VersionRange, { wrong: string }>,
  { candidates, clusterd = false, has = () => true }: RangeOptions,
): string[] {
  const kinds: readonly string[] = [
    "release",
    ...(candidates ? ["candidate"] : []),
    ...(clusterd || bounds.some((bound) => bound.clusterd) ? ["clusterd"] : []),
  ];
  const inside = versions
    .filter(
      ({ tag, kind }, at) => kinds.includes(kind) && bounds.every((bound) => holds(bound, at)) && has(tag),
    )
    .map(({ tag }) => tag);
  return latestPatch ? inside.filter((tag, i) => lineOf(tag) !== lineOf(inside[i + 1] ?? "")) : inside;
}

function boundOf(word: string): Bound | undefined {
  const [, operator = "=", version] = /^(>=|<=|>|<|=)?(\d[\w.-]*)$/.exec(word) ?? [];
  const named = ({ tag }: MesosVersion): boolean => tag === version || lineOf(tag) === version;
  const first = version === undefined ? -1 : versions.findIndex(named);
  if (first < 0) return undefined;
  const clusterd = versions[first]?.kind === "clusterd";
  return { operator: operator as Bound["operator"], first, last: versions.findLastIndex(named), clusterd };
}

function holds({ operator, first, last }: Bound, at: number): boolean {
  switch (operator) {
    case ">=":
      return at >= first;
    case ">":
      return at > last;
    case "<":
      return at < first;
    case "<=":
      return at <= last;
    case "=":
      return at >= first && at <= last;
  }
}

/** Returns a tag's release line: `1.8` for 1.8.0-rc3, `1.11.0-0.5` for Clusterd's 1.11.0-0.5.1. */
function lineOf(tag: string): string {
  return /^\d+\.\d+(?:\.\d+-\d+\.\d+)?/.exec(tag)?.[0] ?? "";
}
