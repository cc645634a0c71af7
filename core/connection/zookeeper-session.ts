import type { Client } from "node-zookeeper-client";
import { within } from "../base/wait";

/** From STATES in the client's lib/ConnectionManager.js. */
const states = { connecting: 1, closing: -1 };

/**
 * Does some work in a ZooKeeper session. Rejects if it does not finish in time, which happens when there is no quorum.
 * @param servers `host:port,host:port`
 */
export async function inZookeeper<T>(
  servers: string,
  seconds: number,
  work: (client: Client) => Promise<T>,
): Promise<T> {
  const { createClient } = await import("node-zookeeper-client");
  const client = createClient(servers, { sessionTimeout: 10_000, spinDelay: 500, retries: 0 });
  try {
    const connected = new Promise<void>((resolve) => client.on("connected", resolve));
    client.connect();
    const result = connected.then(() => work(client));
    return await within(result, seconds, () => {
      throw new Error(`timed out after ${seconds} s`);
    });
  } finally {
    disconnect(client);
  }
}

/** ZooKeeper's error code for a znode that does not exist. */
const noNode = -101;

/** Deletes a znode with all below it. Some may vanish meanwhile, because the sessions that own them expire. */
export async function removeTree(client: Client, znode: string): Promise<void> {
  const children = await new Promise<readonly string[]>((resolve) => {
    client.getChildren(znode, (_, found) => resolve(found ?? []));
  });
  await Promise.all(children.map((child) => removeTree(client, `${znode}/${child}`)));
  await new Promise<void>((resolve, reject) => {
    client.remove(znode, -1, (error) => (error && error.code !== noNode ? reject(error) : resolve()));
  });
}

/**
 * Closes the client and also stops its timer and socket. Otherwise, a client that never connected would keep
 * retrying.
 */
function disconnect(client: Client): void {
  const { connectionManager: manager } = client;
  // During the handshake, the client would read the server's answer as the reply to `close`, and crash the process.
  if (manager.state === states.connecting) manager.setState(states.closing);
  else client.close();
  setTimeout(() => {
    clearTimeout(manager.connectTimeoutHandler ?? undefined);
    manager.socket?.destroy();
  }, 500);
}
