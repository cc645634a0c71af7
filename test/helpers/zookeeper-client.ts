import { promisify } from "node:util";
import { ACL, CreateMode } from "node-zookeeper-client";
import { inZookeeper } from "../../core/connection/zookeeper-session";

/** Creates a persistent znode. @param server `host:port` */
export async function writeNode(server: string, path: string, content: string): Promise<void> {
  await inZookeeper(server, 90, (client) =>
    promisify(client.mkdirp.bind(client))(
      path,
      Buffer.from(content),
      ACL.OPEN_ACL_UNSAFE,
      CreateMode.PERSISTENT,
    ),
  );
}

/** Reads a znode. Rejects if there is no result in time. */
export async function readNode(server: string, path: string, seconds = 90): Promise<string> {
  const data = await inZookeeper(server, seconds, (client) => promisify(client.getData.bind(client))(path));
  return data?.toString("utf8") ?? "";
}
