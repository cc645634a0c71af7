// An agent in a new container looks for its old executors by their pids, which may now be those of its own threads. It
// then waits for ever for such an executor to end, and its task stays TASK_RUNNING without a process.
import { linkOf, withHosts } from "../engine/hosts";
import { PreconditionError } from "../base/errors";
import { located } from "../inventory/host-addresses";
import type { ClusterChange } from "../plan/cluster-change";
import { logicalName } from "../plan/logical-names";
import { dropStalePids, restartProgram } from "../readiness/keeper";
import { logExcerpt } from "../readiness/log-excerpt";
import { proveReady } from "../readiness/prove";

/** An agent logs this before it registers again. Source: apache/mesos src/slave/slave.cpp. */
const foundStalePid = "Killing un-reregistered executor";

/**
 * Restarts Mesos without the old pids on each recreated agent that was misled by one, so that it reports those tasks as failed.
 * @throws PreconditionError if the cluster does not become ready again
 */
export async function endGhostTasks(
  { after, diff }: ClusterChange,
  work: { readonly signal?: AbortSignal; readonly onProgress: (line: string) => void },
): Promise<void> {
  const plan = located(after.plan);
  const recreated = plan.containers.filter(
    (one) =>
      one.role === "agent" &&
      !one.hostProcesses &&
      diff.operations.some(
        ({ kind, key, operation }) =>
          kind === "container" && operation === "replace" && key === logicalName(plan, one),
      ),
  );
  const agents = plan.readiness.nodes.filter(
    ({ key, program }) => program && recreated.some((one) => one.key === key),
  );
  if (agents.length === 0) return;
  const restarted = await withHosts(plan.hosts, async (links) => {
    const keys: string[] = [];
    for (const agent of agents) {
      const { engine } = linkOf(links, agent.host);
      if (!(await logExcerpt(agent, 500, engine)).some((line) => line.includes(foundStalePid))) continue;
      work.onProgress(`restarting ${agent.key}, which takes its ended tasks for running`);
      await dropStalePids(agent.container, agent.program?.folder ?? "", engine);
      await restartProgram(agent, engine);
      keys.push(agent.key);
    }
    return keys;
  });
  if (restarted.length === 0) return;
  const proof = await proveReady(plan.readiness, work);
  if (!("ready" in proof)) throw new PreconditionError(`${plan.cluster} is ${proof.message}`);
}
