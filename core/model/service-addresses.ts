import { zookeeperPathIn } from "./node-settings";
import type { ClusterPlan, ContainerPlan } from "./plan";

/** The `host:port` of the container's service inside the cluster. */
export function serviceAddress({ address, listen }: Pick<ContainerPlan, "address" | "listen">): string {
  return `${address}:${listen[0] ?? 0}`;
}

/** The cluster's ZooKeeper URL, in the format that Mesos and schedulers expect. */
export function zookeeperUrl(plan: Pick<ClusterPlan, "containers">): string {
  const servers = plan.containers.filter(({ role }) => role === "zookeeper").map(serviceAddress);
  return zookeeperUrlAt(servers, zookeeperPathIn(plan));
}

/** Builds a ZooKeeper URL from `host:port` addresses. */
export function zookeeperUrlAt(servers: readonly string[], path: string): string {
  return `zk://${servers.join(",")}${path}`;
}
