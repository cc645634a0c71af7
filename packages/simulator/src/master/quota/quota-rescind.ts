import {
  allows,
  amountsOf,
  countsOf,
  covers,
  readAmounts,
  sumAmounts,
  without,
} from "../../resources/amounts";
import { sum } from "../../resources/resources";
import { holdings, isWithin, roleResources } from "../allocation/holdings";
import { offersOn, rolesOf } from "../model";
import type { Step } from "../step";
import { rescind } from "../allocation/offers";
import type { Quantities } from "../operator/operator-state";
import type { QuotaConfig } from "./quota-messages";

/**
 * Takes back the offers of whole agents, until what they held is as much as a role is promised and as many agents as it has
 * frameworks were visited. Source: QuotaHandler::rescindOffers in src/master/quota_handler.cpp.
 */
export function rescindForGuarantee(step: Step, role: string, guarantees: Quantities): void {
  const { state } = step;
  const promised = readAmounts(guarantees);
  const waiting = [...state.frameworks.values()].filter(
    (framework) => framework.connection !== undefined && rolesOf(framework).includes(role),
  ).length;
  let visited = 0;
  let back = readAmounts({});
  for (const agent of state.agents.values()) {
    if (covers(back, promised) && visited >= waiting) return;
    const offers = agent.connected ? offersOn(state, agent.id) : [];
    if (offers.length === 0) continue;
    back = sumAmounts([back, amountsOf(sum(offers.map(({ resources }) => resources)))]);
    rescind(step, offers);
    visited += 1;
  }
}

/**
 * Takes back offers of a role that is above its new limits, then others' until it can have what it is promised. Source:
 * QuotaHandler::_update in src/master/quota_handler.cpp.
 */
export function rescindForQuota(step: Step, { role, guarantees, limits }: QuotaConfig): void {
  const { state } = step;
  const { consumed, offered } = roleResources(state, holdings(state), role);
  let has = sumAmounts([consumed, offered]);
  const most = readAmounts(limits);
  const promised = readAmounts(guarantees);
  const offers = [...state.offers.values()];
  for (const offer of offers.filter((one) => isWithin(one.role, role))) {
    if (allows(most, has)) break;
    has = without(has, countsOf(offer.resources));
    rescind(step, [offer]);
  }
  for (const offer of offers.filter((one) => !isWithin(one.role, role))) {
    if (covers(has, promised)) break;
    has = sumAmounts([has, countsOf(offer.resources)]);
    rescind(step, [offer]);
  }
}
