import { majorityOf } from "../../mesos/majority";
import { differences } from "../../model/differences";
import { changingPrograms } from "../../plan/living-containers";
import { type Move, movesBetween, type Succession, successionOf } from "../../model/host-moves";
import { logicalName } from "../../model/logical-names";
import type { ClusterPlan, ContainerPlan, Role } from "../../model/plan";
import { volumeName } from "./operations";
import { type Operation, ownerName, type ResourceOperation } from "../../model/changes";
import { membersProgram } from "../../plan/containers/zookeeper-members";

/** Describes how the containers of one config section, such as `masters`, differ between the old and new plans. */
export interface Owner {
  /** The section's key in the config file, such as `masters` or `agents[0]`. */
  readonly name: string;
  readonly role: Role;
  readonly before: readonly ContainerPlan[];
  readonly after: readonly ContainerPlan[];
  readonly created: readonly string[];
  readonly replaced: readonly string[];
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

/** The containers of one config section, and the keys of those that an update replaces or empties. */
interface Section {
  readonly role: Role;
  readonly before: readonly ContainerPlan[];
  readonly after: readonly ContainerPlan[];
  readonly replaced: readonly string[];
  readonly emptied: readonly string[];
}

/** Masters that differ in these would not form one cluster. */
const commonFlags: readonly string[] = ["zk", "quorum"];

/**
 * Whether masters are replaced one at a time. They are if only their files keep them from changing in place, as they would
 * for a flag.
 */
function takesTurns({ role, before, after, replaced, emptied }: Section): boolean {
  if (role !== "master" || replaced.length === 0 || emptied.length > 0) return false;
  if (before.length !== after.length || after.length === majorityOf(after.length)) return false;
  return replaced.every((key) => {
    const [old, now] = [before, after].map((masters) => masters.find((one) => one.key === key));
    if (old === undefined || now === undefined) return false;
    const found = differences(old, now);
    return (
      found.some(({ aspect }) => aspect === "file") &&
      found.every(({ aspect, name }) => {
        if (aspect === "file") return !isGenerated(old, name) && !isGenerated(now, name);
        return aspect === "flag" ? !commonFlags.includes(name) : aspect === "image" || aspect === "program";
      })
    );
  });
}

/** A master that gets TLS or authentication may not understand those that have yet to change. */
function isGenerated({ uploads }: ContainerPlan, file: string): boolean {
  return uploads.some((upload) => upload.path === file && "generated" in upload);
}
