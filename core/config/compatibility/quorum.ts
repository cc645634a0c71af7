import type { ClusterRule, Hit } from "../../model/spec/rule";

/**
 * Rules about quorum sizes. For both masters and ZooKeeper servers, the quorum is a majority. Users cannot override the
 * masters' quorum.
 */
export const quorumRules: readonly ClusterRule[] = [
  {
    id: "masters-even",
    title: "an even number of masters tolerates no more failures than one fewer",
    verdict: "refuse",
    fact: "the replicated log needs a quorum of more than half of the masters: two masters tolerate no failure, and four tolerate one, just like three",
    source: "apache/mesos docs/operational-guide.md, docs/high-availability.md",
    check: ({ masters: { count } }) => even(count, "masters", "masters"),
  },
  {
    id: "zookeeper-even",
    title: "an even number of ZooKeeper servers tolerates no more failures than one fewer",
    verdict: "refuse",
    fact: "ZooKeeper needs more than half of its servers: two servers tolerate no failure, and four tolerate one, just like three",
    source: "apache/zookeeper zookeeper-docs/src/main/resources/markdown/zookeeperAdmin.md",
    check: ({ zookeeper: { count } }) => even(count, "zookeeper", "ZooKeeper servers"),
  },
];

function even(count: number, part: "masters" | "zookeeper", many: string): Hit[] {
  if (count % 2 === 1) return [];
  const why = `${count} ${many} tolerate no more failures than ${count - 1}`;
  return [{ path: [part, "count"], why, remedy: `write ${count - 1} or ${count + 1}` }];
}
