import {
  bundledZookeeperClient,
  serves34Clients,
  zookeeperLine,
  zookeeperLines,
  zookeeperGuarantee,
} from "../../mesos/services/zookeeper";
import { builtZookeepers, zookeeperRelease } from "../../mesos/services/zookeeper-jars";
import type { ClusterRule } from "../../model/spec/rule";

/**
 * Rules that check the ZooKeeper server version against the client that Mesos bundles. These rules apply only if the
 * user chose a ZooKeeper version.
 */
export const zookeeperRules: readonly ClusterRule[] = [
  {
    id: "zookeeper-beyond-client",
    title: "these ZooKeeper servers do not promise to support a 3.4 client",
    verdict: "unknown",
    ...zookeeperGuarantee,
    check: ({ zookeeper: { version }, masters }) =>
      version === undefined || serves34Clients(version) !== false
        ? []
        : [
            {
              path: ["zookeeper", "version"],
              why: `ZooKeeper ${version} does not promise to support the ${bundledZookeeperClient(masters.version)} client in Mesos ${masters.version}`,
              remedy: "use 3.6 or older to be safe (no failure is known)",
            },
          ],
  },
  {
    id: "zookeeper-line-unknown",
    title: "nothing is known about this release line of ZooKeeper",
    verdict: "unknown",
    fact: `the release lines known here are ${zookeeperLines().join(", ")}`,
    source: "https://zookeeper.apache.org/releases.html",
    check: ({ zookeeper: { version } }) =>
      version === undefined || serves34Clients(version) !== undefined
        ? []
        : [
            {
              path: ["zookeeper", "version"],
              why: `ZooKeeper ${version} is not in a known release line`,
              remedy: 'write "3.6", or omit the version to use one available on this machine',
            },
          ],
  },
  {
    id: "zookeeper-not-built",
    title: "image: apache does not have this ZooKeeper release",
    verdict: "refuse",
    fact: `image: apache has the checksums of one release per line: ${builtZookeepers().join(", ")}`,
    source: "mesos-matrix core/mesos/services/zookeeper-jars.ts",
    check: ({ zookeeper: { version, image } }) => {
      if (image?.kind !== "apache" || version === undefined || zookeeperRelease(version) !== undefined)
        return [];
      const near = zookeeperRelease(zookeeperLine(version)?.minor ?? "");
      const choice = near === undefined ? `one of ${builtZookeepers().join(", ")}` : `"${near.version}"`;
      return [
        {
          path: ["zookeeper", "version"],
          why: `image: apache has no ZooKeeper ${version}`,
          remedy: `write ${choice}, or remove the image to use Docker Hub's`,
        },
      ];
    },
  },
];
