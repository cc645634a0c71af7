import type { ClusterPlan, ContainerPlan } from "./types";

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
  { containers }: Pick<ClusterPlan, "containers">,
  { argv }: ContainerPlan,
): number {
  const requested = /--zk_session_timeout[ =](\d+)/.exec(argv.join(" "))?.[1];
  const files = containers.find(({ role }) => role === "zookeeper")?.uploads;
  const tick = Number(/tickTime=(\d+)/.exec(JSON.stringify(files ?? []))?.[1] ?? 2000);
  const granted = Math.min(Math.max(Number(requested ?? defaultMilliseconds), 2 * tick), 20 * tick);
  return (granted + tick) / 1000;
}
