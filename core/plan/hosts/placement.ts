// Keeps the nodes of an existing cluster on their hosts. A host is known by its address, and not by its place in the list.
import type { ClusterSpec, SshHostSpec } from "../../config/spec";
import { wantedPorts, type WantedPorts } from "../addresses-and-ports";
import { placementOf } from "../host-choice";
import type { RemoteHost, RemoteInputs } from "../inputs";
import type { ClusterPlan } from "../types";
import { addressOf, sshHostsOf } from "./moves";

type Listed = Pick<SshHostSpec, "name" | "login" | "omitted"> & {
  readonly ip?: string;
  readonly privateAddress?: string | undefined;
};

/**
 * Gives the hosts that the cluster already has their names and their order, and a new host an unused name. Resources are
 * named after both, so neither may follow the list.
 */
export function asDeployed<Host extends Listed>(hosts: readonly Host[], deployed?: ClusterPlan): Host[] {
  const known = sshHostsOf(deployed);
  const indexOf = ({ login, omitted, privateAddress, ip = privateAddress }: Host): number =>
    known.findIndex((one) =>
      ip === undefined
        ? one.login.address === login.address && (one.login.port === login.port || omitted?.includes("port"))
        : one.ip === ip,
    );
  const staying = known.flatMap(({ key }, i) =>
    hosts.filter((host) => indexOf(host) === i).map((host) => ({ ...host, name: key })),
  );
  const added = hosts.filter((host) => indexOf(host) === -1);
  const used = new Set([...known.map(({ key }) => key), ...added.map(({ name }) => name)]);
  const unused = (n = 1): string => (used.has(`h${n}`) ? unused(n + 1) : (used.add(`h${n}`), `h${n}`));
  // A name that the user chose may pass from a host to its successor.
  const isTaken = (name: string): boolean =>
    staying.some((host) => host.name === name) ||
    (/^h\d+$/.test(name) && known.some(({ key }) => key === name));
  return [...staying, ...added.map((host) => (isTaken(host.name) ? { ...host, name: unused() } : host))];
}

/** Applies `asDeployed` to the hosts that a cluster's file lists. */
export function withDeployedHosts(spec: ClusterSpec, deployed: ClusterPlan | undefined): ClusterSpec {
  const { target } = spec;
  if (target.kind !== "ssh" || deployed === undefined) return spec;
  return { ...spec, target: { ...target, hosts: asDeployed(target.hosts, deployed) } };
}

/** Chooses each node's host. It keeps the one that it has, if it may. Otherwise it gets one with the fewest of its role. */
export function placeNodes(
  spec: ClusterSpec,
  machines: Omit<RemoteInputs, "ports">,
  deployed: ClusterPlan | undefined,
): Omit<RemoteInputs, "ports"> {
  if (deployed === undefined || sshHostsOf(deployed).length === 0) return machines;
  const nodes = wantedPorts(spec, machines);
  const eligible = ({ role }: WantedPorts): RemoteHost[] =>
    machines.hosts.filter(({ roles }) => roles.includes(placementOf(role)));
  // The user's containers share a network, and so a host.
  const oldOf = ({ key, role }: WantedPorts) =>
    deployed.containers.find((one) => (role === "user" ? one.role === role : one.key === key));
  const placed = new Map<WantedPorts, string>();
  for (const node of nodes) {
    const old = oldOf(node);
    const host = old && eligible(node).find(({ ip }) => ip === addressOf(deployed, old));
    if (host !== undefined) placed.set(node, host.name);
  }
  for (const node of nodes.filter((one) => !placed.has(one))) {
    const on = ({ name }: RemoteHost): WantedPorts[] => nodes.filter((one) => placed.get(one) === name);
    const alike = (host: RemoteHost): number => on(host).filter(({ role }) => role === node.role).length;
    const isKnown = ({ ip }: RemoteHost): boolean => sshHostsOf(deployed).some((one) => one.ip === ip);
    const rank = (host: RemoteHost): number =>
      (node.role === "user" ? -alike(host) : alike(host)) * 4 +
      Number(oldOf(node) !== undefined && isKnown(host)) * 2 +
      Number(host.name !== node.host);
    const [best] = eligible(node).toSorted((a, b) => rank(a) - rank(b));
    placed.set(node, best?.name ?? node.host);
  }
  return { ...machines, placed: Object.fromEntries([...placed].map(([{ key }, host]) => [key, host])) };
}
