import { ACL, createClient, CreateMode, type Client } from "node-zookeeper-client";

/** Creates a persistent znode. @param server `host:port` */
export function writeNode(server: string, path: string, content: string): Promise<void> {
  return withClient(server, (client, done) => {
    client.mkdirp(path, Buffer.from(content), ACL.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT, (error) => {
      done(error, undefined);
    });
  });
}

/** Reads a znode. Rejects if there is no result within `ms` milliseconds. */
export function readNode(server: string, path: string, ms = 90_000): Promise<string> {
  return withClient(
    server,
    (client, done) => {
      client.getData(path, (error, data) => {
        done(error, data?.toString("utf8") ?? "");
      });
    },
    ms,
  );
}

type Done<T> = (error: Error | null | undefined, value: T) => void;

async function withClient<T>(
  server: string,
  ask: (client: Client, done: Done<T>) => void,
  ms = 90_000,
): Promise<T> {
  const client = createClient(server, { sessionTimeout: 10_000, spinDelay: 200, retries: 0 });
  try {
    return await new Promise<T>((resolve, reject) => {
      const timer = setTimeout(() => {
        reject(new Error(`ZooKeeper at ${server} does not answer`));
      }, ms);
      client.on("connected", () => {
        ask(client, (error, value) => {
          clearTimeout(timer);
          if (error) reject(error);
          else resolve(value);
        });
      });
      client.connect();
    });
  } finally {
    client.close();
  }
}
