// Chooses the hosts of a matrix's cell. The cell is then planned like any cluster whose file lists only those. Pure.
import { reviewCluster } from "../../../core/config/compatibility/review";
import type { ClusterSpec, Placement, SshHostSpec, SshTarget } from "../../../core/model/spec/spec";
import { placementOf, placements } from "../../../core/model/spec/agent-placement";
import {
  type ClaimingNode,
  claimingNodes,
  type Clash,
  clashesOf,
  type HeldPorts,
} from "../../../core/placement/port-claims";
import { overlap } from "../../../core/model/spec/port-ranges";
import { taskBlocks } from "../../../core/placement/ports";
import { bestFirst, type MachineStanding } from "../scheduling/placement";

/** A host that answers. */
export interface CandidateHost extends MachineStanding {
  readonly host: SshHostSpec;
  readonly held: readonly HeldPorts[];
}

/** A chosen host, with only the roles that it has in the cell. */
export interface CellHost {
  readonly host: SshHostSpec;
  readonly nodes: readonly ClaimingNode[];
}

export type HostChoice = { readonly chosen: readonly CellHost[] } | { readonly clashes: readonly Clash[] };

/**
 * Places a cell's nodes as far apart as those of a lasting cluster, but on the least loaded hosts that have their ports
 * free. Among equals, the first in the list wins, because it is the most likely to have the images.
 * @param candidates hosts that can hold the cell
 */
export function chooseHosts(spec: ClusterSpec, candidates: readonly CandidateHost[]): HostChoice {
  const inOrder = bestFirst(candidates);
  // If the hosts have different roles, their order also decides which nodes end up together.
  const layouts = inOrder.map((_, i) =>
    nodesPerHost(
      spec,
      [...inOrder.slice(i), ...inOrder.slice(0, i)].map(({ host }) => host),
    ),
  );
  for (const layout of layouts) {
    const chosen = assign(layout, inOrder);
    if (chosen !== undefined) return { chosen };
  }
  const [layout = []] = layouts;
  return {
    clashes: inOrder.flatMap((one) => layout.flatMap((nodes) => clashesOn(one, nodes) ?? []).slice(0, 1)),
  };
}

/** Whether a cell that was written for `all` can run on some of them. */
export function canHold(
  spec: ClusterSpec,
  some: readonly SshHostSpec[],
  all: readonly SshHostSpec[],
): boolean {
  if (some.length === all.length) return true;
  const [first] = all;
  const anyRole = first === undefined ? [] : [{ ...first, roles: placements }];
  const needed = rolesOf(nodesPerHost(spec, anyRole).flat());
  if (!needed.every((role) => some.some(({ roles }) => roles.includes(role)))) return false;
  // Agents that end up together may offer the same ports, or remove each other's tasks.
  const refusals = (hosts: readonly SshHostSpec[]): number =>
    reviewCluster(onlyOnHosts(spec, hosts, { hostsFrom: undefined })).refused.length;
  return refusals(some) <= refusals(all);
}

export function onlyOnHosts(
  spec: ClusterSpec,
  hosts: readonly SshHostSpec[],
  more: Partial<SshTarget> = {},
): ClusterSpec {
  return spec.target.kind === "ssh" ? { ...spec, target: { ...spec.target, hosts, ...more } } : spec;
}

/** Groups the nodes that share a host, in the order of the hosts. */
function nodesPerHost(spec: ClusterSpec, hosts: readonly SshHostSpec[]): ClaimingNode[][] {
  const nodes = claimingNodes(spec, { hosts: hosts.map((host) => ({ ...host, ip: "" })), callerIp: "" });
  return hosts
    .map(({ name }) => nodes.filter(({ host }) => host === name))
    .filter(({ length }) => length > 0);
}

/** Gives each group of nodes a host of its own. If a group finds none, an earlier group moves aside (Kuhn's matching). */
function assign(
  layout: readonly ClaimingNode[][],
  candidates: readonly CandidateHost[],
): CellHost[] | undefined {
  const groups = new Map<CandidateHost, ClaimingNode[]>();
  const place = (nodes: ClaimingNode[], tried: Set<CandidateHost>): boolean => {
    const fitting = candidates.filter((one) => clashesOn(one, nodes)?.length === 0);
    const isFreed = (one: CandidateHost): boolean =>
      !tried.has(one) && place(groups.get(one) ?? [], tried.add(one));
    const found = fitting.find((one) => !groups.has(one)) ?? fitting.find(isFreed);
    if (found !== undefined) groups.set(found, nodes);
    return found !== undefined;
  };
  if (!layout.every((nodes) => place(nodes, new Set()))) return undefined;
  // In this order and with these roles, the usual round robin gives each host its group.
  return [...groups]
    .toSorted(([, a], [, b]) => layout.indexOf(a) - layout.indexOf(b))
    .map(([{ host }, nodes]) => ({ host: { ...host, roles: rolesOf(nodes) }, nodes: movedTo(host, nodes) }));
}

/** Returns undefined if the host lacks a role for the nodes. */
function clashesOn({ host, held }: CandidateHost, nodes: readonly ClaimingNode[]): Clash[] | undefined {
  if (!rolesOf(nodes).every((role) => host.roles.includes(role))) return undefined;
  const ranges = held.map(({ range }) => range);
  // Without a free block, an agent is left with Mesos' default range.
  const chosen = taskBlocks.some((block) => overlap([block], ranges) === undefined)
    ? undefined
    : { listen: [] };
  return movedTo(host, nodes).flatMap((node) =>
    clashesOf(node, held, node.role === "agent" ? chosen : undefined),
  );
}

function movedTo({ name }: SshHostSpec, nodes: readonly ClaimingNode[]): ClaimingNode[] {
  return nodes.map((node) => ({ ...node, host: name }));
}

function rolesOf(nodes: readonly ClaimingNode[]): Placement[] {
  return [...new Set(nodes.map(({ role }) => placementOf(role)))];
}
