import { operationHas } from "../../releases/operation-wire";
import type { ResourceMessage } from "../../resources/message";
import type { Operation, TaskInfo } from "../../wire/messages";
import type { Agent, Framework } from "../model";
import type { Step } from "../step";
import { sendMasterStatus } from "../tasks";
import { dropOperation, feedbackError } from "./operation-status";
import { resourcesError } from "./resource-checks";

/**
 * Of the operations of an ACCEPT those that can be looked at one by one. The others are refused before any is carried out: for
 * resources that make no sense, and for an id where there is no feedback. Source: Master::accept in src/master/master.cpp.
 */
export function readableOperations(
  step: Step,
  framework: Framework,
  agent: Agent,
  operations: readonly Operation[],
): readonly Operation[] {
  const { tag } = step.state.config;
  return operations.filter((operation) => {
    const { type, id } = operation;
    const invalid = operationHas("refinesReservations", tag)
      ? resourcesError(tag, resourcesIn(operation))
      : undefined;
    if (invalid !== undefined) {
      if (tasksOf(operation).length > 0) refuseTasks(step, framework, operation, invalid);
      else
        dropOperation(step, framework, operation, `Operation attempted with invalid resources: ${invalid}`);
      return false;
    }
    if (type === undefined || type === "UNKNOWN") {
      step.log("Ignoring unknown operation");
      return false;
    }
    if (id === undefined) return true;
    if (type === "LAUNCH" || type === "LAUNCH_GROUP") {
      refuseTasks(step, framework, operation, `The \`id\` field cannot be set on ${type} operations`);
      return false;
    }
    if (framework.pid !== undefined) {
      const message = `${NO_FEEDBACK}; please use the HTTP scheduler API for this feature`;
      step.event(framework, { type: "ERROR", error: { message } });
      return false;
    }
    // No resources at all are refused later, for being none.
    const hasSome = resourcesIn(operation).length > 0 || type === "CREATE_DISK" || type === "DESTROY_DISK";
    const error = hasSome ? feedbackError(step, agent, operation) : undefined;
    if (error !== undefined) dropOperation(step, framework, operation, error);
    return error === undefined;
  });
}

const NO_FEEDBACK =
  "The 'id' field was set in an offer operation, but operation feedback is not supported for the SchedulerDriver API";

/** Tasks that an operation launches, alone or as a group. */
export function tasksOf(operation: Operation): readonly TaskInfo[] {
  if (operation.type === "LAUNCH") return operation.launch?.task_infos ?? [];
  return operation.type === "LAUNCH_GROUP" ? (operation.launch_group?.task_group.tasks ?? []) : [];
}

function refuseTasks(step: Step, framework: Framework, operation: Operation, message: string): void {
  const reason = operation.type === "LAUNCH" ? "REASON_TASK_INVALID" : "REASON_TASK_GROUP_INVALID";
  for (const { task_id, agent_id } of tasksOf(operation)) {
    const status = { taskId: task_id.value, agentId: agent_id.value, state: "TASK_ERROR", message } as const;
    sendMasterStatus(step, framework, { ...status, reason });
  }
}

function resourcesIn(operation: Operation): readonly ResourceMessage[] {
  const { reserve, unreserve, create, destroy, grow_volume: grow, shrink_volume: shrink } = operation;
  const tasks = tasksOf(operation).flatMap(({ resources, executor }) => [
    ...resources,
    ...(executor?.resources ?? []),
  ]);
  return [
    ...[...(reserve?.resources ?? []), ...(unreserve?.resources ?? [])],
    ...[...(create?.volumes ?? []), ...(destroy?.volumes ?? [])],
    ...(grow === undefined ? [] : [grow.volume, grow.addition]),
    ...(shrink === undefined ? [] : [shrink.volume]),
    ...[...tasks, ...(operation.launch_group?.executor.resources ?? [])],
  ];
}
