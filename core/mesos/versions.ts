// Import only the semver functions that we need, because importing the whole package would load 46 more files in every
// process.
import compare from "semver/functions/compare";
import parse from "semver/functions/parse";
import flagFile from "./data/flags.json";

/**
 * A Mesos version: an Apache release (`1.8.0`), a release candidate (`1.8.0-rc3`), `master`, or a release of
 * Clusterd (`1.11.0-0.9.0`), the fork that continues from Apache's last release.
 */
export interface MesosVersion {
  /** The tag as users write it, without a `v`. */
  readonly tag: string;
  readonly kind: "release" | "candidate" | "clusterd" | "master";
  /** All 40 hex digits of the commit. */
  readonly commit: string;
  /** The date of the commit, as `YYYY-MM-DD`. */
  readonly date: string;
  /**
   * The version that the binary reports. Release candidates and Clusterd releases report only the part of their tag
   * before the hyphen.
   */
  readonly reports: string;
  /**
   * A second version that the binary may report, depending on how it was built. Clusterd 0.3.0, for example, reports a
   * different version when built with CMake.
   */
  readonly alsoReports?: string;
}

/**
 * The master branch of 2024-08-23 reports version 1.12.0, which was never released. Source:
 * CMakeLists.txt at c1b42f79d157.
 */
const MASTER_REPORTS = "1.12.0";

/** The release of Apache from which Clusterd was forked. */
const FORKED_AT = "1.11.0";

const NUMBERS = Array<string>(3).fill("(?:0|[1-9]\\d{0,3})").join("\\.");

/** The form of every tag but `master`. */
export const versionPattern = new RegExp(`^${NUMBERS}(?:-rc[1-9]\\d{0,2}|-${NUMBERS})?$`);

const table = flagFile.versions as Readonly<
  Record<string, Pick<MesosVersion, "commit" | "date" | "alsoReports">>
>;

const all: readonly MesosVersion[] = Object.entries(table).map(([tag, row]) => ({
  tag,
  kind: tagKind(tag),
  ...row,
  reports: releaseOf(tag),
}));

const positions = new Map(all.map((v, i) => [v.tag, i]));
const twins = new Map(
  all.map(({ tag, commit }) => [tag, all.find((other) => other.commit === commit && other.tag !== tag)?.tag]),
);

/** The results of `rulesOf` for unlisted tags, because a lookup in a table asks once for every row. */
const borrowedRules = new Map<string, MesosVersion | undefined>();

/**
 * Every known version, oldest first. Candidates precede their release, and Clusterd's releases follow 1.11.0.
 * Source: tags of apache/mesos and m3scluster/clusterd.
 */
export function allVersions(): readonly MesosVersion[] {
  return all;
}

/** Apache's newest release, which is the default version. */
export function newestRelease(): string {
  const tag = all.findLast(({ kind }) => kind === "release")?.tag;
  if (tag === undefined) throw new Error("no release of Mesos is known");
  return tag;
}

/** Looks up a version in the table. To ask whether rules exist for a version, use `isVersion`. */
export function findVersion(tag: string): MesosVersion | undefined {
  const position = positions.get(tag);
  return position === undefined ? undefined : all[position];
}

/**
 * Returns the version whose flags, endpoints and rules apply to `tag`: itself if it is in the table, and otherwise the
 * nearest earlier one. A version of Clusterd follows Clusterd's releases, and one of Apache follows Apache's.
 * Undefined if the tag is malformed, or older than the table.
 */
export function rulesOf(tag: string): MesosVersion | undefined {
  const listed = findVersion(tag);
  if (listed !== undefined || !versionPattern.test(tag)) return listed;
  if (!borrowedRules.has(tag)) borrowedRules.set(tag, nearestEarlier(tag));
  return borrowedRules.get(tag);
}

function nearestEarlier(tag: string): MesosVersion | undefined {
  const isClusterd = tagKind(tag) === "clusterd";
  const earlier = all.filter((known) => compareVersions(known.tag, tag) < 0);
  return (
    earlier.findLast(({ kind }) => (kind === "clusterd") === isClusterd) ??
    // The first releases of Clusterd continue from Apache's last.
    earlier.find((known) => known.tag === releaseOf(tag) && known.tag === FORKED_AT)
  );
}

/** Whether the lookups in mesos/ accept this tag, although the table may lack it. */
export function isVersion(tag: string): boolean {
  return rulesOf(tag) !== undefined;
}

/** A build of Mesos: a version, or a commit and the version that it is based on. */
export interface MesosBuild {
  readonly version: string;
  readonly commit?: string | undefined;
}

/** Whether the tables were written without seeing this build, so that it may have flags and values that they lack. */
export function isUnlisted({ version, commit }: MesosBuild): boolean {
  return commit !== undefined || findVersion(version) === undefined;
}

/** Returns the number that a build of this tag reports: `1.8.0` for 1.8.0-rc3. */
export function releaseOf(tag: string): string {
  return tag === "master" ? MASTER_REPORTS : tag.replace(/-.*/, "");
}

/**
 * Orders versions as the table does, whether or not they are in it. `master` precedes the candidates of 1.12.0, which
 * would be cut from it. Throws on a malformed tag.
 */
export function compareVersions(one: string, other: string): number {
  const from = positions.get(one);
  const to = positions.get(other);
  if (from !== undefined && to !== undefined) return from - to;
  const left = sortKey(one);
  const right = sortKey(other);
  if (left === undefined || right === undefined)
    throw new Error(`${left === undefined ? one : other} is no known Mesos version`);
  return left.map((number, i) => number - (right[i] ?? 0)).find((difference) => difference !== 0) ?? 0;
}

/**
 * Returns the other tag of the same commit, if any. A Mesos release has the same commit as its last release candidate.
 */
export function twinOf(tag: string): string | undefined {
  return twins.get(tag);
}

/** Whether the rules of `tag` lie in the inclusive range `[first, last]` of known tags. Throws if it has none. */
export function inRange(tag: string, [first, last]: readonly [string, string]): boolean {
  const at = positionOf(tag);
  return positionOf(first) <= at && at <= positionOf(last);
}

/**
 * Whether `tag` is the same as or newer than `first`. An Apache version never counts as newer than a Clusterd version,
 * because it lacks Clusterd's changes.
 */
export function atLeast(tag: string, first: string): boolean {
  return compareVersions(tag, first) >= 0 && (tagKind(first) !== "clusterd" || tagKind(tag) === "clusterd");
}

/** Suggests known versions for an unknown tag. Versions from the same minor release are listed first. */
export function nearestVersions(wrong: string, count = 3): string[] {
  const [, release] = /^v?\d+\.\d+\.\d+-\d+\.(\d+)/.exec(wrong) ?? [];
  if (release !== undefined) return nearestClusterd(Number(release), count);
  const wanted = parse(wrong.replace(/^v/, "").replace(/^\d+\.\d+$/, "$&.0"), { loose: true });
  const released = all.filter(({ kind }) => kind === "release" || kind === "candidate");
  if (wanted === null) return released.slice(-count).map((v) => v.tag);
  const distance = (tag: string): number => {
    const v = parse(tag);
    if (v === null) return Number.MAX_SAFE_INTEGER;
    const sameSide = compare(v, wanted) > 0 ? 0.25 : 0;
    const candidate = v.prerelease.length > 0 && wanted.prerelease.length === 0 ? 0.5 : 0;
    return (
      Math.abs(v.major - wanted.major) * 1e6 +
      Math.abs(v.minor - wanted.minor) * 1e3 +
      Math.abs(v.patch - wanted.patch) * 2 +
      candidate +
      sameSide
    );
  };
  return [...released]
    .sort((a, b) => distance(a.tag) - distance(b.tag))
    .slice(0, count)
    .map((v) => v.tag);
}

/**
 * Suggests the closest Clusterd releases. They are handled separately, because semver sorts `1.11.0-0.9.0` before
 * 1.11.0.
 */
function nearestClusterd(minor: number, count: number): string[] {
  const distance = ({ tag }: MesosVersion): number => Math.abs(Number(tag.split(".")[3]) - minor);
  return all
    .filter(({ kind }) => kind === "clusterd")
    .sort((a, b) => distance(a) - distance(b))
    .slice(0, count)
    .map(({ tag }) => tag);
}

/** Returns the numbers by which a tag is sorted, or undefined if it is malformed. */
function sortKey(tag: string): number[] | undefined {
  if (tag === "master") return sortKey(`${MASTER_REPORTS}-rc1`)?.with(4, 0);
  if (!versionPattern.test(tag)) return undefined;
  const [major = 0, minor = 0, patch = 0, ...suffix] = (tag.match(/\d+/g) ?? []).map(Number);
  const stage = ["candidate", "release", "clusterd"].indexOf(tagKind(tag));
  return [major, minor, patch, stage, ...[...suffix, 0, 0, 0].slice(0, 3)];
}

/** Tells a well-formed tag's kind from its form. */
export function tagKind(tag: string): MesosVersion["kind"] {
  if (tag === "master") return "master";
  return tag.includes("-rc") ? "candidate" : tag.includes("-") ? "clusterd" : "release";
}

function positionOf(tag: string): number {
  const position = positions.get(tag) ?? positions.get(rulesOf(tag)?.tag ?? "");
  if (position === undefined) throw new Error(`${tag} is no known Mesos version`);
  return position;
}
