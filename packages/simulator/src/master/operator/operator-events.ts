import { operatorEventHas } from "../../releases/operator-events";
import { frameworkInfoMessage, statusMessage } from "../../info-messages";
import { SEES_ALL, type Sight } from "../../security/sight";
import type { JsonObject } from "../../wire/json";
import type { TaskStatus } from "../../wire/messages";
import type { Agent, Framework, MasterState, Task, ToldTask } from "../model";
import type { Changes } from "./operator-changes";
import { agentMessage, taskMessageOf, timeInfo, totalMessages } from "./operator-views";

/** An event as the versions with its type send it. */
type OperatorEvent = JsonObject & { readonly type: Parameters<typeof operatorEventHas>[0] };

/** The events that tell a subscriber of the changes that he may see, in the order in which a master sends them. */
export function eventsOf(state: MasterState, changes: Changes, sight: Sight): readonly JsonObject[] {
  const { tag } = state.config;
  const { newTasks, newFrameworks } = changes;
  const brought = new Set(
    operatorEventHas("tasksAfterFramework", tag) ? newFrameworks.map(({ id }) => id) : [],
  );
  const all: OperatorEvent[] = [
    ...newTasks.filter(({ frameworkId }) => !brought.has(frameworkId)).map((task) => taskAdded(state, task)),
    ...changes.updatedTasks.flatMap(([task, before]) => taskUpdates(tag, task, before)),
    ...changes.removedAgents.map(agentRemoved),
    ...changes.newAgents.map((agent) => agentAdded(state, agent, sight)),
    ...newFrameworks.flatMap((framework) => frameworkAdded(tag, framework)),
    ...newTasks.filter(({ frameworkId }) => brought.has(frameworkId)).map((task) => taskAdded(state, task)),
    ...changes.updatedFrameworks.map((framework) => frameworkUpdated(tag, framework)),
    ...changes.removedFrameworks.map((framework) => frameworkRemoved(tag, framework)),
  ];
  return all.filter(({ type }) => operatorEventHas(type, tag));
}

function taskAdded(state: MasterState, task: Task): OperatorEvent {
  return { type: "TASK_ADDED", task_added: { task: taskMessageOf(state, task) } };
}

/** Source: Master::updateTask in src/master/master.cpp. */
function taskUpdates(tag: string, task: Task, { state, last, count }: ToldTask): OperatorEvent[] {
  // The first new status may stand in the place of the last one that was told.
  const from = task.statuses[count - 1] === last ? count : count - 1;
  const changed = task.state !== state;
  const isTold = (status: TaskStatus, at: number): boolean => {
    if (at >= from && isCheck(status) && operatorEventHas("checks", tag)) return true;
    if (!operatorEventHas("everyStatus", tag)) return changed && at === task.statuses.length - 1;
    return at >= from && status.state !== (at === from ? last : task.statuses[at - 1])?.state;
  };
  return task.statuses.filter(isTold).map((status) => ({
    type: "TASK_UPDATED",
    task_updated: {
      framework_id: { value: task.frameworkId },
      state: task.state,
      ...(operatorEventHas("taskStatus", tag) ? { status: statusMessage(status) } : taskIds(task)),
    },
  }));
}

function isCheck({ reason }: TaskStatus): boolean {
  return (
    reason === "REASON_TASK_CHECK_STATUS_UPDATED" || reason === "REASON_TASK_HEALTH_CHECK_STATUS_UPDATED"
  );
}

function taskIds({ info, agentId }: Task): JsonObject {
  return {
    task_id: info.task_id,
    agent_id: { value: agentId },
    ...(info.executor === undefined ? {} : { executor_id: info.executor.executor_id }),
  };
}

/**
 * Nothing of a new agent is offered yet, whatever else the same step did. Of its resources only the total is without what may
 * not be seen.
 */
function agentAdded(state: MasterState, agent: Agent, sight: Sight): OperatorEvent {
  const message = {
    ...agentMessage(state, agent, SEES_ALL),
    total_resources: totalMessages(state.config.tag, agent, sight),
    offered_resources: undefined,
  };
  return { type: "AGENT_ADDED", agent_added: { agent: message } };
}

function agentRemoved({ id }: Agent): OperatorEvent {
  return { type: "AGENT_REMOVED", agent_removed: { agent_id: { value: id } } };
}

/** One that comes under an id from before this master led is first recovered, then updated. */
function frameworkAdded(tag: string, framework: Framework): OperatorEvent[] {
  const isNew = !framework.recovered && framework.reregisteredAt === undefined;
  if (!isNew && !operatorEventHas("recoveredFrameworks", tag)) return [];
  const message = isNew ? frameworkMessage(tag, framework) : recoveredMessage(tag, framework);
  return [{ type: "FRAMEWORK_ADDED", framework_added: { framework: message } }];
}

function frameworkUpdated(tag: string, framework: Framework): OperatorEvent {
  return { type: "FRAMEWORK_UPDATED", framework_updated: { framework: frameworkMessage(tag, framework) } };
}

function frameworkRemoved(tag: string, { info }: Framework): OperatorEvent {
  const framework_info = frameworkInfoMessage(tag, info);
  return { type: "FRAMEWORK_REMOVED", framework_removed: { framework_info } };
}

/** Without what it holds. Source: createFrameworkAdded in src/common/protobuf_utils.cpp. */
function frameworkMessage(tag: string, { info, connection, recovered, ...times }: Framework): JsonObject {
  return {
    ...{ framework_info: frameworkInfoMessage(tag, info), recovered },
    ...{ active: connection !== undefined, connected: connection !== undefined },
    registered_time: timeInfo(times.registeredAt),
    reregistered_time: timeInfo(times.reregisteredAt ?? times.registeredAt),
    unregistered_time: timeInfo(0),
  };
}

/** Before it has subscribed to this master. */
function recoveredMessage(tag: string, framework: Framework): JsonObject {
  return {
    ...frameworkMessage(tag, { ...framework, registeredAt: 0, reregisteredAt: 0 }),
    ...{ active: false, connected: false, recovered: true },
  };
}
