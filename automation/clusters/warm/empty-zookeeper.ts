// Starting ZooKeeper's JVM is the slowest part of a reset. If only Mesos has written to the server, the reset deletes
// Mesos' znodes instead. In any doubt, the server is replaced like every other container.
import { existsSync, readFileSync } from "node:fs";
import { connect } from "node:net";
import * as path from "node:path";
import { text } from "node:stream/consumers";
import type { Client, Stat } from "node-zookeeper-client";
import { inZookeeper, removeTree } from "../../../core/connection/zookeeper-session";
import type { ClusterPlan, ContainerPlan } from "../../../core/model/plan";
import { zookeeperPathIn } from "../../../core/model/node-settings";
import { replaceFile } from "../../../core/system/replace-file";
import { stackFolder } from "../../../core/pulumi/stack-folder";
import { isRouted } from "../../../core/system/routes";

const timeoutSeconds = 5;

/** A server is replaced after this many requests, because each adds up to 8 KB to its memory. */
const maxRequests = 1500;

interface Znode {
  readonly children: readonly string[];
  readonly stat: Pick<Stat, "version" | "aversion" | "czxid" | "pzxid">;
}

/** Returns the ZooKeeper server that a reset may keep. An ensemble is always replaced. */
export function soleZookeeper({ containers }: ClusterPlan): ContainerPlan | undefined {
  const servers = containers.filter(({ role }) => role === "zookeeper");
  return servers.length === 1 ? servers[0] : undefined;
}

/**
 * Deletes Mesos' znodes, once the cluster's other containers are gone. Never rejects.
 * @returns false if the server may hold anything else, and must be replaced
 */
export async function emptyZookeeper(plan: ClusterPlan, server: ContainerPlan): Promise<boolean> {
  const {
    address,
    listen: [port = 2181],
  } = server;
  try {
    if (!(await isRouted(address, plan.network?.gateway ?? "")) || !isIdle(await statusOf(address, port)))
      return false;
    return await inZookeeper(`${address}:${port}`, timeoutSeconds, async (client) => {
      // The masters also created the parents of a nested path.
      const top = zookeeperPathIn(plan).split("/", 2).join("/");
      const paths = ["/", "/zookeeper", "/zookeeper/quota", top];
      if (!hasOnlyMesos(await Promise.all(paths.map((one) => read(client, one))))) return false;
      await removeTree(client, top);
      replaceFile(timeFile(plan.cluster), new Date().toISOString());
      return true;
    });
  } catch {
    return false;
  }
}

/** The ISO time at which a reset last emptied a cluster's ZooKeeper. Older lines of its log belong to earlier tests. */
export function emptiedAt(cluster: string): string | undefined {
  return existsSync(timeFile(cluster)) ? readFileSync(timeFile(cluster), "utf8") : undefined;
}

function statusOf(host: string, port: number): Promise<string> {
  const socket = connect({ host, port, signal: AbortSignal.timeout(timeoutSeconds * 1000) });
  socket.write("srvr");
  return text(socket);
}

/** A client that is still connected would keep its session and its watches. */
function isIdle(status: string): boolean {
  // The one connection is this query.
  return /^Connections: 1$/m.test(status) && Number(/^Received: (\d+)$/m.exec(status)?.[1]) < maxRequests;
}

function hasOnlyMesos([root, system, quota, mesos]: readonly (Znode | undefined)[]): boolean {
  if (!root || !system || !quota || !mesos) return false;
  return (
    [root, system, quota].every(({ stat }) => stat.version === 0 && stat.aversion === 0) &&
    // `pzxid` is the transaction that last added or removed a child, so it also shows znodes that are gone again.
    [system, quota].every(({ stat }) => stat.pzxid.equals(stat.czxid)) &&
    root.stat.pzxid.equals(mesos.stat.czxid) &&
    root.children.length === 2
  );
}

/** Resolves to undefined if the znode is missing or unreadable. */
function read(client: Client, znode: string): Promise<Znode | undefined> {
  return new Promise((resolve) => {
    client.getChildren(znode, (_, children, stat) => resolve(children && stat && { children, stat }));
  });
}

function timeFile(cluster: string): string {
  return path.join(stackFolder(cluster), "zookeeper-emptied");
}
