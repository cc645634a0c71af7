import { changingPrograms } from "../living-containers";
import { type Move, movesBetween, type Succession, successionOf } from "../hosts/moves";
import { logicalName } from "../logical-names";
import type { ClusterPlan, ContainerPlan, Role } from "../types";
import { takesTurns } from "./master-turns";
import { volumeName } from "./operations";
import type { Operation, ResourceOperation } from "./types";
import { membersProgram } from "../containers/zookeeper-members";
import { sectionOf } from "../containers/user-containers";

/** Describes how the containers of one config section, such as `masters`, differ between the old and new plans. */
export interface Owner {
  /** The section's key in the config file, such as `masters` or `agents[0]`. */
  readonly name: string;
  readonly role: Role;
  readonly before: readonly ContainerPlan[];
  readonly after: readonly ContainerPlan[];
  readonly created: readonly string[];
  readonly replaced: readonly string[];
  readonly updated: readonly string[];
  readonly deleted: readonly string[];
  /** Containers that keep running while the Mesos process inside them is upgraded or reconfigured. */
  readonly keptRunning: readonly string[];
  /** Whether the replaced containers are masters that go one at a time. */
  readonly takesTurns: boolean;
  /** Agents and masters that get a new volume, and so start without state. */
  readonly emptied: readonly string[];
  /** The nodes that change hosts. Each is also among `deleted` and `created`. */
  readonly moves: readonly Move[];
  /** Whether the ZooKeeper servers or the masters keep their data through those moves. */
  readonly succession: Succession;
  /** The requested version before and after the change, if any. */
  readonly versions: { readonly before: string | undefined; readonly after: string | undefined };
}

/**
 * The name under which each role's changes are reported, usually the role's config key. Each agent group and
 * each of the user's containers has a separate name.
 */
const places: Readonly<Record<Exclude<Role, "agent" | "user">, string>> = {
  zookeeper: "zookeeper",
  master: "masters",
  "docker-proxy": "Docker proxies of agents",
  "leader-proxy": "leaderAddress",
  marathon: "marathon",
  "mesos-dns": "mesosDns",
  resolver: "resolvers of tasks",
  "load-balancer": "loadBalancer",
};

/** Groups containers by config section, in plan order. */
export function ownersOf(
  before: ClusterPlan,
  after: ClusterPlan,
  operations: readonly ResourceOperation[],
  lost: readonly string[] = [],
): Owner[] {
  const all = [...after.containers, ...before.containers];
  const names = [...new Set(all.map(ownerName))];
  const changing = changingPrograms(before, after);
  return names.map((name) => {
    const owner = ownerOf(name, before, after, operations, changing);
    const { role } = owner;
    const votes = role === "zookeeper" || role === "master";
    const succession = votes ? successionOf(role, before, after, lost) : ({ kind: "none" } as const);
    return { ...owner, succession, takesTurns: succession.kind === "none" && takesTurns(owner) };
  });
}

function ownerOf(
  name: string,
  before: ClusterPlan,
  after: ClusterPlan,
  operations: readonly ResourceOperation[],
  changing: ReadonlySet<string>,
): Omit<Owner, "succession" | "takesTurns"> {
  const own = (plan: ClusterPlan): ContainerPlan[] =>
    plan.containers
      .filter((container) => ownerName(container) === name)
      .map((container) => ({ ...container, key: logicalName(plan, container) }));
  const containers = { before: own(before), after: own(after) };
  const [any] = [...containers.after, ...containers.before];
  if (any === undefined) throw new Error(`${name} has no container in either plan`);
  const keys = new Set([...containers.after, ...containers.before].map(({ key }) => key));
  const by = (operation: Operation): string[] =>
    operations.flatMap((found) =>
      found.kind === "container" && found.operation === operation && keys.has(found.key) ? [found.key] : [],
    );
  const renewed = new Set(
    operations.flatMap(({ kind, key, operation }) =>
      kind === "volume" && operation === "replace" ? [key] : [],
    ),
  );
  const replaced = by("replace");
  return {
    name,
    role: any.role,
    ...containers,
    created: by("create"),
    replaced,
    updated: by("update"),
    deleted: by("delete"),
    keptRunning: after.containers
      .filter((container) => ownerName(container) === name && changing.has(container.key))
      .map((container) => logicalName(after, container)),
    emptied: containers.after
      .filter(
        ({ key, mounts }) =>
          replaced.includes(key) && mounts.some((mount) => renewed.has(volumeName(after, mount.volume))),
      )
      .map(({ key }) => key),
    moves: movesBetween(before, after).filter((move) => ownerName(move) === name && move.role !== "resolver"),
    versions: { before: versionOf(before, containers.before), after: versionOf(after, containers.after) },
  };
}

/**
 * Returns the config section that a container belongs to. Agents in the first group are named agent-1, agent-2, and
 * those in later groups agent-2-1, agent-2-2, and so on.
 */
export function ownerName({ key, role }: Pick<ContainerPlan, "key" | "role">): string {
  if (role === "user") return sectionOf(key.replace(/@.*/, ""));
  if (role !== "agent") return places[role];
  const group = /^agent-(\d+)-\d+/.exec(key)?.[1];
  return `agents[${group === undefined ? 0 : Number(group) - 1}]`;
}

/** Whether the masters or a group of agents get another version of Mesos. */
export function changesMesos(before: ClusterPlan, after: ClusterPlan): boolean {
  const versions = ({ readiness }: ClusterPlan): Map<string, string | undefined> =>
    new Map(
      readiness.nodes
        .filter(({ role }) => role === "master" || role === "agent")
        .map((node) => [ownerName(node), node.version]),
    );
  const is = versions(after);
  return [...versions(before)].some(([name, was]) => was !== (is.get(name) ?? was));
}

/** Whether ZooKeeper servers can join and leave while the others keep running. */
export function changesMembers({ before, after, replaced }: Owner): boolean {
  return (
    replaced.length === 0 &&
    [...before, ...after].every(({ entrypoint }) => entrypoint.includes(membersProgram))
  );
}

function versionOf(plan: ClusterPlan, [container]: readonly ContainerPlan[]): string | undefined {
  return plan.readiness.nodes.find((node) => node.container === container?.name)?.version;
}
