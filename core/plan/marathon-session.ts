import type { ClusterPlan, ContainerPlan } from "./types";
import { marathonFlag, zookeeperTick } from "./node-settings";

/**
 * Marathon's default ZooKeeper session timeout since 0.11. Earlier releases request 30 minutes, but that does not delay
 * a restart, because they do not wait for their old session to expire.
 */
const defaultMilliseconds = 10_000;

/**
 * Seconds until ZooKeeper expires a dead Marathon's session. ZooKeeper grants timeouts of 2 to 20 ticks, and expires
 * sessions at the next tick. Source: ZooKeeper programmer's guide, "ZooKeeper Sessions".
 */
export function marathonSessionSeconds(
  plan: Pick<ClusterPlan, "containers">,
  marathon: ContainerPlan,
): number {
  const requested = marathonFlag(marathon, "zk_session_timeout");
  const tick = zookeeperTick(plan);
  const granted = Math.min(Math.max(Number(requested ?? defaultMilliseconds), 2 * tick), 20 * tick);
  return (granted + tick) / 1000;
}
