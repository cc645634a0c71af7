import { heartbeats } from "../../../core/mesos/changes/recovery";
import { shownId } from "../../report/text";
import { inactivityOf, isOnlyHolding } from "./activity";
import {
  drilledFrameworks,
  failed,
  type Facts,
  type ClaimResult,
  notChecked,
  passed,
  sinceFault,
  skipped,
  worstOf,
} from "./facts";
import type { FrameworkChange, FrameworkHistory, History } from "./history";

/** How long a scheduler may take to resubscribe after its heartbeat timeout has expired. */
const graceSeconds = 5;

/** Checks the claim that every framework is subscribed under the same id as before the fault, and can act. */
export function subscriptionClaim(facts: Facts): ClaimResult {
  const frameworks = drilledFrameworks(facts);
  const [first] = frameworks;
  const isUnharmed = frameworks.every((one) => changesSince(one, facts.before).length === 0);
  if (facts.drill.name === "scheduler-dies" && first !== undefined && isUnharmed)
    return failed(
      `${shownId(first.name)} stayed subscribed, so what was killed is not its scheduler; correct the drill's container or app, or scheduler.pid`,
    );
  const findings = frameworks.map((framework) => {
    const found = subscriptionOf(framework, facts);
    if (found.outcome !== "passed") return found;
    const holds = isOnlyHolding(framework, facts) ? "; it holds its offers, as it may" : "";
    return inactivityOf(framework, facts) ?? passed(`${found.message}${holds}`);
  });
  return worstOf(findings, skipped("no framework of the test was subscribed when the fault began"));
}

/** Whether the framework's state has changed since the fault began, or a new framework has replaced it. */
export function hasReacted(framework: FrameworkHistory, before: History, history: History): boolean {
  return (
    changesSince(framework, before).some(({ state }) => state !== "disconnected") ||
    hasSuccessor(framework, before, history)
  );
}

/** Whether a framework has subscribed under its id since the fault began, even if it has left again. */
export function hasResubscribed(id: string, before: History, history: History): boolean {
  const framework = history.frameworks.get(id);
  return (
    framework !== undefined && changesSince(framework, before).some(({ state }) => state === "subscribed")
  );
}

/** Whether the master removed the framework because it was disconnected for longer than its failover timeout. */
export function timedOut({ changes }: FrameworkHistory): boolean {
  return changes.at(-1)?.state === "removed" && changes.at(-2)?.state === "disconnected";
}

function subscriptionOf(framework: FrameworkHistory, facts: Facts): ClaimResult {
  const { before, history, drill, drivers, testimony } = facts;
  const name = shownId(framework.name);
  const state = framework.changes.at(-1)?.state;
  const term = history.leaders.at(-1)?.term ?? "";
  const again = changesSince(framework, before).findLast(({ subscription }) =>
    subscription?.startsWith(term),
  );
  const longer = `set a failover_timeout longer than its ${framework.failoverSeconds} s`;
  const toreDown = state === "removed" && !("missing" in testimony) && testimony.tornDown.has(framework.id);
  const elected = term !== before.leaders.at(-1)?.term;
  const newDriver = "start a new driver with the old id when the driver aborts";
  // A driver reconnects only to a new leader, so more time would not have helped it.
  const hasAborted = drivers.has(framework.id) && drill.name === "message-lost" && !elected;
  if (timedOut(framework) && !toreDown)
    return failed(`Mesos removed ${name} while it was disconnected; ${hasAborted ? newDriver : longer}`);
  // The master also removes a framework that crashed, and only the record tells that from a teardown.
  if (again !== undefined && state === "removed" && "missing" in testimony)
    return notChecked(`${name} subscribed again and was then removed, but ${testimony.missing}`);
  if (again !== undefined && (state === "subscribed" || toreDown))
    return passed(
      `${name} subscribed again with its old id ${sinceFault(again.at, facts)} after the fault began`,
    );
  const cut = drill.name === "connection-cut";
  const replaced = hasSuccessor(framework, before, history);
  if (replaced && state === "removed" && !toreDown)
    return failed(
      `Mesos removed ${name}, and a framework of that name subscribed with a new id; ${longer}, and subscribe with the old id`,
    );
  if (replaced && (state === "disconnected" || cut))
    return failed(
      `a framework named ${name} subscribed with a new id; keep the id from SUBSCRIBED and send it with every later SUBSCRIBE`,
    );
  const stay = "keep it running until the drill is over";
  if (toreDown) return failed(`${name} was torn down during the drill; ${stay}`);
  if (state === "removed" && "missing" in testimony) return failed(`${name} ended during the drill; ${stay}`);
  if (state === "removed") return failed(`Mesos removed ${name} during the drill; ${stay}, and ${longer}`);
  if (state === "disconnected") {
    if (again !== undefined) return failed(`${name} subscribed again, but then disconnected; ${stay}`);
    if (facts.after.leader === undefined) return notChecked("there is no leader to subscribe to");
    if (drill.name === "scheduler-dies")
      return failed(
        `${name} did not subscribe again; save the id from SUBSCRIBED, and subscribe with it after a restart`,
      );
    if (!elected && !cut && drill.name !== "message-lost")
      return failed(`${name} disconnected although its master stayed in charge; ${stay}`);
    const remedy = drivers.has(framework.id)
      ? elected
        ? "keep its driver running with the zk:// address, so that it finds the new leader"
        : newDriver
      : "when the connection ends, find the leading master and send SUBSCRIBE with the old id";
    return failed(`${name} did not subscribe again; ${remedy}`);
  }
  if (!cut) return passed(`${name} stayed subscribed`);
  if (drivers.has(framework.id))
    return passed(
      `${name} stayed subscribed; the scheduler driver gets no heartbeats, so it need not subscribe again`,
    );
  const seconds = Math.floor(drill.effectiveSeconds);
  const limit = heartbeats.timeoutSeconds;
  return seconds < limit + graceSeconds
    ? passed(`${name} stayed subscribed; it need not subscribe again after a cut of ${seconds} s`)
    : failed(
        `${name} did not subscribe again after its connection was cut for ${seconds} s; close it and send SUBSCRIBE if no heartbeat arrives for ${limit} s`,
      );
}

function changesSince({ id, changes }: FrameworkHistory, before: History): FrameworkChange[] {
  return changes.slice(before.frameworks.get(id)?.changes.length ?? 0);
}

/**
 * Whether the framework came back under a new id. Frameworks are matched by name, because nothing else links
 * the old id to the new one.
 */
function hasSuccessor({ name }: FrameworkHistory, before: History, history: History): boolean {
  return [...history.frameworks.values()].some(
    (other) => other.name === name && !before.frameworks.has(other.id),
  );
}
