import { zookeeperUrl } from "../../../core/model/service-addresses";
import { connectCommandOf } from "../../../core/model/connect-command";
import { mesosKind, type MesosKind } from "../../../core/model/mesos-kind";
import type { ClusterPlan, ReadinessNode } from "../../../core/model/plan";
import { withHosts } from "../../../core/connection/host-links";
import { getFromNode } from "../../../core/connection/authorized-get";
import { localHost } from "../../../core/model/logical-names";
import { addressVariables } from "../../../core/model/spec/container-variables";
import { leaderAmong, leadingMarathon, type NodeObservation } from "../../../core/observation/observation";
import { observe } from "../../../core/observation/observe";
import { selectedMachine } from "../../../core/system/machine-selection";
import { isRouted } from "../../../core/system/routes";

/** The addresses of one master or agent. */
export interface NodeEndpoint {
  /** The node's name, such as `master-1` or `agent-2`. */
  readonly key: string;
  /** The `host:port` inside the cluster. */
  readonly address: string;
  /**
   * The `host:port` on this machine's loopback interface, which may change when a temporary cluster's node restarts.
   * Undefined if the node is down, or needs a tunnel and has none.
   */
  readonly published: string | undefined;
  /** Set if the node speaks only TLS. */
  readonly tls?: true;
}

/**
 * The addresses of a service such as Marathon or Mesos-DNS: inside the cluster, and on this machine's
 * loopback interface.
 */
export interface ServiceEndpoint {
  /** The `host:port` inside the cluster. */
  readonly address: string;
  /** The `host:port` on loopback. Undefined if no tunnel to the service is open. */
  readonly published: string | undefined;
}

/** The current endpoints of a running cluster. */
export interface Endpoints {
  /** The cluster's name. */
  readonly cluster: string;
  /** The version that the leading master reports. */
  readonly mesos: string;
  /** Whether the nodes run Mesos or the simulator. */
  readonly kind: MesosKind;
  /** The leading master. */
  readonly leader: NodeEndpoint;
  /** The address that reaches whichever master leads. Absent unless the cluster has one. */
  readonly leaderAddress?: NodeEndpoint;
  /** All masters, including the leader. */
  readonly masters: readonly NodeEndpoint[];
  /** The agents of all groups. */
  readonly agents: readonly NodeEndpoint[];
  /** The masters' ZooKeeper URL: `zk://host:port,.../mesos`. */
  readonly zookeeper: string;
  /** The Mesos-DNS endpoints for DNS (UDP and TCP) and its HTTP API. Undefined if the cluster has no Mesos-DNS. */
  readonly dns: (ServiceEndpoint & { readonly http: ServiceEndpoint; readonly domain: string }) | undefined;
  /**
   * The load balancer's endpoints: its HTTP port for apps that have a virtual host, and its health page.
   * Undefined if the cluster has no load balancer.
   */
  readonly loadBalancer: (ServiceEndpoint & { readonly page: ServiceEndpoint }) | undefined;
  /**
   * Marathon's endpoints, or undefined if the cluster has no Marathon. `leader` is set only while exactly one
   * Marathon instance is the leader.
   */
  readonly marathon:
    | {
        readonly version: string;
        readonly leader: NodeEndpoint | undefined;
        readonly all: readonly NodeEndpoint[];
      }
    | undefined;
  /** The user's own containers. Absent if there are none. */
  readonly containers?: readonly ContainerEndpoints[];
  /** The address at which the cluster reaches this machine. */
  readonly hostIp: string;
  /** Set if the cluster is on the local engine, but this process cannot reach its internal addresses. */
  readonly unrouted?: true;
  /**
   * The `host:port` of a SOCKS proxy into the cluster. Set if this process cannot reach the cluster's internal
   * addresses.
   */
  readonly socks?: string;
  /** The command that opens the internal addresses in a browser. Absent if this machine reaches the cluster's network. */
  readonly connectCommand?: string;
}

/**
 * Finds the cluster's endpoints. Returns undefined unless exactly one master is the leader.
 * @param proven the leader's key, if the caller has just verified it; this saves half a second, because Mesos
 * serves its metrics only twice a second
 */
export async function findEndpoints(plan: ClusterPlan, proven?: string): Promise<Endpoints | undefined> {
  const { readiness } = plan;
  const known = readiness.nodes.find(({ key }) => key === proven);
  const seen = await withHosts(readiness.hosts, (links) =>
    observe(readiness, links, undefined, known === undefined ? ["agent"] : ["agent", "master"]),
  );
  const leader = known ?? leaderAmong(seen)?.node;
  const endpoint = (node: ReadinessNode): NodeEndpoint => {
    const published = seen.find((one) => one.node.key === node.key)?.container?.published[node.port];
    return {
      key: node.key,
      address: `${node.address}:${node.port}`,
      published: published === undefined ? undefined : `127.0.0.1:${published}`,
      ...(node.tls === undefined ? {} : { tls: true }),
    };
  };
  const of = (role: string): ReadinessNode[] => plan.readiness.nodes.filter((node) => node.role === role);
  if (leader === undefined) return undefined;
  const marathons = of("marathon");
  const [proxy] = of("leader-proxy");
  const leads = leadingMarathon(seen.filter(({ node }) => node.role === "marathon"));
  const endpoints: Endpoints = {
    cluster: plan.cluster,
    mesos: leader.reports ?? "",
    kind: mesosKind(plan.containers),
    leader: endpoint(leader),
    ...(proxy && { leaderAddress: endpoint({ ...proxy, ...(leader.tls && { tls: leader.tls }) }) }),
    masters: of("master").map(endpoint),
    agents: of("agent").map(endpoint),
    zookeeper: zookeeperUrl(plan),
    ...serviceEndpoints(plan, seen),
    marathon:
      marathons.length === 0
        ? undefined
        : {
            version: marathons[0]?.version ?? "",
            leader: leads === undefined ? undefined : endpoint(leads),
            all: marathons.map(endpoint),
          },
    ...containerEndpoints(seen),
    hostIp: plan.network?.gateway ?? "",
  };
  const connectCommand = connectCommandOf(plan.cluster);
  if (plan.network === undefined) return { ...endpoints, connectCommand };
  if (await isRouted(leader.address, plan.network.gateway)) return endpoints;
  const unrouted = { ...endpoints, connectCommand, unrouted: true as const };
  // Check whether the published ports work. Docker Desktop forwards them to this machine, but they are
  // unreachable from a CI job's container.
  const arePublishedHere = selectedMachine() === undefined && (await isMaster(leader, endpoints.leader));
  return arePublishedHere ? unrouted : republished(unrouted, () => undefined);
}

/** Returns the URL at which this machine reaches a node or a service. */
export function urlOf({ address, published, tls }: ServiceEndpoint & Pick<NodeEndpoint, "tls">): string {
  return `${tls === true ? "https" : "http"}://${published ?? address}`;
}

/** Lists the nodes and services that speak HTTP, each with a label. */
export function webServices(endpoints: Endpoints): NodeEndpoint[] {
  const { masters, agents, leaderAddress, marathon, dns, loadBalancer } = endpoints;
  return [
    ...masters,
    ...agents,
    leaderAddress,
    ...(marathon?.all ?? []),
    dns && { key: "mesos-dns", ...dns.http },
    loadBalancer && { key: "lb", ...loadBalancer },
    loadBalancer && { key: "lb's page", ...loadBalancer.page },
  ].filter((service) => service !== undefined);
}

async function isMaster(node: ReadinessNode, { published }: NodeEndpoint): Promise<boolean> {
  if (published === undefined) return false;
  const route = { port: Number(published.split(":")[1]) };
  const answer = await getFromNode({ route, node, engine: undefined }, "/health").catch(() => undefined);
  return answer?.status === 200;
}

/**
 * Returns a copy of the endpoints in which each published address is replaced, for example by a tunnel's
 * address.
 */
export function republished(endpoints: Endpoints, at: (address: string) => string | undefined): Endpoints {
  const near = <T extends ServiceEndpoint>(node: T): T => ({ ...node, published: at(node.address) });
  const { leader, leaderAddress, masters, agents, marathon, dns, loadBalancer, containers } = endpoints;
  return {
    ...endpoints,
    leader: near(leader),
    ...(leaderAddress && { leaderAddress: near(leaderAddress) }),
    masters: masters.map(near),
    agents: agents.map(near),
    ...(containers && { containers: containers.map((one) => ({ ...one, ports: one.ports.map(near) })) }),
    marathon:
      marathon === undefined
        ? undefined
        : {
            ...marathon,
            leader: marathon.leader === undefined ? undefined : near(marathon.leader),
            all: marathon.all.map(near),
          },
    dns: dns === undefined ? undefined : { ...near(dns), http: near(dns.http) },
    loadBalancer:
      loadBalancer === undefined ? undefined : { ...near(loadBalancer), page: near(loadBalancer.page) },
  };
}

function serviceEndpoints(
  { containers }: ClusterPlan,
  seen: readonly NodeObservation[],
): Pick<Endpoints, "dns" | "loadBalancer"> {
  const observed = (role: string): NodeObservation | undefined => seen.find(({ node }) => node.role === role);
  const at = (one: NodeObservation, port: number, protocol: "tcp" | "udp" = "tcp"): ServiceEndpoint => {
    const ports = protocol === "udp" ? one.container?.publishedUdp : one.container?.published;
    const published = ports?.[port];
    return {
      address: `${one.node.address}:${port}`,
      published: published === undefined ? undefined : `127.0.0.1:${published}`,
    };
  };
  const dns = observed("mesos-dns");
  const balancer = observed("load-balancer");
  // A load balancer's first port is its health page, and the second serves apps with a virtual host.
  const http = containers.find(({ role }) => role === "load-balancer")?.listen[1] ?? 80;
  return {
    dns:
      dns?.node.dns === undefined
        ? undefined
        : {
            ...at(dns, dns.node.dns.port, "udp"),
            http: at(dns, dns.node.port),
            domain: dns.node.dns.name.replace(/^leader\./, ""),
          },
    loadBalancer:
      balancer === undefined ? undefined : { ...at(balancer, http), page: at(balancer, balancer.node.port) },
  };
}

/** The addresses of one of the user's containers. */
interface ContainerEndpoints {
  readonly key: string;
  /** Its address inside the cluster. */
  readonly host: string;
  readonly ports: readonly ContainerPort[];
}

interface ContainerPort {
  /** The port in the container. */
  readonly port: number;
  /** The `host:port` inside the cluster. */
  readonly address: string;
  /** The `host:port` on this machine's loopback interface, if there is one. */
  readonly published: string | undefined;
}

export function containerEndpoints(seen: readonly NodeObservation[]): { containers?: ContainerEndpoints[] } {
  const containers = seen.flatMap(({ node: { key, host, address, user }, container }) => {
    const ports = user?.ports.map(([port, at]): ContainerPort => {
      // On an ssh host, the port is published there and not here.
      const near = host === localHost ? container?.published[port] : undefined;
      return {
        port,
        address: `${address}:${at}`,
        published: near === undefined ? undefined : `127.0.0.1:${near}`,
      };
    });
    return ports === undefined ? [] : [{ key, host: address, ports }];
  });
  return containers.length === 0 ? {} : { containers };
}

/**
 * Builds a test's variables for the user's containers.
 * @param reach returns the `host:port` that works from where the test is
 */
export function containerVariables(
  containers: readonly ContainerEndpoints[] = [],
  reach: (port: ContainerPort) => string,
): Record<string, string> {
  return Object.fromEntries(
    containers.flatMap(({ key, host, ports }) => {
      const reached = ports.map((one) => reach(one).split(":"));
      const pairs = ports.map(({ port }, i) => [port, Number(reached[i]?.[1])] as const);
      return Object.entries(addressVariables(key, reached[0]?.[0] ?? host, pairs));
    }),
  );
}

/** Lists each port of the user's containers as a label and an address, for output. */
export function containerRows(containers: readonly ContainerEndpoints[] = []): [key: string, text: string][] {
  return containers.flatMap(({ key, ports }) =>
    ports.map(({ port, address, published }): [string, string] => [
      key,
      `${published ?? address} (its port ${port})`,
    ]),
  );
}
