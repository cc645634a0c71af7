import { printable } from "../../base/text";
import type { HostLinks } from "../../connection/host-links";
import type { ReadinessNode, ReadinessPlan } from "../../model/plan";
import { leaderState } from "../../observation/ask";
import {
  customExecutorOf,
  isExecutorFailure,
  isLost,
  isPidOf,
  type OperatorState,
  type OperatorTask,
} from "../../observation/operator-state";
import { type PollResult, waitFor } from "../../base/wait";

/** The tasks that must survive a restart of their agent, as a map from task key to framework name. */
type KeptTasks = ReadonlyMap<string, string>;

/** The tasks that did not survive. */
export interface LostTasks {
  /** A line for each task. */
  readonly lines: readonly string[];
  /** Set if each ended with an executor of its framework's own, which is no fault of the cluster. */
  readonly byOwnExecutors?: boolean;
}

/**
 * How long to watch for lost tasks. An agent notices an executor's exit within a second (apache/mesos
 * 3rdparty/libprocess/src/reap.cpp).
 */
const noticeSeconds = 1.5;

/** A task may stage for much longer, as when it pulls an image, but an upgrade cannot wait for ever. */
const stagingSeconds = 20;

/**
 * Records which tasks are running before an agent restarts, so that lost tasks can be detected afterwards.
 * @param agents the nodes that change in place. The same update may replace or remove others, whose tasks are meant to end.
 * @returns a check to run afterwards, which returns the lost tasks on any of them
 */
export async function watchTasks(
  plan: ReadinessPlan,
  agents: readonly ReadinessNode[],
  links: HostLinks,
  { onProgress, signal }: { readonly onProgress: (line: string) => void; readonly signal?: AbortSignal },
): Promise<() => Promise<LostTasks>> {
  const unchecked = (failure: string): LostTasks => {
    onProgress(
      `the leading master did not list its tasks, so it is unknown whether they survived: ${failure}`,
    );
    return { lines: [] };
  };
  // Use the v1 operator API, because the older /state does not show which component reported that a task ended.
  const before = await leaderState(plan, links);
  return async () => {
    if (before.failure !== undefined) return unchecked(before.failure);
    const kept = keptTasks(onAgents(before.value, agents));
    if (kept.size === 0) return { lines: [] };
    const { value: after } = await waitFor(
      async () => {
        const now = await leaderState(plan, links);
        const hasLost = now.value !== undefined && lostTasks(kept, now.value).length > 0;
        return { state: hasLost ? "hopeless" : "waiting", value: now };
      },
      { timeoutSeconds: noticeSeconds, pauseMilliseconds: 500, signal },
    );
    if (after.failure !== undefined) return unchecked(after.failure);
    return {
      lines: lostTasks(kept, after.value),
      byOwnExecutors: areLostByOwnExecutors(kept, before.value, after.value),
    };
  };
}

/**
 * Waits for the executors that an agent is starting. Mesos fails the task of one that has not registered when its agent
 * stops, so a restart at that moment would make any test of an upgrade flaky.
 */
export async function untilTasksStart(
  agent: ReadinessNode,
  plan: ReadinessPlan,
  links: HostLinks,
  { onProgress, signal }: { readonly onProgress: (line: string) => void; readonly signal?: AbortSignal },
): Promise<void> {
  let isReported = false;
  const look = async (): Promise<PollResult<undefined>> => {
    const { value: state } = await leaderState(plan, links, signal);
    const isBusy = state !== undefined && hasStagingTask(state, agent);
    if (isBusy && !isReported) onProgress(`waiting for a task on ${agent.key} to start`);
    isReported ||= isBusy;
    return { state: isBusy ? "waiting" : "ready", value: undefined };
  };
  await waitFor(look, { timeoutSeconds: stagingSeconds, pauseMilliseconds: 500, signal });
}

/** Whether an agent is staging a task that could survive its restart. */
function hasStagingTask(state: OperatorState, agent: Place): boolean {
  return keptTasks(onAgents(state, [agent]), "TASK_STAGING").size > 0;
}

type Place = Pick<ReadinessNode, "address" | "port">;

/** Leaves out the tasks of all other agents. */
function onAgents(state: OperatorState, agents: readonly Place[]): OperatorState {
  const ids = (state.get_agents?.agents ?? [])
    .filter(({ pid }) => agents.some((agent) => isPidOf(pid, agent)))
    .map(({ agent_info }) => agent_info.id?.value);
  const tasks = (state.get_tasks?.tasks ?? []).filter((task) => ids.includes(task.agent_id?.value));
  return { ...state, get_tasks: { tasks } };
}

/** Returns the tasks in one state of all frameworks that have checkpointing enabled. */
function keptTasks({ get_tasks, get_frameworks }: OperatorState, state = "TASK_RUNNING"): KeptTasks {
  const frameworks = (get_frameworks?.frameworks ?? []).map(({ framework_info }) => framework_info);
  return new Map(
    (get_tasks?.tasks ?? []).flatMap((task): [string, string][] => {
      const framework = frameworks.find(({ id }) => id?.value === task.framework_id.value);
      return task.state === state && framework?.checkpoint === true ? [[keyOf(task), framework.name]] : [];
    }),
  );
}

/**
 * Describes each task in `kept` that Mesos has lost. Tasks that finished, or were killed by their framework, do not
 * count.
 */
function lostTasks(kept: KeptTasks, state: OperatorState): string[] {
  return lostAmong(kept, state).map((task) => {
    const { reason, message } = task.statuses?.at(-1) ?? {};
    const why = message ?? reason;
    return printable(
      `${task.task_id.value} of ${kept.get(keyOf(task)) ?? ""} is ${task.state}${why === undefined ? "" : `: ${why}`}`,
    );
  });
}

/** Whether every lost task ended because its framework's own executor did. Only the earlier state lists those. */
function areLostByOwnExecutors(kept: KeptTasks, before: OperatorState, after: OperatorState): boolean {
  return lostAmong(kept, after).every(
    (task) =>
      customExecutorOf(task, before) !== undefined && isExecutorFailure(task.statuses?.at(-1)?.reason),
  );
}

function lostAmong(kept: KeptTasks, { get_tasks: lists }: OperatorState): OperatorTask[] {
  const { tasks = [], unreachable_tasks = [], completed_tasks = [] } = lists ?? {};
  // If a framework has reused a task id, use the newest task with that id.
  const newest = new Map(
    [...completed_tasks, ...unreachable_tasks, ...tasks].map((task) => [keyOf(task), task]),
  );
  return [...kept.keys()].flatMap((key) => newest.get(key) ?? []).filter(isLost);
}

function keyOf({ framework_id, task_id }: OperatorTask): string {
  return `${framework_id.value} ${task_id.value}`;
}
