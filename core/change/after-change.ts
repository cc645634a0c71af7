import { PreconditionError } from "../base/errors";
import { located } from "../records/host-record";
import type { ClusterChange } from "../model/cluster-change";
import { proveReady } from "../readiness/prove";
import { dismissFormerAgents } from "./vacate";
import type { StepOptions } from "./step";
import { linkOf, withHosts } from "../connection/host-links";
import { logExcerpt } from "../observation/observe";
import { dropStalePids, restartProgram } from "../readiness/rollout/keeper";
import { recreatedAgents } from "./relocation";

/**
 * Makes Mesos report the tasks that an update has ended.
 * @throws PreconditionError if that needs a restart, after which the cluster does not become ready
 */
export async function settleAgents(
  change: ClusterChange,
  options: Parameters<typeof proveReady>[1],
): Promise<void> {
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
