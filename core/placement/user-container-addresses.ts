import type { ClusterSpec, ContainerSpec } from "../model/spec/spec";
import { hostOfNode, localHost } from "./host-choice";
import type { PlanInputs, RemoteInputs } from "../model/inputs";
import { Addresses } from "../model/subnet";
import type { ClusterPlan, ContainerPlan, PortPlan, UserNode } from "../model/plan";

/** Where one of the user's containers runs, and how the rest of the cluster reaches it. */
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
export function wantedOnHost(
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

/** Returns the network that the user's containers share on a host, if the cluster has one. */
export function bridgeOf({
  cluster,
  containers,
}: Pick<ClusterPlan, "cluster" | "containers">): { key: string; host: string; name: string } | undefined {
  const host = containers.find(({ network }) => network === "bridge")?.host;
  return host === undefined ? undefined : { key: "bridge", host, name: `${cluster}-containers` };
}
