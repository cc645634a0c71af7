import { maintenanceHas } from "../releases/maintenance";
import { schedulerHas } from "../releases/scheduler-wire";
import { noteStatus } from "../task-statuses";
import type { JsonObject } from "../wire/json";
import { isTerminal, type TaskState, type TaskStatus } from "../wire/messages";
import { countEnd } from "./counting";
import { hasCapability, taskKey, type Agent, type Framework, type MasterState, type Task } from "./model";
import type { Step } from "./step";

/** A status that the master itself speaks: it carries no uuid, so nobody acknowledges it. */
export interface MasterStatus {
  readonly taskId: string;
  readonly agentId?: string | undefined;
  readonly state: TaskState;
  readonly message: string;
  readonly reason: string;
  /** The executor that the task brought; a command's own is not named. */
  readonly executor?: Task["info"]["executor"];
  /** The task that it is about, where what was said of it is repeated. */
  readonly known?: Task | undefined;
  /** In ms since 1970. */
  readonly unreachableAt?: number | undefined;
}

/** An update that an agent forwards: noted, and passed on where the framework is subscribed. The agent retries the rest. */
export function forwardUpdate(
  step: Step,
  agent: Agent,
  frameworkId: string,
  status: TaskStatus,
  latest: TaskStatus,
): void {
  const taskId = status.task_id.value;
  step.log(
    `Status update ${status.state} for task ${taskId} of framework ${frameworkId} from agent ${agent.id}`,
  );
  const task = agent.tasks.get(taskKey(frameworkId, taskId));
  if (task !== undefined) {
    const wasTerminal = isTerminal(task.state);
    // An agent that came back told its newest statuses at once; the older updates that are not acknowledged follow.
    const isOld = task.statuses.some(({ uuid }) => uuid === status.uuid || uuid === latest.uuid);
    if (!isOld) noteStatus(task.statuses, status);
    if (step.state.frameworks.get(frameworkId)?.connection !== undefined) task.forwarded = status;
    task.state = latest.state;
    if (!wasTerminal && isTerminal(latest.state)) {
      countEnd(step, frameworkId, latest);
      step.allocateSoon();
    }
  }
  const framework = step.state.frameworks.get(frameworkId);
  if (framework !== undefined) sendStatus(step, framework, status);
}

/** Ends a task by the master's word: its resources are free, the framework's record of it is completed. */
export function finishTask(step: Step, task: Task, status: TaskStatus): void {
  // One that cannot be reached holds nothing any more, and is not counted again. Source: Master::updateTask in src/master/master.cpp.
  if (!isTerminal(task.state) && task.state !== "TASK_UNREACHABLE") countEnd(step, task.frameworkId, status);
  task.state = status.state;
  task.statuses.push(status);
  moveToCompleted(step, task);
}

/** How tasks are lost: with an agent, or because it never got them. */
type Loss = "removed" | "unreachable" | "gone" | "dropped";

/** Ends all tasks of an agent (of one framework) that is gone, and tells their frameworks. */
export function loseTasks(
  step: Step,
  agent: Agent,
  tasks: readonly Task[],
  why: Pick<MasterStatus, "message" | "reason"> & { readonly as: Loss },
): void {
  const { tag } = step.state.config;
  for (const task of tasks) {
    const framework = step.state.frameworks.get(task.frameworkId);
    const aware = framework !== undefined && hasCapability(framework, "PARTITION_AWARE");
    const isGone = aware && why.as === "gone";
    const isUnreachable = aware && why.as === "unreachable";
    const status = masterStatus(step, {
      taskId: task.info.task_id.value,
      agentId: agent.id,
      state: aware ? AWARE[why.as] : "TASK_LOST",
      executor: task.info.executor,
      message: why.message,
      reason: isGone ? "REASON_AGENT_REMOVED_BY_OPERATOR" : why.reason,
      unreachableAt: why.as === "unreachable" && schedulerHas("saysUnreachable", tag) ? step.now : undefined,
    });
    const ended = isTerminal(task.state);
    const isListed =
      (why.as === "unreachable" || why.as === "gone") && !isGone && maintenanceHas("listsLostTasks", tag);
    if (isUnreachable || (isListed && !ended && framework !== undefined)) {
      if (!isUnreachable) countEnd(step, task.frameworkId, status);
      task.state = status.state;
      task.statuses.push(status);
      removeTask(step, task);
      keepPast(framework.unreachableTasks, task, step.state.config.maxUnreachableTasks);
    } else {
      finishTask(step, task, ended ? { ...status, state: task.state } : status);
    }
    if (framework !== undefined && !ended) sendStatus(step, framework, status);
  }
}

/** What partition-aware frameworks are told. */
const AWARE: Readonly<Record<Loss, TaskState>> = {
  removed: "TASK_LOST",
  unreachable: "TASK_UNREACHABLE",
  gone: "TASK_GONE_BY_OPERATOR",
  dropped: "TASK_DROPPED",
};

/** Ends tasks of an agent that cannot be reached and never will. Source: Master::markGone in src/master/master.cpp. */
export function endUnreachable(step: Step, agentId: string, message: string): void {
  for (const framework of step.state.frameworks.values()) {
    const aware = hasCapability(framework, "PARTITION_AWARE");
    for (const task of framework.unreachableTasks.filter((one) => one.agentId === agentId)) {
      const status = masterStatus(step, {
        taskId: task.info.task_id.value,
        agentId,
        state: aware ? "TASK_GONE_BY_OPERATOR" : "TASK_LOST",
        message,
        reason: aware ? "REASON_AGENT_REMOVED_BY_OPERATOR" : "REASON_AGENT_REMOVED",
        executor: task.info.executor,
      });
      framework.unreachableTasks.splice(framework.unreachableTasks.indexOf(task), 1);
      finishTask(step, task, status);
      sendStatus(step, framework, status);
    }
  }
}

/** Forgets the tasks that could not be reached on these agents. */
export function dropUnreachable({ frameworks }: MasterState, agentIds: ReadonlySet<string>): void {
  for (const { unreachableTasks } of frameworks.values()) {
    const kept = unreachableTasks.filter(({ agentId }) => !agentIds.has(agentId));
    unreachableTasks.splice(0, unreachableTasks.length, ...kept);
  }
}

/** Sends a status that the master makes. */
export function sendMasterStatus(step: Step, framework: Framework, status: MasterStatus): void {
  const { state, taskId, message } = status;
  const made = masterStatus(step, status);
  countEnd(step, framework.id, made);
  step.log(`Sending status update ${state} for task ${taskId} of framework ${framework.id} '${message}'`);
  sendStatus(step, framework, made);
}

/** Sends a status, whoever made it. */
export function sendStatus(step: Step, framework: Framework, status: TaskStatus): void {
  const source = status.source === "SOURCE_SLAVE" ? "SOURCE_AGENT" : status.source;
  step.event(framework, {
    type: "UPDATE",
    update: { status: { ...status, source } as unknown as JsonObject },
  });
}

/** A status in the words of the master. */
export function masterStatus(step: Step, status: MasterStatus): TaskStatus {
  const { taskId, agentId, state, message, reason, known, unreachableAt } = status;
  const executorId = (status.executor ?? known?.info.executor)?.executor_id;
  const last = known?.forwarded ?? known?.statuses.at(-1);
  return {
    task_id: { value: taskId },
    state,
    message,
    source: "SOURCE_MASTER",
    reason,
    ...(agentId === undefined ? {} : { agent_id: { value: agentId } }),
    ...(executorId === undefined ? {} : { executor_id: executorId }),
    timestamp: step.now / 1000,
    ...(last?.healthy === undefined ? {} : { healthy: last.healthy }),
    ...(last?.check_status === undefined ? {} : { check_status: last.check_status }),
    ...(last?.container_status === undefined ? {} : { container_status: last.container_status }),
    ...(unreachableAt === undefined ? {} : { unreachable_time: { nanoseconds: unreachableAt * 1e6 } }),
  };
}

/** Tells a framework of a task that is on an agent again. Source: Master::__reregisterSlave in src/master/master.cpp. */
export function sendReturned(step: Step, task: Task, wasUnreachable: boolean): void {
  const framework = step.state.frameworks.get(task.frameworkId);
  if (framework === undefined || !schedulerHas("tellsReturnedTasks", step.state.config.tag)) return;
  const status = masterStatus(step, {
    taskId: task.info.task_id.value,
    agentId: task.agentId,
    state: task.state,
    message: wasUnreachable ? "Unreachable agent re-reregistered" : "Unknown agent reregistered",
    reason: "REASON_AGENT_REREGISTERED",
    known: task,
  });
  sendStatus(step, framework, status);
}

/** The framework is done with a task. */
export function moveToCompleted(step: Step, task: Task): void {
  removeTask(step, task);
  const framework = step.state.frameworks.get(task.frameworkId);
  if (framework === undefined) return;
  keepPast(framework.completedTasks, task, step.state.config.maxCompletedTasks);
}

/** Of too many the oldest is forgotten. */
function keepPast(tasks: Task[], task: Task, most: number): void {
  tasks.push(task);
  if (tasks.length > most) tasks.shift();
}

function removeTask(step: Step, task: Task): void {
  const key = taskKey(task.frameworkId, task.info.task_id.value);
  const agent = step.state.agents.get(task.agentId);
  agent?.tasks.delete(key);
  agent?.killed.delete(key);
  step.state.frameworks.get(task.frameworkId)?.tasks.delete(task.info.task_id.value);
}
