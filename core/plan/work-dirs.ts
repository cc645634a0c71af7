// Decides what the agents of an existing cluster keep when their settings change: the work_dir always, unless Mesos
// could not start on it, and the id whenever Mesos accepts it.
import { shortDigest } from "../config/short-digest";
import { idResetOf, newIdReset, offeredBy, refusesId, withIdReset, withoutIdResets } from "./agent-identity";
import { hasAllOf } from "./agent-resources";
import { operationsBetween } from "./changes/operations";
import { logicalName, workDirKey } from "./logical-names";
import type { ClusterPlan, ContainerPlan, VolumePlan } from "./types";

/**
 * Returns the names of the volumes that hold the agents' work_dirs, by the volumes' resource names.
 * @param outgrown the keys of the agents that need an empty one, because their reservations no longer fit
 */
export function workDirsOf(deployed: ClusterPlan, outgrown: readonly string[] = []): Record<string, string> {
  return Object.fromEntries(
    deployed.volumes
      .filter(({ role }) => role === "agent")
      .map((volume) => {
        const isOutgrown = outgrown.some((agent) => volume.key === workDirKey(agent));
        const name = isOutgrown ? volume.name.replace(/[^-]+$/, shortDigest(volume.name)) : volume.name;
        return [logicalName(deployed, volume), name];
      }),
  );
}

/** Lists the agents that keep their work_dir but lose resources, so that their reservations may no longer fit. */
export function shrinkingAgents(before: ClusterPlan, after: ClusterPlan): ContainerPlan[] {
  return after.containers.filter((now) => {
    const old = predecessor(now, after, before);
    return old !== undefined && !hasAllOf(offeredBy(now), offeredBy(old));
  });
}

/**
 * Makes the agents whose ids Mesos would refuse forget them. A container keeps the file that did so for as long as it
 * stays, since dropping the file would replace the container.
 * @param before the newest plan of the cluster
 * @param applied the last plan that was applied. After an unfinished update, an agent may have the settings of either.
 */
export function withIdResets(plan: ClusterPlan, before: ClusterPlan, applied = before): ClusterPlan {
  const bare = withoutIdResets(plan);
  const replaced = new Set(
    operationsBetween(withoutIdResets(before), bare).flatMap(({ kind, key, operation }) =>
      kind === "container" && operation === "replace" ? key : [],
    ),
  );
  const containers = bare.containers.map((now) => {
    const old = predecessor(now, bare, before);
    if (old === undefined) return now;
    const [reset, proven] = [idResetOf(old), predecessor(now, bare, applied)];
    // A container whose Mesos was to change in place cannot stay if it needs the file.
    const { madeWith: _, ...recreated } = now;
    if (refusesId(old, now)) return withIdReset(recreated, newIdReset(old, now));
    if (proven !== undefined && refusesId(proven, now))
      return withIdReset(recreated, reset ?? newIdReset(proven, now));
    const isPending = proven === undefined || idResetOf(proven) !== reset;
    return isPending || !replaced.has(logicalName(bare, now)) ? withIdReset(now, reset) : now;
  });
  return { ...bare, containers };
}

/** Finds the agent of an earlier plan whose work_dir an agent uses. */
function predecessor(now: ContainerPlan, plan: ClusterPlan, earlier: ClusterPlan): ContainerPlan | undefined {
  if (now.role !== "agent") return undefined;
  const old = earlier.containers.find(({ key }) => key === now.key);
  if (old === undefined || logicalName(earlier, old) !== logicalName(plan, now)) return undefined;
  const workDir = ({ volumes }: ClusterPlan): VolumePlan | undefined =>
    volumes.find(({ key }) => key === workDirKey(now.key));
  return workDir(earlier)?.name === workDir(plan)?.name ? old : undefined;
}
