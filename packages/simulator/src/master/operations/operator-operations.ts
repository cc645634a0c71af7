import { operationHas } from "../../releases/operation-wire";
import { badRequest, empty, plain, type HttpReply } from "../../http/message";
import type { ResourceMessage } from "../../resources/message";
import { contains, subtract, sum } from "../../resources/resources";
import type { Operation } from "../../wire/messages";
import { forbidden, operationRefusal } from "../security/authorization";
import { conversionsOf, convert } from "../../resources/conversions";
import { freeResources, offersOn, type Agent } from "../model";
import type { Step } from "../step";
import { refuse, rescind } from "../allocation/offers";
import { operationError } from "./operation-checks";
import { carryOut, nameOf, rescindVolumes } from "./operations";
import { resourceError, resourcesError } from "./resource-checks";

/**
 * Does what an operator asks of an agent's resources, or says why not: offers are taken back, one after the other, until
 * there is what it needs. Source: Master::Http::_operation in src/master/http.cpp.
 */
export function operateAsOperator(
  step: Step,
  agentId: string,
  sent: Operation,
  principal?: string,
): HttpReply {
  const { tag } = step.state.config;
  const agent = step.state.agents.get(agentId);
  if (agent === undefined) return unknownAgent(tag);
  const checks = operationHas("namesAgent", tag);
  const operation = checks ? sent : withoutInvalid(tag, sent);
  const { type = "" } = operation;
  const invalid = checks ? resourcesError(tag, resourcesIn(sent)) : undefined;
  if (invalid !== undefined) return badRequest(invalid);
  const error = operationError({ tag, agent, principal }, operation);
  if (error !== undefined) {
    const named = checks && type !== "UNRESERVE" && type !== "DESTROY" ? ` on agent ${nameOf(agent)}` : "";
    return badRequest(`Invalid ${type} operation${named}: ${error}`);
  }
  if (operationRefusal(step.state, principal, operation) !== undefined) return forbidden(tag);
  const conversions = conversionsOf(operation);
  freeFor(step, agent, operation);
  const left = convert(tag, type, freeResources(step.state, agent), conversions);
  if ("error" in left) return plain(409, left.error);
  if (type === "DESTROY") rescindVolumes(step, agent, operation);
  step.log(`Applying ${type} operation of an operator on agent ${nameOf(agent)}`);
  carryOut(step, agent, operation);
  return empty(operationHas("accepts", tag) ? 202 : 200);
}

/** Takes back offers that hold something of what an operation needs. Their frameworks are not offered it at once. */
function freeFor(step: Step, agent: Agent, operation: Operation): void {
  const { state } = step;
  const { tag } = state.config;
  const conversions = conversionsOf(operation);
  let required = sum(conversions.map(({ consumed }) => consumed));
  const recovered = [];
  for (const offer of offersOn(state, agent.id)) {
    const rest = subtract(required, offer.resources);
    if (contains(rest, required)) continue;
    required = rest;
    recovered.push(offer.resources);
    rescind(step, [offer]);
    const framework = state.frameworks.get(offer.frameworkId);
    if (framework !== undefined) refuse(step, framework, offer, offer.resources);
    if (!("error" in convert(tag, operation.type ?? "", sum(recovered), conversions))) return;
  }
}

/** Before 1.4 a resource that makes no sense counts as not named. */
function withoutInvalid(tag: string, operation: Operation): Operation {
  const valid = (all: readonly ResourceMessage[]): readonly ResourceMessage[] =>
    all.filter((resource) => resourceError(tag, resource) === undefined);
  const { reserve, unreserve, create, destroy } = operation;
  return {
    ...operation,
    ...(reserve === undefined ? {} : { reserve: { ...reserve, resources: valid(reserve.resources) } }),
    ...(unreserve === undefined ? {} : { unreserve: { resources: valid(unreserve.resources) } }),
    ...(create === undefined ? {} : { create: { volumes: valid(create.volumes) } }),
    ...(destroy === undefined ? {} : { destroy: { volumes: valid(destroy.volumes) } }),
  };
}

function resourcesIn(operation: Operation): readonly ResourceMessage[] {
  const { reserve, unreserve, create, destroy, grow_volume: grow, shrink_volume: shrink } = operation;
  return [
    ...(reserve?.resources ?? []),
    ...(reserve?.source ?? []),
    ...(unreserve?.resources ?? []),
    ...(create?.volumes ?? []),
    ...(destroy?.volumes ?? []),
    ...(grow === undefined ? [] : [grow.volume, grow.addition]),
    ...(shrink === undefined ? [] : [shrink.volume]),
  ];
}

/** What is said of an id that no agent has. */
export function unknownAgent(tag: string): HttpReply {
  return badRequest(`No ${operationHas("accepts", tag) ? "agent" : "slave"} found with specified ID`);
}
