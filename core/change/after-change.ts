import { downLinesNow } from "../checks/stopped-nodes";
import { PreconditionError, refuseWith } from "../base/errors";
import { located } from "../records/host-addresses";
import type { ClusterChange } from "../model/cluster-change";
import { deletionsOf } from "../update/losses/deletions";
import { proveReady } from "../readiness/prove";
import { rollOut } from "../readiness/rollout/rollout";
import { awaitApps } from "./app-readiness";
import { sendLostApps } from "./apps";
import { dismissFormerAgents } from "./vacate";
import type { RetryOptions, StepOptions } from "./step";
import { linkOf, withHosts } from "../connection/host-links";
import { dropStalePids, restartProgram } from "../readiness/rollout/keeper";
import { logExcerpt } from "../observation/log-excerpt";
import { formerAgents, recreatedAgents } from "./relocation";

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
    const guarded = { ...change.after, accepted: deletionsOf(change) };
    refuseWith(changesApps(change) ? undefined : await sendLostApps(guarded, onProgress));
  }
  await settleAgents(change, { onProgress });
  await awaitMovedTasks(change, onProgress);
}

/** No resource changes when Marathon replaces the tasks of an agent that has left, so Pulumi would not wait for them. */
async function awaitMovedTasks(change: ClusterChange, onProgress: StepOptions["onProgress"]): Promise<void> {
  const { before, after } = change;
  if (before === undefined || changesApps(change) || formerAgents(before, after.plan).length === 0) return;
  const options = { signal: new AbortController().signal, onProgress, working: onProgress };
  refuseWith(await awaitApps({ plan: located(after.plan) }, options));
}

/** An update that changes an app must not wait for its old definition to become healthy. */
function changesApps({ diff }: ClusterChange): boolean {
  return diff.operations.some(({ kind }) => kind === "app");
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

// An agent in a new container looks for its old executors by their pids, which may now be those of its own threads. It
// then waits for ever for such an executor to end, and its task stays TASK_RUNNING without a process.

/** An agent logs this before it registers again. Source: apache/mesos src/slave/slave.cpp. */
const foundStalePid = "Killing un-reregistered executor";

/**
 * Restarts Mesos without the old pids on each recreated agent that was misled by one, so that it reports those tasks as failed.
 * @returns whether it has restarted any
 */
async function endGhostTasks({ after, diff }: ClusterChange, work: StepOptions): Promise<boolean> {
  const plan = located(after.plan);
  const agents = recreatedAgents(plan, diff);
  if (agents.length === 0) return false;
  return withHosts(plan.hosts, async (links) => {
    let hasRestarted = false;
    for (const agent of agents) {
      const { engine } = linkOf(links, agent.host);
      if (!(await logExcerpt(agent, 500, engine)).some((line) => line.includes(foundStalePid))) continue;
      work.onProgress(`restarting ${agent.key}, which takes its ended tasks for running`);
      await dropStalePids(agent.container, agent.program?.folder ?? "", engine);
      await restartProgram(agent, engine);
      hasRestarted = true;
    }
    return hasRestarted;
  });
}
