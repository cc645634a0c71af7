// Lists a cluster's hosts, and keeps the nodes of an existing cluster on theirs. A host is known by its id, and not by its
// place in the list.
import type { ClusterSpec, SshHostSpec, TargetSpec } from "../model/spec/spec";
import { wantedPorts, type WantedPorts } from "./addresses-and-ports";
import { placementOf } from "../model/spec/agent-placement";
import type { RemoteHost, RemoteInputs } from "../model/inputs";
import type { ClusterPlan, SshHostPlan } from "../model/plan";
import { hostIdOf, sshHostsOf } from "../model/host-moves";
import { hostId, isSameHost } from "../model/logical-names";
import { surplusNodes } from "./crowding";
import { gcpHosts } from "./gcp";

type Listed = Pick<SshHostSpec, "name" | "login" | "omitted"> & {
  readonly ip?: string;
  /** Set if the host was recognised by what it has, which counts for more than its address. */
  readonly id?: string | undefined;
  readonly privateAddress?: string | undefined;
};

/** Returns the hosts that a target lists or creates. The `local` target has none. */
export function hostsOf(target: TargetSpec): readonly SshHostSpec[] {
  switch (target.kind) {
    case "local":
      return [];
    case "ssh":
      return target.hosts;
    case "gcp":
      return gcpHosts(target);
  }
}

export function sshHostPlan({ name, ip, id, login }: RemoteHost): SshHostPlan {
  return { kind: "ssh", key: name, ip, login, ...(id !== undefined && { id }) };
}

/**
 * Gives the hosts that the cluster already has their names and their order, and a new host an unused name. Resources are
 * named after both, so neither may follow the list.
 */
export function asDeployed<Host extends Listed>(hosts: readonly Host[], deployed?: ClusterPlan): Host[] {
  const known = sshHostsOf(deployed);
  const indexOf = ({ login, omitted, privateAddress, ip = privateAddress, id }: Host): number =>
    known.findIndex((one) => {
      if (id !== undefined || hosts.some((other) => other.id === hostId(one))) return id === hostId(one);
      return ip === undefined
        ? one.login.address === login.address && (one.login.port === login.port || omitted?.includes("port"))
        : one.ip === ip;
    });
  const withId = (host: Host, id: string): Host => {
    const { id: _, ...bare } = host;
    return (host.ip === undefined || host.ip === id ? bare : { ...bare, id }) as Host;
  };
  const staying = known.flatMap((one, i) =>
    hosts
      .filter((host) => indexOf(host) === i)
      .map((host) => ({ ...withId(host, hostId(one)), name: one.key })),
  );
  // A new host may have the address with which another one joined.
  const unusedId = (id: string): string =>
    known.some((one) => hostId(one) === id) ? unusedId(`${id}.1`) : id;
  const added = hosts
    .filter((host) => indexOf(host) === -1)
    .map((host) => withId(host, unusedId(host.ip ?? "")));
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
    const host = old && eligible(node).find((one) => hostId(one) === hostIdOf(deployed, old));
    if (host !== undefined) placed.set(node, host.name);
  }
  if (spec.target.kind !== "local" && spec.target.spread === true) {
    // A role that changes its nodes anyway has no majority to spare.
    const isSettled = ({ role }: WantedPorts): boolean =>
      nodes.every((one) => one.role !== role || placed.has(one)) &&
      deployed.containers.every((old) => old.role !== role || nodes.some(({ key }) => key === old.key));
    const settled = nodes.filter(isSettled).map((node) => ({ ...node, host: placed.get(node) ?? "", node }));
    for (const { node } of surplusNodes(settled, machines.hosts)) placed.delete(node);
  }
  for (const node of nodes.filter((one) => !placed.has(one))) {
    const on = ({ name }: RemoteHost): WantedPorts[] => nodes.filter((one) => placed.get(one) === name);
    const alike = (host: RemoteHost): number => on(host).filter(({ role }) => role === node.role).length;
    const isKnown = (host: RemoteHost): boolean => sshHostsOf(deployed).some((one) => isSameHost(one, host));
    const rank = (host: RemoteHost): number =>
      (node.role === "user" ? -alike(host) : alike(host)) * 4 +
      Number(oldOf(node) !== undefined && isKnown(host)) * 2 +
      Number(host.name !== node.host);
    const [best] = eligible(node).toSorted((a, b) => rank(a) - rank(b));
    placed.set(node, best?.name ?? node.host);
  }
  return { ...machines, placed: Object.fromEntries([...placed].map(([{ key }, host]) => [key, host])) };
}
