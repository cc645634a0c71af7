import { atLeast } from "../versions";
import type { Fact } from "../fact";

/** Differences between ZooKeeper releases that affect a cluster's configuration. */
export interface ZookeeperTraits {
  /**
   * Whether the servers are listed in a separate file, each with its client port (`;2181`). Source: ZOOKEEPER-107,
   * 3.5.0 release notes.
   */
  readonly dynamicConfig: boolean;
  /** Whether the server officially supports the 3.4 client, which all Mesos versions use. */
  readonly serves34: boolean;
}

interface Row {
  readonly minor: string;
  readonly traits: ZookeeperTraits;
  readonly source: string;
}

const rows: readonly Row[] = [
  line("3.4", { dynamicConfig: false, serves34: true }),
  line("3.5", { dynamicConfig: true, serves34: true }),
  line("3.6", { dynamicConfig: true, serves34: true }),
  line("3.7", { dynamicConfig: true, serves34: false }),
  line("3.8", { dynamicConfig: true, serves34: false }),
  line("3.9", { dynamicConfig: true, serves34: false }),
];

/** The default release line. Debian 12 ships 3.8.0, and there is an official 3.8 image. */
export const defaultZookeeper = "3.8";

/** Lists the known ZooKeeper release lines, such as `3.8`, oldest first. */
export function zookeeperLines(): string[] {
  return rows.map((row) => row.minor);
}

/** Looks up the traits of a ZooKeeper version such as `3.8` or `3.8.4`. Undefined if its release line is unknown. */
export function zookeeperTraits(version: string): ZookeeperTraits | undefined {
  return zookeeperLine(version)?.traits;
}

/** Looks up the release line (major.minor) of a ZooKeeper version. Undefined if it is unknown. */
export function zookeeperLine(version: string): Row | undefined {
  return rows.find((row) => version === row.minor || version.startsWith(`${row.minor}.`));
}

/** The ZooKeeper project's compatibility guarantee between clients and servers of different releases. */
export const zookeeperGuarantee: Fact = {
  fact: "Mesos carries the ZooKeeper 3.4 C client; ZooKeeper promises one minor release in either direction, and its release notes name 3.4 clients for servers up to 3.6 only",
  source: "https://cwiki.apache.org/confluence/display/ZOOKEEPER/ReleaseManagement",
};

/**
 * Returns the version of the ZooKeeper C client that is bundled with a Mesos version's masters, agents and libmesos.
 * Source: apache/mesos 3rdparty at 0.28.3 and 1.0.0.
 */
export function bundledZookeeperClient(mesosVersion: string): string {
  return atLeast(mesosVersion, "1.0.0-rc1") ? "3.4.8" : "3.4.5";
}

/** Whether this ZooKeeper version officially supports 3.4 clients. Returns undefined if its release line is unknown. */
export function serves34Clients(version: string): boolean | undefined {
  return zookeeperTraits(version)?.serves34;
}

function line(minor: string, traits: ZookeeperTraits): Row {
  return { minor, traits, source: "https://zookeeper.apache.org/releases.html" };
}
