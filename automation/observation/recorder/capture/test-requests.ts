import { ownServerName, ownUserAgent } from "../../../../core/model/own-requests";
import { isAgentOrTask } from "../../../../core/model/subnet";
import type { ClusterPlan, ReadinessNode } from "../../../../core/model/plan";
import { bridgeOf } from "../../../../core/model/host-networks";
import { userAddressesIn } from "../../../../core/placement/addresses-and-ports";
import { isOwnQuery } from "../../../../core/observation/dns";
import { testNodeIn } from "../../../../core/model/user-dependencies";
import { type Link, mesos, theTest } from "./contact-graph";
import { addressesOf, headerLength, protocolOf, tcp, udp } from "./ipv4";
import { isClientHello, offersTls13 } from "./tls/handshake";

const syn = 2;
const ack = 16;
const zooKeeper = "zookeeper";
const unknown: ReadonlyMap<string, string> = new Map();

/**
 * The header by which an HTTP request shows that a node sent it. This matters only on ssh hosts, where the nodes share
 * their addresses with the far ends of the test's tunnels.
 */
const fromNode = /\r\n(?:libprocess-from:|user-agent: (?:libprocess\/|mesos-dns))/i;
const fromUs = new RegExp(`\\r\\nuser-agent: ${ownUserAgent}\\r\\n`, "i");

/** The znode in which a master announces itself. Source: apache/mesos src/master/constants.hpp. */
const masterZnode = /\/(?:json\.)?info_\d{10}/;

/**
 * Returns the tcpdump expression for the packets that may carry a request to the nodes on one host, or from the user's
 * containers there: the start of a connection, its data, and DNS queries.
 * @param own the addresses of the user's containers, if they are on this host
 */
export function requestFilter(plan: ClusterPlan, host: string, own: Iterable<string> = []): string {
  const { network, containers, readiness } = plan;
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
    .concat(bridgeOf(plan)?.host === host ? apiNodes(plan) : [])
    .map(({ address, port }) => `(dst host ${address} and dst port ${port})`);
  const targets = new Set([...ports, ...[...own].map((address) => `(dst host ${address})`)]);
  return `(${[...targets].join(" or ")}) and (${kinds})`;
}

/** The nodes that a framework talks to. A container that uses only ZooKeeper or DNS may well be a database. */
function apiNodes({ readiness }: ClusterPlan): ReadinessNode[] {
  return readiness.nodes.filter(({ role }) => ["master", "leader-proxy", "agent", "marathon"].includes(role));
}

/** The parts of an IPv4 packet with TCP or UDP in it. */
interface Packet {
  readonly from: string;
  readonly to: string;
  readonly fromPort: number;
  readonly toPort: number;
  readonly segment: Buffer;
}

/**
 * Finds the requests of the test and of the user's containers among the packets that `requestFilter` matches. A request
 * is the first data of a new connection, or a DNS query, unless it comes from one of our nodes or from us. The protocol
 * does not matter.
 */
export class TestRequests {
  readonly #plan: ClusterPlan;
  readonly #nodes: ReadonlySet<string>;
  /** The role of the node at each `address:port` of `apiNodes`. */
  readonly #apis: ReadonlyMap<string, string>;
  readonly #resolver: string | undefined;
  readonly #hasMesosDns: boolean;
  readonly #hasBridge: boolean;
  readonly #hasService: boolean;
  /** The connections that have begun, but have not sent anything yet. */
  readonly #opened = new Set<string>();
  /** The test's connections to ZooKeeper. */
  readonly #toZooKeeper = new Set<string>();
  /** Whether any packet for a node has been seen, which shows that the capture is in the right place. */
  sawNodes = false;
  /** The addresses of the user's containers, by key. On an ssh host, they are known only once the containers run. */
  own: ReadonlyMap<string, string>;

  constructor(plan: ClusterPlan) {
    // The container of `test.service` is the test, so it is neither a node nor one of the user's containers here.
    const service = testNodeIn(plan.readiness.nodes)?.key;
    const containers = plan.containers.filter(({ key }) => key !== service);
    this.#resolver = containers.find(({ role }) => role === "resolver")?.address;
    this.#hasService = service !== undefined;
    this.#plan = plan;
    this.#hasBridge = bridgeOf(plan) !== undefined;
    this.#nodes = new Set(containers.map(({ address }) => address));
    this.#apis = new Map(apiNodes(plan).map(({ address, port, role }) => [`${address}:${port}`, role]));
    this.#hasMesosDns = containers.some(({ role }) => role === "mesos-dns");
    this.own = this.#hasBridge ? unknown : new Map(Object.entries(userAddressesIn({ ...plan, containers })));
  }

  /** Takes the next IPv4 packet. If it shows a request, returns who sent it to whom. */
  add(bytes: Buffer): Link | undefined {
    const { from, to } = addressesOf(bytes);
    const protocol = protocolOf(bytes);
    if (!this.#nodes.has(to) && this.#keyAt(to) === undefined) return undefined;
    this.sawNodes = true;
    // The resolver gets the queries for every name, so they show no use of the cluster.
    if (to === this.#resolver || (protocol !== tcp && protocol !== udp)) return undefined;
    const segment = bytes.subarray(headerLength(bytes));
    const packet = { from, to, fromPort: segment.readUInt16BE(0), toPort: segment.readUInt16BE(2), segment };
    if (protocol === tcp) return this.#isOwn(from) ? this.#ofContainer(packet) : this.#ofOthers(packet);
    // ssh forwards no UDP, so a query from a node's address did not come through a tunnel.
    const isOfTest = !this.#mayBeNode(from) && !this.#isOwn(from) && !isOwnQuery(segment.subarray(8));
    return isOfTest ? { from: theTest, to: this.#targetOf(packet) } : undefined;
  }

  #ofContainer(packet: Packet): Link | undefined {
    const { from, to, toPort, segment } = packet;
    // Any data counts, because a scheduler may have connected before the capture began.
    if (this.#apis.has(`${to}:${toPort}`))
      return dataOf(segment).length > 0 ? { from, to: mesos } : undefined;
    const target = this.#beginsRequest(packet) ? this.#targetOf(packet) : mesos;
    return target === mesos || target === zooKeeper ? undefined : { from, to: target };
  }

  #ofOthers(packet: Packet): Link | undefined {
    const { from, to, fromPort, segment } = packet;
    const data = dataOf(segment);
    // An idle scheduler sends nothing, but still gets heartbeats.
    const sender = this.#apis.get(`${from}:${fromPort}`);
    if ((sender === "master" || sender === "leader-proxy") && this.#keyAt(to) !== undefined)
      return data.length > 0 ? { from: to, to: mesos } : undefined;
    if (!this.#mayBeOfTest(packet)) return undefined;
    if (this.#beginsRequest(packet) && this.#isOfTest(data, from)) {
      const target = this.#targetOf(packet);
      if (target !== zooKeeper) return { from: theTest, to: target };
      this.#toZooKeeper.add(connectionOf(packet));
    }
    // Many frameworks use ZooKeeper as their database, so only looking up the leading master counts.
    const isLookup = this.#toZooKeeper.has(connectionOf(packet)) && masterZnode.test(data.toString("latin1"));
    return isLookup ? { from: theTest, to: mesos } : undefined;
  }

  #mayBeOfTest({ from, to, toPort }: Packet): boolean {
    if (this.#plan.network !== undefined || this.#hasService) return !this.#mayBeNode(from);
    if (!this.#hasBridge) return true;
    // A tunnel ends on its target's host. The user's containers send from their host's address to another host.
    const key = this.#keyAt(to);
    if (key === undefined) return from === to || from === "127.0.0.1";
    // Docker has rewritten the destination of a tunnel's packet before a capture sees it.
    const forwarded = this.#plan.readiness.nodes.find((node) => node.key === key)?.user?.ports ?? [];
    return forwarded.some(([port]) => port === toPort);
  }

  /** Whether the first data of a connection may be the test's. */
  #isOfTest(data: Buffer, from: string): boolean {
    const mayBeNode = this.#mayBeNode(from);
    const head = data.toString("latin1", 0, 2048);
    if (isClientHello(data)) {
      // Mesos-DNS's handshake looks like that of any other program.
      const mayBeFromNode = mayBeNode && (this.#hasMesosDns || !offersTls13(data));
      return !head.includes(ownServerName) && !mayBeFromNode;
    }
    // Over TCP, a DNS query follows its length.
    return !fromUs.test(head) && !isOwnQuery(data.subarray(2)) && !(mayBeNode && fromNode.test(head));
  }

  #beginsRequest(packet: Packet): boolean {
    const connection = connectionOf(packet);
    if ((packet.segment.readUInt8(13) & (syn | ack)) === syn) this.#opened.add(connection);
    return dataOf(packet.segment).length > 0 && this.#opened.delete(connection);
  }

  /** Returns the party that a packet is for. On an ssh host, only the port shows which of its nodes that is. */
  #targetOf({ to, toPort }: Packet): string {
    if (this.#keyAt(to) !== undefined) return to;
    const { containers, network } = this.#plan;
    const node = containers.find(
      ({ address, listen }) => address === to && (network !== undefined || listen.includes(toPort)),
    );
    if (node?.role === "user") return this.own.get(node.key) ?? node.key;
    return node?.role === "zookeeper" ? zooKeeper : mesos;
  }

  #mayBeNode(address: string): boolean {
    const gateway = this.#plan.network?.gateway;
    // On real machines, a BRIDGE task would send from its agent's address.
    const isTask = gateway !== undefined && isAgentOrTask(gateway, address);
    return isTask || this.#nodes.has(address) || address === "127.0.0.1";
  }

  /** Whether a sender is one of the user's containers. On an ssh host, all other senders have a node's address. */
  #isOwn(address: string): boolean {
    // There, the service has an address only while it runs, so it is the sender that the engine did not name before.
    const isComplete = !this.#hasBridge || (this.#hasService && this.own !== unknown);
    return isComplete ? this.#keyAt(address) !== undefined : !this.#mayBeNode(address);
  }

  #keyAt(wanted: string): string | undefined {
    for (const [key, address] of this.own) if (address === wanted) return key;
    return undefined;
  }
}

function connectionOf({ from, to, fromPort, toPort }: Packet): string {
  return `${from}:${fromPort} ${to}:${toPort}`;
}

function dataOf(segment: Buffer): Buffer {
  return segment.subarray((segment.readUInt8(12) >> 4) * 4);
}
