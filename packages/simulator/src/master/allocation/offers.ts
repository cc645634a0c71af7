import { isDeepStrictEqual } from "node:util";
import { quotaHas } from "../../releases/quota";
import type { AgentInfo } from "../../protocol";
import { contains, scalar, type Resources } from "../../resources/resources";
import { allocate, type Taker } from "./allocator";
import { allocationRules } from "./allocation-rules";
import { isActive } from "../maintenance/drain-state";
import { holdings } from "./holdings";
import { dropInverse, rescindInverse } from "../maintenance/inverse-offers";
import {
  frameworkKey,
  freeResources,
  hasCapability,
  newOfferId,
  offersOn,
  rolesOf,
  totalOf,
  type Agent,
  type Framework,
  type MasterState,
  type Offer,
} from "../model";
import type { Step } from "../step";
import { ownMinimum } from "./offer-filters";
import { offerToFramework, understandsRefinement } from "./offer-message";
import { refusedMs } from "./refuse-seconds";

/** Counts how often offers were made. */
export const ALLOCATIONS = "allocator/mesos/allocation_runs";

/** Makes offers of what is free, and says when to look again. */
export function makeOffers(step: Step): void {
  const { state, now } = step;
  const takers = [...state.frameworks.values()].filter(
    (f) => f.connection !== undefined && wantedRoles(f).length > 0,
  );
  const givers = [...state.agents.values()].filter((agent) => isActive(state, agent));
  state.allocateAt = now + state.config.allocationIntervalMs;
  state.allocatedAt = now;
  step.count(ALLOCATIONS);
  if (takers.length === 0 || givers.length === 0) return;
  const grants = allocate(
    givers.map((agent) => ({ agentId: agent.id, free: freeResources(state, agent) })),
    takers.map((framework) => asTaker(step, framework)),
    { total: [...state.agents.values()].flatMap(totalOf), held: holdings(state) },
    allocationRules(state),
  );
  const made = grants.map((grant): Offer => ({ id: newOfferId(state), madeAt: now, ...grant }));
  for (const offer of made) {
    state.offers.set(offer.id, offer);
    const turns = state.frameworks.get(offer.frameworkId)?.turns;
    turns?.set(offer.role, (turns.get(offer.role) ?? 0) + 1);
  }
  for (const framework of takers) {
    const offers = made.filter((offer) => offer.frameworkId === framework.id);
    if (offers.length === 0) continue;
    step.log(`Sending ${offers.length} offers to framework ${framework.id}`);
    const written = offers.flatMap((offer) => {
      const agent = state.agents.get(offer.agentId);
      return agent === undefined ? [] : [offerToFramework(state, framework, agent, offer)];
    });
    step.event(framework, { type: "OFFERS", offers: { offers: written } });
    step.count(`${frameworkKey(framework)}offers/sent`, written.length);
  }
}

/** Takes offers back; the frameworks are told. */
export function rescind(step: Step, offers: readonly Offer[]): void {
  for (const offer of offers) {
    step.state.offers.delete(offer.id);
    const framework = step.state.frameworks.get(offer.frameworkId);
    if (framework !== undefined) {
      step.event(framework, { type: "RESCIND", rescind: { offer_id: { value: offer.id } } });
      step.count(`${frameworkKey(framework)}offers/rescinded`);
    }
  }
}

/** Takes back every offer of an agent. */
export function rescindAgent(step: Step, agent: Agent): void {
  rescind(step, offersOn(step.state, agent.id));
  rescindInverse(step, ({ agentId }) => agentId === agent.id);
}

/** Takes back offers that were out longer than `--offer_timeout`. */
export function rescindExpired(step: Step): void {
  const timeout = step.state.config.offerTimeoutMs;
  if (timeout === undefined) return;
  rescind(
    step,
    [...step.state.offers.values()].filter((offer) => offer.madeAt + timeout <= step.now),
  );
  rescindInverse(step, (offer) => offer.madeAt + timeout <= step.now);
}

/** Forgets the framework's offers without telling it. */
export function dropOffers(step: Step, framework: Framework): void {
  for (const offer of [...step.state.offers.values()]) {
    if (offer.frameworkId === framework.id) step.state.offers.delete(offer.id);
  }
  dropInverse(step, framework.id);
}

/** Offers the framework does not want: gone, and held back for as long as it says. */
export function decline(
  step: Step,
  framework: Framework,
  offerIds: readonly string[],
  refuseSeconds: number | undefined,
): void {
  step.log(`Processing DECLINE call for offers: [ ${offerIds.join(", ")} ] for framework ${framework.id}`);
  for (const id of offerIds) {
    const offer = step.state.offers.get(id);
    if (offer?.frameworkId !== framework.id) continue;
    step.state.offers.delete(id);
    refuse(step, framework, offer, offer.resources, refuseSeconds);
  }
}

/** Holds resources of an offer's agent back from the role that they were offered to. */
export function refuse(
  step: Step,
  framework: Framework,
  { agentId, role }: Pick<Offer, "agentId" | "role">,
  resources: Resources,
  refuseSeconds?: number,
): void {
  const ms = refusedMs(refuseSeconds);
  if (ms === 0 || resources.length === 0) return;
  framework.filters.push({ agentId, role, resources, until: step.now + ms });
}

/** An agent was removed: whoever declined its offers is made some again, in the versions that do so. */
export function endFilters(step: Step, agentId: string): void {
  if (quotaHas("agentsTakeFilters", step.state.config.tag)) dropFilters(step, agentId);
}

/** An agent came back with other attributes: who declined its offers may want it now. */
export function endFiltersOfOther(step: Step, { id, info }: Agent, now: AgentInfo): void {
  if (!quotaHas("newAttributesEndFilters", step.state.config.tag)) return;
  if (!isDeepStrictEqual(info.attributes, now.attributes)) dropFilters(step, id);
}

function dropFilters({ state }: Step, agentId: string): void {
  for (const framework of state.frameworks.values()) {
    framework.filters = framework.filters.filter((filter) => filter.agentId !== agentId);
  }
}

function asTaker(step: Step, framework: Framework): Taker {
  const { state, now } = step;
  framework.filters = framework.filters.filter((filter) => filter.until > now);
  return {
    frameworkId: framework.id,
    roles: new Map(wantedRoles(framework).map((role) => [role, framework.turns.get(role) ?? 0])),
    minimum: (role) => ownMinimum(state.config.tag, framework.info, role),
    understands: ({ made }) =>
      ((made?.reservations?.length ?? 0) < 2 || understandsRefinement(state.config.tag, framework)) &&
      (made?.shared === undefined || hasCapability(framework, "SHARED_RESOURCES")),
    accepts: (agentId, role, resources) =>
      !isExcluded(state, framework, agentId, role) &&
      (!state.config.allocator.filtersGpus ||
        scalar(resources, "gpus") === 0 ||
        hasCapability(framework, "GPU_RESOURCES")) &&
      !framework.filters.some(
        (filter) =>
          filter.agentId === agentId && filter.role === role && contains(filter.resources, resources),
      ),
  };
}

function isExcluded(state: MasterState, { constraints }: Framework, agentId: string, role: string): boolean {
  const agent = constraints === undefined ? undefined : state.agents.get(agentId);
  return agent !== undefined && constraints?.excludes(role, agent.info) === true;
}

function wantedRoles(framework: Framework): readonly string[] {
  return rolesOf(framework).filter((role) => !framework.suppressed.has(role));
}
