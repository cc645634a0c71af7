// Prints the names of the Mesos and ZooKeeper images on the local Docker engine. The names depend on the base
// image's id, which differs between image stores.
import { apacheReference } from "../../core/images/sources/apache/apache";
import { packagedZookeeperReference } from "../../core/images/sources/zookeeper";
import { quietOptions } from "../helpers/harness";

async function main(version: string): Promise<void> {
  const mesos = await apacheReference(version, quietOptions);
  const zookeeper = await packagedZookeeperReference(quietOptions);
  process.stdout.write(JSON.stringify({ mesos, zookeeper }));
}

void main(process.argv[2] ?? "");
