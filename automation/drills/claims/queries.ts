import type { Asked } from "../../../core/connection/authorized-get";
import type { HostLinks } from "../../../core/connection/host-links";
import type { ReadinessNode, ReadinessPlan } from "../../../core/model/plan";
import { askNode, parseResponse, type NodeRequest, queryTarget, send } from "../../../core/observation/ask";
import { judge } from "../../../core/readiness/judge";
import { leaderAmong, type NodeObservation } from "../../../core/observation/observation";
import { observe, observeContainers } from "../../../core/observation/observe";
import { isActive, type OperatorState, type OperatorTask } from "../../../core/observation/operator-state";
import type { Aftermath } from "./facts";

/** Looks up how to reach a master. The lookup is needed because a container's port may change when it restarts. */
export async function reachMaster(
  node: ReadinessNode,
  plan: ReadinessPlan,
  links: HostLinks,
  signal: AbortSignal,
): Promise<Asked | undefined> {
  const [seen] = await observeContainers({ ...plan, nodes: [node] }, links, signal);
  return seen?.container?.status === "running" ? queryTarget(seen, links) : undefined;
}

/** Returns the master's id if it is the leader. A standby master responds with a redirect instead of its id. */
export async function termOf(master: Asked, signal: AbortSignal): Promise<string | undefined> {
  return (await call<{ master_info?: { id: string } }>(master, "GET_MASTER", signal))?.master_info?.id;
}

/**
 * Fetches the state of a master or agent. Returns undefined if the request is refused, and rejects if there
 * is no response.
 */
export function stateOf(asked: Asked, signal?: AbortSignal): Promise<OperatorState | undefined> {
  return call<OperatorState>(asked, "GET_STATE", signal);
}

/**
 * Returns the ids of the frameworks that use the scheduler driver. Such a framework has a libprocess pid,
 * which `/master/frameworks` reports but the v1 API does not. Undefined if the request is refused.
 */
export async function driverFrameworks(leader: Asked): Promise<Set<string> | undefined> {
  const listed = await call<{ frameworks?: { id: string; pid?: string }[] }>(leader, "/master/frameworks");
  return listed && new Set(listed.frameworks?.flatMap(({ id, pid }) => (pid === undefined ? [] : id)));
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
      const { value: state } = await askNode<OperatorState>(agent, "GET_STATE", links);
      return state === undefined ? [] : [[agent.node.key, tasksOfAgent(state)]];
    }),
  );
  return {
    at: Date.now(),
    leader: leader?.key,
    missing: missing.map(({ condition }) => condition),
    agentTasks: new Map(lists.flat()),
    unacknowledged: unacknowledgedAt(seen.find(({ node }) => node === leader)?.metrics),
  };
}

/** Returns how many updates the leader has forwarded without an acknowledgement, or 0 if it does not answer. */
export async function countUnacknowledged(plan: ReadinessPlan, links: HostLinks): Promise<number> {
  const masters = await observe(
    { ...plan, nodes: plan.nodes.filter(({ role }) => role === "master") },
    links,
  );
  return unacknowledgedAt(leaderAmong(masters)?.metrics) ?? 0;
}

/**
 * A master counts an update as valid only if it forwarded it to a connected framework. Source: apache/mesos
 * src/master/master.cpp, `statusUpdate` and `acknowledge`.
 */
function unacknowledgedAt(metrics: NodeObservation["metrics"] = {}): number | undefined {
  const updates = metrics["master/valid_status_updates"];
  const acknowledgements = metrics["master/valid_status_update_acknowledgements"];
  return updates === undefined || acknowledgements === undefined ? undefined : updates - acknowledgements;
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

async function call<T>(asked: Asked, request: NodeRequest, signal?: AbortSignal): Promise<T | undefined> {
  const response = await send(asked, request, signal);
  return response.status === 200 ? (parseResponse(request, response) as T) : undefined;
}
