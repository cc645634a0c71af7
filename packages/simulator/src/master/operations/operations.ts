import { agentPid } from "../../libprocess/pid";
import { operationHas } from "../../releases/operation-wire";
import { readResource } from "../../resources/message";
import { add, contains, subtract, type Resources } from "../../resources/resources";
import type { Operation } from "../../wire/messages";
import { convert, conversionsOf } from "../../resources/conversions";
import type { Agent, Framework, Offer } from "../model";
import type { Step } from "../step";
import { rescind } from "../allocation/offers";
import { operationError } from "./operation-checks";
import { tellOperation, type Requester } from "./operation-records";

/**
 * Applies one operation other than a launch to what was offered: answers what is there afterwards. One that the version
 * refuses changes nothing. Source: Master::_accept in src/master/master.cpp.
 */
export function applyOperation(
  step: Step,
  framework: Framework,
  agent: Agent,
  operation: Operation,
  offered: Resources,
  { role }: Offer,
): Resources | { readonly error: string } {
  const { tag } = step.state.config;
  const { id, info } = framework;
  const { type = "" } = operation;
  const asker = { tag, agent, principal: info.principal, framework: { id, info, role } };
  const error = operationError(asker, operation);
  if (error !== undefined) {
    const named = operationHas("namesAgentAlways", tag) || !NAMELESS.has(type);
    const names = operationHas("namesAgent", tag) && named;
    return { error: names ? `${error}; on agent ${nameOf(agent)}` : error };
  }
  if (type === "DESTROY") rescindVolumes(step, agent, operation);
  const conversions = conversionsOf(operation);
  const left = convert(tag, type, offered, conversions, role);
  const resizes = type === "GROW_VOLUME" || type === "SHRINK_VOLUME";
  if ("error" in left) return resizes ? { error: `Invalid ${type} operation: ${left.error}` } : left;
  step.log(`Applying ${type} operation of framework ${id} on agent ${nameOf(agent)}`);
  carryOut(step, agent, operation, { frameworkId: id, role });
  // What was resized is there with the next offer.
  return resizes ? conversions.reduce((rest, { converted }) => subtract(rest, converted), left) : left;
}

/** Operations whose refusal does not name the agent until 1.9. */
const NAMELESS = new Set(["UNRESERVE", "DESTROY", "CREATE_DISK", "DESTROY_DISK"]);

/** Notes what an operation made of an agent's resources, and has the agent keep it. */
export function carryOut(step: Step, agent: Agent, operation: Operation, by?: Requester): void {
  agent.made = conversionsOf(operation).reduce<Resources>(
    (made, { consumed, converted }) =>
      add(
        subtract(made, consumed),
        converted.filter((resource) => resource.made !== undefined),
      ),
    agent.made,
  );
  tellOperation(step, agent, operation, by);
}

/** Takes back offers of volumes that are about to be destroyed: shared ones may lie in several. */
export function rescindVolumes(step: Step, agent: Agent, { destroy }: Operation): void {
  const volumes = (destroy?.volumes ?? []).map(readResource);
  const offers = [...step.state.offers.values()].filter(
    ({ agentId, resources }) =>
      agentId === agent.id && volumes.some((volume) => contains(resources, [volume])),
  );
  rescind(step, offers);
}

/** An agent as messages name it. Source: operator<< in src/master/master.hpp. */
export function nameOf({ id, info }: Agent): string {
  return `${id} at ${agentPid(info)} (${info.hostname})`;
}
