// Chooses a cluster's ports on its hosts, and reserves them until its containers show them to other clusters.
import { PreconditionError } from "../base/errors";
import { withRemedy } from "../base/text";
import type { ClusterSpec } from "../model/spec/spec";
import { throwCombined } from "../connection/host-links";
import { HostError } from "../ssh/link";
import { where } from "../ssh/login";
import { rangeFrom, portRangeText } from "../model/spec/port-ranges";
import {
  type ClaimingNode,
  claimingNodes,
  type Clash,
  clashesOf,
  clashRemedy,
  clashText,
  type HeldPorts,
  portsTakenBy,
} from "../placement/port-claims";
import type { PortsOf, RemoteHost, RemoteInputs } from "../model/inputs";
import { choosePorts, deployedPorts, type PortTaken, type TakenPorts } from "../placement/ports";
import type { ClusterPlan } from "../model/plan";
import { lockReservations, reservationsOf, reserve, type ReservedKind } from "../system/reservation";
import { type HostedNode, portsHeldBy } from "./neighbours";
import { shortDigest } from "../base/short-digest";

export interface PortOptions {
  readonly onProgress: (text: string) => void;
  /** Whether to throw a `PortsHeldError` instead of warning of a port that another cluster has too. Default: false. */
  readonly refusesHeldPorts?: boolean;
  /** Whether the plan is only shown, and so must keep no other cluster waiting. Default: false. */
  readonly reportOnly?: boolean;
}

/** A host, with the sockets, containers and notices that take its ports. */
export interface HostPorts {
  readonly host: RemoteHost;
  readonly listening: ReadonlySet<number>;
  readonly containers: readonly HostedNode[];
  /** The ports of other clusters that may have no containers yet. */
  readonly announced: readonly HeldPorts[];
}

/** Thrown if a cluster that must not share a port would do so. */
export class PortsHeldError extends PreconditionError {
  constructor(
    readonly clashes: readonly Clash[],
    /** The ports that are taken on each of the cluster's hosts, by the host's name. */
    readonly held: ReadonlyMap<string, readonly HeldPorts[]>,
    /** The containers of those hosts. A holder without any has only reserved its ports so far. */
    readonly containers: readonly HostedNode[],
  ) {
    super(clashes.map(clashText).join("\n"));
  }
}

/**
 * @throws HostError if a node cannot listen on its port
 * @throws PortsHeldError
 */
export function reservePorts(
  spec: ClusterSpec,
  machines: Omit<RemoteInputs, "ports">,
  seen: readonly HostPorts[],
  deployed: ClusterPlan | undefined,
  { onProgress, refusesHeldPorts = false, reportOnly = false }: PortOptions,
): RemoteInputs {
  const nodes = claimingNodes(spec, machines);
  const of = (key: string): HostPorts => {
    const found = seen.find(({ host }) => host.name === key);
    if (found === undefined) throw new Error(`nothing is known of host ${key}`);
    return found;
  };
  const containers = seen.flatMap((one) => one.containers);

  using _lock = lockReservations();
  const held = new Map(seen.map((one) => [one.host.name, heldOn(one, spec.name, nodes, containers)]));
  const heldAt = (key: string): readonly HeldPorts[] => held.get(key) ?? [];
  const { ports, taken } = choosePorts(
    nodes,
    (key) => takenPortsOn(of(key), spec.name, heldAt(key)),
    (host, key) =>
      of(host).containers.find((one) => one.cluster === spec.name && one.key === key)?.ports ??
      deployedPorts(deployed, key, of(host).host),
  );
  const clashes = nodes.flatMap((node) => clashesOf(node, heldAt(node.host), ports[node.key]));
  if (refusesHeldPorts && clashes.length > 0) throw new PortsHeldError(clashes, held, containers);
  throwCombined(taken.map((one) => portTaken(one, of(one.host), spec.name)));
  for (const clash of clashes) onProgress(withRemedy(`warning: ${clashText(clash)}`, clashRemedy(clash)));
  for (const node of reportOnly ? [] : nodes) {
    for (const range of portsTakenBy(node, ports[node.key]))
      reserve(reservations(of(node.host).host), portRangeText(range), spec.name);
  }
  return { ...machines, ports };
}

function heldOn(
  one: HostPorts,
  cluster: string,
  nodes: readonly ClaimingNode[],
  everywhere: readonly HostedNode[],
): HeldPorts[] {
  const others = one.containers.filter((node) => node.cluster !== cluster);
  const reserved = [...reservationsOf(reservations(one.host))].flatMap(([text, holder]) =>
    holder === cluster ? [] : { range: rangeFrom(text), holder },
  );
  const known = [...portsHeldBy(others, everywhere), ...one.announced, ...reserved];
  return [...known, ...servedPorts(one, cluster, nodes, known)];
}

/** Finds listeners on the single ports that a new load balancer needs. Another load balancer is their likely owner. */
function servedPorts(
  { listening, containers }: HostPorts,
  cluster: string,
  nodes: readonly ClaimingNode[],
  known: readonly HeldPorts[],
): HeldPorts[] {
  const balancers = containers.filter(({ role }) => role === "load-balancer").map((one) => one.cluster);
  if (balancers.includes(cluster)) return [];
  const wanted = nodes.filter(({ role }) => role === "load-balancer").flatMap((node) => portsTakenBy(node));
  const isOwn = (port: number): boolean =>
    containers.some((one) => one.cluster === cluster && covers(one.ports, port));
  return wanted
    .filter(([port, last]) => port === last && listening.has(port) && !isOwn(port))
    .filter(([port]) => !isHeld(known, port))
    .map((range) => ({ range, holder: balancers[0] }));
}

function takenPortsOn(
  { listening, containers }: HostPorts,
  cluster: string,
  held: readonly HeldPorts[],
): TakenPorts {
  const ofClusters = held.filter(({ holder }) => holder !== undefined);
  const has = (port: number, isOwn: boolean): boolean =>
    containers.some((one) => (one.cluster === cluster) === isOwn && covers(one.ports, port));
  return {
    // An agent keeps the range in its label even while it offers other ports.
    ours: (port) => isHeld(ofClusters, port) || has(port, false),
    foreign: (port) => listening.has(port) && !has(port, true),
  };
}

function isHeld(held: readonly HeldPorts[], port: number): boolean {
  return held.some(({ range: [first, last] }) => first <= port && port <= last);
}

/** The machines of different pools have the same private addresses, but each has its own pinned host key. */
function reservations({ ip, login: { hostKey } }: RemoteHost): ReservedKind {
  return hostKey === undefined ? `ports-${ip}` : `ports-${ip}-${shortDigest(hostKey)}`;
}

function portTaken(
  { container, port }: PortTaken,
  { host, containers }: HostPorts,
  cluster: string,
): HostError {
  const holder = containers.find((one) => one.cluster !== cluster && covers(one.ports, port))?.cluster;
  const problem = `${where({ key: host.name, login: host.login })}: port ${port}, which ${container} needs, is already in use`;
  const otherHost = `run ${container} on another host (roles:)`;
  return new HostError(
    holder === undefined
      ? withRemedy(problem, `stop the process that listens on it, or ${otherHost}`)
      : withRemedy(`${problem} by ${holder}`, otherHost),
  );
}

/** Whether a container uses a port, either to listen on or as part of the range that it offers to tasks. */
function covers({ listen, tasks }: PortsOf, port: number): boolean {
  return listen.includes(port) || (tasks !== undefined && tasks[0] <= port && port <= tasks[1]);
}
