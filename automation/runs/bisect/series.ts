import { ConfigError, type Problem, problemIn } from "../../../core/validation/problem";
import { amongKnownVersions, versionInName } from "../../../core/model/spec/version-order";
import { findVersion, isVersion, tagKind, nearestVersions } from "../../../core/mesos/versions";
import { show } from "../../../core/validation/fault";
import { oneOf } from "../../../core/base/text";

/** One version in the range that is being bisected. */
export interface SeriesMember {
  readonly version: string;
  /** Other tags of the same commit. For example, a release shares its commit with its last release candidate. */
  readonly alike: readonly string[];
  /** Lower ranks are tried first: 0 for a minor release, 1 for a patch release, 2 for a release candidate. */
  readonly rank: number;
}

/**
 * Lists the versions from `good` to `bad`, oldest first. Each commit appears once, under its release tag if
 * it has one. Clusterd versions are included only if `good` or `bad` is a Clusterd version.
 * @param own the versions and commits that the matrix file brings, by their names on the axis
 * @throws ConfigError if either version is unknown, or both are the same commit
 */
export function seriesBetween(good: string, bad: string, own: readonly string[] = []): SeriesMember[] {
  const all = amongKnownVersions(own);
  const from = all.indexOf(good);
  const to = all.indexOf(bad);
  const problems = [
    ...(from < 0 ? [unknown("--good", good, own)] : []),
    ...(to < 0 ? [unknown("--bad", bad, own)] : []),
    ...(from >= 0 && from === to ? [sameVersion(good)] : []),
  ];
  if (problems.length > 0) throw new ConfigError(problems);
  const isClusterd = (name: string): boolean => tagKind(versionInName(name)) === "clusterd";
  const clusterd = [good, bad].some(isClusterd);
  // A branch, or a second build of some version, has no fixed place in the history.
  const isStep = (name: string): boolean =>
    name !== "master" && !/\+(?![0-9a-f]+$)/.test(name) && (clusterd || !isClusterd(name));
  const between = all.slice(from, to + 1).filter((name) => name === good || name === bad || isStep(name));
  const commitOf = (name: string): string => findVersion(name)?.commit ?? name;
  const commits = [...new Set(between.map(commitOf))];
  if (commits.length === 1) throw new ConfigError([sameCommit(good, bad)]);
  return commits.map((commit) => {
    const tags = between.filter((name) => commitOf(name) === commit);
    // Keep the tags that the user gave for `good` and `bad`, even if the commit has another tag.
    const version = tags.find((tag) => tag === good || tag === bad) ?? tags.at(-1) ?? "";
    return { version, alike: tags.filter((tag) => tag !== version), rank: rankOf(version) };
  });
}

/** Whether both versions are known, or among `own`, and the first is newer. */
export function isNewer(one: string, other: string, own: readonly string[]): boolean {
  const tags = amongKnownVersions(own);
  return tags.includes(other) && tags.indexOf(one) > tags.indexOf(other);
}

function rankOf(version: string): number {
  if (/-rc\d+$|\+/.test(version)) return 2;
  return version.endsWith(".0") ? 0 : 1;
}

function unknown(option: string, version: string, own: readonly string[]): Problem {
  const message = `${show(version)} is not a known Mesos version`;
  const builds = own.filter((name) => findVersion(name) === undefined);
  const remedies = [
    `the nearest are ${oneOf(nearestVersions(version))}`,
    ...(builds.length === 0 ? [] : [`the file brings ${builds.slice(0, 8).join(", ")}`]),
    ...(isVersion(version)
      ? ["to bring a build of it, add it to the axis with its image (docs/candidates.md)"]
      : []),
  ];
  return problem(option, message, remedies.join("; "));
}

function sameVersion(version: string): Problem {
  return problem(
    "--good",
    `--good and --bad are both ${version}`,
    "give two versions between which to search",
  );
}

function sameCommit(good: string, bad: string): Problem {
  const message = `--good ${good} and --bad ${bad} are the same commit, so nothing changes between them`;
  return problem("--good", message, "give an older version as --good or a newer one as --bad");
}

function problem(path: string, message: string, remedy: string): Problem {
  return problemIn("command line", path, message, remedy);
}
