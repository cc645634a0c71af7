// Decides from the exchange when a framework has done all that it is going to do for now. Pure.
import { isActive } from "../../../../core/observation/operator-state";
import { jsonAt, type Message } from "../../../observation/exchange/message";
import {
  detailsOf,
  launchedIn,
  offersIn,
  operationsIn,
  statusIn,
} from "../../../observation/exchange/fields";

/** A framework counts as idle after this many milliseconds without a change. */
export const quiet = 3000;
/** Source: apache/mesos include/mesos/v1/mesos.proto, `Filters`. */
const defaultFilterSeconds = 5;
/** A framework that refuses offers for longer is not waiting for one. */
const longestAwaitedFilterSeconds = 30;
/** In milliseconds. By default, Mesos repeats a declined offer after a second at the earliest. */
const shortestWait = 900;

/** Times are in epoch milliseconds. */
export interface Activity {
  /** When a framework last subscribed, changed something, or got news of a task. */
  readonly changed: number;
  /** When it is at rest if nothing else happens. Infinite before it has subscribed, and while a task starts. */
  readonly rests: number;
  /** Whether a task was running when its framework last subscribed, and no update has mentioned that task since. */
  readonly hasUnheardTask: boolean;
}

export function activityOf(messages: readonly Message[]): Activity {
  const states = new Map<string, string>();
  let unheard = new Set<string>();
  /** The offers since the last change. */
  const offers = new Set<string>();
  let changed = Infinity;
  let nextOffer = 0;
  let filterEnd = 0;
  let isSuppressed = false;
  let hasPassed = false;
  for (const message of messages) {
    const { type } = message;
    const at = Date.parse(message.at);
    const status = statusIn(message);
    // An update with a uuid is news even if it is a repetition, because the scheduler may act on it again.
    const isNews = status !== undefined && (status.uuid !== "" || status.state !== states.get(status.task));
    if (isNews || type === "SUBSCRIBED" || type === "KILL" || operationsIn(message).length > 0) {
      changed = at;
      nextOffer = 0;
      hasPassed = false;
      offers.clear();
    }
    for (const { id } of launchedIn(message)) states.set(id, "TASK_STAGING");
    if (status !== undefined) {
      states.set(status.task, status.state);
      unheard.delete(status.task);
    } else if (type === "SUBSCRIBED") {
      unheard = new Set([...states].flatMap(([id, state]) => (state === "TASK_RUNNING" ? id : [])));
      isSuppressed = false;
    } else if (type === "OFFERS") {
      nextOffer ||= at;
      for (const id of offersIn(message)) offers.add(id);
    } else if (type === "ACCEPT" || type === "DECLINE") {
      hasPassed ||= offersIn(message).some((id) => offers.has(id));
      filterEnd = at + filterSeconds(message) * 1000;
    } else if (type === "SUPPRESS" || type === "REVIVE") {
      isSuppressed = type === "SUPPRESS";
      filterEnd = at;
    }
  }
  const isStarting = [...states.values()].some(
    (state) => state === "TASK_STAGING" || state === "TASK_STARTING",
  );
  // Its next launch needs an offer, so it is idle only once it has passed one up, or no filter delays one.
  const chance = hasPassed || isSuppressed ? 0 : nextOffer || filterEnd;
  return {
    changed,
    rests: isStarting ? Infinity : Math.max(changed, chance) + quiet,
    hasUnheardTask: unheard.size > 0,
  };
}

/** Returns the ACCEPT calls before which the framework left an offer unused, or wanted none, while nothing else happened. */
export function launchesAfterWait(messages: readonly Message[]): Set<Message> {
  const waiting = new Set<Message>();
  let changed = 0;
  let chance = Infinity;
  let isSuppressed = false;
  for (const message of messages) {
    const { type } = message;
    const at = Date.parse(message.at);
    const status = statusIn(message);
    const isLaunch = launchedIn(message).length > 0;
    if (isLaunch && at - chance >= shortestWait) waiting.add(message);
    if (isLaunch || (status !== undefined && status.uuid !== "" && !isActive(status.state))) {
      changed = at;
      chance = Infinity;
    } else if (type === "OFFERS") chance = Math.min(chance, at);
    else if (type === "REVIVE" && isSuppressed && at - changed >= shortestWait) chance = changed;
    if (type === "SUPPRESS" || type === "REVIVE") isSuppressed = type === "SUPPRESS";
  }
  return waiting;
}

function filterSeconds(message: Message): number {
  const seconds = Number(jsonAt(detailsOf(message), "filters", "refuse_seconds") ?? defaultFilterSeconds);
  return seconds <= longestAwaitedFilterSeconds ? seconds : 0;
}
