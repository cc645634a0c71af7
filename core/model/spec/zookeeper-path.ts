import { type Rule, show } from "../../validation/fault";
import type { ClusterSpec } from "./spec";

export const defaultZookeeperPath = "/mesos";

/** The znode under which a cluster's masters elect their leader. */
export function zookeeperPathOf({ zookeeper }: Pick<ClusterSpec, "zookeeper">): string {
  return zookeeper.path ?? defaultZookeeperPath;
}

const owners: ReadonlyMap<string, string> = new Map([
  ["zookeeper", "ZooKeeper"],
  ["marathon", "Marathon"],
]);

/** ZooKeeper allows more characters, but the path also has to pass through every client's parser of URLs. */
export const zookeeperPathRule: Rule<string> = (path) => {
  const names = path
    .replace(/^\s*zk:\/\/[^/]*/, "")
    .split("/")
    .map((name) => name.trim())
    .filter((name) => name !== "");
  const [first = ""] = names;
  const owner = owners.get(first);
  if (owner !== undefined)
    return {
      message: `/${first} is where ${owner} keeps its own data`,
      remedy: "write another path, such as /mesos",
    };
  const isValid = names.length > 0 && names.every((name) => /^(?!\.\.?$)[\w.-]+$/.test(name));
  const meant = `/${names.join("/")}`;
  if (isValid && meant === path) return undefined;
  return {
    // A whole URL may have a password in it.
    message: `${show(path.replace(/(?<=zk:\/\/).*@/s, ""))} is not a path of names with letters, digits, _, - and ., each after a slash`,
    remedy: isValid ? `write ${meant}` : "write it like /mesos or /staging/mesos",
  };
};

export function pathOfUrl(url: string | undefined): string | undefined {
  return /zk:\/\/[^/]*(\/.*)$/.exec(url ?? "")?.[1];
}
