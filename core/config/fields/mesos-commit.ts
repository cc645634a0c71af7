import { type Finding, type Path, type Rule, show } from "../../validation/fault";
import { isMapping } from "../../base/json";
import { isOwnImage } from "../images/image-source";

/** Checks that the value looks like a git commit hash. */
export const commitRule: Rule<string> = (commit) => {
  if (/^[0-9a-f]{7,40}$/.test(commit)) return undefined;
  return {
    message: `${show(commit)} is not a commit: 7 to 40 of the digits 0-9 and a-f`,
    remedy: "write what git rev-parse HEAD prints where it was built",
  };
};

/** The keys under `mesos:` that select a version or commit. */
interface MesosKeys {
  readonly version?: string | undefined;
  readonly image?: unknown;
  readonly commit?: string | undefined;
  readonly base?: string | undefined;
}

/**
 * Checks `mesos.commit` and `mesos.base`. A cluster that runs an untagged commit cannot use a vendor's image. It must
 * also set `base` to the release that the commit is based on. The returned paths are relative to `mesos:`.
 */
export function commitFaults(mesos: MesosKeys): { finding: Finding; path: string[] }[] {
  const { version, image, commit, base } = mesos;
  const fault = (key: string, message: string, remedy: string) => [
    { path: [key], finding: { message, remedy } },
  ];
  if (commit === undefined) {
    if (base === undefined) return [];
    const message = "a base is given, but no commit";
    return fault("base", message, `write version: "${base}", or add commit:`);
  }
  if (version !== undefined) {
    const message = "both a version and a commit are given";
    return fault("version", message, `write base: "${version}" in place of version:`);
  }
  if (base === undefined) {
    const message = `the flags and endpoints of commit ${commit} are unknown`;
    const remedy = 'add the version that it is based on, such as base: "1.11.0" or base: master';
    return fault("commit", message, remedy);
  }
  if (isOwnImage(image)) return [];
  const what = image === undefined ? "the default image" : show(image);
  const remedy =
    'name your own build, such as image: "my/mesos:{version}" or { installTree: "builds/{version}" }';
  return fault(image === undefined ? "commit" : "image", `${what} does not contain commit ${commit}`, remedy);
}

/**
 * Returns the path at which a raw cluster config sets the cluster-wide Mesos version. For a build from a commit, that
 * is `mesos.base`.
 */
export function commonVersionPath(cluster: unknown): Path {
  const mesos = isMapping(cluster) ? cluster.mesos : undefined;
  if (!isMapping(mesos)) return ["mesos"];
  return mesos.commit === undefined ? ["mesos", "version"] : ["mesos", "base"];
}
