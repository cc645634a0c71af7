// Judges the time between the end of a drill and the end of its test, in which a slow bug may still show.
import type { ClaimId } from "../../../core/model/spec/drill-spec";
import type { Claim } from "../../report/run-report";
import { inactivityOf } from "./activity";
import { type ClaimResult, drilledFrameworks, type Facts, isSubscribed } from "./facts";
import { historyBefore } from "./history";
import { laterDuplicate } from "./strays";
import { tasksClaim } from "./tasks";
import { updatesClaim } from "./updates";

/** A test may stop its tasks and its scheduler in any way, so what breaks this shortly before they leave does not count. */
const cleanUpMilliseconds = 10_000;

/** The history and the record at the end of the test. */
export interface Sequel extends Pick<Facts, "history" | "testimony"> {
  /** When the test ended, or caused a fault of its own. */
  readonly until: number;
}

type Findings = Partial<Record<ClaimId, ClaimResult | undefined>>;

/**
 * Fails the claims that a framework broke after the drill, before it left for good. The cluster is no longer blamed,
 * because the test may have done anything to it.
 * @param judged the facts from which the claims were judged
 */
export function withLaterFailures(claims: readonly Claim[], judged: Facts, sequel: Sequel): Claim[] {
  const findings = drilledFrameworks(judged)
    .filter(isSubscribed)
    .map(({ id }) => findingsOf(id, judged, sequel));
  return claims.map((claim) => {
    const { id, title, outcome, waived } = claim;
    const found = findings
      .map((one) => one[id])
      .find((one) => one?.outcome === "failed" && one.blame === undefined);
    if (outcome === "failed" || waived === true || found === undefined) return claim;
    return { id, title, outcome: "failed", message: `after the drill, ${found.message}` };
  });
}

function findingsOf(id: string, judged: Facts, sequel: Sequel): Findings {
  const { history, testimony } = sequel;
  const { changes = [], inactiveSince = Infinity } = history.frameworks.get(id) ?? {};
  const departure = changes[changes.findLastIndex(({ state }) => state === "subscribed") + 1];
  const until = Math.min(sequel.until, departure?.at ?? Infinity);
  const drilled = judged.after.at;
  const others = [...history.frameworks.keys()].filter((other) => other !== id);
  const own = { ...judged, earlier: { ...judged.earlier, frameworks: others } };
  const factsAt = (...limits: readonly number[]): Facts => {
    const time = Math.max(drilled, Math.min(...limits));
    return {
      ...own,
      history: historyBefore(history, time),
      testimony: "missing" in testimony ? testimony : { ...testimony, until: time },
    };
  };
  const orders = "missing" in testimony ? [] : testimony.orders.filter(({ at }) => at > drilled);
  const settled = factsAt(until - cleanUpMilliseconds);
  const framework = settled.history.frameworks.get(id);
  return {
    subscription: framework && inactivityOf(framework, settled),
    // An executor may exit without a final update once it has been told to.
    tasks: tasksClaim(factsAt(until - cleanUpMilliseconds, orders[0]?.at ?? Infinity)),
    updates: updatesClaim(factsAt(until, inactiveSince)),
    strays: laterDuplicate(own, { history, orders, until }, cleanUpMilliseconds),
  };
}
