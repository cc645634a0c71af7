// Finds the crashes of the programs that we add to a cluster. A verdict must not hold them against the framework.
import { quoteLines } from "../../../core/engine/container-log";
import { inspectContainers } from "../../../core/engine/docker-queries";
import type { DockerContainer } from "../../../core/engine/docker-types";
import { linkOf, withHosts } from "../../../core/connection/host-links";
import type { ClusterPlan } from "../../../core/model/plan";
import { crashOutput } from "../../../core/observation/stack-traces";
import type { OwnCrash } from "./facts";
import { linesOf, outputsOnAgents } from "./task-output";

/** The line that images/mesos/tasks/mesos_tasks/crashes.py prints. An executor also sends it in a task's last update. */
const mark = /mesos-matrix's (mesos-[\w-]+) failed: (.*)/;
/** The most failed tasks of one agent whose stderr is searched. */
const mostTasks = 100;

export const isFailure = (state: string): boolean => /^TASK_(?:FAILED|LOST|GONE|DROPPED)$/.test(state);

/** Reads a crash of an executor or the fetcher from a line of a task's stderr, or from the message of an update. */
export function crashIn(text: string): OwnCrash[] {
  const [, program, error = ""] = mark.exec(text) ?? [];
  return program === undefined ? [] : [{ program, error }];
}

/**
 * Searches the sandboxes of failed tasks, because the fetcher cannot send an update, nor an executor that has not registered.
 * @param since leaves out the tasks that ended earlier
 */
export async function crashesInSandboxes(
  plan: ClusterPlan,
  since: string,
  signal: AbortSignal,
): Promise<OwnCrash[]> {
  const outputs = await outputsOnAgents(plan, signal, {
    isWanted: ({ state, statuses }) =>
      isFailure(state) && (statuses?.at(-1)?.timestamp ?? Infinity) * 1000 >= Date.parse(since),
    most: mostTasks,
  });
  return outputs.flatMap(({ stderr }) => linesOf(stderr).flatMap(crashIn));
}

export async function crashedProxies({ readiness }: ClusterPlan, since: string): Promise<OwnCrash[]> {
  const proxies = readiness.nodes.filter(({ role }) => role === "docker-proxy" || role === "leader-proxy");
  if (proxies.length === 0) return [];
  const found = await withHosts(readiness.hosts, (links) =>
    Promise.all(
      proxies.map(async (node): Promise<OwnCrash[]> => {
        const { engine } = linkOf(links, node.host);
        const [container] = await inspectContainers([node.container], { engine });
        if (container === undefined || !hasCrashed(container, since)) return [];
        const { error = "its log names no error" } = crashOutput(await quoteLines(node, 200, engine));
        return [{ program: `proxy ${node.key}`, error }];
      }),
    ),
  );
  return found.flat();
}

/** Docker restarts a proxy that exits by itself, and counts that. It does neither if a drill or a test kills the container. */
function hasCrashed({ RestartCount, State }: DockerContainer, since: string): boolean {
  const wasKilled = State.Status === "exited";
  return RestartCount > 0 && !wasKilled && Date.parse(State.FinishedAt) >= Date.parse(since);
}
