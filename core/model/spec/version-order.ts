import { allVersions, compareVersions, isVersion } from "../../mesos/versions";

/** Returns the version in the name of a value on the `mesos` axis. For a commit, this is its base. */
export function versionInName(name: string): string {
  return name.replace(/\+.*/s, "");
}

/** Sorts names from the `mesos` axis in among the known versions, oldest first. A commit follows its base. */
export function amongKnownVersions(names: readonly string[]): string[] {
  const all = new Set([...allVersions().map(({ tag }) => tag), ...names]);
  return [...all]
    .filter((name) => isVersion(versionInName(name)))
    .sort(
      (a, b) =>
        compareVersions(versionInName(a), versionInName(b)) ||
        Number(a.includes("+")) - Number(b.includes("+")),
    );
}
