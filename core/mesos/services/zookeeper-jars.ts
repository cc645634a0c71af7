/** A jar in a Maven repository. */
export interface Jar {
  readonly groupId: string;
  readonly artifactId: string;
  readonly version: string;
  readonly sha256: string;
}

/** A ZooKeeper release that `image: apache` can build. */
export interface ZookeeperRelease {
  readonly version: string;
  readonly jars: readonly Jar[];
}

/**
 * The newest release of each line that we have tested. Source: the files with each row's coordinates on Maven Central.
 * After you add a release with its checksums, run `npm run test:soak -- variations --file zookeeper-releases`.
 */
const releases: readonly ZookeeperRelease[] = [
  release("3.4.14", {
    zookeeper: "23ef2bf90c8ca233f68bf3c24ab69947fc7b38e8c8b9327f5c2fd9140ae7aecf",
  }),
  release("3.5.10", {
    zookeeper: "6e464f38311feafa64c1759ba70c99a8df7c5fa73015566106472dbeae9f91a2",
    "zookeeper-jute": "edc31093829ab70f082456d0baecf1eade3f3d6f4dc81c1d3a1e04ed2920086d",
  }),
  release("3.6.4", {
    zookeeper: "570794d876e9abf0367d03e8ca4e50274d3c57a730d739d862bd1fe0b4f5f805",
    "zookeeper-jute": "f3477ca671fe1a91553b5279ab7ad01e435d20cd7de902252a82716e70a3e730",
  }),
  release("3.7.2", {
    zookeeper: "b12d6fb4afd7b3849d3a9a5a38b9260c23a12e1ea58ca8c8d775880249cb8eac",
    "zookeeper-jute": "ad15d812b1f01f373638443adcda0e23fda549d65ced2be8c4f64bef33b5d774",
  }),
  release("3.8.6", {
    zookeeper: "a00943a87b9c83379267ebda487be1ddb83e9997a03e59f9199338a033b71ed7",
    "zookeeper-jute": "640777a745364b617d05a0309cd2edc5d725d76f9d93e2b29f07561da9575efb",
  }),
  release("3.9.6", {
    zookeeper: "09bdf93be7c0b5b7cd9fe51bee6abe424796cd5aaf75cf0c10bbd6f1273562ee",
    "zookeeper-jute": "74f9cb1e4ba899ecc4b816201b4afd1c63c256705bd9176393fac4071597c75f",
  }),
];

/** Lists the ZooKeeper releases that `image: apache` can build, oldest first. */
export function builtZookeepers(): string[] {
  return releases.map(({ version }) => version);
}

/** Looks up a release by its version or its line: `3.5.10` or `3.5`. */
export function zookeeperRelease(wanted: string): ZookeeperRelease | undefined {
  return releases.find(({ version }) => [version, version.replace(/\.\d+$/, "")].includes(wanted));
}

function release(version: string, checksums: Readonly<Record<string, string>>): ZookeeperRelease {
  const groupId = "org.apache.zookeeper";
  return {
    version,
    jars: Object.entries(checksums).map(([artifactId, sha256]) => ({ groupId, artifactId, version, sha256 })),
  };
}
