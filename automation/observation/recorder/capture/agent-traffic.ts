import type { ClusterPlan } from "../../../../core/model/plan";
import { keyLogAddress, keyLogPort } from "../../../../core/model/node-settings";
import type { Decoder, PacketSink } from "./decoder";
import { keyLineIn } from "./tls/key-ring";

/** The packets between the test and the agents of one host. */
export interface AgentTraffic extends PacketSink {
  /** The tcpdump expression for them. It may match others too, which `add` ignores. */
  readonly filter: string;
  /** Reports that some of them may be missing. */
  miss(why: string): void;
}

const tcp = 6;

/** Returns undefined if the host has no agent. */
export function agentTraffic(plan: ClusterPlan, host: string, decoder: Decoder): AgentTraffic | undefined {
  const { nodes } = plan.readiness;
  const agents = nodes.filter((node) => node.role === "agent" && node.host === host);
  if (agents.length === 0) return undefined;
  const sinks = new Map(
    agents.map(({ key, address, port }) => [
      `${address}:${port}`,
      decoder.packetsOf(key, `${address}:${port}`, "agent"),
    ]),
  );
  // On ssh hosts, the far ends of the test's tunnels have the addresses of nodes, so only the decoder can tell.
  const ours = plan.containers.filter(({ role }) => role !== "user");
  const notTheTest = new Set(plan.network === undefined ? [] : ours.map(({ address }) => address));
  const anyOf = (terms: readonly string[]): string => `(${[...new Set(terms)].join(" or ")})`;
  const masters = nodes.flatMap(({ role, address }) => (role === "master" ? `host ${address}` : []));
  const filter =
    plan.network === undefined
      ? anyOf(agents.map(({ address, port }) => `(host ${address} and port ${port})`))
      : `net ${plan.network.subnet} and ${anyOf(agents.map(({ port }) => `port ${port}`))} and not ${anyOf(masters)}`;
  // A local agent's keys show by their sender, and those on an ssh host by where they are sent.
  const keyLogs = new Map<string, string>(
    agents.flatMap(({ key, address, port }) => {
      const target = keyLogAddress(plan, key);
      return target === undefined ? [] : [[plan.network ? address : target, `${address}:${port}`] as const];
    }),
  );
  const keySenders =
    plan.network === undefined
      ? anyOf([...keyLogs.keys()].map((target) => `dst host ${target}`))
      : `dst host ${plan.network.gateway} and not ${anyOf(masters)}`;
  const keys = keyLogs.size === 0 ? "" : ` or (udp dst port ${keyLogPort} and ${keySenders})`;
  return {
    filter: `(tcp and ${filter})${keys}`,
    add: (packet, at) => {
      const from = packet.subarray(12, 16).join(".");
      const to = packet.subarray(16, 20).join(".");
      if (keyLineIn(packet) !== undefined)
        sinks.get(keyLogs.get(plan.network ? from : to) ?? "")?.add(packet, at);
      if (packet[9] !== tcp || (notTheTest.has(from) && notTheTest.has(to))) return;
      const start = (packet.readUInt8(0) & 15) * 4;
      const ends = [`${from}:${packet.readUInt16BE(start)}`, `${to}:${packet.readUInt16BE(start + 2)}`];
      for (const end of ends) sinks.get(end)?.add(packet, at);
    },
    pause: () => undefined,
    end: () => sinks.forEach((sink) => sink.end()),
    miss: (why) => decoder.gap("cut-short", `requests to agents may be missing: ${why}`, true),
  };
}
