import type { ClusterPlan, ReadinessNode } from "../../../../core/model/plan";
import { keyLogAddress, keyLogPort } from "../../../../core/model/node-settings";
import type { Decoder, PacketSink } from "./decoder";
import { addressesOf, protocolOf, socketsOf, tcp } from "./ipv4";
import { keyLineIn } from "./tls/key-ring";

/** The packets between the test and the agents of one host. */
export interface AgentTraffic extends PacketSink {
  /** The tcpdump expression for them. It may match others too, which `add` ignores. */
  readonly filter: string;
  /** Reports that some of them may be missing. */
  miss(why: string): void;
}

/** Sorts a host's captured packets by agent, for the decoder. Returns undefined if the host has no agent. */
export function agentTraffic(plan: ClusterPlan, host: string, decoder: Decoder): AgentTraffic | undefined {
  const agents = plan.readiness.nodes.filter((node) => node.role === "agent" && node.host === host);
  if (agents.length === 0) return undefined;
  const sinks = new Map(
    agents.map((agent) => [socketOf(agent), decoder.packetsOf(agent.key, socketOf(agent), "agent")]),
  );
  const keyLogs = keyLogSockets(plan, agents);
  const isLocal = plan.network !== undefined;
  // On ssh hosts, the far ends of the test's tunnels have the addresses of nodes, so only the decoder can tell.
  const ours = plan.containers.filter(({ role }) => role !== "user");
  const notTheTest = new Set(isLocal ? ours.map(({ address }) => address) : []);
  return {
    filter: captureFilter(plan, agents, [...keyLogs.keys()]),
    add: (packet, at) => {
      const { from, to } = addressesOf(packet);
      if (keyLineIn(packet) !== undefined) sinks.get(keyLogs.get(isLocal ? from : to) ?? "")?.add(packet, at);
      if (protocolOf(packet) !== tcp || (notTheTest.has(from) && notTheTest.has(to))) return;
      for (const socket of socketsOf(packet, { from, to })) sinks.get(socket)?.add(packet, at);
    },
    pause: () => undefined,
    end: () => sinks.forEach((sink) => sink.end()),
    miss: (why) => decoder.gap("cut-short", `requests to agents may be missing: ${why}`, true),
  };
}

function socketOf({ address, port }: ReadinessNode): string {
  return `${address}:${port}`;
}

/**
 * With TLS, agents send their session keys in UDP datagrams. This maps the address that identifies a datagram to its
 * agent's socket. That is the sender in a local cluster, and the destination on an ssh host, whose agents share an address.
 */
function keyLogSockets(plan: ClusterPlan, agents: readonly ReadinessNode[]): Map<string, string> {
  return new Map(
    agents.flatMap((agent) => {
      const destination = keyLogAddress(plan, agent.key);
      if (destination === undefined) return [];
      return [[plan.network === undefined ? destination : agent.address, socketOf(agent)] as const];
    }),
  );
}

/** Builds the tcpdump expression for the agents' connections and for the datagrams with their keys. */
function captureFilter(
  { network, readiness }: ClusterPlan,
  agents: readonly ReadinessNode[],
  keyAddresses: readonly string[],
): string {
  const anyOf = (terms: readonly string[]): string => `(${[...new Set(terms)].join(" or ")})`;
  const masters = anyOf(
    readiness.nodes.flatMap(({ role, address }) => (role === "master" ? `host ${address}` : [])),
  );
  const connections =
    network === undefined
      ? anyOf(agents.map(({ address, port }) => `(host ${address} and port ${port})`))
      : `net ${network.subnet} and ${anyOf(agents.map(({ port }) => `port ${port}`))} and not ${masters}`;
  if (keyAddresses.length === 0) return `(tcp and ${connections})`;
  const keys =
    network === undefined
      ? anyOf(keyAddresses.map((address) => `dst host ${address}`))
      : `dst host ${network.gateway} and not ${masters}`;
  return `(tcp and ${connections}) or (udp dst port ${keyLogPort} and ${keys})`;
}
