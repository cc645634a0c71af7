import {
  failed,
  type Facts,
  type Finding,
  isSubscribed,
  ownFrameworks,
  passed,
  shown,
  skipped,
  worstOf,
} from "./facts";

/**
 * An unacknowledged update is tolerated for this long, because its acknowledgement may still be in transit.
 */
export const acknowledgeMilliseconds = 2000;

/** Checks the claim that every status update was acknowledged. */
export function updatesClaim(facts: Facts): Finding {
  const { history, after, drill, drivers } = facts;
  const subscribed = ownFrameworks(facts).filter(isSubscribed);
  if (subscribed.length === 0)
    return skipped("no framework of the test is subscribed, so none receives updates");
  const open = [...history.tasks.values()].flatMap(({ id, framework, pending }) => {
    const owner = subscribed.find((one) => one.id === framework);
    if (owner === undefined || pending === undefined) return [];
    // A framework cannot acknowledge while it is disconnected, and the fault may block the update or its answer.
    const since = Math.max(pending.since, owner.changes.at(-1)?.at ?? 0, Date.parse(drill.ended));
    if (after.at - since < acknowledgeMilliseconds) return [];
    const remedy = drivers.has(framework)
      ? "return from statusUpdate, or call acknowledgeStatusUpdate if acknowledgements are explicit"
      : "send ACKNOWLEDGE for every update that has a uuid";
    return failed(
      `Mesos still waits for ${shown(owner.name)} to acknowledge ${pending.state} of task ${shown(id)}; ${remedy}`,
    );
  });
  return worstOf(open, passed("no missing acknowledgement holds up a task"));
}
