import { dangers } from "../mesos/dangers";
import { vendors } from "../mesos/images/images";
import { isVersion, newestRelease } from "../mesos/versions";
import { type Finding, type Rule, show } from "./fault";
import { oneOfRule } from "./mistake";
import { advise } from "../base/advice";

/** The short names of image sources. */
export const IMAGES: readonly string[] = ["apache", "clusterd", "simulator", ...vendors];
/**
 * The numbers of agents and agent groups are limited by the size of the cluster's subnet, in which each group gets 256
 * addresses (core/model/subnet.ts).
 */
export const MAX_AGENTS = 250;
export const MAX_GROUPS = 15;

/** Checks only the form of a Mesos version. Whether it has an image is checked in unlisted-versions.ts. */
export const mesosVersionRule: Rule<string> = (version) => {
  if (isVersion(version)) return undefined;
  return {
    message: `${show(version)} is not a Mesos version (three numbers, plus -rc1, -rc2, ... for a candidate)`,
    remedy: `write it like "${newestRelease()}"; to list the versions: ${advise("versions")}`,
  };
};

/** Checks only the format of a ZooKeeper version. Whether an image exists is checked later. */
export const zookeeperVersionRule: Rule<string> = (version) => {
  if (/^3\.\d{1,2}(?:\.\d{1,2})?$/.test(version)) return undefined;
  return {
    message: `${show(version)} is not a release of ZooKeeper: they look like 3.6 or 3.6.4`,
    remedy: 'write "3.6", or omit the version to use one available on this machine',
  };
};

export const mastersCountRule: Rule<number> = (count) => majority(count, "masters");

export const zookeeperCountRule: Rule<number> = (count) => majority(count, "ZooKeeper servers");

export const agentsCountRule: Rule<number> = (count) => {
  if (count >= 1 && count <= MAX_AGENTS) return undefined;
  return {
    message:
      count < 1
        ? `a group of ${count} agents offers no resources`
        : `${count} agents exceed the limit of ${MAX_AGENTS} addresses per group`,
    remedy:
      count < 1
        ? "write 1 or more, or remove the group"
        : `write ${MAX_AGENTS} or less, and put the rest in another group`,
  };
};

export const agentGroupsRule: Rule<readonly unknown[]> = (groups) => {
  if (groups.length === 0) {
    return {
      message: "the list of agents is empty, and without an agent no framework gets an offer",
      remedy: "write agents: [{ count: 1 }], or leave agents out for one agent",
    };
  }
  if (groups.length <= MAX_GROUPS) return undefined;
  return {
    message: `${groups.length} groups of agents exceed the network's limit of ${MAX_GROUPS}`,
    remedy: `write ${MAX_GROUPS} groups or less, by merging identical agents into one group with a count`,
  };
};

export const timingsRule = oneOfRule(["default", "fast"], "a set of timings");

export const apiVersionRule: Rule<string> = (version) =>
  version === "mesos-matrix/v1"
    ? undefined
    : {
        message: `${show(version)} is not a version of the file format that this mesos-matrix reads`,
        remedy: "write apiVersion: mesos-matrix/v1",
      };

/** Rejects text that contains NUL, which cannot appear in an argument, an environment value or a path. */
export const processTextRule: Rule<string> = (text) =>
  text.includes("\0")
    ? {
        message: `${show(text)} contains a NUL character, which cannot be passed to a process`,
        remedy: "remove the NUL character",
      }
    : undefined;

export const filePathRule: Rule<string> = (path) =>
  path === ""
    ? { message: "the file has no name", remedy: "write the path of a file" }
    : processTextRule(path);

export const installRule: Rule<string> = (lines) =>
  lines.trim() === ""
    ? { message: "install is empty", remedy: "write the lines that install something, or remove it" }
    : processTextRule(lines);

/**
 * Checks that the number of masters or ZooKeeper servers is between 1 and 5. A separate rule in compatibility/quorum.ts
 * reports even numbers.
 */
function majority(count: number, many: string): Finding | undefined {
  if (count >= 1 && count <= 5) return undefined;
  if (count < 1) return { message: `${count} ${many} cannot run a cluster`, remedy: "write 1, 3 or 5" };
  return {
    message: `${count} ${many} are too many: more than 5 only slow the cluster down`,
    remedy: "write 5 (1, 3 or 5 make sense)",
  };
}

/** Checks that an entry under `confirm` is the id of a known dangerous change. */
export const dangerIdRule = oneOfRule(
  dangers().map(({ id }) => id),
  "a danger",
);

/**
 * Checks the value of `--containerizers`, which lists the containerizers that the agent tries in order. The `external`
 * containerizer was removed in Mesos 1.0.
 */
export const containerizersRule: Rule<string> = (text) =>
  /^(?:mesos|docker|docker,mesos|mesos,docker)$/.test(text)
    ? undefined
    : {
        message: `${show(text)} is not a list of supported containerizers`,
        remedy: 'write "docker,mesos" to run Docker tasks as well',
      };
