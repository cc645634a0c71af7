import { type ScalarName, kinds, minimum } from "../../../../core/mesos/allocation";
import { noOfferCause } from "../../../report/summary";
import { shownId } from "../../../report/text";
import { statusIn } from "../../exchange/fields";
import type { Evidence } from "../evidence";
import {
  type Cause,
  everythingSent,
  frameworkName,
  frameworksOf,
  gaveUpWaiting,
  hadSameOffersWithoutFault,
  hasTasks,
  messagesOf,
  nodesWithRole,
  wantedOffers,
} from "./cause";
import { amountIn, type OfferHistory, offerHistories, type ReceivedOffer } from "./offer-history";
import { closedAgents, fullQuota, type Master, otherQuotas, ownRefusal } from "./offer-obstacles";

export const noOffer: Cause = {
  id: noOfferCause,
  title: "a framework that gets no offer, or none for one of its roles",
  source: "apache/mesos src/master/allocator/mesos/hierarchical.cpp, docs/roles.md, docs/quota.md",
  find: (evidence) => {
    if (evidence.test === undefined) return undefined;
    // A test that succeeded lacked nothing, although its cell may have failed a drill.
    if (evidence.test.outcome?.code === 0 && !evidence.test.outcome.timedOut) return undefined;
    const messages = everythingSent(evidence);
    const isWaiting = gaveUpWaiting(evidence) || wantedOffers(evidence);
    if (messages === undefined) return isWaiting ? fromStateAlone(evidence) : undefined;
    const histories = offerHistories(messages);
    const testEnd = Date.parse(evidence.exchange?.ended ?? evidence.test.ended);
    // A test of several cases leaves frameworks behind that were not meant to get anything.
    const suspects = isWaiting ? histories.toReversed() : histories.slice(-1);
    return suspects
      .flatMap((history) => {
        const wait = {
          evidence,
          history,
          end: history.tornDown ?? testEnd,
          isAwaited: isWaiting && history === suspects[0],
        };
        if (history.roles.length === 0) return withoutRoles(wait) ?? [];
        return history.roles.flatMap((role) => neverOffered(wait, role) ?? noLongerOffered(wait, role) ?? []);
      })
      .at(0);
  },
};

interface Wait {
  readonly evidence: Evidence;
  readonly history: OfferHistory;
  /** When the framework stopped waiting, in epoch milliseconds. */
  readonly end: number;
  /** Whether the test says that it waited in vain, and no framework subscribed after this one. */
  readonly isAwaited: boolean;
}

/** Mesos allocates once a second by default, so a shorter wait for a first offer shows nothing. */
const firstOfferMilliseconds = 1000;

/** A test that ends sooner after its framework's last activity was hardly waiting for another offer. */
const silenceMilliseconds = 3000;

function withoutRoles({ history, end }: Wait): string | undefined {
  if (history.offers.size > 0 || end - history.subscribed < firstOfferMilliseconds) return undefined;
  return described(history, "got no offer", [
    "it has the capability MULTI_ROLE, but lists no roles",
    "add one to its roles",
  ]);
}

/** Describes a role that never had an offer on which a task could run. */
function neverOffered(wait: Wait, role: string): string | undefined {
  const { evidence, history, end, isAwaited } = wait;
  const offers = [...history.offers.values()];
  const own = offers.filter((offer) => offer.role === role);
  const lacking = kinds.filter((kind) => own.every((offer) => lacks(offer, kind)));
  if (lacking.length === 0 || end - history.subscribed < firstOfferMilliseconds) return undefined;
  if (history.suppressed.includes(role) && !wantsOffersAfterAll(wait)) return undefined;
  const obstacles = [
    ...closedAgents(masterOf(evidence).state, history.capabilities, role),
    ...otherQuotas(masterOf(evidence), role),
    ...fullQuota(masterOf(evidence), history, role),
    ...refusalOf(wait, role),
  ];
  // Mesos may give a whole agent to one role or framework, and the others often need nothing.
  const isBusyElsewhere = history.tasks.size > 0 || (own.length === 0 && offers.length > 0);
  if (obstacles.length === 0 && !isAwaited) return undefined;
  if (hadFailedTask(evidence) && (isBusyElsewhere || obstacles.length === 0)) return undefined;
  const what = own.length === 0 ? "" : ` with ${lacking.join(" or ")}`;
  return described(history, `got no offer${what}${forRole(history, role)}`, obstacles);
}

/** Describes a role whose offers stopped. That is normal for an idle framework, so it takes an obstacle and a wait. */
function noLongerOffered(wait: Wait, role: string): string | undefined {
  const { evidence, history, end, isAwaited } = wait;
  const own = [...history.offers.values()].filter((offer) => offer.role === role);
  const isUsable = (offer: ReceivedOffer): boolean => kinds.every((kind) => !lacks(offer, kind));
  if (own.length === 0 || own.some((one) => one.isOpen && isUsable(one)) || hadFailedTask(evidence))
    return undefined;
  // A role at its limit may still be offered the resources that its quota does not name.
  const hasStopped = isSilent(history, end) || own.slice(-1).every((offer) => !isUsable(offer));
  const obstacles = [
    ...(hasStopped && isAwaited ? fullQuota(masterOf(evidence), history, role) : []),
    ...(isSilent(history, end) ? refusalOf(wait, role) : []),
  ];
  return obstacles.length === 0
    ? undefined
    : described(history, `got no further offer${forRole(history, role)}`, obstacles);
}

/** Whether a framework that turned offers away was seen to want them after all. */
function wantsOffersAfterAll({ evidence, history }: Wait): boolean {
  return history.isReviveLost || wantedOffers(evidence);
}

function refusalOf(wait: Wait, role: string): string[] {
  const { evidence, history, end } = wait;
  return wantsOffersAfterAll(wait)
    ? ownRefusal(history, role, end, !hadSameOffersWithoutFault(evidence))
    : [];
}

/** Without a record, only the master's state can show that a framework without tasks had no use of any agent. */
function fromStateAlone(evidence: Evidence): string | undefined {
  const frameworks = frameworksOf(evidence);
  const [framework] = frameworks;
  if (framework === undefined || frameworks.some(hasTasks)) return undefined;
  const { roles = [framework.role ?? "*"], capabilities = [] } = framework;
  const obstacles = roles.map((role) => closedAgents(masterOf(evidence).state, capabilities, role));
  return obstacles.length === 0 || obstacles.some(({ length }) => length === 0)
    ? undefined
    : described(framework, "can get no offer for a task", [...new Set(obstacles.flat())]);
}

function described(
  framework: { readonly name?: string },
  fact: string,
  obstacles: readonly string[],
): string {
  return [`the framework ${frameworkName(framework)} ${fact}`, ...obstacles].join("\n  ");
}

function forRole({ roles }: OfferHistory, role: string): string {
  return roles.length > 1 ? ` for its role ${shownId(role)}` : "";
}

/** An offer that lists no resources at all was cut from the record, and may have had anything. */
function lacks({ resources }: ReceivedOffer, kind: ScalarName): boolean {
  return resources.length > 0 && amountIn(resources, kind) < minimum[kind];
}

function isSilent({ lastActive }: OfferHistory, end: number): boolean {
  return end - lastActive >= silenceMilliseconds;
}

/** A failed task explains a wait better than the offers that a framework did not ask for. */
function hadFailedTask(evidence: Evidence): boolean {
  return messagesOf(evidence).some((one) => /^TASK_(?:FAILED|ERROR)$/.test(statusIn(one)?.state ?? ""));
}

/** Only the leading master lists agents and quotas. */
function masterOf(evidence: Evidence): Master {
  const masters = nodesWithRole(evidence, "master");
  const { state = {}, metrics = {} } =
    masters.find((one) => one.metrics["master/elected"] === 1) ?? masters[0] ?? {};
  return { state, metrics };
}
