import type { HeldOperation, MasterMessage } from "../protocol";
import type { AgentStep, DoneOperation } from "./model";
import { RETRY_MAX_MS, RETRY_MIN_MS, uuidBytes } from "./updates";

/** An operation of an earlier life of the agent: its status is sent as soon as there is a master. */
export function recoveredOperation(held: HeldOperation, now: number): DoneOperation {
  return { held, retryMs: RETRY_MIN_MS, retryAt: now + RETRY_MIN_MS };
}

/** The master had something done: the agent keeps what came of it, and says so. Source: Slave::applyOperation in src/slave/slave.cpp. */
export function operationApplied(
  step: AgentStep,
  { operation, made }: Extract<MasterMessage, { kind: "operation" }>,
): void {
  const { state } = step;
  const { uuid } = operation;
  state.made = made;
  step.effects.push({ kind: "keep-made", resources: made });
  if (state.operations.has(uuid)) return;
  const done = { ...operation, status: { ...operation.status, state: "OPERATION_FINISHED" as const } };
  if (!state.config.info.capabilities.includes("AGENT_OPERATION_FEEDBACK")) {
    step.post({ kind: "operation-status", agentId: state.agentId ?? "", operation: done });
    return;
  }
  const value = uuidBytes(step.chance.uuid());
  const held = { ...done, status: { ...done.status, uuid: { value } } };
  state.operations.set(uuid, recoveredOperation(held, step.now));
  keep(step);
  send(step, held);
}

/** Whoever asked for an operation knows how it ended. */
export function operationAcknowledged(step: AgentStep, uuid: string, status: string): void {
  const { operations } = step.state;
  if (operations.get(uuid)?.held.status.uuid?.value !== status) {
    step.log(`Ignoring an unexpected acknowledgement for operation ${uuid}`);
    return;
  }
  operations.delete(uuid);
  keep(step);
}

/** Sends statuses that are due again, or all of them to a master that just took the agent. */
export function sendOperations(
  step: AgentStep,
  isDue = (one: DoneOperation) => one.retryAt <= step.now,
): void {
  for (const one of [...step.state.operations.values()].filter(isDue)) {
    one.retryMs = Math.min(one.retryMs * 2, RETRY_MAX_MS);
    one.retryAt = step.now + one.retryMs;
    send(step, one.held);
  }
}

function send(step: AgentStep, operation: HeldOperation): void {
  const { agentId = "", registered } = step.state;
  if (registered) step.post({ kind: "operation-status", agentId, operation });
}

function keep(step: AgentStep): void {
  const operations = [...step.state.operations.values()].map(({ held }) => held);
  step.effects.push({ kind: "keep-operations", operations });
}
