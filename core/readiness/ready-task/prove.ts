import { errorMessage } from "../../base/errors";
import { printable } from "../../base/text";
import { type Asked, getAsUser } from "../../connection/authorized-get";
import { inspectContainers } from "../../engine/docker-queries";
import { type HostLinks, linkOf } from "../../connection/host-links";
import { type AllocatorState, quotasIn, withheldBy } from "../../mesos/allocation";
import { knowsCall } from "../../mesos/api/calls";
import { LABEL } from "../../model/labels";
import { askNode, queryTarget } from "../../observation/ask";
import { leaderAmong, type NodeObservation } from "../../observation/observation";
import { capabilitiesFor, isFull, type ListedAgent, type ReadyTask, roleFor, taskInfo } from "./tasks";
import { isActive, isPidOf } from "../../observation/operator-state";
import { type FrameworkInfo, type Offer, type Scheduler, subscribe, type StatusUpdate } from "./scheduler";

/** A task that did not finish. */
export interface TaskFailure {
  /** The readiness condition that is not met. */
  readonly condition: string;
  /** The last lines of the task's stderr. */
  readonly stderr: readonly string[];
}

interface Options {
  readonly timeoutSeconds: number;
  readonly onProgress: (line: string) => void;
  readonly signal?: AbortSignal | undefined;
}

interface AgentState {
  readonly flags?: { readonly containerizers?: string };
  readonly frameworks?: readonly AgentFramework[];
  readonly completed_frameworks?: readonly AgentFramework[];
}

type AgentFramework = { readonly name: string } & Readonly<
  Partial<
    Record<
      "executors" | "completed_executors",
      readonly { readonly id: string; readonly directory: string }[]
    >
  >
>;

const stderrLines = 8;

/**
 * Runs the command `true` as a task on every agent, once per containerizer. Call this only after all other
 * readiness checks have passed.
 */
export async function proveByTasks(
  seen: readonly NodeObservation[],
  links: HostLinks,
  { timeoutSeconds, onProgress, signal }: Options,
): Promise<TaskFailure[]> {
  const leader = leaderAmong(seen);
  const version = leader?.node.version;
  if (version !== undefined && !knowsCall("scheduler", version, "SUBSCRIBE"))
    return [
      { condition: `a task runs on every agent (Mesos ${version} has no HTTP scheduler API)`, stderr: [] },
    ];
  const master = leader && (await queryTarget(leader, links));
  const state = leader && (await askNode<AllocatorState<ListedAgent>>(leader, "/state", links));
  const slaves = state?.value?.slaves;
  if (master === undefined || state?.value === undefined || slaves === undefined) {
    const why = state?.failure ?? "the master does not show /state";
    return [{ condition: `a task runs on every agent (${why})`, stderr: [] }];
  }
  const agents = seen.filter(({ node }) => node.role === "agent");
  const withheld = withheldBy(quotasIn(leader?.metrics ?? {}), slaves);
  const capabilities = capabilitiesFor(state.value, version);
  const byRole = new Map<string, ReadyTask[]>();
  const failures: TaskFailure[] = [];
  for (const agent of agents) {
    const { key } = agent.node;
    const listed = slaves.findLast(({ pid }) => isPidOf(pid, agent.node));
    if (listed === undefined)
      failures.push({ condition: `${key} runs a task (the master does not list it)`, stderr: [] });
    else if (isFull(listed)) onProgress(`${key} gets no task: other tasks use all of it`);
    else {
      const role = roleFor(listed, withheld);
      const { value, failure } = await askNode<AgentState>(agent, "/state", links);
      if (failure !== undefined) failures.push({ condition: `${key} runs a task (${failure})`, stderr: [] });
      else
        byRole.set(role, [...(byRole.get(role) ?? []), ...(await tasksOf(agent, value, listed.id, links))]);
    }
  }

  onProgress("running a task on every agent");
  const deadline = AbortSignal.timeout(timeoutSeconds * 1000);
  for (const [role, tasks] of byRole) {
    const statuses: Statuses = new Map();
    let stopped = "";
    try {
      await runTasks(
        master,
        { role, capabilities },
        tasks,
        statuses,
        AbortSignal.any([deadline, ...(signal ? [signal] : [])]),
      );
    } catch (error) {
      signal?.throwIfAborted();
      if (!deadline.aborted) stopped = errorMessage(error);
    }
    for (const task of tasks.filter(({ id }) => statuses.get(id)?.state !== "TASK_FINISHED")) {
      const why = printable(stopped || outcomeOf(task, statuses, timeoutSeconds));
      const agent = agents.find(({ node }) => node.key === task.agent);
      failures.push({
        condition: `${task.agent} runs a ${task.image === undefined ? "task" : "Docker task"} (${why})`,
        stderr: statuses.has(task.id) ? await stderrOf(task, agent, links).catch(() => []) : [],
      });
    }
  }
  return failures;
}

/** Formats task failures as items for the list of unmet readiness conditions. */
export function failureLines(failures: readonly TaskFailure[]): string[] {
  return failures.flatMap(({ condition, stderr }) => [
    `  - ${condition}`,
    ...stderr.map((line) => `    | ${line}`),
  ]);
}

async function tasksOf(
  agent: NodeObservation,
  state: AgentState,
  agentId: string,
  links: HostLinks,
): Promise<ReadyTask[]> {
  const { key, container, host } = agent.node;
  const containerizers = (state.flags?.containerizers ?? "mesos").split(",").map((name) => name.trim());
  // Docker tasks use the agent's own image, which is already on the host, so nothing has to be pulled.
  const [inspected] = await inspectContainers([container], linkOf(links, host));
  const image = inspected?.Config.Labels?.[LABEL.image];
  return containerizers.map((name) => ({
    id: `${key}-${name}`,
    agent: key,
    agentId,
    image: name === "docker" ? image : undefined,
  }));
}

function outcomeOf({ id }: ReadyTask, statuses: Statuses, seconds: number): string {
  if (!statuses.has(id)) return `no offer of cpus and mem in ${seconds} s`;
  const status = statuses.get(id);
  if (!hasEnded(status)) return `it is still ${status?.state ?? "TASK_STAGING"} after ${seconds} s`;
  return [status?.state, status?.message?.trim()].filter(Boolean).join(": ");
}

async function stderrOf(
  { id }: ReadyTask,
  agent: NodeObservation | undefined,
  links: HostLinks,
): Promise<string[]> {
  if (agent === undefined) return [];
  const { value: state } = await askNode<AgentState>(agent, "/state", links);
  const executor = [...(state?.completed_frameworks ?? []), ...(state?.frameworks ?? [])]
    .filter(({ name }) => name === readyTaskFramework)
    .flatMap(({ executors = [], completed_executors = [] }) => [...completed_executors, ...executors])
    .findLast((one) => one.id === id);
  const asked = await queryTarget(agent, links);
  if (executor === undefined || asked === undefined) return [];
  const query = new URLSearchParams({ path: `${executor.directory}/stderr` });
  const { status, body } = await getAsUser(asked, `/files/download?${query.toString()}`);
  return status === 200 ? body.split("\n").filter(Boolean).slice(-stderrLines).map(printable) : [];
}

const readyTaskFramework = "mesos-matrix-ready-task";

/** The latest status of each launched task, by id. Undefined until the first update. */
type Statuses = Map<string, StatusUpdate | undefined>;

/**
 * Registers a framework with the given role and capabilities, runs the tasks, and then removes the framework.
 * @param statuses updated as the tasks progress, so that the caller has the statuses even if this function throws
 * @throws Error if the master rejects the framework, or the signal aborts
 */
async function runTasks(
  master: Asked,
  framework: Omit<FrameworkInfo, "name">,
  tasks: readonly ReadyTask[],
  statuses: Statuses,
  signal: AbortSignal,
): Promise<void> {
  const scheduler = await subscribe(master, { name: readyTaskFramework, ...framework }, signal);
  try {
    for await (const { offers, update } of scheduler.events) {
      for (const offer of offers?.offers ?? []) await answer(scheduler, offer, tasks, statuses);
      if (update === undefined) continue;
      const { task_id, agent_id, uuid } = update.status;
      statuses.set(task_id.value, update.status);
      if (uuid !== undefined)
        await scheduler.call("ACKNOWLEDGE", { acknowledge: { task_id, agent_id, uuid } });
      if (tasks.every(({ id }) => hasEnded(statuses.get(id)))) return;
    }
    throw new Error("the master closed the connection");
  } finally {
    await scheduler.remove();
  }
}

function hasEnded(status: StatusUpdate | undefined): boolean {
  return status !== undefined && !isActive(status.state);
}

async function answer(
  scheduler: Scheduler,
  offer: Offer,
  tasks: readonly ReadyTask[],
  statuses: Statuses,
): Promise<void> {
  const [next, ...others] = tasks.filter(
    ({ id, agentId }) => agentId === offer.agent_id.value && !statuses.has(id),
  );
  const info = next && taskInfo(next, offer);
  if (next !== undefined && info !== undefined) statuses.set(next.id, undefined);
  const wantsMore = next !== undefined && (info === undefined || others.length > 0);
  // An ACCEPT without operations declines the offer.
  await scheduler.call("ACCEPT", {
    accept: {
      offer_ids: [offer.id],
      operations: info === undefined ? [] : [{ type: "LAUNCH", launch: { task_infos: [info] } }],
      filters: { refuse_seconds: wantsMore ? 0 : 3600 },
    },
  });
}
