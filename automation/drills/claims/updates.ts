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
import { acknowledgeMilliseconds, type LateUpdate, type OpenUpdate, wrongAgent } from "./ledger";
import type { PerformedDrill } from "./performed";

/** Checks the claim that every status update was acknowledged in time. */
export function updatesClaim(facts: Facts): ClaimResult {
  const { testimony, drivers } = facts;
  const subscribed = ownFrameworks(facts).filter(isSubscribed);
  if (subscribed.length === 0)
    return skipped("no framework of the test is subscribed, so none receives updates");
  if ("missing" in testimony) return byCounters(facts, testimony.missing);
  const overdue = owedUpdates(facts).filter(({ waited }) => waited >= acknowledgeMilliseconds);
  const findings = overdue.map(({ owner, waited, update }) => {
    const { state, task, refusal, misdirected } = update;
    const what = `${shownId(state)} of task ${shownId(task)}`;
    if (owner === undefined) return notChecked(`it is not known which framework got ${what}`);
    if ("answered" in update)
      return failed(
        `${shownId(owner.name)} left ${what} unacknowledged for ${Math.floor(waited / 1000)} s, which holds up the task's later updates; acknowledge each within ${acknowledgeMilliseconds / 1000} s`,
      );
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
function byCounters(
  { before, history, after, unacknowledgedBefore = 0 }: Facts,
  missing: string,
): ClaimResult {
  const { leader, unacknowledged } = after;
  if (leader === undefined || unacknowledged === undefined) return notChecked(missing);
  // The counters cover the leader's whole life, including earlier frameworks and drills.
  const isSameTerm = before.leaders.at(-1)?.term === history.leaders.at(-1)?.term;
  const open = unacknowledged - (isSameTerm ? unacknowledgedBefore : 0);
  return open > 0
    ? notChecked(`${leader} counts ${count(open, "update")} without an acknowledgement, and ${missing}`)
    : passed(`${leader} counts as many acknowledgements as updates`);
}

/** Whether an update that was sent before `end` is neither acknowledged nor overdue yet. */
export function awaitsAcknowledgement(facts: Facts, end: number): boolean {
  return owedUpdates(facts).some(
    ({ update, waited }) => !("answered" in update) && update.since < end && waited < acknowledgeMilliseconds,
  );
}

/** Whether an acknowledgement came too late, which no further waiting can undo. */
export function hasLateAcknowledgement(facts: Facts): boolean {
  return owedUpdates(facts).some(
    ({ update, waited }) => "answered" in update && waited >= acknowledgeMilliseconds,
  );
}

interface OwedUpdate {
  readonly update: OpenUpdate | LateUpdate;
  /** Undefined if it could be one of several frameworks. */
  readonly owner: FrameworkHistory | undefined;
  /** For how many milliseconds it was open while nothing kept the framework from answering. */
  readonly waited: number;
}

/** Returns the open and the late updates that the current leader sent to the test's subscribed frameworks. */
function owedUpdates(facts: Facts): OwedUpdate[] {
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
  return [...testimony.open, ...testimony.late].flatMap((update: OpenUpdate | LateUpdate) => {
    const ids = frameworksOf(update);
    if (update.master !== after.leader || (ids.length > 0 && !ids.some((id) => subscribed.has(id))))
      return [];
    const owner = ids.length === 1 ? subscribed.get(ids[0] ?? "") : undefined;
    const since = Math.max(update.since, reachableSince(drill, owner?.changes.at(-1)?.at ?? 0));
    const until = Math.min(testimony.until, "answered" in update ? update.answered : Infinity);
    return { update, owner, waited: until - since };
  });
}

/** Returns the time from which neither the fault nor a disconnection could block an update or its answer. */
function reachableSince({ name, started, ended }: PerformedDrill, subscribed: number): number {
  const from = Date.parse(started);
  const to = Date.parse(ended);
  if (name.startsWith("agent-")) return Math.max(subscribed, from);
  // TCP doubles its pauses between retransmissions, so a connection that outlives a cut may stay silent for as long again.
  if (name === "connection-cut" && subscribed <= from) return to + (to - from);
  return Math.max(subscribed, to);
}
