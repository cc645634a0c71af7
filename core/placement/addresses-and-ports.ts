// Gives each container its host, its address and its preferred ports.
import { numbers } from "../base/collections";
import { hasLeaderProxy, leaderName } from "../model/spec/leader-address";
import type { ClusterSpec, ContainerSpec, LoadBalancerSpec } from "../model/spec/spec";
import { agentTurn } from "../model/spec/agent-placement";
import { Addresses } from "../model/subnet";
import type { PlanInputs, RemoteInputs } from "../model/inputs";
import { localHost } from "../model/logical-names";
import { hostOfNode } from "./host-choice";
import type { ClusterPlan, ContainerPlan, PortPlan, Role, UserNode } from "../model/plan";

/** A container's host, address and ports. */
export type NodePlace = Pick<ContainerPlan, "host" | "network" | "address"> & {
  /**
   * The ports that the container listens on. The first is the client port; ZooKeeper also has peer and election ports.
   */
  readonly ports: readonly [number, ...number[]];
  /** The port range that an agent offers to tasks. Undefined for Mesos' default. */
  readonly tasks?: readonly [from: number, to: number] | undefined;
};

/**
 * The roles with ports of their own. Docker proxies use a Unix socket, resolvers have an address of their own, and the user
 * chooses a container's ports.
 */
type Listening = Exclude<Role, "docker-proxy" | "resolver" | "user">;

/** The default ports of each role. The first port is used for health checks, over HTTP except for ZooKeeper. */
export const defaultPorts: Readonly<Record<Listening, readonly [number, ...number[]]>> = {
  zookeeper: [2181, 2888, 3888],
  master: [5050],
  agent: [5051],
  "leader-proxy": [5050],
  // Marathon listens on 8080 for its HTTP API. With host networking, it also uses 9095 for libprocess.
  marathon: [8080, 9095],
  // Mesos-DNS serves its HTTP API on 8123, and DNS on 53 (UDP and TCP).
  "mesos-dns": [8123, 53],
  // The load balancer serves its health page on 9091, the apps' virtual hosts on 80, and HAProxy's statistics on 9090.
  "load-balancer": [9091, 80, 9090],
};

/** Assigns a host, an address and ports to every container of a cluster. Node and group numbers start at 1. */
export interface Places {
  zookeeper(n: number): NodePlace;
  master(n: number): NodePlace;
  agent(group: number, n: number): NodePlace;
  leaderProxy(): NodePlace;
  marathon(n: number): NodePlace;
  mesosDns(): NodePlace;
  loadBalancer(): NodePlace;
}

/** Functions that build a container's key, which is its name within the cluster, such as `master-1`. */
export const nodeKey = {
  zookeeper: (n: number): string => `zookeeper-${n}`,
  master: (n: number): string => `master-${n}`,
  /**
   * Agents in the first group have no group number in their keys (agent-1, agent-2, ...), so they keep their names when
   * a second group is added.
   */
  agent: (group: number, n: number): string => (group === 1 ? `agent-${n}` : `agent-${group}-${n}`),
  /** @param agent the agent's key */
  dockerProxy: (agent: string): string => `${agent}-docker`,
  leaderProxy: leaderName,
  marathon: (n: number): string => `marathon-${n}`,
  mesosDns: "mesos-dns",
  /** The dot keeps it apart from the names of the user's containers. */
  resolver: (host: string): string => `resolver.${host}`,
  loadBalancer: "load-balancer",
};

export function placesOf({ subnet, remote }: Pick<PlanInputs, "subnet" | "remote">): Places {
  if (remote !== undefined) return remotePlaces(remote);
  if (subnet === undefined) throw new Error("no subnet was chosen for the cluster");
  return localPlaces(new Addresses(subnet));
}

/** A container and its preferred ports. */
export type WantedPorts = Pick<ContainerPlan, "key" | "host" | "role" | "listen">;

/**
 * Returns the load balancer's ports if they are hard-coded in its image. Returns undefined for our own HAProxy image,
 * which can use any ports.
 */
export function fixedPorts({ image, command }: LoadBalancerSpec): NodePlace["ports"] | undefined {
  if (image.kind === "haproxy") return undefined;
  // marathon-lb is health-checked on HAProxy's statistics port (9090). For a custom image, only the HTTP port is known.
  return command === undefined ? [9090, 80] : [80];
}

/**
 * Lists the preferred ports of every container, so that the actual ports can be chosen before the cluster is planned.
 */
export function wantedPorts(spec: ClusterSpec, remote: Omit<RemoteInputs, "ports">): WantedPorts[] {
  const { zookeeper, masters, agents, marathon, mesosDns, loadBalancer, containers = [] } = spec;
  const places = remotePlaces({ ...remote, ports: {} });
  const wanted = (role: Role, key: string, { host, ports }: NodePlace): WantedPorts => {
    const fixed =
      role === "load-balancer" && loadBalancer !== undefined ? fixedPorts(loadBalancer) : undefined;
    return { key, host, role, listen: fixed ?? ports };
  };
  return [
    ...numbers(zookeeper.count).map((n) => wanted("zookeeper", nodeKey.zookeeper(n), places.zookeeper(n))),
    ...numbers(masters.count).map((n) => wanted("master", nodeKey.master(n), places.master(n))),
    ...agents.flatMap(({ count }, g) =>
      numbers(count).map((n) => wanted("agent", nodeKey.agent(g + 1, n), places.agent(g + 1, n))),
    ),
    ...(hasLeaderProxy(spec) ? [wanted("leader-proxy", nodeKey.leaderProxy, places.leaderProxy())] : []),
    ...numbers(marathon?.count ?? 0).map((n) => wanted("marathon", nodeKey.marathon(n), places.marathon(n))),
    ...(mesosDns === undefined ? [] : [wanted("mesos-dns", nodeKey.mesosDns, places.mesosDns())]),
    ...(loadBalancer === undefined
      ? []
      : [wanted("load-balancer", nodeKey.loadBalancer, places.loadBalancer())]),
    ...containers.map((own): WantedPorts => {
      const { host, listen } = wantedOnHost(own, remote);
      return { key: own.name, host, role: "user", listen };
    }),
  ];
}

function localPlaces(addresses: Addresses): Places {
  const at = (role: Listening, address: string): NodePlace => ({
    host: localHost,
    network: "cluster",
    address,
    ports: defaultPorts[role],
  });
  return {
    zookeeper: (n) => at("zookeeper", addresses.zookeeper(n)),
    master: (n) => at("master", addresses.master(n)),
    agent: (group, n) => at("agent", addresses.agent(group, n)),
    leaderProxy: () => at("leader-proxy", addresses.leaderProxy()),
    marathon: (n) => at("marathon", addresses.marathon(n)),
    mesosDns: () => at("mesos-dns", addresses.mesosDns()),
    loadBalancer: () => at("load-balancer", addresses.loadBalancer()),
  };
}

function remotePlaces({ ports, ...machines }: RemoteInputs): Places {
  const at = (role: Listening, nth: number, key: string): NodePlace => {
    const { name, ip } = hostOfNode(machines, { key, role, nth });
    const { listen, tasks } = ports[key] ?? { listen: defaultPorts[role], tasks: undefined };
    return { host: name, network: "host", address: ip, ports: listen, tasks };
  };
  return {
    zookeeper: (n) => at("zookeeper", n - 1, nodeKey.zookeeper(n)),
    master: (n) => at("master", n - 1, nodeKey.master(n)),
    agent: (group, n) => at("agent", agentTurn(group, n), nodeKey.agent(group, n)),
    leaderProxy: () => at("leader-proxy", 0, nodeKey.leaderProxy),
    marathon: (n) => at("marathon", n - 1, nodeKey.marathon(n)),
    mesosDns: () => at("mesos-dns", 0, nodeKey.mesosDns),
    loadBalancer: () => at("load-balancer", 0, nodeKey.loadBalancer),
  };
}

/** The host, address and ports of a user's container. */
export interface UserPlace extends Pick<ContainerPlan, "host" | "network" | "address" | "publish"> {
  readonly own: ContainerSpec;
  /** The ports at `address`. */
  readonly ports: readonly number[];
  readonly reached: UserNode["ports"];
  /** The variables with which libmesos tells a master where to connect back to. */
  readonly libprocess: Readonly<Record<string, string>>;
}

/** The port that a container on a host prefers for libmesos. Marathon has the one before it. */
const libprocessPort = 9096;

export function userPlaces({ containers = [] }: ClusterSpec, inputs: PlanInputs): UserPlace[] {
  const { remote, subnet = "", userAddresses: kept = {} } = inputs;
  if (containers.length === 0) return [];
  if (remote !== undefined) return containers.map((own) => onHost(own, remote));
  const all = new Addresses(subnet).users();
  // A container keeps its address when others are added or removed, because a new one would replace it.
  const keptBy = (name: string): string | undefined => all.find((address) => address === kept[name]);
  const free = all.filter((address) => containers.every(({ name }) => keptBy(name) !== address));
  return containers.map((own) => {
    const address = keptBy(own.name) ?? free.shift() ?? "";
    return {
      ...{ own, host: localHost, network: "cluster", address, ports: own.ports },
      reached: own.ports.map((port) => [port, port]),
      publish: own.ports.map((port) => ({ port, protocol: "tcp" })),
      libprocess: { LIBPROCESS_IP: address },
    };
  });
}

/** Returns the addresses of the user's containers in a plan, by key. */
export function userAddressesIn({ containers }: ClusterPlan): Record<string, string> {
  return Object.fromEntries(containers.filter(({ role }) => role === "user").map((c) => [c.key, c.address]));
}

/** Returns the host of all of the user's containers, and the ports that one of them would like to have there. */
function wantedOnHost(
  { name: key, ports }: ContainerSpec,
  machines: Pick<RemoteInputs, "hosts" | "placed">,
): { readonly host: string; readonly ip: string; readonly listen: readonly number[] } {
  const { name, ip } = hostOfNode(machines, { key, role: "user", nth: 0 });
  let spare = libprocessPort;
  while (ports.includes(spare)) spare++;
  return { host: name, ip, listen: [...ports, spare] };
}

/**
 * Unlike our nodes, a container of the user's cannot be told to use other ports. It therefore stays off the host's
 * network, where two cells would collide, and its ports are forwarded from free ones behind the host's firewall.
 */
function onHost(own: ContainerSpec, remote: RemoteInputs): UserPlace {
  const { host, ip, listen } = wantedOnHost(own, remote);
  const ports = remote.ports[own.name]?.listen ?? listen;
  const forwarded = listen.map((port, i) => [port, ports[i] ?? port] as const);
  return {
    ...{ own, host, network: "bridge", address: ip, ports },
    reached: forwarded.slice(0, -1),
    publish: forwarded.map(([port, at]): PortPlan => ({ port, at, on: ip, protocol: "tcp" })),
    libprocess: {
      LIBPROCESS_PORT: String(listen.at(-1)),
      LIBPROCESS_ADVERTISE_IP: ip,
      LIBPROCESS_ADVERTISE_PORT: String(ports.at(-1)),
    },
  };
}
