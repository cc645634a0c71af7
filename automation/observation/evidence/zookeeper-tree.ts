import type { Client } from "node-zookeeper-client";
import { inZookeeper } from "../../../core/connection/zookeeper-session";

/** Limits on the number of znodes to dump and the bytes per znode. Mesos and its frameworks stay well below both. */
const maxNodes = 2000;
const maxBytes = 2000;

/**
 * Dumps the whole ZooKeeper tree, with one znode and its data per line. Rejects if no server responds in
 * time, which happens when ZooKeeper has no quorum.
 * @param servers `host:port,host:port`
 */
export function zookeeperTree(servers: string, seconds: number): Promise<string[]> {
  return inZookeeper(servers, seconds, walk);
}

async function walk(client: Client): Promise<string[]> {
  const lines: string[] = [];
  const open = ["/"];
  while (open.length > 0 && lines.length < maxNodes) {
    const path = open.shift() ?? "/";
    const children = (await childrenOf(client, path)).sort();
    // Traverse depth first, so that each znode is listed directly before its children.
    open.unshift(...children.map((child) => (path === "/" ? `/${child}` : `${path}/${child}`)));
    const data = await dataOf(client, path);
    lines.push(data === "" ? path : `${path}  ${data}`);
  }
  return lines;
}

/** Lists a znode's children. A znode that is deleted during the traversal is treated as having none. */
function childrenOf(client: Client, path: string): Promise<string[]> {
  return new Promise((resolve) => {
    client.getChildren(path, (_, children) => {
      resolve(children ?? []);
    });
  });
}

/** Reads a znode's data, keeping only the printable part of binary data such as protobuf. */
function dataOf(client: Client, path: string): Promise<string> {
  return new Promise((resolve) => {
    client.getData(path, (_, data) => {
      const text = (data ?? Buffer.alloc(0)).subarray(0, maxBytes).toString("utf8");
      resolve(text.replace(/[^\x20-\x7e]+/g, " ").trim());
    });
  });
}
