// Clusters that share a host also share its ports. Most of a node's ports move out of another cluster's way (ports.ts).
// This file lists those that cannot, and finds the clusters that hold them.
import { orUndefined } from "../base/errors";
import { namesPorts, overlap, portRanges, type Range } from "../model/spec/port-ranges";
import { resourcesOf } from "../model/spec/nodes";
import type { AgentGroupSpec, ClusterSpec } from "../model/spec/spec";
import { numbers } from "../base/collections";
import { fixedPorts, nodeKey, wantedPorts, type WantedPorts } from "./addresses-and-ports";
import type { PortsOf, RemoteInputs } from "../model/inputs";
import { flagOf, marathonFlag } from "../model/node-settings";
import type { ClusterPlan, ContainerPlan } from "../model/plan";
import { chosenServicePorts, servicePortRanges } from "./service-ports";

/** A node on a host, with the ports that it needs whatever else runs there. */
export interface ClaimingNode extends WantedPorts {
  /** An agent's offered ports unless we choose them, or the service ports of a load balancer. */
  readonly claims?: readonly Range[];
  /** Set if the node's image decides on `listen`, as marathon-lb's does. */
  readonly isPinned?: boolean;
}

/** Some ports of a host that are taken. */
export interface HeldPorts {
  readonly range: Range;
  /** The cluster that has them. Undefined for another program. */
  readonly holder: string | undefined;
}

/** The ports that a node needs, and that are taken. */
export interface Clash extends HeldPorts {
  readonly node: ClaimingNode;
}

interface ChosenForNode {
  readonly listen: readonly number[];
  readonly tasks?: Range | undefined;
}

/** The range that an agent offers if its resources name no ports. Source: apache/mesos src/slave/constants.hpp. */
const offeredByDefault: Range = [31_000, 32_000];

/** Lists a cluster's nodes on their hosts. */
export function claimingNodes(spec: ClusterSpec, machines: Omit<RemoteInputs, "ports">): ClaimingNode[] {
  return withClaims(spec, wantedPorts(spec, machines));
}

/** Lists all the ports that a plan takes on one of its hosts. */
export function portsTakenOn(
  { spec, plan }: { spec: ClusterSpec; plan: ClusterPlan },
  host: string,
): Range[] {
  const nodes = plan.containers.filter((node) => node.host === host);
  return withClaims(spec, nodes).flatMap((node) => portsTakenBy(node, node));
}

/**
 * Lists all the ports that a node takes on its host.
 * @param chosen the ports that were chosen for it. Without them, only the ports that cannot move are listed.
 */
export function portsTakenBy(node: ClaimingNode, chosen?: ChosenForNode): Range[] {
  const listen = chosen?.listen ?? (node.isPinned === true ? node.listen : []);
  const block = node.role === "agent" && chosen !== undefined ? [chosen.tasks ?? offeredByDefault] : [];
  return [...listen.map((port): Range => [port, port]), ...(node.claims ?? block)];
}

/** A container of any cluster or release, as its engine shows it. */
export type ExistingNode = Pick<ContainerPlan, "argv" | "env"> & {
  readonly role: string;
  readonly ports: PortsOf;
};

/**
 * Lists the ports that an existing node takes. Its label lacks the claims, because a new label would replace the
 * container. The service ports that apps name are missing here, and show only in the host's sockets.
 * @param marathon a Marathon of the same cluster, if one was found
 */
export function portsOfExisting(node: ExistingNode, marathon: ExistingNode | undefined): Range[] {
  return [...node.ports.listen.map((port): Range => [port, port]), ...claimsOfExisting(node, marathon)];
}

/** Lists the ports that an agent offers to tasks, or those from which Marathon chooses a load balancer's. */
export function claimsOfExisting(
  node: Omit<ExistingNode, "ports">,
  marathon: Pick<ContainerPlan, "argv"> | undefined,
): readonly Range[] {
  if (node.role === "agent") return offerIn(flagOf(node, "resources"));
  if (node.role !== "load-balancer") return [];
  return [chosenServicePorts((flag) => marathon && marathonFlag(marathon, flag))];
}

/** Finds the held ports among those that a node takes, once for each holder. */
export function clashesOf(node: ClaimingNode, held: readonly HeldPorts[], chosen?: ChosenForNode): Clash[] {
  const taken = portsTakenBy(node, chosen).toSorted((a, b) => a[1] - a[0] - (b[1] - b[0]));
  // The narrowest range comes first, because the user has most likely written that one.
  const all = taken.flatMap((own) =>
    held.flatMap(({ range, holder }) => {
      const both = overlap([own], [range]);
      return both === undefined ? [] : [{ node, range: both, holder }];
    }),
  );
  return all.filter((one, i) => all.findIndex(({ holder }) => holder === one.holder) === i);
}

/** For example `staging holds port 60001 on h1, which load-balancer needs`. */
export function clashText({ node, range, holder = "another program" }: Clash): string {
  const ports = range[0] === range[1] ? `port ${range[0]}` : `ports ${range.join("-")}`;
  return `${holder} holds ${ports} on ${node.host}, which ${node.key} needs`;
}

/** Says how to give the node other ports. */
export function clashRemedy({ node, range }: Clash): string {
  const [chosen, ...named] = node.claims ?? [];
  const isIn = (ranges: readonly Range[]): boolean => overlap(ranges, [range]) !== undefined;
  if (chosen === undefined || !isIn([chosen, ...named])) return `run ${node.key} on another host (roles:)`;
  if (node.role === "agent") return "write other ports in the agents' resources, or none to get a free range";
  return isIn(named)
    ? "give the app another service port"
    : "set local_port_min and local_port_max in marathon.flags to a free range";
}

function withClaims<Node extends WantedPorts>(
  spec: ClusterSpec,
  nodes: readonly Node[],
): (Node & ClaimingNode)[] {
  const offers = new Map(
    spec.agents.flatMap((group, g) =>
      numbers(group.count).map((n) => [nodeKey.agent(g + 1, n), writtenOffer(spec, group)] as const),
    ),
  );
  const { loadBalancer } = spec;
  return nodes.map((node) => {
    if (node.role === "load-balancer" && loadBalancer !== undefined)
      return { ...node, claims: servicePortRanges(spec), isPinned: fixedPorts(loadBalancer) !== undefined };
    const claims = node.role === "agent" ? offers.get(node.key) : undefined;
    return claims === undefined ? node : { ...node, claims };
  });
}

/** Returns undefined if we add a range of our own to the agents' resources (`withTaskPorts` in flags.ts). */
function writtenOffer(spec: ClusterSpec, group: AgentGroupSpec): readonly Range[] | undefined {
  const resources = resourcesOf(spec, group);
  const isOurs = resources === group.resources && resources?.trimStart().startsWith("[") !== true;
  return isOurs && !namesPorts(resources) ? undefined : offerIn(resources);
}

function offerIn(resources: string | undefined): readonly Range[] {
  // Another cluster's flag may hold anything.
  return orUndefined(() => (namesPorts(resources) ? portRanges(resources) : undefined)) ?? [offeredByDefault];
}
