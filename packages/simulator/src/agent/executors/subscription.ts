import { executorHas } from "../../releases/executor-wire";
import type { TaskStatus } from "../../wire/messages";
import { update } from "./custom-executors";
import type { ExecutorEvent } from "./executor-events";
import { dropRuns, sendTasks } from "../launch";
import { executorKey, type AgentState, type AgentStep, type Executor } from "../model";
import { shutDown } from "../processes/processes";
import type { AgentInfo } from "../../protocol";
import { writeAttributes } from "../../resources/attributes";
import { writeResources } from "../../resources/message";
import type { JsonObject } from "../../wire/json";

/** What a custom executor says when it (re-)connects. */
export interface Subscription {
  readonly frameworkId: string;
  readonly executorId: string;
  /** Names the connection, whatever its protocol. */
  readonly link: string;
  /** What a libprocess driver says of itself: it registers once, and again only where a new life of the agent asks it to. */
  readonly driver?: "registers" | "reregisters";
  /** Ids of tasks that it was sent and no update of which was acknowledged. */
  readonly tasks: readonly string[];
  readonly updates: readonly TaskStatus[];
}

/**
 * A custom executor is there: it is told who it is and what to run. Source: subscribe, registerExecutor and
 * reregisterExecutor in src/slave/slave.cpp.
 */
export function subscribe(step: AgentStep, sent: Subscription): void {
  const executor = step.state.executors.get(executorKey(sent.frameworkId, sent.executorId));
  if (executor === undefined || !expects(step, executor, sent)) {
    refuse(step, executor, sent);
    return;
  }
  if (executor.link !== undefined) step.effects.push({ kind: "close-executor", link: executor.link });
  step.log(`Executor '${executor.id}' of framework ${executor.frameworkId} subscribed`);
  const hasNothing = isFirst(step, executor) && executor.queued.flat().length === 0;
  executor.link = sent.link;
  executor.state = "RUNNING";
  delete executor.registerBy;
  if (hasNothing && executorHas("shutsDownIdle", step.state.config.tag)) {
    step.log(`Shutting down executor '${executor.id}', which has no tasks to run`);
    shutDown(step, executor);
    return;
  }
  // A driver takes no acknowledgement before it is told that it is registered; a v1 executor is told last.
  const again = sent.driver === "reregisters";
  if (again) step.tell(executor, subscribedEvent(step.state, executor, true));
  takeUp(step, executor, sent);
  if (!again) step.tell(executor, subscribedEvent(step.state, executor, false));
  const { queued } = executor;
  executor.queued = [];
  for (const group of queued) sendTasks(step, executor, group);
  step.change(executor);
}

/** Takes the updates that nobody acknowledged; tasks that the executor never got are lost. */
function takeUp(step: AgentStep, executor: Executor, sent: Subscription): void {
  for (const status of sent.updates) update(step, executor, status);
  const queued = new Set(executor.queued.flat());
  const lost = [...executor.tasks.values()].filter(
    ({ key, state, task }) =>
      state === "TASK_STAGING" && !queued.has(key) && !sent.tasks.includes(task.task_id.value),
  );
  const word = executorHas("wordAgent", step.state.config.tag) ? "agent" : "slave";
  dropRuns(step, executor, lost, "REASON_SLAVE_RESTARTED", `Task launched during ${word} restart`);
}

/** Whether the agent waits for it. A v1 executor may open a new connection at any time. */
function expects(step: AgentStep, executor: Executor, { driver }: Subscription): boolean {
  if (driver === "registers") return isFirst(step, executor);
  return executor.state === "REGISTERING" || (executor.state === "RUNNING" && driver === undefined);
}

/** Whether the executor was started by this life of the agent, and was not heard of yet. */
function isFirst({ state }: AgentStep, executor: Executor): boolean {
  return executor.state === "REGISTERING" && state.recoverBy === undefined;
}

/** With `--executor_reregistration_retry_interval` a driver may be asked twice, and so answer twice; others are to end. */
function refuse(
  step: AgentStep,
  executor: Executor | undefined,
  { driver, executorId, link }: Subscription,
): void {
  const askedAgain = driver === "reregisters" && step.state.config.reconnectRetryMs !== undefined;
  if (executor?.state === "RUNNING" && askedAgain) {
    step.log(`Ignoring that executor '${executorId}' registers again: it is registered`);
    return;
  }
  step.log(`Shutting down executor '${executorId}', which is not expected`);
  step.effects.push(
    { kind: "tell-executor", link, event: { type: "SHUTDOWN" } },
    { kind: "close-executor", link },
  );
}

/** The first event of a link; `again` for a driver that comes back. */
function subscribedEvent(state: AgentState, executor: Executor, again: boolean): ExecutorEvent {
  return {
    type: again ? "RESUBSCRIBED" : "SUBSCRIBED",
    subscribed: {
      executor_info: executor.info,
      framework_info: state.frameworks.get(executor.frameworkId) ?? executor.framework,
      agent_info: agentInfoMessage(state.config.info, state.agentId),
      container_id: { value: executor.containerId },
    },
  };
}

function agentInfoMessage(info: AgentInfo, id: string | undefined): JsonObject {
  return {
    hostname: info.hostname,
    port: info.port,
    resources: writeResources(info.resources),
    attributes: writeAttributes(info.attributes),
    ...(id === undefined ? {} : { id: { value: id } }),
  };
}
