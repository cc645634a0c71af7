// Judges the time between the end of a drill and the end of its test, in which a slow bug may still show.
import type { ClaimId } from "../../../core/model/spec/drill-spec";
import type { Claim } from "../../report/run-report";
import { type ClaimResult, drilledFrameworks, type Facts, isSubscribed } from "./facts";
import { historyBefore } from "./history";
import { laterDuplicate } from "./strays";
import { subscriptionClaim } from "./subscription";
import { tasksClaim } from "./tasks";
import { updatesClaim } from "./updates";

/** A test may stop its tasks and its scheduler in any way, so what breaks this shortly before they leave does not count. */
const cleanUpMilliseconds = 10_000;

/** What is known once the test has ended. */
export interface Sequel extends Pick<Facts, "history" | "testimony"> {
  /** When the test ended, or caused a fault of its own. */
  readonly until: number;
}

/**
 * Fails the claims that a framework broke after the drill, while it was still subscribed. The cluster is no longer
 * blamed, because the test may have done anything to it.
 * @param judged the facts from which the claims were judged
 */
export function withLaterFailures(claims: readonly Claim[], judged: Facts, sequel: Sequel): Claim[] {
  const until = Math.min(sequel.until, ...departures(judged, sequel));
  const factsAt = (time: number): Facts => ({
    ...judged,
    history: historyBefore(sequel.history, time),
    testimony: "missing" in sequel.testimony ? sequel.testimony : { ...sequel.testimony, until: time },
  });
  if (until <= judged.after.at) return [...claims];
  const settled = factsAt(Math.max(judged.after.at, until - cleanUpMilliseconds));
  const findings: Partial<Record<ClaimId, ClaimResult | undefined>> = {
    subscription: subscriptionClaim(settled),
    tasks: tasksClaim(settled),
    updates: updatesClaim(factsAt(until)),
    strays: laterDuplicate(judged, { ...sequel, until }, cleanUpMilliseconds),
  };
  return claims.map((claim) => {
    const { id, title, outcome, waived } = claim;
    const found = findings[id];
    if (outcome === "failed" || waived === true || found?.outcome !== "failed" || found.blame !== undefined)
      return claim;
    return { id, title, outcome: "failed", message: `after the drill, ${found.message}` };
  });
}

/** Returns when each of the test's frameworks ended the subscription with which it came through the drill. */
function departures(judged: Facts, { history }: Sequel): number[] {
  return drilledFrameworks(judged)
    .filter(isSubscribed)
    .flatMap(({ id, changes }) => {
      const now = history.frameworks.get(id);
      return [now?.changes[changes.length]?.at ?? [], now?.inactiveSince ?? []].flat();
    });
}
