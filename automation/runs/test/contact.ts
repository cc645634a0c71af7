import { withHosts, type HostLinks } from "../../../core/connection/host-links";
import type { ReadinessPlan } from "../../../core/model/plan";
import { askNode } from "../../../core/observation/ask";
import { leaderAmong, type NodeObservation } from "../../../core/observation/observation";
import { observe } from "../../../core/observation/observe";
import type { Contact } from "../../report/run-report";

/** What the masters know about frameworks at one moment. */
interface FrameworkCensus {
  /** Each master's counters, in plan order. Undefined for a master that did not respond. */
  readonly masters: readonly (MasterCounts | undefined)[];
  /** The ids of the leader's frameworks, including completed ones. Undefined if no leader responded. */
  readonly ids: readonly string[] | undefined;
}

/** A master's metrics. The counters start at zero whenever the master starts. */
interface MasterCounts {
  readonly uptime: number;
  /** Subscriptions without a framework id, including those that the master refused. */
  readonly subscriptions: number;
  readonly resubscriptions: number;
  readonly launches: number;
  /** The frameworks that have not been removed, whether they are connected or not. */
  readonly frameworks: number;
  /** The active frameworks other than the cluster's Marathon, such as a scheduler that runs as an app. */
  readonly others: number;
}

/**
 * Starts observing whether a framework contacts a cluster. Call it just before a test starts, and call the
 * returned function after the test has ended. Neither call rejects.
 */
export async function observeContact(plan: ReadinessPlan): Promise<() => Promise<Contact>> {
  const before = await takeCensus(plan);
  const started = performance.now();
  return async () => {
    const seconds = (performance.now() - started) / 1000;
    return contactBetween(before, await takeCensus(plan), seconds);
  };
}

/**
 * Works out whether a new framework contacted Mesos between two censuses. The answer is `none` only if every
 * master was running throughout, because a master that restarts forgets its counters and completed frameworks. It is
 * not `none` if one of the user's frameworks was already active either, because that may be the one under test.
 * @param seconds the time from the end of the first census to the start of the second
 */
function contactBetween(before: FrameworkCensus, after: FrameworkCensus, seconds: number): Contact {
  const known = before.ids;
  if (known !== undefined && after.ids?.some((id) => !known.includes(id)) === true) return "framework";
  const restarted = (master: MasterCounts | undefined): boolean =>
    master !== undefined && master.uptime < seconds;
  const grew = (counter: "subscriptions" | "resubscriptions" | "launches"): boolean =>
    after.masters.some((master, i) => {
      const earlier = restarted(master) ? 0 : before.masters[i]?.[counter];
      return master !== undefined && earlier !== undefined && master[counter] > earlier;
    });
  if (grew("subscriptions")) return "framework";
  // An earlier framework such as Marathon also resubscribes and launches tasks, possibly at the test's request.
  if (grew("resubscriptions") || grew("launches"))
    return before.masters.every((master) => master?.frameworks === 0) ? "framework" : "unknown";
  const complete =
    ![...before.masters, ...after.masters].includes(undefined) && !after.masters.some(restarted);
  return complete && before.masters.every((master) => master?.others === 0) ? "none" : "unknown";
}

async function takeCensus(plan: ReadinessPlan): Promise<FrameworkCensus> {
  const nodes = plan.nodes.filter(({ role }) => role === "master");
  const ours = plan.nodes.some(({ role }) => role === "marathon") ? 1 : 0;
  try {
    return await withHosts(plan.hosts, async (links) => {
      const seen = await observe({ ...plan, nodes }, links);
      return {
        masters: seen.map((one) => countsOf(one, ours)),
        ids: await frameworkIds(leaderAmong(seen), links),
      };
    });
  } catch {
    // The engine or a host is unreachable. The cell's own steps report that.
    return { masters: nodes.map(() => undefined), ids: undefined };
  }
}

/** @param ours the number of frameworks that belong to the cluster itself */
function countsOf({ metrics }: NodeObservation, ours: number): MasterCounts | undefined {
  const uptime = metrics["master/uptime_secs"];
  const subscriptions = metrics["master/messages_register_framework"];
  if (uptime === undefined || subscriptions === undefined) return undefined;
  const active = metrics["master/frameworks_active"] ?? 0;
  return {
    uptime,
    subscriptions,
    resubscriptions: metrics["master/messages_reregister_framework"] ?? 0,
    launches: metrics["master/messages_launch_tasks"] ?? 0,
    frameworks: active + (metrics["master/frameworks_inactive"] ?? 0),
    others: Math.max(0, active - ours),
  };
}

type FrameworkLists = Partial<
  Record<"frameworks" | "completed_frameworks", readonly { readonly id: string }[]>
>;

async function frameworkIds(
  leader: NodeObservation | undefined,
  links: HostLinks,
): Promise<string[] | undefined> {
  const state = leader && (await askNode<FrameworkLists>(leader, "/state", links)).value;
  if (state === undefined) return undefined;
  const { frameworks = [], completed_frameworks: completed = [] } = state;
  return [...frameworks, ...completed].map(({ id }) => id);
}
