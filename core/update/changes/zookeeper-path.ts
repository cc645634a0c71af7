import type { ClusterPlan } from "../../model/plan";
import { zookeeperPathIn } from "../../model/node-settings";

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
