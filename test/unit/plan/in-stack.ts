import { assessChange, diffWithStack } from "../../../core/update/assessment";
import { droppedSuccessors } from "../../../core/update/changes/unplanned";
import type { ClusterChange, Deployed, Snapshot, StoredContainer } from "../../../core/model/cluster-change";
import { existingCluster } from "../../../core/update/existing/existing";
import { asCreated } from "../../../core/plan/living-containers";
import { logicalName } from "../../../core/model/logical-names";
import { type RequestOptions, withStackContents } from "../../../core/update/request";
import type { InStack } from "../../../core/update/existing/stored-contents";
import type { ClusterPlan, ContainerPlan } from "../../../core/model/plan";
import { planAfter, planOf } from "./edits";
import { ownership, requestOf } from "./requests";

/**
 * The resources that these plans leave in a stack if nothing is deleted, as after updates that failed. Every secret and
 * file has the content `old`.
 */
export function snapshotOf(...plans: [ClusterPlan, ...ClusterPlan[]]): Snapshot {
  const stored = (container: ContainerPlan): StoredContainer => ({
    ...asCreated(container),
    id: container.key,
    extraHosts: container.extraHosts ?? {},
    nameservers: container.resolver === undefined ? [] : [container.resolver],
    uploads: new Map(container.uploads.map((one) => [one.path, "content" in one ? one.content : "old"])),
  });
  return {
    containers: new Map(
      plans.flatMap((plan) => plan.containers.map((one) => [logicalName(plan, one), stored(one)] as const)),
    ),
    volumes: new Map(
      plans.flatMap((plan) => plan.volumes.map((one) => [logicalName(plan, one), one.name] as const)),
    ),
    apps: plans[0].apps,
    appSecrets: new Map(),
    labels: plans[0].labels,
    readiness: plans.length === 1 ? plans[0].readiness : undefined,
    wasReady: true,
  };
}

/** Takes the pure steps of `planChange`, and so inspects nothing. */
export function assessedIn(
  inStack: InStack,
  deployed: Deployed | undefined,
  settings: object,
  options: Partial<RequestOptions> = {},
): ClusterChange {
  const request = requestOf(settings, { deployed, ...options });
  const before = withStackContents(request, inStack).deployed?.plan;
  const plan = before === undefined ? planOf(settings) : planAfter(before, settings);
  const after = { spec: request.spec, ownership, plan };
  const existing = existingCluster(deployed, plan, inStack);
  const diff = diffWithStack(deployed, after, existing);
  const dropped = existing.successors === undefined ? [] : droppedSuccessors(existing.successors, plan);
  return assessChange(request, {
    after,
    existing,
    diff: { ...diff, changes: [...diff.changes, ...dropped] },
    review: { refused: [], warnings: [] },
    tasksAtRisk: [],
    needsRefresh: true,
  });
}

export function dangerIds({ dangers }: Pick<ClusterChange, "dangers">): string[] {
  return dangers.map(({ id }) => id);
}
