import { LABEL } from "../../model/labels";
import { COMMAND, hostSuffix, logicalName } from "../../model/logical-names";
import { taskRemovalPlan } from "../../plan/removal-plans";
import type { ClusterPlan, ContainerPlan, HostPlan, TaskRemovalPlan } from "../../model/plan";
import { asCreated } from "../../plan/living-containers";
import { appOperation } from "./apps";
import { changesInPlace, differences } from "../../model/differences";
import { same } from "../../base/same";
import type { Operation, ResourceOperation } from "../../model/changes";
import { hostNetworks } from "../../model/host-networks";

/** Predicts the Pulumi operations needed to get from `before` to `after`. Unchanged resources are omitted. */
export function operationsBetween(before: ClusterPlan, after: ClusterPlan): ResourceOperation[] {
  const network = networkOperation(before, after);
  const renewed = renewedHosts(before, after);
  const volumes = keyed(named(before, before.volumes), named(after, after.volumes), (old, now) =>
    old.name === now.name &&
    old.host === now.host &&
    !renewed.has(now.host) &&
    same(labelled(before, old.role), labelled(after, now.role))
      ? undefined
      : "replace",
  );
  const replacedVolumes = new Set(volumes.flatMap(([key, op]) => (op === "replace" ? [key] : [])));
  const changeOf = (old: ContainerPlan, now: ContainerPlan): Operation | undefined =>
    // A container must be replaced if its network, host or volume is replaced.
    network !== undefined ||
    renewed.has(now.host) ||
    now.mounts.some((mount) => replacedVolumes.has(volumeName(after, mount.volume)))
      ? "replace"
      : containerOperation(old, now);
  const containers = keyed(named(before, before.containers), named(after, after.containers), (old, now) => {
    const isOwner = ({ key }: ContainerPlan): boolean => key === now.networkOf;
    const was = before.containers.find(isOwner);
    const is = after.containers.find(isOwner);
    const renetworked = was !== undefined && is !== undefined && changeOf(was, is) === "replace";
    return renetworked ? "replace" : changeOf(old, now);
  });
  const found: ResourceOperation[] = [
    ...(network === undefined ? [] : [{ kind: "network" as const, key: "network", operation: network }]),
    ...bridges(before, after, renewed),
    ...volumes.map(([key, operation]) => ({ kind: "volume" as const, key, operation })),
    ...containers.map(([key, operation]) => ({ kind: "container" as const, key, operation })),
  ];
  found.push(...taskRemovals(before, after, renewed));
  const readiness = readinessOperation(before, after, found);
  return [
    ...found,
    ...(readiness === undefined
      ? []
      : [{ kind: "readiness" as const, key: COMMAND.readiness, operation: readiness }]),
    ...keyed(before.apps, after.apps, appOperation).map(([key, operation]) => ({
      kind: "app" as const,
      key: COMMAND.app(key),
      operation,
    })),
  ];
}

/** Returns the keys of the hosts whose machine will be replaced, which destroys everything on that machine. */
export function renewedHosts(before: ClusterPlan, after: ClusterPlan): ReadonlySet<string> {
  const machines = new Map(before.hosts.map((host) => [host.key, machineOf(host)]));
  const renewed = after.hosts.filter((host) => {
    const old = machines.get(host.key);
    return old !== undefined && old !== machineOf(host);
  });
  return new Set(renewed.map(({ key }) => key));
}

function machineOf(host: HostPlan): string | undefined {
  return host.kind === "ssh" ? host.machine : undefined;
}

/** Replaces the key of each planned container or volume with its Pulumi resource name. */
function named<T extends { readonly key: string; readonly host: string }>(
  plan: ClusterPlan,
  things: readonly T[],
): (T & Keyed)[] {
  return things.map((thing) => ({ ...thing, key: logicalName(plan, thing) }));
}

/** Returns the Pulumi resource name of a planned volume. */
export function volumeName(plan: ClusterPlan, key: string): string {
  const volume = plan.volumes.find((one) => one.key === key);
  if (volume === undefined) throw new Error(`the plan mounts volume ${key} but has none of that key`);
  return logicalName(plan, volume);
}

function containerOperation(old: ContainerPlan, now: ContainerPlan): Operation | undefined {
  const found = differences(asCreated(old), asCreated(now));
  if (found.length === 0) return undefined;
  return found.every(changesInPlace) ? "update" : "replace";
}

function networkOperation(before: ClusterPlan, after: ClusterPlan): Operation | undefined {
  if (before.network === undefined) return after.network === undefined ? undefined : "create";
  if (after.network === undefined) return "delete";
  return same(before.network, after.network) && same(before.labels, after.labels) ? undefined : "replace";
}

/** Predicts the operations on the networks of SSH hosts. */
function bridges(before: ClusterPlan, after: ClusterPlan, renewed: ReadonlySet<string>): ResourceOperation[] {
  const of = (plan: ClusterPlan): (Keyed & { readonly host: string })[] => named(plan, hostNetworks(plan));
  return keyed(of(before), of(after), (old, now) =>
    same(old, now) && same(before.labels, after.labels) && !renewed.has(now.host) ? undefined : "replace",
  ).map(([key, operation]) => ({ kind: "network", key, operation }));
}

/**
 * Predicts the Pulumi operations for the resources that remove agents' tasks. An agent's tasks are removed if it gets a
 * new volume or forgets its id, because it then registers as a different agent.
 */
function taskRemovals(
  before: ClusterPlan,
  after: ClusterPlan,
  renewed: ReadonlySet<string>,
): ResourceOperation[] {
  const plans = (plan: ClusterPlan): (TaskRemovalPlan & Keyed)[] =>
    plan.containers.flatMap((container) => {
      const removal = taskRemovalPlan(plan, container);
      const key = `${COMMAND.tasks(container.key)}${removal === undefined ? "" : hostSuffix(removal.host)}`;
      return removal === undefined ? [] : [{ ...removal, key }];
    });
  return keyed(plans(before), plans(after), (old, now) => {
    if (old.volume !== now.volume || old.idReset !== now.idReset || renewed.has(now.host.key))
      return "replace";
    return same(old, now) ? undefined : "update";
  }).map(([key, operation]) => ({ kind: "tasks", key, operation }));
}

/**
 * Predicts the operation on the readiness check. The check reruns if a container is created, replaced or deleted, or if
 * the expected state changes.
 */
function readinessOperation(
  before: ClusterPlan,
  after: ClusterPlan,
  found: readonly ResourceOperation[],
): Operation | undefined {
  if (before.readiness.nodes.length === 0) return "create";
  const containers = found.filter(({ kind, operation }) => kind === "container" && operation !== "update");
  if (containers.length > 0) return "replace";
  return same(before.readiness, after.readiness) ? undefined : "update";
}

interface Keyed {
  readonly key: string;
}

function keyed<T extends Keyed>(
  before: readonly T[],
  after: readonly T[],
  change: (old: T, now: T) => Operation | undefined,
): [key: string, operation: Operation][] {
  const olds = new Map(before.map((thing) => [thing.key, thing]));
  const keys = new Set(after.map(({ key }) => key));
  return [
    ...after.flatMap((now): [string, Operation][] => {
      const old = olds.get(now.key);
      const operation = old === undefined ? "create" : change(old, now);
      return operation === undefined ? [] : [[now.key, operation]];
    }),
    ...before.flatMap(({ key }): [string, Operation][] => (keys.has(key) ? [] : [[key, "delete"]])),
  ];
}

function labelled({ labels }: ClusterPlan, role: string): Readonly<Record<string, string>> {
  return { ...labels, [LABEL.role]: role };
}
