import { downLinesNow } from "../checks/stopped-nodes";
import { PreconditionError, refuseWith } from "../base/errors";
import { located } from "../inventory/host-addresses";
import type { ClusterChange } from "../plan/cluster-change";
import { proveReady } from "../readiness/prove";
import { rollOut } from "../readiness/rollout";
import { sendLostApps } from "./apps";
import { dismissFormerAgents } from "./vacate";
import { endGhostTasks } from "./ghost-tasks";
import type { RetryOptions, StepOptions } from "./step";

/**
 * Takes the steps that follow Pulumi's own in a program, before its plan is stored.
 * @throws PreconditionError if the cluster does not become ready
 */
export async function finishUpdate(
  change: ClusterChange,
  { isRetry, onProgress }: RetryOptions,
): Promise<void> {
  // If the user has gone back to the stored plan, Pulumi sees no reason to undo what a failed update has changed, nor
  // to check the cluster.
  if (isRetry) {
    const { cluster, readiness } = located(change.after.plan);
    const end =
      (await rollOut(readiness, { onProgress })) ??
      (await proveReady(readiness, { onProgress, starts: "all" }));
    if (!("ready" in end))
      throw new PreconditionError([end.message, ...(await downLinesNow(cluster, readiness))].join("\n"));
    // An update that changes an app must not wait for its old definition to become healthy.
    const changesApps = change.diff.operations.some(({ kind }) => kind === "app");
    refuseWith(changesApps ? undefined : await sendLostApps(change.after, onProgress));
  }
  await settleAgents(change, { onProgress });
}

/**
 * Makes Mesos report the tasks that an update has ended. The CLI and programs both call this after Pulumi's own steps.
 * @throws PreconditionError if that needs a restart, after which the cluster does not become ready
 */
export async function settleAgents(change: ClusterChange, options: StepOptions): Promise<void> {
  for (const step of [endGhostTasks, dismissFormerAgents]) {
    if (!(await step(change, options))) continue;
    const { cluster, readiness } = located(change.after.plan);
    const proof = await proveReady(readiness, options);
    if (!("ready" in proof)) throw new PreconditionError(`${cluster} is ${proof.message}`);
  }
}
