// Decides what the agents of an existing cluster keep when their settings change: the work_dir always, unless Mesos
// could not start on it, and the id whenever Mesos accepts it.
import { shortDigest } from "../base/short-digest";
import {
  grows,
  idResetOf,
  isAdditive,
  newIdReset,
  offeredBy,
  refusesId,
  withIdReset,
  withoutIdResets,
} from "../plan/agent-identity";
import { hasAllOf } from "../model/agent-resources";
import { operationsBetween } from "./changes/operations";
import { logicalName, workDirKey } from "../model/logical-names";
import type { ClusterPlan, ContainerPlan, VolumePlan } from "../model/plan";

type WorkDirs = Readonly<Record<string, string>>;

/** Returns the names of the volumes that hold the agents' work_dirs, by the volumes' resource names. */
export function workDirsOf(deployed: ClusterPlan): WorkDirs {
  const volumes = deployed.volumes.filter(({ role, disk }) => role === "agent" && disk === undefined);
  return Object.fromEntries(volumes.map((volume) => [logicalName(deployed, volume), volume.name]));
}

/** Does the same for a cluster whose last update may have ended before it replaced or deleted a volume. */
export function existingWorkDirs({
  plan,
  applied,
  unknown,
}: {
  readonly plan: ClusterPlan | undefined;
  readonly applied: ClusterPlan | undefined;
  readonly unknown: readonly string[];
}): WorkDirs {
  const untouched = Object.entries(applied === undefined ? {} : workDirsOf(applied)).filter(
    ([resource]) => !unknown.includes(`volume ${resource}`),
  );
  return { ...(plan && workDirsOf(plan)), ...Object.fromEntries(untouched) };
}

/** Gives new names, and so empty volumes, to the agents whose reservations no longer fit. */
export function withEmptyWorkDirs(workDirs: WorkDirs, outgrown: readonly string[]): WorkDirs {
  return Object.fromEntries(
    Object.entries(workDirs).map(([resource, name]) => {
      const isOutgrown = outgrown.some((agent) => resource.split("@")[0] === workDirKey(agent));
      return [resource, isOutgrown ? name.replace(/[^-]+$/, shortDigest(name)) : name];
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
 * Adds a file that resets an agent's id if Mesos would refuse that id. The file stays until the container is replaced,
 * because removing it would itself replace the container. The id is therefore reset again if Pulumi recreates the
 * container without a change to the plan, for example after a refresh.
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
    const proven = predecessor(now, bare, applied);
    const old = predecessor(now, bare, before) ?? proven;
    if (old === undefined) return now;
    const reset = idResetOf(old);
    // A container whose Mesos was to change in place cannot stay if it needs the file.
    const { madeWith: _, ...recreated } = now;
    const hasOutgrownId = before.grownAgents?.includes(now.key) === true && !isAdditive(now, plan);
    if (hasOutgrownId || refusesId(old, now, plan)) return withIdReset(recreated, newIdReset(old, now));
    if (proven !== undefined && refusesId(proven, now, plan))
      return withIdReset(recreated, reset ?? newIdReset(proven, now));
    const isPending = proven === undefined || idResetOf(proven) !== reset;
    return isPending || !replaced.has(logicalName(bare, now)) ? withIdReset(now, reset) : now;
  });
  const grownAgents = containers.flatMap((now) => {
    const old = predecessor(now, bare, before);
    const keepsId = old !== undefined && [undefined, idResetOf(old)].includes(idResetOf(now));
    return keepsId && (before.grownAgents?.includes(now.key) === true || grows(old, now)) ? now.key : [];
  });
  return { ...bare, containers, ...(grownAgents.length > 0 && { grownAgents }) };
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
