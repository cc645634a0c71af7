import { type Asked, getAsUser, postAsUser } from "../../engine/authorized-get";
import type { HostLinks } from "../../engine/hosts";
import type { ReadinessNode, ReadinessPlan } from "../../plan/types";
import { queryTarget } from "../../readiness/ask";
import { judge } from "../../readiness/judge";
import { observe } from "../../readiness/observe";
import type { OperatorState, OperatorTask } from "../../readiness/operator-state";
import type { Aftermath } from "./facts";
import { isActive } from "./history";

/** Looks up how to reach a master. The lookup is needed because a container's port may change when it restarts. */
export async function reachMaster(
  node: ReadinessNode,
  plan: ReadinessPlan,
  links: HostLinks,
  signal: AbortSignal,
): Promise<Asked | undefined> {
  const hosts = plan.hosts.filter(({ key }) => key === node.host);
  const [seen] = await observe({ ...plan, hosts, nodes: [node] }, links, signal, ["master"]);
  return seen?.container?.status === "running" ? queryTarget(seen, links) : undefined;
}

/** Returns the master's id if it is the leader. A standby master responds with a redirect instead of its id. */
export async function termOf(master: Asked, signal: AbortSignal): Promise<string | undefined> {
  return (await call<{ master_info?: { id: string } }>(master, "get_master", signal))?.master_info?.id;
}

/**
 * Fetches the state of a master or agent. Returns undefined if the request is refused, and rejects if there
 * is no response.
 */
export function stateOf(asked: Asked, signal?: AbortSignal): Promise<OperatorState | undefined> {
  return call<OperatorState>(asked, "get_state", signal);
}

/** Fetches the state of whichever master leads. Returns undefined if none answers. */
export async function leaderState(
  plan: ReadinessPlan,
  links: HostLinks,
  signal: AbortSignal,
): Promise<OperatorState | undefined> {
  const states = plan.nodes
    .filter(({ role }) => role === "master")
    .map(async (node) => {
      const master = await reachMaster(node, plan, links, signal);
      return master && stateOf(master, signal);
    });
  return (await Promise.all(states.map((state) => state.catch(() => undefined)))).find(Boolean);
}

/**
 * Returns the ids of the frameworks that use the scheduler driver. Such a framework has a libprocess pid,
 * which `/master/frameworks` reports but the v1 API does not.
 */
export async function driverFrameworks(leader: Asked): Promise<Set<string>> {
  const { status, body } = await getAsUser(leader, "/master/frameworks");
  const { frameworks = [] } = (status === 200 ? JSON.parse(body) : {}) as {
    frameworks?: { id: string; pid?: string }[];
  };
  return new Set(frameworks.filter(({ pid }) => pid !== undefined).map(({ id }) => id));
}

/**
 * Checks whether the cluster is ready, and queries each agent for its tasks. Agents are queried directly
 * because they may be running tasks that the master does not list.
 */
export async function observeAftermath(plan: ReadinessPlan, links: HostLinks): Promise<Aftermath> {
  const seen = await observe(plan, links);
  const { leader, missing } = judge(seen);
  const agents = seen.filter(({ node, healthy }) => node.role === "agent" && healthy);
  const lists = await Promise.all(
    agents.map(async (agent): Promise<[string, OperatorTask[]][]> => {
      const asked = await queryTarget(agent, links);
      const state = asked && (await stateOf(asked).catch(() => undefined));
      return state === undefined ? [] : [[agent.node.key, tasksOfAgent(state)]];
    }),
  );
  return {
    at: Date.now(),
    leader: leader?.key,
    missing: missing.map(({ condition }) => condition),
    agentTasks: new Map(lists.flat()),
  };
}

/**
 * Lists an agent's tasks, except for running tasks whose framework has been removed. Those tasks are in fact dead,
 * but the agent still lists them as running because it ignores status updates after a framework shuts down.
 */
export function tasksOfAgent({ get_tasks, get_frameworks }: OperatorState): OperatorTask[] {
  const { launched_tasks = [], terminated_tasks = [], completed_tasks = [] } = get_tasks ?? {};
  const live = new Set(get_frameworks?.frameworks?.map(({ framework_info }) => framework_info.id?.value));
  return [
    ...launched_tasks.filter(({ framework_id }) => live.has(framework_id.value)),
    ...[...terminated_tasks, ...completed_tasks].filter(({ state }) => !isActive(state)),
  ];
}

async function call<T>(
  asked: Asked,
  name: "get_state" | "get_master",
  signal?: AbortSignal,
): Promise<T | undefined> {
  const { status, body } = await postAsUser(asked, "/api/v1", { type: name.toUpperCase() }, signal);
  return status === 200 ? (JSON.parse(body) as Partial<Record<typeof name, T>>)[name] : undefined;
}
