import { createHash } from "node:crypto";
import { operationHas } from "../../releases/operation-wire";
import { operationMessage } from "../../info-messages";
import { withoutEmptyLists } from "../../operator-api";
import type { HeldOperation } from "../../protocol";
import { readResource, writeResources, type ResourceMessage } from "../../resources/message";
import { seenOperations, type Sight } from "../../security/sight";
import type { JsonObject } from "../../wire/json";
import type { Operation } from "../../wire/messages";
import type { Agent, MasterState } from "../model";
import type { Step } from "../step";

/** Who asked for an operation: a framework, with the role of the resources that it was offered. */
export interface Requester {
  readonly frameworkId: string;
  readonly role: string;
}

/**
 * Tells an agent what an operation made of its resources. One of 1.5 or later hears of the operation itself, and says when it
 * is done. Source: Master::_apply in src/master/master.cpp.
 */
export function tellOperation(step: Step, agent: Agent, operation: Operation, by?: Requester): void {
  const { state } = step;
  const { made } = agent;
  const knows = agent.info.capabilities.includes("RESOURCE_PROVIDER");
  if (!knows || !operationHas("tellsAgents", state.config.tag)) {
    step.tell(agent, { kind: "made", resources: made });
    return;
  }
  const { id } = operation;
  const held: HeldOperation = {
    uuid: nextUuid(state),
    ...(by === undefined ? {} : { frameworkId: by.frameworkId }),
    info: infoOf(operation, by?.role),
    status: {
      ...(id === undefined ? {} : { operation_id: id }),
      state: "OPERATION_PENDING",
      agent_id: { value: agent.id },
    },
  };
  state.operations.set(held.uuid, { ...held, agentId: agent.id });
  step.tell(agent, { kind: "operation", operation: held, made });
}

/** GET_OPERATIONS: what agents were told of and nobody acknowledged yet. Source: Master::ReadOnlyHandler::getOperations. */
export function operationsResponse({ config, operations }: MasterState, sight: Sight): JsonObject {
  const seen = seenOperations(config.tag, sight, operations.values());
  return withoutEmptyLists({ operations: seen.map(operationMessage) });
}

function nextUuid(state: MasterState): string {
  const name = `${state.config.info.id} operation ${state.nextOperation}`;
  state.nextOperation += 1;
  return createHash("sha256").update(name).digest().subarray(0, 16).toString("base64");
}

/** The operation as a message: resources in the form that can be refined. */
function infoOf(operation: Operation, role: string | undefined): JsonObject {
  const { type, id } = operation;
  const { reserve, unreserve, create, destroy, grow_volume: grow, shrink_volume: shrink } = own(operation);
  const written = (sent: readonly ResourceMessage[]): readonly JsonObject[] =>
    writeResources(sent.map(readResource), role, "reservations");
  const one = (sent: ResourceMessage): JsonObject => written([sent])[0] ?? {};
  const source = reserve === undefined || reserve.source.length === 0 ? [] : written(reserve.source);
  return {
    ...(type === undefined ? {} : { type }),
    ...(id === undefined ? {} : { id }),
    ...(reserve === undefined
      ? {}
      : { reserve: { ...(source.length === 0 ? {} : { source }), resources: written(reserve.resources) } }),
    ...(unreserve === undefined ? {} : { unreserve: { resources: written(unreserve.resources) } }),
    ...(create === undefined ? {} : { create: { volumes: written(create.volumes) } }),
    ...(destroy === undefined ? {} : { destroy: { volumes: written(destroy.volumes) } }),
    ...(grow === undefined
      ? {}
      : { grow_volume: { volume: one(grow.volume), addition: one(grow.addition) } }),
    ...(shrink === undefined
      ? {}
      : { shrink_volume: { volume: one(shrink.volume), subtract: { ...shrink.subtract } } }),
  };
}

/** What the type speaks of: any other member was not looked at, and may hold anything. */
function own(operation: Operation): Partial<Operation> {
  const name = operation.type?.toLowerCase();
  return Object.fromEntries(Object.entries(operation).filter(([member]) => member === name));
}
