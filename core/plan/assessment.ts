// The last decisions of `planChange`: what a plan changes, and which of that the user must confirm.
import { same } from "../base/same";
import type { Review } from "../config/compatibility/review";
import type { ClusterSpec } from "../config/spec";
import type { Danger } from "../mesos/dangers";
import { majorityOf } from "../mesos/majority";
import { changesBetween, emptyPlan } from "./changes/changes";
import { dangersOf } from "./changes/dangers";
import { stagesOf } from "./changes/stages";
import type { Change, PlanChanges, ResourceOperation } from "./changes/types";
import type { ClusterChange, Deployed, PreparedCluster } from "./cluster-change";
import { contentsOf } from "./contents";
import { portablePlan } from "./hosts/logins";
import { onlyOn } from "./hosts/moves";
import { hostId, logicalName } from "./logical-names";
import type { ChangeRequest } from "./request";
import type { ClusterPlan, UploadPlan } from "./types";
import { impactOfOperations, reconciled, withImpact } from "./changes/losses/impacts";
import type { Remains } from "./recovered-plan";

/** Compares a plan with what the stack has. If no plan was ever applied, everything counts as created. */
export function diffWithStack(deployed: Deployed | undefined, { plan, lost }: PreparedCluster): PlanChanges {
  return changesBetween(portablePlan(stillInStack(deployed) ?? emptyPlan(plan)), portablePlan(plan), lost);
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

/**
 * Returns the plan of a cluster whose state is up to date if all of its containers are running, or else undefined. A
 * refresh is the slowest part of a small update, but Pulumi needs it to notice containers that were removed or stopped by
 * hand. It can be skipped only for a local cluster whose last update has finished.
 */
export function settledPlan({ spec, deployed }: ChangeRequest): ClusterPlan | undefined {
  if (spec.target.kind !== "local" || deployed?.applied === undefined) return undefined;
  return deployed.interrupted || deployed.attempted !== undefined ? undefined : deployed.plan;
}

/** Completes a change with the dangers that the user has not confirmed, and with whether there is anything to do. */
export function assessChange(
  request: ChangeRequest,
  found: Pick<ClusterChange, "after" | "review" | "diff" | "tasksAtRisk" | "needsRefresh">,
): ClusterChange {
  const { spec, deployed, running, proof, refresh } = request;
  const { after, review, diff, needsRefresh } = found;
  const dangers = running?.applied === undefined ? [] : unconfirmedDangers(spec, diff.changes, review);
  return {
    ...found,
    before: deployed,
    proof,
    dangers: dangers.filter(({ id }) => id !== "quorum-loss" || !keepsQuorum(request, after.plan)),
    unchanged: refresh !== true && !needsRefresh && isApplied(deployed, after),
  };
}

/**
 * Adds the containers whose secrets or files have changed. Only a program sees the earlier contents, in its state.
 * @param contents the current secrets and files, by the names that the plan uses for them
 */
export function withContentChanges(
  change: ClusterChange,
  remains: Remains,
  contents: Readonly<Record<string, string>>,
): ClusterChange {
  const { before, after, diff, review } = change;
  if (before?.applied === undefined) return change;
  const changes = reconciled([
    ...diff.changes,
    ...contentChanges(after.plan, diff.operations, remains, contents),
  ]);
  return { ...change, diff: { ...diff, changes }, dangers: unconfirmedDangers(after.spec, changes, review) };
}

export function unconfirmedDangers(
  { confirm }: Pick<ClusterSpec, "confirm">,
  changes: readonly Change[],
  review: Review,
): Danger[] {
  return dangersOf(changes, review).filter(({ id }) => !confirm.includes(id));
}

/** Whether the masters are replaced one at a time, while a majority of them runs. */
function keepsQuorum({ spec, running, inStages }: ChangeRequest, plan: ClusterPlan): boolean {
  return (
    inStages === true &&
    running?.applied !== undefined &&
    spec.masters.count > majorityOf(spec.masters.count) &&
    stagesOf(portablePlan(running.applied), portablePlan(plan)).length > 0
  );
}

/**
 * Whether the plan is already deployed. Always false if the plan includes secrets or files, because only Pulumi
 * can tell whether their contents have changed.
 */
function isApplied(deployed: Deployed | undefined, { spec, plan }: PreparedCluster): boolean {
  return deployed?.doubts.length === 0 && same(deployed.applied, plan) && contentsOf(spec).length === 0;
}

/**
 * Describes the containers that are replaced only because the content of a secret or a file has changed, which no plan
 * shows. The description names the file, but not its content.
 * @param operations what the plans' difference already explains
 * @param contents the current secrets and files, by the names that the plan uses for them
 */
export function contentChanges(
  plan: ClusterPlan,
  operations: readonly ResourceOperation[],
  { containers }: Remains,
  contents: Readonly<Record<string, string>>,
): Change[] {
  return plan.containers.flatMap((container): Change[] => {
    const key = logicalName(plan, container);
    if (operations.some((one) => one.kind === "container" && one.key === key)) return [];
    const changed = container.uploads.filter((upload) => {
      const [was, is] = [containers.get(key)?.uploads.get(upload.path), contents[sourceOf(upload)]];
      return was !== undefined && is !== undefined && was !== is;
    });
    if (changed.length === 0) return [];
    const reasons = changed
      .map(sourceOf)
      .map((source) => ({ what: `new content of ${source}`, key: source }));
    const touched = [{ kind: "container", key, operation: "replace" } as const];
    const change = { subject: container.key, reasons, touched, consequences: [], dangers: [] };
    return [withImpact(change, impactOfOperations(plan, touched))];
  });
}

function sourceOf(upload: UploadPlan): string {
  if ("content" in upload) return "";
  return "file" in upload ? upload.file : upload.secret;
}
