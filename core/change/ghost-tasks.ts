// An agent in a new container looks for its old executors by their pids, which may now be those of its own threads. It
// then waits for ever for such an executor to end, and its task stays TASK_RUNNING without a process.
import { linkOf, withHosts } from "../engine/hosts";
import { located } from "../inventory/host-addresses";
import type { ClusterChange } from "../plan/cluster-change";
import { dropStalePids, restartProgram } from "../readiness/keeper";
import { logExcerpt } from "../readiness/log-excerpt";
import { recreatedAgents } from "./relocation";
import type { StepOptions } from "./step";

/** An agent logs this before it registers again. Source: apache/mesos src/slave/slave.cpp. */
const foundStalePid = "Killing un-reregistered executor";

/**
 * Restarts Mesos without the old pids on each recreated agent that was misled by one, so that it reports those tasks as failed.
 * @returns whether it has restarted any
 */
export async function endGhostTasks({ after, diff }: ClusterChange, work: StepOptions): Promise<boolean> {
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
