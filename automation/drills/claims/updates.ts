// Pure.
import { count } from "../../../core/base/text";
import { oneLine, shownId } from "../../report/text";
import {
  failed,
  type Facts,
  type ClaimResult,
  isSubscribed,
  notChecked,
  ownFrameworks,
  passed,
  skipped,
  worstOf,
} from "./facts";
import type { FrameworkHistory } from "./history";
import { type OpenUpdate, wrongAgent } from "./ledger";

/**
 * An unacknowledged update is tolerated for this long, because its acknowledgement may still be in transit.
 */
export const acknowledgeMilliseconds = 2000;

/** Checks the claim that every status update was acknowledged. */
export function updatesClaim(facts: Facts): ClaimResult {
  const { testimony, drivers } = facts;
  const subscribed = ownFrameworks(facts).filter(isSubscribed);
  if (subscribed.length === 0)
    return skipped("no framework of the test is subscribed, so none receives updates");
  if ("missing" in testimony) return byCounters(facts, testimony.missing);
  const overdue = owedUpdates(facts).filter(({ since }) => isOverdue(since, facts));
  const findings = overdue.map(({ owner, update: { state, task, refusal, misdirected } }) => {
    const what = `${shownId(state)} of task ${shownId(task)}`;
    if (owner === undefined) return notChecked(`it is not known which framework got ${what}`);
    const remedy =
      refusal !== undefined
        ? `the master answered its ACKNOWLEDGE with ${oneLine(refusal, 120)}`
        : misdirected === true
          ? wrongAgent
          : drivers.has(owner.id)
            ? "return from statusUpdate, or call acknowledgeStatusUpdate if acknowledgements are explicit"
            : "send ACKNOWLEDGE for every update that has a uuid";
    return failed(`Mesos still waits for ${shownId(owner.name)} to acknowledge ${what}; ${remedy}`);
  });
  const any = subscribed.some(({ id }) => testimony.acknowledged.has(id));
  return worstOf(
    findings,
    passed(
      any ? "no missing acknowledgement holds up a task" : "no acknowledgement fell due during the drill",
    ),
  );
}

/**
 * Without a complete record, the leader's counters can still show that the claim holds. They cannot show
 * that it fails, because the missing acknowledgement may be of another framework, or of an update lost in the fault.
 */
function byCounters({ after: { leader, unacknowledged } }: Facts, missing: string): ClaimResult {
  if (leader === undefined || unacknowledged === undefined) return notChecked(missing);
  return unacknowledged > 0
    ? notChecked(
        `${leader} counts ${count(unacknowledged, "update")} without an acknowledgement, and ${missing}`,
      )
    : passed(`${leader} counts as many acknowledgements as updates`);
}

export function isOverdue(since: number, { testimony }: Facts): boolean {
  return "until" in testimony && testimony.until - since >= acknowledgeMilliseconds;
}

interface OwedUpdate {
  readonly update: OpenUpdate;
  /** Undefined if it could be one of several frameworks. */
  readonly owner: FrameworkHistory | undefined;
  /** The time from which nothing kept the framework from answering. */
  readonly since: number;
}

/** Returns the open updates that the current leader sent to the test's subscribed frameworks. */
export function owedUpdates(facts: Facts): OwedUpdate[] {
  const { testimony, after, drill, history } = facts;
  if ("missing" in testimony) return [];
  const subscribed = new Map(
    ownFrameworks(facts)
      .filter(isSubscribed)
      .map((one) => [one.id, one]),
  );
  const frameworksOf = ({ framework, task, agent }: OpenUpdate): string[] =>
    framework === undefined
      ? [...history.tasks.values()].flatMap((one) =>
          one.id === task && one.agent === agent ? one.framework : [],
        )
      : [framework];
  return testimony.open.flatMap((update) => {
    const ids = frameworksOf(update);
    if (update.master !== after.leader || (ids.length > 0 && !ids.some((id) => subscribed.has(id))))
      return [];
    const owner = ids.length === 1 ? subscribed.get(ids[0] ?? "") : undefined;
    // A framework cannot acknowledge while it is disconnected, and the fault may block the update or its answer.
    const since = Math.max(update.since, owner?.changes.at(-1)?.at ?? 0, Date.parse(drill.ended));
    return { update, owner, since };
  });
}
