// Pure.
import type { ClusterPlan, ReadinessNode } from "../../core/model/plan";
import type { NodeConnection } from "../../core/drills/faults";

/** A line of `ss --no-header --tcp --all --numeric --processes --ipv4`. */
const socketLine = /^(\S+)\s+\d+\s+\d+\s+[\d.]+\S*:(\d+)\s+([\d.]+):(\d+|\*)(?:.*?\bpid=(\d+))?/;

/**
 * Parses `ss` output to find the established connections of the process that listens on the node's port. If `ss` lacks
 * permission to show pids, all connections in the network namespace are assumed to belong to that process.
 */
export function connectionsOf({ port }: Pick<ReadinessNode, "port">, listing: string): NodeConnection[] {
  const sockets = listing.split("\n").flatMap((line) => {
    const [, state, own, peer = "", peerPort, pid] = socketLine.exec(line) ?? [];
    return state === undefined ? [] : [{ state, pid, port: Number(own), peer, peerPort: Number(peerPort) }];
  });
  const listener = sockets.find((socket) => socket.state === "LISTEN" && socket.port === port);
  return sockets
    .filter(({ state, pid }) => state === "ESTAB" && listener !== undefined && pid === listener.pid)
    .map(({ port, peer, peerPort }) => ({ port, peer, peerPort }));
}

/**
 * Selects the leading master's connections to frameworks, including Marathon and the user's containers, by excluding its connections to the other
 * cluster nodes. With host networking, or as a task, a framework may have the same address as a node, so ports are compared too.
 * @param others the connections of the other masters and the agents, by key; only needed for a node whose address a framework may have
 */
export function frameworkConnections(
  { network, readiness }: ClusterPlan,
  ofLeader: readonly NodeConnection[],
  others: ReadonlyMap<string, readonly NodeConnection[]>,
): NodeConnection[] {
  const nodes = readiness.nodes.filter(({ role }) => !["marathon", "user", "leader-proxy"].includes(role));
  const leadsTo = ({ peer, peerPort }: NodeConnection, { key, address, port }: ReadinessNode): boolean => {
    if (peer !== address) return false;
    const theirs = others.get(key) ?? [];
    if ((network !== undefined && theirs.length === 0) || peerPort === port) return true;
    return theirs.some((one) => one.port === peerPort);
  };
  return ofLeader.filter((connection) => !nodes.some((node) => leadsTo(connection, node)));
}
