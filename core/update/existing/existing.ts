// Describes what a stack really has, as a plan that an update can be compared with. The last applied plan is only the
// starting point, because a failed update leaves resources that it lacks.
import { same } from "../../base/same";
import { emptyPlan } from "../changes/changes";
import type { Deployed, Snapshot } from "../../model/cluster-change";
import { type InStack, withStoredContents } from "./stored-contents";
import { onlyOn } from "../../model/host-moves";
import { byResource, findLeftovers, withLeftovers, withStoredSettings } from "./leftovers";
import { asCreated, changingPrograms, creationSettings } from "../../plan/living-containers";
import { hostId, logicalName } from "../../model/logical-names";
import type { AppPlan, ClusterPlan, ContainerPlan, VolumePlan } from "../../model/plan";

export interface Existing {
  /** The containers and volumes of the stack, with the settings that they have. */
  readonly plan: ClusterPlan;
  /** The nodes that an unfinished move has created. `plan` has each node only once, on its earlier host. */
  readonly successors?: ClusterPlan;
  /** The resources, such as `container agent-1`, that differ from the last applied plan. */
  readonly uncertain: readonly string[];
}

/** @param after the new plan, which describes the resources that no earlier plan has */
export function existingCluster(
  deployed: Deployed | undefined,
  after: ClusterPlan,
  inStack: InStack = { contents: {} },
): Existing {
  const { snapshot } = inStack;
  const applied = stillInStack(deployed);
  const unknown = deployed?.unknown ?? [];
  if (snapshot === undefined) return { plan: applied ?? emptyPlan(after), uncertain: unknown };
  const newest = deployed?.plan ?? after;
  const base = applied ?? { ...emptyPlan(newest), network: newest.network, labels: snapshot.labels };
  const checked = mayDiffer(deployed, snapshot) ? asInState(base, newest, after, snapshot) : base;
  const leftovers = findLeftovers(base, [newest, after], snapshot);
  const { plan, successors } = withLeftovers(
    { ...checked, apps: appsIn(base, snapshot, deployed) },
    leftovers,
    after,
  );
  const ids = (kind: string, of: ClusterPlan, things: readonly (ContainerPlan | VolumePlan)[]): string[] =>
    things.map((one) => `${kind} ${logicalName(of, one)}`);
  const differing = [plan, successors].flatMap((one) =>
    one === undefined
      ? []
      : [
          ...ids("container", one, without(one.containers, base.containers)),
          ...ids("volume", one, without(one.volumes, base.volumes)),
        ],
  );
  return {
    plan: withStoredContents(plan, inStack),
    ...(successors && { successors: withStoredContents(successors, inStack) }),
    uncertain: [...new Set([...unknown, ...differing])],
  };
}

/** Whether an update may have stopped halfway. Pulumi deletes the readiness check before it replaces a container. */
export function mayDiffer(deployed: Deployed | undefined, snapshot: Snapshot): boolean {
  return (
    deployed?.applied === undefined ||
    deployed.attempted !== undefined ||
    deployed.doubts.length > 0 ||
    snapshot.isUnfinished === true ||
    snapshot.readiness === undefined
  );
}

/**
 * Gives agents the flags with which they run, which an unfinished update may have changed in place.
 * @param programs by key, the arguments of those that run another program than the new plan has
 */
export function withRunningPrograms(
  existing: Existing,
  programs: ReadonlyMap<string, readonly string[]>,
  after: ClusterPlan,
): Existing {
  const changing = changingPrograms(existing.plan, after);
  const containers = existing.plan.containers.map((old) => {
    const argv = programs.get(old.key)?.filter((word) => word.startsWith("--"));
    if (argv === undefined || changing.has(old.key)) return old;
    const image = same(argv, old.argv) ? "another release" : old.image;
    return { ...old, image, argv, madeWith: creationSettings(old) };
  });
  return { ...existing, plan: { ...existing.plan, containers } };
}

/** Returns the applied plan without what `forget-host` has dropped. Its nodes still show what the cluster should have. */
function stillInStack(deployed: Deployed | undefined): ClusterPlan | undefined {
  if (deployed?.applied === undefined) return undefined;
  const { applied, hosts, untrackedApps = [] } = deployed;
  const left = onlyOn(applied, (host) => hosts?.includes(hostId(host)) !== false);
  if (left === applied) return applied;
  const apps = applied.apps.filter(({ key }) => untrackedApps.every((app) => app.key !== key));
  return { ...left, apps, readiness: applied.readiness };
}

/** Keeps the plan's order, and an app whose resource exists but could not be read. */
function appsIn({ apps }: ClusterPlan, snapshot: Snapshot, deployed: Deployed | undefined): AppPlan[] {
  const tracked = apps.filter(({ key }) => deployed?.untrackedApps?.some((app) => app.key === key) !== true);
  return [...new Map([...tracked, ...snapshot.apps].map((app) => [app.key, app])).values()];
}

/** Gives the applied plan's containers and volumes the settings that an unfinished update may have given them. */
function asInState(
  applied: ClusterPlan,
  newest: ClusterPlan,
  after: ClusterPlan,
  snapshot: Snapshot,
): ClusterPlan {
  const containers = applied.containers.map((old) => {
    const name = logicalName(applied, old);
    const stored = snapshot.containers.get(name);
    if (stored === undefined) return old;
    const attempted = byResource(newest, newest.containers, name);
    const candidates = [old, ...(attempted === undefined ? [] : [{ ...attempted, host: old.host }])].filter(
      (one) => withStoredSettings(one, stored) === one,
    );
    // The state does not show every setting. If it fits both plans, assume the one from which the update changes more.
    const now = byResource(after, after.containers, name);
    return (
      candidates.find((one) => now !== undefined && !same(asCreated(one), asCreated(now))) ??
      candidates.find((one) => !same(one, now)) ??
      candidates[0] ??
      withStoredSettings(old, stored)
    );
  });
  const volumes = applied.volumes.flatMap((volume) => {
    const name = snapshot.volumes.get(logicalName(applied, volume));
    return name === undefined ? [] : [name === volume.name ? volume : { ...volume, name }];
  });
  const labels = same(snapshot.labels, after.labels) ? applied.labels : snapshot.labels;
  return { ...applied, labels, containers, volumes };
}

function without<T>(all: readonly T[], some: readonly T[]): T[] {
  return all.filter((one) => !some.includes(one));
}
