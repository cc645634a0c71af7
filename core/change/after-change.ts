import { downLinesNow } from "../checks/stopped-nodes";
import { PreconditionError } from "../base/errors";
import { located } from "../inventory/host-addresses";
import type { ClusterChange } from "../plan/cluster-change";
import { proveReady } from "../readiness/prove";
import { rollOut } from "../readiness/rollout";
import { sendLostApps } from "./apps";
import { dismissFormerAgents } from "./vacate";
import { endGhostTasks } from "./ghost-tasks";

interface Options {
  /** Whether the cluster's last update did not finish. */
  readonly isRetry: boolean;
  readonly onProgress: (line: string) => void;
}

/**
 * Takes the steps that follow Pulumi's own in a program, before its plan is stored.
 * @throws PreconditionError if the cluster does not become ready
 */
export async function finishUpdate(change: ClusterChange, { isRetry, onProgress }: Options): Promise<void> {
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
    const problem = changesApps ? undefined : await sendLostApps(change.after, onProgress);
    if (problem !== undefined) throw new PreconditionError(problem);
  }
  await endGhostTasks(change, { onProgress });
  await dismissFormerAgents(change, { onProgress });
}
