// On each engine, a name belongs to the cluster that has objects there. Until a new cluster has any, it holds the name
// with a reservation: an empty volume. Creating a volume that exists returns the first one, so only one stack gets its reservation.
// No name can be reserved on a host that has no Docker yet. If two stacks prepare such a host at once, the containers'
// names decide, and both may fail.
import { docker } from "../engine/docker";
import { PreconditionError } from "../base/errors";
import { judgeName, type NameDecision, reserverLabel, untilLabel } from "./name-decision";
import { after, type OwnIds } from "../model/identity";
import type { ClusterPlan, HostPlan } from "../model/plan";
import { livenessOf, ownProcess } from "../system/process-name";
import { type HostEngine, onHosts } from "./all-engines";
import { type ClusterObject, listClusterVolumes, listObjects } from "./engine-labels";
import type { ClusterChange, PreparedCluster } from "../model/cluster-change";
import { hostId } from "../model/logical-names";
import { sshHostsOf } from "../model/host-moves";
import { type Namesake, namesakesAmong } from "./labelled-clusters";
import { namesakeText, withoutStateCommand } from "./namesakes";

/** How long other machines respect a reservation, such as the one that a failed `pulumi up` leaves. */
const reservationSeconds = 3600;

/** Whether this is a cell's cluster, whose name has a hash of its run. Logging in to reserve that name would waste time. */
export function hasUniqueName({ spec, ownership }: PreparedCluster): boolean {
  return ownership.owner !== undefined && ownership.cell !== spec.name;
}

/** @throws PreconditionError if another stack has the name on one of the engines */
export async function requireFreeName(
  name: string,
  ownIds: OwnIds,
  hosts: readonly HostPlan[],
): Promise<void> {
  const others = await onEach(hosts, async ({ engine, host }) => {
    return namesakesAmong(judged(await listObjects(name, engine), ownIds).takenBy, host);
  });
  if (others.length > 0) throw nameTakenError(name, others);
}

/**
 * Reserves a cluster's name on the engines that have nothing of it yet.
 * @returns the hosts on which to call `releaseName`, once they have objects of the cluster or the update has failed
 * @throws PreconditionError if another stack has the name on one of the engines
 */
export async function reserveName({ before, after: { plan }, ownIds }: ClusterChange): Promise<HostPlan[]> {
  const reserved: HostPlan[] = [];
  const held = new Set(before?.ownership === undefined ? [] : before.applied?.hosts.map(engineOf));
  const sorted = plan.hosts
    .filter((host) => !held.has(engineOf(host)))
    .toSorted((a, b) => engineOf(a).localeCompare(engineOf(b)));
  // Let one host decide first. Otherwise, two stacks that start together could each win some hosts, and both give up.
  for (const hosts of [sorted.slice(0, 1), sorted.slice(1)]) {
    const others = await onEach(hosts, async ({ engine, host }) => {
      const { isReservedForUs, takenBy } = await reserveOn(plan, ownIds, engine);
      if (isReservedForUs) reserved.push(...(host === undefined ? hosts : [host]));
      return namesakesAmong(takenBy, host);
    });
    if (others.length === 0) continue;
    await releaseName(plan.cluster, reserved);
    throw nameTakenError(plan.cluster, others);
  }
  return reserved;
}

export async function releaseName(name: string, hosts: readonly HostPlan[]): Promise<void> {
  await onEach(hosts, ({ engine }) => removeReservation(name, engine).then(() => []));
}

async function reserveOn(
  plan: ClusterPlan,
  ownIds: OwnIds,
  engine: string | undefined,
): Promise<NameDecision<ClusterObject>> {
  const { cluster, labels } = plan;
  const all = Object.entries({
    ...labels,
    [reserverLabel]: ownProcess(),
    [untilLabel]: after(new Date(), reservationSeconds),
  });
  const options = all.flatMap((label) => ["--label", label.join("=")]);
  await docker(["volume", "create", ...options, `${cluster}-reservation`], {
    engine,
    ignoreError: /already exists/,
  });
  // Pulumi creates a cluster's volumes before its containers, so they show a stack that got here since the planning.
  const found = judged(await listClusterVolumes(cluster, engine), ownIds);
  if (!found.takesOver) return found;
  await removeReservation(cluster, engine);
  return reserveOn(plan, ownIds, engine);
}

async function removeReservation(cluster: string, engine: string | undefined): Promise<void> {
  await docker(["volume", "rm", "--force", `${cluster}-reservation`], { engine });
}

function nameTakenError(name: string, others: readonly Namesake[]): PreconditionError {
  const isRemote = others.some(({ host }) => host !== undefined);
  return new PreconditionError(
    [
      `nothing changed: ${namesakeText(name, others)}`,
      "choose another name with --name or the key `name`, or use that stack's backend",
      `if its state is lost, remove it: ${withoutStateCommand(name, isRemote)}`,
    ].join("\n"),
  );
}

function judged(seen: readonly ClusterObject[], ownIds: OwnIds): NameDecision<ClusterObject> {
  return judgeName({ seen, ownIds, isPast: (time) => Date.parse(time) < Date.now(), life: livenessOf });
}

/**
 * Skips the machines that the stack creates for itself, and hosts whose engine does not answer. Such a host is still to
 * be prepared, or the update fails on it.
 */
async function onEach<T>(
  hosts: readonly HostPlan[],
  ask: (engine: HostEngine) => Promise<T[]>,
): Promise<T[]> {
  const remote = sshHostsOf({ hosts }).filter(({ machine }) => machine === undefined);
  const here = hosts.some(({ kind }) => kind === "local");
  return (await onHosts(remote, ask, here)).found.flat();
}

function engineOf(host: HostPlan): string {
  return host.kind === "ssh" ? hostId(host) : "";
}
