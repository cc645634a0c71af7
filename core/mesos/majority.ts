/**
 * Returns the smallest majority of `members`. This is the quorum size for both the masters' replicated log and a
 * ZooKeeper ensemble. Source: apache/mesos docs/operational-guide.md, apache/zookeeper zookeeperInternals.md.
 */
export function majorityOf(members: number): number {
  return Math.floor(members / 2) + 1;
}
