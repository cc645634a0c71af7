// An update stops nodes before Pulumi deletes them. If it is interrupted and its edit undone, Pulumi sees nothing to do.
import { docker, DockerError, runAsRoot } from "../engine/docker";
import { type HostLinks, linkOf } from "../connection/host-links";
import { list } from "../base/text";
import type { ClusterPlan, ReadinessNode } from "../model/plan";
import { findDownNodes } from "../checks/stopped-nodes";
import { logExcerpt, observe, observeContainers } from "../observation/observe";
import { waitFor } from "../base/wait";
import { latestAgent, uselessIdIn } from "../mesos/agent-recovery";
import { secondsInDoubt } from "../mesos/agent-timeout";
import { agentPingsOf } from "../model/node-settings";
import { inspectContainers } from "../engine/docker-queries";
import { askNode } from "../observation/ask";
import type { ListedAgents } from "../readiness/rollout/gone-agents";
import { leaderAmong, type NodeObservation } from "../observation/observation";
import { electionWait, type StepOptions } from "./step";

/** An agent that shuts its tasks down logs a few lines for each. */
const lastRunLines = 100;

/** Starts the stopped nodes of a plan. The readiness check starts the user's containers, in their order. */
export async function resumeNodes(plan: ClusterPlan, links: HostLinks, work: StepOptions): Promise<void> {
  const seen = await observeContainers(plan.readiness, links);
  const stopped = findDownNodes(seen).flatMap(({ node, state }) =>
    state === "stopped" && node.user === undefined ? node : [],
  );
  const withStatus = (status: string): ReadinessNode[] =>
    seen.flatMap(({ node, container }) => (container?.status === status ? node : []));
  if (stopped.length > 0) work.onProgress(`starting ${list(stopped.map(({ key }) => key))} again`);
  for (const node of stopped) await start(node, links);
  await readmitAgents(plan, [...stopped, ...withStatus("restarting")], links, work, withStatus("running"));
}

/**
 * Waits for the agents among some nodes that have just started, and gives a new id to each that cannot run with its own.
 * @param running further nodes, which are inspected only once. After Mesos has been changed in place, a container keeps
 * running although its agent exits at every start.
 */
export async function readmitAgents(
  plan: ClusterPlan,
  started: readonly ReadinessNode[],
  links: HostLinks,
  { signal, onProgress }: StepOptions,
  running: readonly ReadinessNode[] = [],
): Promise<void> {
  const waiting = new Set([...started, ...running].filter(({ role }) => role === "agent"));
  if (waiting.size === 0) return;
  const pings = agentPingsOf(plan);
  const began = performance.now();
  const elapsed = (): number => (performance.now() - began) / 1000;
  const doubtEnds = new Map<ReadinessNode, number>();
  /** Whether an agent that was active at the time `asked` will stay so. */
  const staysActive = ({ node, container }: NodeObservation, asked: number): boolean =>
    asked >=
    doubtEnds.getOrInsertComputed(node, () => {
      const { started: up = 0, finished: down = 0 } = container?.times ?? {};
      const seconds = secondsInDoubt(pings, (up - down) / 1000 + asked);
      if (seconds > 1) onProgress(`waiting ${seconds} s, because the master may still give up ${node.key}`);
      return seconds === 0 ? 0 : elapsed() + seconds;
    });
  await waitFor(
    async () => {
      const seen = await observe(plan.readiness, links, signal);
      const asked = elapsed();
      const active = await activeAgents(seen, links, signal);
      for (const agent of seen.filter((one) => waiting.has(one.node))) {
        const { node, container } = agent;
        const hasExited = container?.status !== "running";
        const isActive = !hasExited && active.includes(`${node.address}:${node.port}`);
        if (hasExited || running.includes(node) || (isActive && staysActive(agent, asked)))
          waiting.delete(node);
        const { engine } = linkOf(links, node.host);
        const log = isActive ? [] : await logExcerpt(node, lastRunLines, engine);
        const cause = uselessIdIn(log);
        if (cause === undefined) continue;
        waiting.delete(node);
        onProgress(`${node.key} gets a new id, because ${cause.fact}`);
        await docker(["stop", "-t", "1", node.container], { engine });
        await deleteAgentId(plan, node, engine);
        await start(node, links);
      }
      return { state: waiting.size === 0 ? "ready" : "waiting", value: undefined };
    },
    { ...electionWait, timeoutSeconds: electionWait.timeoutSeconds + pings.interval, signal },
  );
}

/** Asks the leader, because an agent's own metric counts it as registered as soon as it has found a master. */
async function activeAgents(
  seen: readonly NodeObservation[],
  links: HostLinks,
  signal: AbortSignal | undefined,
): Promise<string[]> {
  const leader = leaderAmong(seen.filter(({ node }) => node.role === "master"));
  const listed = leader && (await askNode<ListedAgents>(leader, "/slaves", links, signal)).value;
  return (listed?.slaves ?? []).flatMap(({ pid = "", active }) =>
    active === true ? pid.replace(/.*@/, "") : [],
  );
}

async function deleteAgentId(
  { containers }: ClusterPlan,
  { key, container }: ReadinessNode,
  engine: string | undefined,
): Promise<void> {
  const workDir = containers.find((one) => one.key === key)?.mounts[0]?.path ?? "";
  const [inspected] = await inspectContainers([container], { engine });
  const link = `${workDir}/${latestAgent.path}`;
  await runAsRoot(inspected?.Image ?? "", ["rm", "-f", link], ["--volumes-from", container], engine);
}

async function start({ container, host }: ReadinessNode, links: HostLinks): Promise<void> {
  await docker(["start", container], { engine: linkOf(links, host).engine }).catch((error: unknown) => {
    // The update may be what repairs the node. If not, its readiness check reports it.
    if (!(error instanceof DockerError)) throw error;
  });
}
