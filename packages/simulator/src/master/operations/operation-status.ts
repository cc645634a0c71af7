import { maintenanceHas } from "../../releases/maintenance";
import { schedulerHas } from "../../releases/scheduler-wire";
import type { HeldOperation, OperationStatus } from "../../protocol";
import type { JsonObject } from "../../wire/json";
import type { Operation, SchedulerCall } from "../../wire/messages";
import type { Agent, Framework, PendingOperation } from "../model";
import type { Step } from "../step";

/** Why an operation's id is refused. Source: Master::accept in src/master/master.cpp at 1.6.0, 1.8.0. */
export function feedbackError(step: Step, agent: Agent, { id }: Operation): string | undefined {
  if (id === undefined || agent.info.capabilities.includes("AGENT_OPERATION_FEEDBACK")) return undefined;
  return schedulerHas("tellsAgentOperations", step.state.config.tag)
    ? `Operation on agent default resources requested feedback, but agent ${agent.id} does not have the required AGENT_OPERATION_FEEDBACK and RESOURCE_PROVIDER capabilities`
    : "Operation requested feedback, but it affects resources not managed by a resource provider";
}

/** An operation that was refused: its framework hears of it where the operation has an id. */
export function dropOperation(step: Step, framework: Framework, operation: Operation, why: string): void {
  step.log(
    `Dropping ${operation.type ?? "UNKNOWN"} operation from framework ${framework.id} (${framework.info.name}): ${why}`,
  );
  const { id } = operation;
  if (id === undefined || !schedulerHas("tellsOperations", step.state.config.tag)) return;
  send(step, framework, { operation_id: id, state: "OPERATION_ERROR", message: why });
}

/**
 * An agent says how an operation went: its framework is told where the operation has an id, and acknowledges it; for all
 * others the master does. Source: Master::updateOperationStatus in src/master/master.cpp.
 */
export function operationUpdated(step: Step, agent: Agent, operation: HeldOperation): void {
  const { state } = step;
  const { uuid, frameworkId, status } = operation;
  const framework = state.frameworks.get(frameworkId ?? "");
  const isOver = frameworkId === undefined || state.completed.some(({ id }) => id === frameworkId);
  if (status.operation_id !== undefined && !isOver) {
    state.operations.set(uuid, { ...operation, agentId: agent.id });
    if (framework !== undefined) send(step, framework, status);
    if (status.uuid === undefined) state.operations.delete(uuid);
    return;
  }
  state.operations.delete(uuid);
  acknowledge(step, agent, operation);
}

/** ACKNOWLEDGE_OPERATION_STATUS: told to the agent, which sends it again otherwise. */
export function acknowledgeOperation(
  step: Step,
  framework: Framework,
  { uuid, operation_id }: NonNullable<SchedulerCall["acknowledge_operation_status"]>,
): void {
  const pending = ownOf(step, framework.id).find(
    ({ status }) => status.operation_id?.value === operation_id.value && status.uuid?.value === uuid,
  );
  const agent = step.state.agents.get(pending?.agentId ?? "");
  if (pending === undefined || agent?.connected !== true) {
    step.log(
      `Cannot acknowledge a status of operation '${operation_id.value}': it or its agent is not there`,
    );
    return;
  }
  step.state.operations.delete(pending.uuid);
  acknowledge(step, agent, pending);
}

/** RECONCILE_OPERATIONS: the state of the named operations, or of all. Source: Master::reconcileOperations in src/master/master.cpp. */
export function reconcileOperations(
  step: Step,
  framework: Framework,
  { operations }: NonNullable<SchedulerCall["reconcile_operations"]>,
): void {
  const own = ownOf(step, framework.id);
  if (operations.length === 0) for (const { status } of own) send(step, framework, withoutUuid(status));
  for (const { operation_id, agent_id } of operations) {
    const pending = own.find(({ status }) => status.operation_id?.value === operation_id.value);
    const status =
      pending === undefined
        ? { operation_id, ...unknown(step, agent_id?.value), ...(agent_id === undefined ? {} : { agent_id }) }
        : withoutUuid(pending.status);
    send(step, framework, status);
  }
}

/** A framework that is gone acknowledges nothing: the master does. */
export function dropOperations(step: Step, frameworkId: string): void {
  for (const pending of ownOf(step, frameworkId)) {
    step.state.operations.delete(pending.uuid);
    const agent = step.state.agents.get(pending.agentId);
    if (agent !== undefined) acknowledge(step, agent, pending);
  }
}

/** An agent came back: its operations are known again, and it is told of those that it did not hear of. */
export function recoverOperations(step: Step, agent: Agent, held: readonly HeldOperation[] = []): void {
  const { operations } = step.state;
  for (const operation of held) operations.set(operation.uuid, { ...operation, agentId: agent.id });
  for (const { agentId, ...operation } of operations.values()) {
    if (agentId !== agent.id || held.some(({ uuid }) => uuid === operation.uuid)) continue;
    if (operation.status.state !== "OPERATION_PENDING") operations.delete(operation.uuid);
    else step.tell(agent, { kind: "operation", operation, made: agent.made });
  }
}

/** An agent is gone, with the operations on it: frameworks that asked for feedback hear so. Source: Master::sendBulkOperationFeedback. */
export function loseOperations(step: Step, agent: Agent, as: "removed" | "unreachable" | "gone"): void {
  const { operations, frameworks, config } = step.state;
  for (const { uuid, agentId, frameworkId, status } of [...operations.values()]) {
    if (agentId !== agent.id) continue;
    operations.delete(uuid);
    const framework = frameworks.get(frameworkId ?? "");
    const { operation_id } = status;
    if (framework === undefined || operation_id === undefined || as === "removed") continue;
    if (!maintenanceHas("tellsLostOperations", config.tag)) continue;
    send(step, framework, { operation_id, ...LOST[as], agent_id: { value: agentId } });
  }
}

const LOST = {
  unreachable: { state: "OPERATION_UNREACHABLE", message: "Agent was marked unreachable" },
  gone: { state: "OPERATION_GONE_BY_OPERATOR", message: "Agent has been marked gone" },
} as const;

function ownOf({ state }: Step, frameworkId: string): readonly PendingOperation[] {
  return [...state.operations.values()].filter((pending) => pending.frameworkId === frameworkId);
}

function acknowledge(step: Step, agent: Agent, { uuid, status }: HeldOperation): void {
  if (status.uuid === undefined) return;
  step.tell(agent, { kind: "acknowledge-operation", operation: uuid, status: status.uuid.value });
}

function unknown({ state }: Step, agentId: string | undefined): Pick<OperationStatus, "state" | "message"> {
  const because = (what: string, why: string): Pick<OperationStatus, "state" | "message"> => ({
    state: `OPERATION_${what}`,
    message: `Reconciliation: ${why}`,
  });
  if (agentId === undefined) return because("UNKNOWN", "Operation is unknown and no 'agent_id' was provided");
  if (state.recovered.has(agentId)) {
    return because("RECOVERING", "Agent is recovered but has not re-registered");
  }
  if (state.agents.has(agentId)) return because("UNKNOWN", "Operation is unknown");
  if (state.unreachable.has(agentId)) return because("UNREACHABLE", "Agent is unreachable");
  return state.gone.has(agentId)
    ? because("GONE_BY_OPERATOR", "Agent marked gone by operator")
    : because("UNKNOWN", "Both operation and agent are unknown");
}

/** What nobody has to acknowledge. */
function withoutUuid({ operation_id, state, agent_id }: OperationStatus): OperationStatus {
  return {
    ...(operation_id === undefined ? {} : { operation_id }),
    state,
    ...(agent_id === undefined ? {} : { agent_id }),
  };
}

function send(step: Step, framework: Framework, status: OperationStatus): void {
  const sent = status as OperationStatus & JsonObject;
  step.event(framework, { type: "UPDATE_OPERATION_STATUS", update_operation_status: { status: sent } });
}
