import { defaultZookeeperPath } from "../config/fields/zookeeper-path";
import type { ClusterPlan } from "./types";

/** Reads the path from the masters' arguments, which stored and recovered plans have too. */
export function zookeeperPathIn({ containers }: Pick<ClusterPlan, "containers">): string {
  const argv = containers.flatMap((one) => (one.role === "master" ? one.argv : []));
  const url = argv.find((word) => word.startsWith("--zk="));
  return pathOfUrl(url) ?? defaultZookeeperPath;
}

export function pathOfUrl(url: string | undefined): string | undefined {
  return /zk:\/\/[^/]*(\/.*)$/.exec(url ?? "")?.[1];
}

/** Masters change one after another, and those on different paths would hold separate elections over one registry. */
export const whyPathIsFixed =
  "masters on two paths elect two leaders, and frameworks keep waiting at the old path";

/** Returns the reason to refuse an update of an existing cluster, or undefined if its path stays. */
export function pathChangeRefusal(deployed: ClusterPlan, wanted: string): string | undefined {
  const path = zookeeperPathIn(deployed);
  if (path === wanted || !deployed.containers.some(({ role }) => role === "master")) return undefined;
  return [
    `zookeeper.path of ${deployed.cluster} cannot change from ${path} to ${wanted}: ${whyPathIsFixed}`,
    `write zookeeper: { path: ${path} }, or remove the cluster and create it again`,
  ].join("\n");
}
