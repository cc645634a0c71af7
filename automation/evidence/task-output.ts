import type { MesosState, TaskOutput } from "./evidence";

/** The maximum number of tasks per agent whose output is saved. Failed tasks take priority. */
const maxTasks = 10;
/** How many bytes to keep from the end of each file. */
const maxBytes = 64 * 1024;

/** Fetches a path from an agent. Returns undefined if the path is not found. */
type AgentFetcher = (path: string) => Promise<string | undefined>;

/** Reads the output of an agent's tasks from the sandboxes that still exist. */
export async function taskOutputs(
  agent: string,
  state: MesosState,
  ask: AgentFetcher,
): Promise<TaskOutput[]> {
  const frameworks = [...(state.frameworks ?? []), ...(state.completed_frameworks ?? [])];
  const executors = frameworks.flatMap(({ executors: now = [], completed_executors: before = [] }) => [
    ...now,
    ...before,
  ]);
  const tasks = executors.flatMap(({ directory, tasks: now = [], completed_tasks: before = [] }) =>
    [...now, ...before].map((task) => ({ ...task, directory })),
  );
  const chosen = tasks.toSorted((a, b) => rank(a.state) - rank(b.state)).slice(0, maxTasks);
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
  return size === 0 ? "" : (await read(Math.max(0, size - maxBytes)))?.data;
}
