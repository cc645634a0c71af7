// Decides whether a framework that is connected after a fault can also act. Pure.
import { count } from "../../../core/base/text";
import { shownId } from "../../report/text";
import { type Conduct, declinesOffers, type TrackedOffer, promptMilliseconds } from "./conduct";
import { type ClaimResult, drilledFrameworks, type Facts, failed, isSubscribed } from "./facts";
import type { FrameworkHistory } from "./history";

/** A framework that usually answers an offer at once gets this long to do so, and a driver to answer a request. */
export const answerMilliseconds = 2000;

/** By default, Mesos repeats a declined offer after 5 seconds, in an allocation that comes once a second. */
const nextOfferMilliseconds = 7000;

/** Returns why a connected framework does not count as recovered. Unacknowledged updates have a claim of their own. */
export function inactivityOf(framework: FrameworkHistory, facts: Facts): ClaimResult | undefined {
  const name = shownId(framework.name);
  if (!isSubscribed(framework)) return undefined;
  if (framework.inactiveSince !== undefined)
    return failed(
      `${name} is connected but inactive, because its driver has aborted; let no exception escape a callback, and start a new driver with the old id after an abort`,
    );
  if (facts.stuck?.includes(framework.id) === true)
    return failed(
      `${name} is subscribed, but its driver is stuck in a callback and has answered nothing since the fault; take a thread dump of the scheduler`,
    );
  const owed = owedBy(framework, facts);
  if (!owed.some((since) => isOverdue(since, facts))) return undefined;
  return failed(
    `${name} is subscribed but has answered nothing since the fault, although it declined offers before, and now has ${count(owed.length, "offer")}; look for a callback or an event loop that is stuck`,
  );
}

/**
 * Whether it is too early to tell if a framework can act: it has yet to get an offer after the fault, or still has time
 * to answer one that was sent before `end`.
 */
export function awaitsAnswer(facts: Facts, end: number): boolean {
  const { drill, after } = facts;
  const offerDue = Date.parse(drill.ended) + nextOfferMilliseconds;
  const awaitsOffer = ({ id, conduct }: { id: string; conduct: Conduct }): boolean =>
    declinesOffers(conduct, Date.parse(drill.started)) && unanswered(id, facts).length === 0;
  if (after.at < offerDue && silentFrameworks(facts).some(awaitsOffer)) return true;
  return drilledFrameworks(facts)
    .filter(isSubscribed)
    .flatMap((framework) => owedBy(framework, facts))
    .some((since) => !isOverdue(since, facts) && since < Math.max(end, offerDue));
}

function isOverdue(since: number, { testimony }: Facts): boolean {
  return "until" in testimony && testimony.until - since >= answerMilliseconds;
}

/** Whether a framework keeps the offers since the fault, so that nothing shows if it can act. */
export function isOnlyHolding({ id }: FrameworkHistory, facts: Facts): boolean {
  return unanswered(id, facts).length > 0;
}

function owedBy({ id }: FrameworkHistory, facts: Facts): number[] {
  const { testimony, drill } = facts;
  const conduct = "missing" in testimony ? undefined : testimony.conducts.get(id);
  if (conduct === undefined || !declinesOffers(conduct, Date.parse(drill.started))) return [];
  // With a task to replace, it may collect offers until they suffice.
  if (conduct.lastLoss >= Date.parse(drill.started)) return [];
  const offers = unanswered(id, facts);
  // A call that comes well after an offer shows that the framework runs, and has chosen to keep it.
  if (offers.some(({ sent }) => conduct.lastCall > sent + promptMilliseconds)) return [];
  return offers.map(({ sent }) => Math.max(sent, Date.parse(drill.ended)));
}

/** Returns the subscribed frameworks that have answered nothing that was sent since the fault. */
export function silentFrameworks(facts: Facts): { readonly id: string; readonly conduct: Conduct }[] {
  const { testimony } = facts;
  return drilledFrameworks(facts)
    .filter(isSubscribed)
    .flatMap(({ id }) => {
      const conduct = "missing" in testimony ? undefined : testimony.conducts.get(id);
      return conduct === undefined || conduct.lastAnswered >= sinceWhen(conduct, facts)
        ? []
        : { id, conduct };
    });
}

/** Returns the open offers since the fault, unless the framework has answered anything that was sent since then. */
function unanswered(id: string, facts: Facts): TrackedOffer[] {
  const { conduct } = silentFrameworks(facts).find((one) => one.id === id) ?? {};
  if (conduct === undefined) return [];
  const since = sinceWhen(conduct, facts);
  return conduct.offers.filter(
    ({ master, sent, ended }) => master === facts.after.leader && sent >= since && ended === undefined,
  );
}

/** What a framework did on an earlier subscription, or while the fault was being set up, shows nothing. */
function sinceWhen({ subscribed }: Conduct, { drill }: Facts): number {
  const inEffect = Date.parse(drill.ended) - drill.effectiveSeconds * 1000;
  return subscribed > Date.parse(drill.started) ? subscribed : inEffect;
}
