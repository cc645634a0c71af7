// Decides which nodes an update must stop, restart or declare gone. Pure.
import type { ContainerSummary } from "../engine/docker-queries";
import { majorityOf } from "../mesos/majority";
import { type ClusterChange, type Deployed, readdressedIn } from "../model/cluster-change";
import { hostIdOf, movesBetween } from "../model/host-moves";
import { LABEL } from "../model/labels";
import { changingPrograms } from "../plan/living-containers";
import { hostId, hostSuffix, logicalName } from "../model/logical-names";
import { portsFrom } from "../placement/ports";
import type { ClusterPlan, HostPlan, ReadinessNode, ReadinessPlan } from "../model/plan";

/** How an update changes the places of a cluster's nodes. */
export interface Relocation {
  readonly before: Deployed;
  readonly after: ClusterPlan;
  /** The keys of the nodes that change hosts, and of those whose data is gone. */
  readonly moves: readonly string[];
  readonly lost: readonly string[];
  /** The keys of the hosts that have a new address. */
  readonly readdressed: readonly string[];
}

/** A container that runs on a host where the new plan does not have it. */
export interface Stray {
  readonly name: string;
  readonly key: string;
  readonly role: string;
  readonly host: HostPlan;
  /** An agent's `ip:port`. No stored plan has it if an unfinished update created the agent. */
  readonly agent?: string;
}

export interface VacatingPlan {
  /** The nodes on the hosts that keep their addresses, and those of them that stay as they are. */
  readonly usable: ReadinessPlan;
  readonly rest: ReadinessPlan;
  /** The strays to stop after the agents: first those without a vote, then the ZooKeeper servers and masters that move. */
  readonly stopsFirst: readonly Stray[];
  readonly stopsLast: readonly Stray[];
  /** The nodes that must be able to vote before any of those stops. */
  readonly voters: ReadinessPlan;
  readonly keepsQuorum: boolean;
  /** The `ip:port` of each agent that will not return. */
  readonly goneAgents: readonly string[];
  /** If a server gets another address, every master restarts anyway. */
  readonly restartsMasters: boolean;
}

export function relocationOf(before: Deployed, after: ClusterChange["after"]): Relocation {
  const { plan, lost = [] } = after;
  const moves = plansOf(before).flatMap((old) => movesBetween(old, plan).map(({ key }) => key));
  return {
    before,
    after: plan,
    moves,
    lost,
    readdressed: readdressedIn({ before, after }).map(({ key }) => key),
  };
}

/** @param running the containers on that host that have the cluster's name */
export function straysAmong(
  running: readonly Pick<ContainerSummary, "name" | "labels">[],
  host: HostPlan,
  after: ClusterPlan,
): Stray[] {
  const [here, ip] = host.kind === "ssh" ? [hostId(host), host.ip] : [];
  const isListed = after.hosts.some(({ key }) => hostIdOf(after, { host: key }) === here);
  return running.flatMap(({ name, labels }) => {
    const { [LABEL.node]: key = "", [LABEL.role]: role = "", [LABEL.id]: id } = labels;
    const planned = after.containers.find((one) => one.key === key);
    // `retire` stops the other surplus containers of a host that stays, but cannot tell Mesos that an agent is gone.
    const stays = planned === undefined ? isListed && role !== "agent" : hostIdOf(after, planned) === here;
    if (stays || id !== after.labels[LABEL.id]) return [];
    const [port] = portsFrom(labels[LABEL.ports] ?? "")?.listen ?? [];
    return [{ name, key, role, host, ...(role === "agent" && { agent: `${ip ?? ""}:${port ?? 0}` }) }];
  });
}

/** Whether a running container must stop before Pulumi creates or replaces any on its host. */
export function isSurplus(
  { name, labels, networks }: Pick<ContainerSummary, "name" | "labels" | "networks">,
  host: HostPlan,
  after: ClusterPlan,
): boolean {
  if (labels[LABEL.id] !== after.labels[LABEL.id]) return false;
  const here = host.kind === "ssh" ? hostId(host) : undefined;
  const planned = after.containers.find((one) => one.name === name && hostIdOf(after, one) === here);
  // An agent that gets a Docker proxy must free its address for that proxy.
  return planned === undefined || (planned.networkOf !== undefined && networks.length > 0);
}

/** Lists the hosts of a plan that may have such containers. The others are not asked, because the update may repair them. */
export function hostsWithSurplus(
  after: ClusterPlan,
  { changes, operations }: ClusterChange["diff"],
): HostPlan[] {
  const sharing = after.containers.flatMap((one) =>
    one.networkOf === undefined ? [] : logicalName(after, one),
  );
  const suffixes = [...operations, ...changes.flatMap(({ touched }) => touched)]
    .filter(({ kind }) => kind === "container")
    .filter(
      ({ key, operation }) => operation === "delete" || (operation === "replace" && sharing.includes(key)),
    )
    .map(({ key }) => key.replace(/^[^@]*/, ""));
  return after.hosts.filter((host) => suffixes.includes(hostSuffix(host)));
}

/** @param staying the new plan's nodes on the hosts that the cluster already has */
export function planVacating(
  { before, after, moves, lost, readdressed }: Relocation,
  staying: ReadinessPlan,
  strays: readonly Stray[],
): VacatingPlan {
  const leaving = [...lost, ...moves, ...strays.map(({ key }) => key)];
  const usable = staying.nodes.filter(({ host }) => !readdressed.includes(host));
  const rest = usable.filter(({ key }) => !leaving.includes(key));
  const votes = ({ role }: Stray): boolean => role === "zookeeper" || role === "master";
  const stopsLast = strays.filter(
    (stray) => votes(stray) && after.containers.some(({ key }) => key === stray.key),
  );
  const isMajority = (role: string): boolean => {
    const left = rest.filter((node) => node.role === role).length;
    return (
      left === 0 || left >= majorityOf(after.readiness.nodes.filter((node) => node.role === role).length)
    );
  };
  const kept = agentAddresses(after, lost);
  const known = [...earlierAgents(before), ...strays.flatMap(({ agent }) => agent ?? [])];
  return {
    usable: { ...staying, nodes: usable },
    rest: { ...staying, nodes: rest },
    stopsFirst: strays.filter((stray) => !votes(stray) && stray.role !== "agent"),
    stopsLast,
    voters: { ...staying, nodes: rest.filter(({ role }) => stopsLast.some((stray) => stray.role === role)) },
    keepsQuorum: stopsLast.every(({ role }) => isMajority(role)),
    goneAgents:
      leaving.length + readdressed.length === 0 ? [] : known.filter((address) => !kept.includes(address)),
    restartsMasters: after.containers.some(
      ({ role, key, host }) => role === "zookeeper" && (readdressed.includes(host) || moves.includes(key)),
    ),
  };
}

/**
 * Returns the masters that are about to be removed, if removing them could leave the remaining masters with an
 * incomplete registry. Otherwise returns an empty set.
 */
export function leavingMasters(before: ClusterPlan, after: ClusterPlan): ReadonlySet<string> {
  const masters = before.containers.filter(({ role }) => role === "master").map(({ key }) => key);
  const staying = changingPrograms(before, after);
  const going = masters.filter((key) => after.containers.every((container) => container.key !== key));
  const kept = masters.length - going.length;
  const isSafe = kept + majorityOf(masters.length) > masters.length;
  return new Set(isSafe || !masters.some((key) => staying.has(key)) ? [] : going);
}

/** Returns the `ip:port` of each agent in the applied or the attempted plan. */
function earlierAgents(before: Deployed): string[] {
  return [...new Set(plansOf(before).flatMap((plan) => agentAddresses(plan)))];
}

/** Returns the `ip:port` of each such agent that the update removes or moves. */
export function formerAgents(before: Deployed, after: ClusterPlan): string[] {
  const kept = agentAddresses(after);
  return earlierAgents(before).filter((address) => !kept.includes(address));
}

/** Returns the agents that have a new container, with new pids, but their old work_dir. */
export function recreatedAgents(plan: ClusterPlan, { operations }: ClusterChange["diff"]): ReadinessNode[] {
  const replaced = operations
    .filter(({ kind, operation }) => kind === "container" && operation === "replace")
    .map(({ key }) => key);
  const recreated = plan.containers
    .filter((one) => one.role === "agent" && !one.hostProcesses && replaced.includes(logicalName(plan, one)))
    .map(({ key }) => key);
  return plan.readiness.nodes.filter(({ key, program }) => program && recreated.includes(key));
}

function agentAddresses({ readiness }: ClusterPlan, except: readonly string[] = []): string[] {
  return readiness.nodes
    .filter(({ key, role }) => role === "agent" && !except.includes(key))
    .map(({ address, port }) => `${address}:${port}`);
}

function plansOf({ applied, plan }: Deployed): ClusterPlan[] {
  return [applied, plan].filter((one) => one !== undefined);
}
