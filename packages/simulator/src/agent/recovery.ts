import { drain } from "./drain";
import { executorKey, runKey, type AgentState, type AgentStep, type Executor, type Run } from "./model";
import { shutDown } from "./processes/processes";
import { killAll } from "./processes/kill";
import { startOver } from "./connection/registration";
import { noteFramework } from "./frameworks";
import { isPid } from "../libprocess/pid";
import {
  isTerminal,
  type ExecutorInfo,
  type FrameworkInfo,
  type TaskInfo,
  type TaskStatus,
} from "../wire/messages";

/** What another life of the agent needs of an executor. */
export interface SavedExecutor {
  readonly kind: Executor["kind"];
  readonly framework: FrameworkInfo;
  readonly info: ExecutorInfo;
  readonly containerId: string;
  readonly terminated: boolean;
  readonly queued: Executor["queued"];
  /** Pid of its libprocess driver, and of its framework's. */
  readonly driver?: string;
  readonly frameworkDriver?: string;
  readonly tasks: readonly SavedTask[];
}

interface SavedTask {
  readonly task: TaskInfo;
  readonly containerId: string;
  readonly startedAt: number;
  readonly group: readonly string[];
  readonly statuses: readonly TaskStatus[];
  readonly received: readonly string[];
  readonly pending: readonly TaskStatus[];
  readonly isDying: boolean;
  readonly unhealthy: boolean;
  readonly completeBy?: number;
  readonly timedOut?: boolean;
}

/** An executor as it is stored, with the pid of its framework's driver. */
export function save(executor: Executor, frameworkDriver?: string): SavedExecutor {
  const { kind, framework, info, containerId, state, queued, tasks, link } = executor;
  return {
    kind,
    framework,
    info,
    containerId,
    terminated: state === "TERMINATED",
    queued,
    ...(link !== undefined && isPid(link) ? { driver: link } : {}),
    ...(frameworkDriver === undefined ? {} : { frameworkDriver }),
    tasks: [...tasks.values()].map((run) => ({
      task: run.task,
      containerId: run.containerId,
      startedAt: run.startedAt,
      group: run.group,
      statuses: run.statuses,
      received: run.received,
      pending: run.pending,
      isDying: run.killBy !== undefined,
      unhealthy: run.unhealthy === true,
      ...(run.completeBy === undefined ? {} : { completeBy: run.completeBy }),
      ...(run.timedOut === undefined ? {} : { timedOut: run.timedOut }),
    })),
  };
}

/** Puts a stored executor into the state of a new life; whether its processes still run is told by events. */
export function restore(state: AgentState, saved: SavedExecutor, now: number): Executor {
  const { kind, framework, info, containerId, queued, driver, frameworkDriver: pid } = saved;
  const frameworkId = framework.id?.value ?? "";
  const id = info.executor_id.value;
  const custom = kind === "custom" && !saved.terminated;
  const until = now + state.config.executorReregistrationMs;
  const executor: Executor = {
    key: executorKey(frameworkId, id),
    kind,
    id,
    frameworkId,
    framework,
    info,
    containerId,
    state: saved.terminated ? "TERMINATED" : custom ? "REGISTERING" : "RUNNING",
    ...(custom ? { registerBy: until } : {}),
    ...(driver === undefined ? {} : { link: driver }),
    queued,
    tasks: new Map(),
  };
  noteFramework(state, { framework, ...(pid === undefined ? {} : { pid }) });
  state.executors.set(executor.key, executor);
  state.garbage.delete(containerId);
  for (const sent of saved.tasks) {
    const run = restoreTask(executor, sent, now);
    executor.tasks.set(run.key, run);
    state.runs.set(run.key, run);
  }
  state.recoverBy = until;
  state.recoveredAt = undefined;
  return executor;
}

/** Tasks have been put back: under `--recover=cleanup` everything is ended. */
export function cleanUp(step: AgentStep): void {
  if (step.state.config.recover !== "cleanup") return;
  for (const executor of [...step.state.executors.values()]) {
    if (executor.kind === "custom") shutDown(step, executor);
    else killAll(step, executor);
  }
}

/**
 * Asks drivers of executors to register again; those of the v1 API come by themselves. Source: Slave::_recover in
 * src/slave/slave.cpp.
 */
export function reconnect(step: AgentStep): void {
  const { config, executors, recoverBy } = step.state;
  step.state.reconnectAt = undefined;
  if (recoverBy === undefined || config.recover !== "reconnect") return;
  const missing = [...executors.values()].filter(
    ({ state, link }) => state === "REGISTERING" && link !== undefined,
  );
  for (const executor of missing) step.tell(executor, { type: "RECONNECT" });
  if (missing.length > 0 && config.reconnectRetryMs !== undefined) {
    step.state.reconnectAt = step.now + config.reconnectRetryMs;
  }
}

/** Whoever did not come back by now is gone: the agent registers with what it holds. */
export function endRecovery(step: AgentStep): void {
  const { state } = step;
  state.recoverBy = undefined;
  state.recoveredAt = step.now;
  if (state.drain !== undefined) drain(step, state.drain.config);
  step.log("Finished recovery");
  if (state.leader !== undefined && state.config.recover === "reconnect") startOver(step);
}

/** `--recover=cleanup` is done when no executor is left. */
export function leaveIfClean(step: AgentStep): void {
  const { config, executors } = step.state;
  if (config.recover !== "cleanup") return;
  const live = [...executors.values()].filter(({ state }) => state !== "TERMINATED");
  if (live.length === 0) step.effects.push({ kind: "leave" });
}

function restoreTask(executor: Executor, sent: SavedTask, now: number): Run {
  const { framework, frameworkId } = executor;
  const { task, containerId, startedAt, group, statuses, received, pending } = sent;
  const last = statuses.at(-1);
  return {
    key: runKey(frameworkId, task.task_id.value),
    framework,
    frameworkId,
    executor,
    task,
    containerId,
    startedAt,
    group,
    state: last?.state ?? "TASK_STAGING",
    ...(sent.isDying && !isTerminal(last?.state ?? "TASK_STAGING") ? { killBy: now } : {}),
    ...(sent.unhealthy ? { unhealthy: true } : {}),
    ...(sent.completeBy === undefined ? {} : { completeBy: sent.completeBy }),
    ...(sent.timedOut === undefined ? {} : { timedOut: sent.timedOut }),
    statuses: [...statuses],
    received: [...received],
    pending: [...pending],
    retryAt: undefined,
    retryMs: 0,
  };
}
