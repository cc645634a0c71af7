// Collects what an update loses and keeps, and attaches it to the changes that cause it.
import { groupBy } from "../../base/collections";
import type { ClusterPlan } from "../../model/plan";
import { operationsBetween } from "../changes/operations";
import { type Owner, ownersOf } from "../changes/owners";
import type { Change, Described, ResourceOperation } from "../../model/changes";
import { impactsOnApps } from "./apps";
import { heldBy, impactsOnNodes, tasksOn, type Transition } from "./nodes";
import { impactOnReplicas } from "./replicas";
import type { Held, Impact, Loss } from "../../model/losses";

/** Returns the impact of an update, by the part of the cluster that changes. */
export function impactsOf(transition: Transition, owners: readonly Owner[]): Map<string, Impact> {
  const replicated = owners.map((owner) => ({ subject: owner.name, ...impactOnReplicas(owner, owners) }));
  const mayLoseState = replicated.some(({ losses }) => losses.some(({ what }) => what === "zookeeper-data"));
  const onNodes = impactsOnNodes(transition);
  const all = [
    ...onNodes,
    ...afterRegistryLoss(transition, together([...onNodes, ...replicated])),
    ...replicated,
    ...impactsOnApps(transition, owners, mayLoseState),
  ];
  const bySubject = groupBy(all, ({ subject }) => subject);
  return new Map([...bySubject].map(([subject, impacts]) => [subject, together(impacts)]));
}

/** A master with an empty registry calls a task unknown until its agent is back, and a framework may then kill it. */
function afterRegistryLoss({ before }: Transition, { losses }: Impact): (Impact & { subject: string })[] {
  if (losses.every(({ what }) => what !== "registry")) return [];
  const why =
    "a master without its registry reports them as lost until their agent is back, and their framework may kill them";
  const announced = new Set(losses.filter(({ certainty }) => certainty !== "if-any").map(holdingKey));
  const tasks = before.containers
    .filter(({ role }) => role === "agent")
    .flatMap((agent) => tasksOn(agent, before))
    .filter((held) => !announced.has(holdingKey(held)));
  return [
    { subject: "masters", losses: tasks.map((held) => ({ ...held, certainty: "possible", why })), kept: [] },
  ];
}

/** Returns the impact of operations that no setting explains, such as recreating a container that has stopped. */
export function impactOfOperations(plan: ClusterPlan, operations: readonly ResourceOperation[]): Impact {
  const transition = { before: plan, after: plan, operations, lost: [] };
  return together([...impactsOf(transition, ownersOf(plan, plan, operations)).values()]);
}

/**
 * Returns the losses of removing a whole cluster. Its ZooKeeper's data counts as deleted data, so that the
 * consent to a risky change of the servers does not cover it.
 */
export function lossesOfRemoval(plan: ClusterPlan, why: string): Loss[] {
  const after = {
    ...plan,
    volumes: [],
    containers: [],
    apps: [],
    readiness: { ...plan.readiness, nodes: [] },
  };
  const operations = operationsBetween(plan, after);
  const impacts = impactsOf({ before: plan, after, operations, lost: [] }, ownersOf(plan, after, operations));
  const ofServers = plan.containers
    .filter(({ role }) => role === "zookeeper")
    .map((server) => ({
      ...heldBy("zookeeper-data", server, plan),
      volume: plan.volumes.find(({ key }) => key === server.mounts[0]?.volume)?.name ?? server.key,
      danger: "data-deleted" as const,
    }));
  return together([...impacts.values()]).losses.flatMap((loss): Loss[] => {
    const certainty = loss.certainty === "if-any" ? "if-any" : "certain";
    // That consent covers Marathon's state, which is in ZooKeeper's data.
    const { danger, ...rest } = loss;
    const own = danger === "marathon-state-loss" ? rest : loss;
    return (loss.what === "zookeeper-data" ? ofServers : [own]).map((held) => ({ ...held, certainty, why }));
  });
}

/** Completes a change with its impact, and with the dangers that follow from it. */
export function withImpact(change: Described, { losses, kept }: Impact = { losses: [], kept: [] }): Change {
  const dangers = new Set([...change.dangers, ...losses.flatMap(({ danger }) => danger ?? [])]);
  return { ...change, losses, kept, dangers: [...dangers] };
}

/** Replaces each loss of a change with what is now known about it. */
export function revised(change: Change, revise: (loss: Loss) => readonly Loss[]): Change {
  const dangers = change.dangers.filter((id) => change.losses.every(({ danger }) => danger !== id));
  return withImpact({ ...change, dangers }, { losses: change.losses.flatMap(revise), kept: change.kept });
}

/** Withdraws each promise that a loss contradicts, whichever change has it. */
export function reconciled(changes: readonly Change[]): Change[] {
  const lost = new Set(changes.flatMap(({ losses }) => losses.map(holdingKey)));
  return changes.map((change) => ({
    ...change,
    kept: change.kept.filter((held) => !lost.has(holdingKey(held))),
  }));
}

/** Identifies a holding. An agent's persistent volumes count as one, because only some losses name them. */
export function holdingKey({ what, node, volume }: Held): string {
  return JSON.stringify([what, node, what === "volume" ? volume : undefined]);
}

export function together(impacts: readonly Impact[]): Impact {
  return { losses: impacts.flatMap(({ losses }) => losses), kept: impacts.flatMap(({ kept }) => kept) };
}
