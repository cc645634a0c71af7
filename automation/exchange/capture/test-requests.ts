import { ownServerName, ownUserAgent } from "../../../engine/http-get";
import type { ClusterPlan } from "../../../plan/types";
import { bridgeOf } from "../../../plan/user-places";
import { isOwnQuery } from "../../../readiness/dns";
import type { ForwardedPort } from "../recording";

const [tcp, udp] = [6, 17];
const [syn, ack] = [2, 16];

/**
 * The header by which an HTTP request shows that a node sent it. This matters only on ssh hosts, where the nodes share
 * their addresses with the far ends of the test's tunnels.
 */
const fromNode = /\r\n(?:libprocess-from:|user-agent: (?:libprocess\/|mesos-dns))/i;
const fromUs = new RegExp(`\\r\\nuser-agent: ${ownUserAgent}\\r\\n`, "i");

/**
 * Returns the tcpdump expression for the packets that may carry a request to the nodes on one host: the start of a
 * connection, its data, and DNS queries.
 */
export function requestFilter(
  { network, containers, readiness }: ClusterPlan,
  host: string,
  forwarded: readonly ForwardedPort[] = [],
): string {
  const size = "ip[2:2] - ((ip[0] & 15) << 2) - ((tcp[12] & 240) >> 2)";
  const dns = readiness.nodes.flatMap((node) =>
    node.dns === undefined ? [] : [` or udp dst port ${node.dns.port}`],
  );
  const kinds = `(tcp and (tcp[13] & ${syn} != 0 or ${size} != 0))${dns.join("")}`;
  if (network !== undefined) return `dst net ${network.subnet} and (${kinds})`;
  // The host's other ports belong to other programs. Only ZooKeeper's first port is for clients.
  const ports = containers
    .filter((one) => one.host === host)
    .flatMap(({ role, address, listen }) =>
      (role === "zookeeper" ? listen.slice(0, 1) : listen).map((port) => ({ address, port })),
    )
    .concat(forwarded)
    .map(({ address, port }) => `(dst host ${address} and dst port ${port})`);
  return `(${ports.join(" or ")}) and (${kinds})`;
}

/**
 * Finds the test's requests among the packets that `requestFilter` matches. A request is the first data of a new
 * connection to a node, or a DNS query, unless it comes from another node or from us. The protocol does not matter.
 */
export class TestRequests {
  readonly #nodes: ReadonlySet<string>;
  readonly #hasOwnAddresses: boolean;
  readonly #hasMesosDns: boolean;
  readonly #hasBridge: boolean;
  /** The connections that have begun, but have not sent anything yet. */
  readonly #opened = new Set<string>();
  /** Whether any packet for a node has been seen, which shows that the capture is in the right place. */
  sawNodes = false;
  /** The ports of the user's containers on this host. */
  forwarded: readonly ForwardedPort[] = [];

  constructor(plan: ClusterPlan) {
    const { containers, network } = plan;
    this.#hasBridge = bridgeOf(plan) !== undefined;
    this.#nodes = new Set(containers.map(({ address }) => address));
    this.#hasOwnAddresses = network !== undefined;
    this.#hasMesosDns = containers.some(({ role }) => role === "mesos-dns");
  }

  /** Takes the next IPv4 packet, and returns whether it begins a request of the test. */
  add(packet: Buffer): boolean {
    const [from, to] = [packet.subarray(12, 16).join("."), packet.subarray(16, 20).join(".")];
    const isForwarded = this.forwarded.some(({ address }) => address === to);
    if (!this.#nodes.has(to) && !isForwarded) return false;
    this.sawNodes = true;
    const mayBeNode = this.#nodes.has(from) || from === "127.0.0.1";
    if (mayBeNode && this.#hasOwnAddresses) return false;
    // A tunnel ends on its target's host. The user's containers send from their bridge, or from their host to another.
    const mayBeTunnel = isForwarded ? mayBeNode : from === to || from === "127.0.0.1";
    if (this.#hasBridge && !mayBeTunnel) return false;
    const segment = packet.subarray((packet.readUInt8(0) & 15) * 4);
    // ssh forwards no UDP, so a query from a node's address did not come through a tunnel.
    if (packet[9] === udp) return !mayBeNode && !isOwnQuery(segment.subarray(8));
    if (packet[9] !== tcp) return false;
    const connection = `${from} ${to} ${segment.readUInt32BE(0)}`;
    if ((segment.readUInt8(13) & (syn | ack)) === syn) this.#opened.add(connection);
    const data = segment.subarray((segment.readUInt8(12) >> 4) * 4);
    if (data.length === 0 || !this.#opened.delete(connection)) return false;
    const head = data.toString("latin1", 0, 2048);
    if (isClientHello(data)) {
      // Mesos-DNS's handshake looks like that of any other program.
      const mayBeFromNode = mayBeNode && (this.#hasMesosDns || !offersTls13(data));
      return !head.includes(ownServerName) && !mayBeFromNode;
    }
    // Over TCP, a DNS query follows its length.
    return !fromUs.test(head) && !isOwnQuery(data.subarray(2)) && !(mayBeNode && fromNode.test(head));
  }
}

/** Source of the layout: RFC 8446, sections 5.1 and 4.1.2. */
function isClientHello(data: Buffer): boolean {
  return data[0] === 22 && data[1] === 3 && data[5] === 1;
}

/** Tells current clients from libprocess, which leaves TLS 1.3 off. That version's cipher suites begin with 0x13. */
function offersTls13(hello: Buffer): boolean {
  const sessionId = 43;
  const list = sessionId + 1 + (hello[sessionId] ?? 0);
  const length = (hello[list] ?? 0) * 256 + (hello[list + 1] ?? 0);
  return hello.subarray(list + 2, list + 2 + length).some((byte, i) => i % 2 === 0 && byte === 0x13);
}
