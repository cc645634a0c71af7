// The last decisions of `planChange`: what a plan changes, and which of that the user must confirm. The preview, its exit
// code, the refusal of `up` and Pulumi's warning all read the changes that are assessed here, and add nothing to them.
import { same } from "../base/same";
import { majorityOf } from "../mesos/majority";
import { changesBetween } from "./changes/changes";
import { unconfirmedDangers, withRuleDangers } from "./changes/dangers";
import { reconciled, revised, withImpact } from "./losses/impacts";
import { volumesAtStake, volumesNamedBy } from "./losses/nodes";
import { stagesOf } from "./changes/stages";
import type { Change, PlanChanges } from "../model/changes";
import { isOfRestoredVolume } from "./changes/unplanned";
import type { ClusterChange, Deployed, PreparedCluster } from "../model/cluster-change";
import { contentsOf } from "../plan/contents";
import { type Existing, existingCluster } from "./existing/existing";
import { portablePlan } from "../model/logins";
import type { ChangeRequest } from "./request";
import { outdatedSource } from "./existing/stored-contents";
import type { ClusterPlan } from "../model/plan";

/** Compares a plan with what the stack has. */
export function diffWithStack(
  deployed: Deployed | undefined,
  { plan, lost }: PreparedCluster,
  existing: Existing = existingCluster(deployed, plan),
): PlanChanges {
  return changesBetween(portablePlan(existing.plan), portablePlan(plan), lost);
}

/**
 * Returns the plan of a cluster whose state is up to date if all of its containers are running, or else undefined. A
 * refresh is the slowest part of a small update, but Pulumi needs it to notice containers that were removed or stopped by
 * hand. It can be skipped only for a local cluster whose last update has finished.
 */
export function settledPlan({ spec, deployed }: ChangeRequest): ClusterPlan | undefined {
  if (spec.target.kind !== "local" || deployed?.applied === undefined) return undefined;
  return deployed.interrupted || deployed.attempted !== undefined ? undefined : deployed.plan;
}

/** The facts about a change, once the running cluster has been inspected. */
export type Inspection = Pick<ClusterChange, "after" | "review" | "diff" | "tasksAtRisk" | "needsRefresh"> & {
  readonly existing: Existing;
  /** The resource names of the volumes that were seen to be empty or gone. */
  readonly emptyVolumes?: readonly string[];
};

/** Settles the dangers of each change, and whether there is anything to do. */
export function assessChange(
  request: ChangeRequest,
  { existing, emptyVolumes = [], ...found }: Inspection,
): ClusterChange {
  const { spec, deployed, ownIds, refresh } = request;
  const { after, review, diff, needsRefresh } = found;
  const hasNewContents = existing.plan.containers.some(({ uploads }) => uploads.some(outdatedSource));
  const keepsQuorum = !hasNewContents && upgradesInStages(request, after.plan);
  const changes = reconciled(withRuleDangers(diff.changes, review))
    .map((change) => (keepsQuorum ? withoutDangers(change, (id) => id === "quorum-loss") : change))
    .map((change) => atStake(change, request));
  const { mastersInTurn } = diff;
  const protectedVolumes = [existing.plan, existing.successors].flatMap((before) => {
    if (before === undefined) return [];
    const plans = { before, after: after.plan, lost: after.lost ?? [] };
    const mayGo = new Set([...emptyVolumes, ...volumesNamedBy(changes, plans)]);
    return volumesAtStake(plans).filter((name) => !mayGo.has(name));
  });
  return {
    ...found,
    before: deployed,
    after: { ...after, ...(mastersInTurn && { mastersInTurn }) },
    diff: { ...diff, changes },
    ownIds,
    dangers: unconfirmedDangers(spec, changes),
    uncertain: existing.uncertain,
    ...(protectedVolumes.length > 0 && { protectedVolumes }),
    ...(hasNewContents && { hasNewContents }),
    unchanged: refresh !== true && !needsRefresh && isApplied(deployed, after),
  };
}

/**
 * A cluster of which nothing is left loses only the volumes that were restored by hand. One that was never ready serves no
 * one, but may already hold data.
 */
function atStake(change: Change, { deployed, running }: ChangeRequest): Change {
  if (isOfRestoredVolume(change)) return change;
  if (deployed?.plan !== undefined && running === undefined) return withImpact({ ...change, dangers: [] });
  return running?.applied === undefined ? withoutDangers(change, (id) => id !== "data-deleted") : change;
}

function withoutDangers(change: Change, isVoid: (id: Change["dangers"][number]) => boolean): Change {
  const others = { ...change, dangers: change.dangers.filter((id) => !isVoid(id)) };
  return revised(others, ({ danger, ...loss }) => [
    { ...loss, ...(danger && !isVoid(danger) && { danger }) },
  ]);
}

/** Whether an upgrade replaces the masters one at a time, while a majority of them runs. */
function upgradesInStages({ spec, running, inStages }: ChangeRequest, plan: ClusterPlan): boolean {
  return (
    inStages === true &&
    running?.applied !== undefined &&
    spec.masters.count > majorityOf(spec.masters.count) &&
    stagesOf(portablePlan(running.applied), portablePlan(plan)).length > 0
  );
}

/**
 * Whether the plan is already deployed. Always false if the plan includes secrets or files, so that one which cannot be
 * read is reported.
 */
function isApplied(deployed: Deployed | undefined, { spec, plan }: PreparedCluster): boolean {
  return deployed?.doubts.length === 0 && same(deployed.applied, plan) && contentsOf(spec).length === 0;
}
