// The changes that no edit explains: the update also repairs what was done on the engine, and clears up after a failed move.
import { LABEL } from "../../model/labels";
import { logicalName } from "../../model/logical-names";
import type { ClusterPlan, ContainerPlan, VolumePlan } from "../../model/plan";
import { impactOfOperations, withImpact } from "../losses/impacts";
import { impactsOnNodes } from "../losses/nodes";
import type { Loss } from "../../model/losses";
import { operationsBetween } from "./operations";
import type { Change, Operation, ResourceOperation } from "../../model/changes";

/** A cluster's containers and volumes on one engine, by name. */
export interface OnEngine {
  /** Docker's status of each container. */
  readonly containers: ReadonlyMap<string, string>;
  /** The labels of each volume. */
  readonly volumes: ReadonlyMap<string, Readonly<Record<string, string>>>;
}

const byHand = "nothing: done by hand, or it ended";
const restored = "the volume was created again by hand";
const unlabelled = "it lacks the cluster's labels, so it is recreated";

/**
 * Describes what Pulumi does after a refresh to the containers and volumes that the update would otherwise leave alone.
 * @param engines by the key of the host. One that did not answer is missing.
 * @param startsStopped whether stopped nodes are started before the refresh, as by `mesos-matrix up`
 */
export function repairs(
  plan: ClusterPlan,
  planned: readonly ResourceOperation[],
  engines: ReadonlyMap<string, OnEngine>,
  startsStopped = false,
): Change[] {
  const isLeftAlone = (kind: string, thing: ContainerPlan | VolumePlan): boolean =>
    engines.has(thing.host) && !isPlanned(planned, kind, logicalName(plan, thing));
  const volumes = plan.volumes.filter((volume) => isLeftAlone("volume", volume));
  const foreign = volumes.filter((one) => isForeign(one, engines));
  const statusOf = ({ host, name }: ContainerPlan): string | undefined =>
    engines.get(host)?.containers.get(name);
  const repairOf = (container: ContainerPlan): [Operation, what: string] | undefined => {
    const status = statusOf(container);
    if (status === undefined) return ["create", "it is gone from the engine"];
    const owner = plan.containers.find(({ key }) => key === container.networkOf);
    if (owner !== undefined && (repairOf(owner)?.[0] ?? "update") !== "update")
      return ["replace", `it uses the network of ${logicalName(plan, owner)}, which is down`];
    if (foreign.some(({ key }) => container.mounts.some(({ volume }) => volume === key)))
      return ["replace", "one of its volumes is recreated"];
    // The readiness check starts the user's containers. The provider sees no ports on any other that has stopped.
    if (container.role === "user" || isUp(status)) return undefined;
    // An agent cannot rejoin the network of a proxy that starts again, so its tasks end either way.
    const isStarted = startsStopped && status !== "restarting" && container.role !== "docker-proxy";
    const stays = container.publish.length === 0 || isStarted;
    return [stays ? "update" : "replace", `it is ${status}`];
  };
  return [
    ...volumes.flatMap((volume) => {
      if (foreign.includes(volume)) return replacingVolume(plan, volume, unlabelled);
      if (labelsOf(volume, engines) !== undefined) return [];
      const key = logicalName(plan, volume);
      const change = repair(
        { kind: "volume", key, operation: "create" },
        "the volume is gone from the engine",
      );
      return withImpact({
        ...change,
        consequences: [{ about: "data", text: "it is recreated, empty", brief: "It starts empty." }],
      });
    }),
    ...plan.containers.flatMap((container) => {
      const [operation, what] = (isLeftAlone("container", container) ? repairOf(container) : undefined) ?? [];
      if (operation === undefined || what === undefined) return [];
      const change = repair({ kind: "container", key: logicalName(plan, container), operation }, what);
      const { losses, kept } = impactOfOperations(plan, change.touched);
      // A container that is down has lost its tasks already.
      const hasTasks = isUp(statusOf(container));
      return withImpact(change, {
        losses: losses.filter((loss) => hasTasks || !loss.what.startsWith("tasks")),
        kept,
      });
    }),
  ];
}

/**
 * Describes only the repairs that delete data.
 * @param mayNotRefresh whether they depend on a flag of `pulumi up` that we cannot see
 */
export function restoredVolumes(
  plan: ClusterPlan,
  planned: readonly ResourceOperation[],
  engines: ReadonlyMap<string, OnEngine>,
  mayNotRefresh = false,
): Change[] {
  return plan.volumes
    .filter(
      (volume) => isForeign(volume, engines) && !isPlanned(planned, "volume", logicalName(plan, volume)),
    )
    .map((volume) =>
      replacingVolume(plan, volume, mayNotRefresh ? `${unlabelled} with --refresh` : unlabelled),
    );
}

export function isOfRestoredVolume({ reasons }: Change): boolean {
  return reasons.some(({ what }) => what === restored);
}

/** Lists the resource names of the volumes that no engine has shown. */
export function absentVolumes(plan: ClusterPlan, engines: ReadonlyMap<string, OnEngine>): string[] {
  return plan.volumes.flatMap((one) => (labelsOf(one, engines) === undefined ? logicalName(plan, one) : []));
}

function isPlanned(planned: readonly ResourceOperation[], kind: string, key: string): boolean {
  return planned.some((one) => one.kind === kind && one.key === key && one.operation !== "update");
}

function labelsOf(
  { host, name }: VolumePlan,
  engines: ReadonlyMap<string, OnEngine>,
): Readonly<Record<string, string>> | undefined {
  return engines.get(host)?.volumes.get(name);
}

/** After a refresh, the Docker provider replaces a volume whose labels differ (seen with @pulumi/docker 5.2.0). */
function isForeign(volume: VolumePlan, engines: ReadonlyMap<string, OnEngine>): boolean {
  const labels = labelsOf(volume, engines);
  return labels !== undefined && !labels[LABEL.cluster];
}

function isUp(status: string | undefined): boolean {
  return status === "running" || status === "paused";
}

function repair(touched: ResourceOperation, what: string, why = what): Change {
  const { kind, key, operation } = touched;
  const name = `${kind === "volume" ? "the volume " : ""}${key.replace(/@.*/, "").replace(/^volume-/, "")}`;
  const edit = {
    action: `${operation === "update" ? "Start" : "Create"} ${name} again`,
    note: `No edit causes this: ${why}.`,
  };
  return withImpact({
    subject: key,
    reasons: [{ what, key: byHand, edit }],
    touched: [touched],
    consequences: [{ about: "order", text: "it is brought back as planned" }],
    dangers: [],
  });
}

/** Docker cannot add labels to a volume, so Pulumi replaces one that was created again by hand, as for a restore. */
function replacingVolume(plan: ClusterPlan, volume: VolumePlan, why: string): Change {
  const touched = { kind: "volume", key: logicalName(plan, volume), operation: "replace" } as const;
  const { losses } = impactOfOperations(plan, [touched]);
  // The rules count on the other replicas, but a volume that someone has restored may be the only copy.
  const isReplica = volume.role === "master" || volume.role === "zookeeper";
  const copy: Loss = {
    what: "volume",
    volume: volume.name,
    certainty: "certain",
    why,
    danger: "data-deleted",
  };
  return withImpact(repair(touched, restored, why), {
    losses: [...losses.map((loss) => ({ ...loss, why })), ...(isReplica ? [copy] : [])],
    kept: [],
  });
}

/** Describes the containers and volumes that an unfinished move has created, and that the update does not keep. */
export function droppedSuccessors(successors: ClusterPlan, after: ClusterPlan): Change[] {
  const operations = operationsBetween(successors, after).filter(
    ({ kind, operation }) => (kind === "container" || kind === "volume") && operation !== "create",
  );
  if (operations.length === 0) return [];
  const impacts = impactsOnNodes({ before: successors, after, operations, lost: [] });
  const losses = impacts.flatMap((one) => one.losses);
  const reasons = [
    {
      what: "an update that did not finish has created these",
      key: "the stack's state",
      edit: { action: "Remove what an unfinished update has left" },
    },
  ];
  const change = { subject: "leftovers", reasons, touched: operations, consequences: [], dangers: [] };
  return [withImpact(change, { losses, kept: [] })];
}
