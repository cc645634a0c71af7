import { isJvmFailureHeading } from "../../../core/mesos/jvm-output";
import { isTaskLine } from "../../../core/mesos/log-noise";
import { type HostLinks, withHosts } from "../../../core/connection/host-links";
import type { ClusterPlan } from "../../../core/model/plan";
import { askNode, queryTarget, send } from "../../../core/observation/ask";
import { observeContainers } from "../../../core/observation/observe";
import type { MesosState, TaskOutput, TaskState } from "./evidence";
import { withoutStackTraces } from "../../../core/observation/stack-traces";

/** The maximum number of tasks per agent whose output is saved. Failed tasks take priority. */
const maxTasks = 10;
/** How many bytes to keep from the end of each file. */
const maxBytes = 64 * 1024;
/** A JVM's failure ended the task only if its heading is among this many last lines. */
const jvmReasonLines = 4;

/** Fetches a path from an agent. Returns undefined if the path is not found. */
type AgentFetcher = (path: `/${string}`) => Promise<string | undefined>;

interface TaskChoice {
  readonly isWanted?: (task: TaskState) => boolean;
  /** The limit for each agent. */
  readonly most?: number;
}

/** Reads the output of an agent's tasks from the sandboxes that still exist. */
export async function taskOutputs(
  agent: string,
  state: MesosState,
  ask: AgentFetcher,
  { isWanted = () => true, most = maxTasks }: TaskChoice = {},
): Promise<TaskOutput[]> {
  const frameworks = [...(state.frameworks ?? []), ...(state.completed_frameworks ?? [])];
  const executors = frameworks.flatMap(({ executors: now = [], completed_executors: before = [] }) => [
    ...now,
    ...before,
  ]);
  const tasks = executors.flatMap(({ directory, tasks: now = [], completed_tasks: before = [] }) =>
    [...now, ...before].map((task) => ({ ...task, directory })),
  );
  const chosen = tasks
    .filter(isWanted)
    .toSorted((a, b) => rank(a.state) - rank(b.state))
    .slice(0, most);
  return Promise.all(
    chosen.map(async ({ id, state: end, directory }) => {
      // Try the task's own folder first. In a task group, each task has a separate folder in the executor's sandbox.
      const output = async (file: string): Promise<string> =>
        (await endOf(`${directory}/tasks/${id}/${file}`, ask)) ??
        (await endOf(`${directory}/${file}`, ask)) ??
        "";
      return { id, agent, state: end, stdout: await output("stdout"), stderr: await output("stderr") };
    }),
  );
}

/** Asks a running cluster's agents for the last line that one of these failed tasks wrote. */
export async function lastLineOfFailed(
  plan: ClusterPlan,
  ids: ReadonlySet<string>,
  signal: AbortSignal,
): Promise<string | undefined> {
  const isWanted = ({ id, state }: TaskState): boolean => ids.has(id) && state === "TASK_FAILED";
  const outputs = await outputsOnAgents(plan, signal, { isWanted });
  return outputs.map(lastOwnLine).findLast((one) => one !== undefined);
}

/** Reads the output of some tasks from each agent that answers. */
export function outputsOnAgents(
  { readiness }: ClusterPlan,
  signal: AbortSignal,
  choice: TaskChoice,
): Promise<TaskOutput[]> {
  const nodes = readiness.nodes.filter(({ role }) => role === "agent");
  const work = async (links: HostLinks): Promise<TaskOutput[]> => {
    const observed = await observeContainers({ ...readiness, nodes }, links, signal);
    const outputs = observed.map(async (seen) => {
      const agent = await queryTarget(seen, links);
      const { value: state } = await askNode<MesosState>(seen, "/state", links);
      if (agent === undefined || state === undefined) return [];
      const ask: AgentFetcher = async (path) => {
        signal.throwIfAborted();
        const { status, body } = await send(agent, path);
        return status === 200 ? body : undefined;
      };
      return taskOutputs(seen.node.key, state, ask, choice);
    });
    return (await Promise.all(outputs)).flat();
  };
  return withHosts(readiness.hosts, work, signal);
}

export const linesOf = (text: string): string[] => text.split("\n").filter((line) => line.trim() !== "");

/** Returns the task's own last line of output, apart from its executor's lines and its runtime's boilerplate. */
export function lastOwnLine({ stderr, stdout }: TaskOutput): string | undefined {
  const [error, output] = [stderr, stdout].map((text) =>
    withoutStackTraces(linesOf(text)).filter(isTaskLine),
  );
  const jvmFailed = output?.slice(-jvmReasonLines).some(isJvmFailureHeading) === true;
  return (jvmFailed ? undefined : error?.at(-1)) ?? output?.at(-1);
}

/** Returns the executor's closing message, such as `Command exited with status 3`. */
export function closingMessage({ stdout, stderr }: TaskOutput): string | undefined {
  return linesOf(`${stderr}\n${stdout}`)
    .flatMap((line) => /Command (?:exited|terminated) with .*?(?= \(pid|$)/.exec(line)?.[0] ?? [])
    .at(-1);
}

const ends = ["TASK_FAILED", "TASK_LOST", "TASK_GONE", "TASK_KILLED", "TASK_RUNNING"];

function rank(state: string): number {
  const at = ends.indexOf(state);
  return at < 0 ? ends.length : at;
}

/** Reads the end of a sandbox file. Requesting offset -1 returns the file's size (src/files/files.cpp). */
async function endOf(file: string, ask: AgentFetcher): Promise<string | undefined> {
  const read = async (offset: number): Promise<{ data?: string; offset?: number } | undefined> => {
    const query = new URLSearchParams({ path: file, offset: String(offset), length: String(maxBytes) });
    const body = await ask(`/files/read?${query.toString()}`);
    return body === undefined ? undefined : (JSON.parse(body) as { data?: string; offset?: number });
  };
  const size = (await read(-1))?.offset;
  if (size === undefined) return undefined;
  if (size <= maxBytes) return size === 0 ? "" : (await read(0))?.data;
  // Drop the first word, which may be the end of a value that the filter would no longer recognise.
  return (await read(size - maxBytes))?.data?.replace(/^\S{0,4096}/, "");
}
