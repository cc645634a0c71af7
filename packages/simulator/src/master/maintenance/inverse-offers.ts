import { maintenanceHas } from "../../releases/maintenance";
import type { JsonObject } from "../../wire/json";
import { isTerminal, type SchedulerCall } from "../../wire/messages";
import { isActive } from "./drain-state";
import type { InverseOffer } from "./inverse-state";
import { unavailabilityOf } from "./machines";
import { newOfferId, offersOn, type Agent, type Framework, type MasterState } from "../model";
import type { Step } from "../step";
import { refusedMs } from "../allocation/refuse-seconds";

/**
 * Asks every framework that holds or is offered something of an agent whose machine will be away, one time until it answers
 * and its filter is over. Source: generateInverseOffers in src/master/allocator/mesos/hierarchical.cpp, Master::inverseOffer.
 */
export function makeInverseOffers(step: Step): void {
  const { state, now } = step;
  const { inverse, machines } = state.operator;
  if (machines.length === 0) return;
  inverse.filters = inverse.filters.filter(({ until }) => until > now);
  const agents = [...state.agents.values()].filter(
    (agent) => isActive(state, agent) && unavailabilityOf(state, agent).unavailability !== undefined,
  );
  const concerned = new Map(agents.map((agent) => [agent, frameworksOn(state, agent)]));
  for (const framework of state.frameworks.values()) {
    if (framework.connection === undefined) continue;
    const asked = agents.filter(
      (agent) => concerned.get(agent)?.has(framework.id) === true && !isSettled(state, framework, agent),
    );
    if (asked.length > 0) ask(step, framework, asked);
  }
}

/** Takes inverse offers back; the frameworks are told. */
export function rescindInverse(step: Step, which: (offer: InverseOffer) => boolean): void {
  const { offers } = step.state.operator.inverse;
  const own = maintenanceHas("ownInverseOffers", step.state.config.tag);
  for (const offer of [...offers.values()].filter(which)) {
    offers.delete(offer.id);
    const framework = step.state.frameworks.get(offer.frameworkId);
    if (framework === undefined) continue;
    const id = { value: offer.id };
    step.event(
      framework,
      own
        ? { type: "RESCIND_INVERSE_OFFER", rescind_inverse_offer: { inverse_offer_id: id } }
        : { type: "RESCIND", rescind: { offer_id: id } },
    );
  }
}

/** Forgets what a framework was asked, and what it did not want to be asked, without telling it. */
export function dropInverse(step: Step, frameworkId: string): void {
  const { offers } = step.state.operator.inverse;
  for (const offer of [...offers.values()]) if (offer.frameworkId === frameworkId) offers.delete(offer.id);
  dropInverseFilters(step, frameworkId);
}

/** REVIVE ends the framework's filters of inverse offers, too. */
export function dropInverseFilters({ state: { operator } }: Step, frameworkId: string): void {
  const { inverse } = operator;
  inverse.filters = inverse.filters.filter((filter) => filter.frameworkId !== frameworkId);
}

/** The maintenance of an agent's machine changed, or the agent is gone: frameworks are asked anew, if at all. */
export function dropAnswers({ state: { operator } }: Step, agentId: string): void {
  const { inverse } = operator;
  inverse.answers = inverse.answers.filter((answer) => answer.agentId !== agentId);
  inverse.filters = inverse.filters.filter((filter) => filter.agentId !== agentId);
}

/** A framework is forgotten: what it said of maintenance stood until then. */
export function dropAnswersOf({ state: { operator } }: Step, frameworkId: string): void {
  const { inverse } = operator;
  inverse.answers = inverse.answers.filter((answer) => answer.frameworkId !== frameworkId);
}

/** Takes answers to inverse offers out of a call; what is left of it is for others, undefined where nothing is. */
export function settleInverse(step: Step, call: SchedulerCall): SchedulerCall | undefined {
  const { type, accept, decline, accept_inverse_offers: yes, decline_inverse_offers: no } = call;
  if (type === "ACCEPT_INVERSE_OFFERS" && yes !== undefined) {
    answer(step, "ACCEPT", yes.inverse_offer_ids, yes.filters?.refuse_seconds);
    return undefined;
  }
  if (type === "DECLINE_INVERSE_OFFERS" && no !== undefined) {
    answer(step, "DECLINE", no.inverse_offer_ids, no.filters?.refuse_seconds);
    return undefined;
  }
  const { offers } = step.state.operator.inverse;
  if (offers.size === 0 || maintenanceHas("ownInverseOffers", step.state.config.tag)) return call;
  if (type === "ACCEPT" && accept !== undefined) {
    const rest = accept.offer_ids.filter(({ value }) => !offers.has(value));
    if (rest.length === accept.offer_ids.length) return call;
    answer(step, "ACCEPT", accept.offer_ids, accept.filters?.refuse_seconds);
    const isEmpty = rest.length === 0 && accept.operations.length === 0;
    return isEmpty ? undefined : { ...call, accept: { ...accept, offer_ids: rest } };
  }
  if (type === "DECLINE" && decline !== undefined) {
    const rest = decline.offer_ids.filter(({ value }) => !offers.has(value));
    answer(step, "DECLINE", decline.offer_ids, decline.filters?.refuse_seconds);
    return rest.length === 0 ? undefined : { ...call, decline: { ...decline, offer_ids: rest } };
  }
  return call;
}

/** Source: Master::acceptInverseOffers, updateInverseOffer of the allocator. */
function answer(
  step: Step,
  status: "ACCEPT" | "DECLINE",
  ids: readonly { readonly value: string }[],
  refuseSeconds: number | undefined,
): void {
  const { inverse } = step.state.operator;
  for (const { value } of ids) {
    const offer = inverse.offers.get(value);
    if (offer === undefined) continue;
    const { frameworkId, agentId } = offer;
    inverse.offers.delete(value);
    const others = inverse.answers.filter(
      (one) => one.agentId !== agentId || one.frameworkId !== frameworkId,
    );
    inverse.answers = [...others, { frameworkId, agentId, status, at: step.now }];
    const ms = refusedMs(refuseSeconds);
    if (ms > 0) inverse.filters = [...inverse.filters, { frameworkId, agentId, until: step.now + ms }];
    step.log(`Framework ${frameworkId} answers ${status} to the maintenance of agent ${agentId}`);
  }
}

function ask(step: Step, framework: Framework, agents: readonly Agent[]): void {
  const { state, now } = step;
  const written = agents.map((agent): JsonObject => {
    const { hostname, ip, port } = agent.info;
    const offer = { id: newOfferId(state), frameworkId: framework.id, agentId: agent.id, madeAt: now };
    state.operator.inverse.offers.set(offer.id, offer);
    return {
      id: { value: offer.id },
      url: { scheme: "http", address: { hostname, ip, port }, path: "/slave(1)" },
      framework_id: { value: framework.id },
      agent_id: { value: agent.id },
      ...unavailabilityOf(state, agent),
    };
  });
  step.log(`Sending ${written.length} inverse offers to framework ${framework.id}`);
  const list = { inverse_offers: written };
  step.event(
    framework,
    maintenanceHas("ownInverseOffers", state.config.tag)
      ? { type: "INVERSE_OFFERS", inverse_offers: list }
      : { type: "OFFERS", offers: list },
  );
}

/** It is asked already, or wants to be left alone for now. */
function isSettled({ operator: { inverse } }: MasterState, { id }: Framework, agent: Agent): boolean {
  const same = (one: { readonly frameworkId: string; readonly agentId: string }): boolean =>
    one.frameworkId === id && one.agentId === agent.id;
  return [...inverse.offers.values()].some(same) || inverse.filters.some(same);
}

/** Ids of the frameworks that hold or are offered something of an agent. */
function frameworksOn(state: MasterState, agent: Agent): ReadonlySet<string> {
  const live = [...agent.tasks.values()].filter((task) => !isTerminal(task.state));
  return new Set(
    [...live, ...agent.executors.values(), ...offersOn(state, agent.id)].map(
      ({ frameworkId }) => frameworkId,
    ),
  );
}
