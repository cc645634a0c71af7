import { setTimeout as pause } from "node:timers/promises";
import type { ClaimId } from "../../../core/model/spec/drill-spec";
import { withRemedy } from "../../../core/base/text";
import type { Asked } from "../../../core/connection/authorized-get";
import type { HostLinks } from "../../../core/connection/host-links";
import { PreconditionError } from "../../../core/base/errors";
import type { Earlier } from "../../../core/drills/earlier";
import type { ReadinessNode, ReadinessPlan } from "../../../core/model/plan";
import { gentlePause, waitFor, waitUntil } from "../../../core/base/wait";
import type { DrillResult } from "../../report/run-report";
import { answerMilliseconds, awaitsAnswer, silentFrameworks } from "./activity";
import { withLaterFailures } from "./after-drill";
import { probeDriver } from "./driver-probe";
import { drilledFrameworks, type Facts } from "./facts";
import { type History, noHistory, withObservation, withNoResponse } from "./history";
import { awaitedClaim, judgeClaims, reportsRecovery } from "./judge";
import { acknowledgeMilliseconds } from "./ledger";
import type { PerformedDrill } from "./performed";
import {
  countUnacknowledged,
  driverFrameworks,
  observeAftermath,
  reachMaster,
  stateOf,
  termOf,
} from "./queries";
import { drillResult } from "./result";
import { awaitsKill, lacksReplacement } from "./strays";
import { hasReacted, hasResubscribed } from "./subscription";
import { awaitsAcknowledgement } from "./updates";
import type { Witness } from "./witness";

/** Records what the masters report. Recording starts just before a fault and ends when this object is disposed of. */
export interface Monitor extends AsyncDisposable {
  /** Whether one of the test's frameworks was subscribed at the start. Undefined if the masters cannot report that. */
  readonly hasFramework: boolean | undefined;
  /** Whether every HTTP API framework has either resubscribed (under any id) or finished. */
  readonly resubscribed: () => boolean;
  /** Whether one of the test's tasks on the agent with this id has no replacement elsewhere. */
  readonly lacksReplacement: (agent: string) => boolean;
  /** Whether a framework with a new name has subscribed since the start. */
  readonly hasNewcomer: () => boolean;
  /** Returns the ids of the frameworks that have disconnected or subscribed again since the start. */
  readonly disturbed: () => string[];
  /**
   * Waits until all recovery checks pass or the timeout expires. Call this after the fault has been undone.
   */
  readonly judge: (drill: PerformedDrill, options: JudgeOptions) => Promise<DrillResult>;
  /**
   * Updates the result of `judge` with what has happened since. Call this when the test has ended.
   * @param nextFault when the test caused a fault of its own, in epoch milliseconds
   */
  readonly judgeAgain: (result: DrillResult, nextFault: number) => Promise<DrillResult>;
}

export interface JudgeOptions {
  /** How many seconds the cluster and its frameworks get to recover. */
  readonly within: number;
  /**
   * A signal that aborts when the test exits. After that, the drill waits only for the cluster to recover,
   * not for the framework.
   */
  readonly testEnded?: AbortSignal | undefined;
  readonly onProgress?: ((text: string) => void) | undefined;
  /** The claim `outcome`, which gets the time for the framework's work on top of `within`. */
  readonly outcome?: { readonly isPending: () => Promise<boolean>; readonly workSeconds: number } | undefined;
}

interface MonitorOptions extends Pick<Facts, "earlier" | "waive"> {
  readonly witness: Witness;
  /** The frameworks whose scheduler may not have its id after the fault. They count only if they subscribe again. */
  readonly unsaved?: readonly string[] | undefined;
  /** The cluster's network, if it is on this machine. */
  readonly subnet?: string | undefined;
}

const pollMilliseconds = 250;
const firstAnswerSeconds = 30;
/**
 * The recovery checks must keep passing for this long, so that unacknowledged updates and late task losses
 * have time to appear.
 */
const stableMilliseconds = answerMilliseconds + 1000;

/** Starts polling the masters, and resolves once the cluster's initial state has been recorded. */
export async function monitorCluster(
  plan: ReadinessPlan,
  links: HostLinks,
  { earlier, waive, witness, unsaved = [], subnet }: MonitorOptions,
  signal: AbortSignal,
): Promise<Monitor> {
  const unacknowledgedBefore = witness.hasRecord ? undefined : await countUnacknowledged(plan, links);
  const stop = new AbortController();
  const stopped = AbortSignal.any([signal, stop.signal]);
  let history = noHistory;
  let drivers: ReadonlySet<string> | undefined;

  // Poll each master in its own loop, because requests to a paused master hang.
  const follow = async (node: ReadinessNode): Promise<void> => {
    let master: Asked | undefined;
    let term: string | undefined;
    while (!stopped.aborted) {
      const began = Date.now();
      try {
        master ??= await reachMaster(node, plan, links, stopped);
        term ??= master && (await termOf(master, stopped));
        const state = master && term !== undefined ? await stateOf(master, stopped) : undefined;
        if (master === undefined || term === undefined || state === undefined) term = undefined;
        else {
          drivers ??= await driverFrameworks(master);
          history = withObservation(history, { at: Date.now(), master: node.key, term, state });
        }
      } catch {
        // Ignore the error, because requests are expected to fail during a drill.
        master = term = undefined;
      }
      if (term === undefined) history = withNoResponse(history, node.key, began);
      const wait = gentlePause(pollMilliseconds, term === undefined ? 0 : Date.now() - began);
      await pause(wait, undefined, { signal: stopped }).catch(() => undefined);
    }
  };
  const masters = reportsRecovery(plan.nodes) ? plan.nodes.filter(({ role }) => role === "master") : [];
  const loops = Promise.all(masters.map(follow));
  const { ended } = await waitUntil(
    () => history,
    (seen) => masters.length === 0 || seen !== noHistory,
    { timeoutSeconds: firstAnswerSeconds, pauseMilliseconds: 20, signal },
  );
  if (ended !== "ready") {
    stop.abort();
    await loops;
    throw new PreconditionError(
      withRemedy(
        `no master answered GET_STATE within ${firstAnswerSeconds} s, so no claim could be checked`,
        "check that the masters' credentials and ACLs allow the operator API",
      ),
    );
  }
  const before = history;
  let judged: Facts | undefined;
  const ignored = (known: History): Earlier => ignoredByClaims({ earlier, before, history: known }, unsaved);

  // A driver is asked again only if it was stuck, or has been sent more since.
  const asked = new Set<string>();
  const stuckAmong = async (facts: Facts): Promise<string[]> => {
    const probes = silentFrameworks(facts).map(async ({ id, conduct: { pid, subscribed, offers } }) => {
      const key = `${id} ${subscribed} ${offers.length}`;
      if (pid === undefined || subnet === undefined || asked.has(key)) return [];
      if ((await probeDriver(pid, subnet)) === "stuck") return [id];
      asked.add(key);
      return [];
    });
    return (await Promise.all(probes)).flat();
  };

  return {
    hasFramework:
      masters.length === 0 ? undefined : drilledFrameworks({ before, history, earlier }).length > 0,
    resubscribed: () => {
      const frameworks = drilledFrameworks({ before, history, earlier: ignored(history) }).filter(
        ({ id }) => drivers?.has(id) !== true,
      );
      return frameworks.every((one) => hasReacted(one, before, history));
    },
    lacksReplacement: (agent) => lacksReplacement(agent, { before, history, earlier: ignored(history) }),
    hasNewcomer: () => {
      const names = new Set([...before.frameworks.values()].map(({ name }) => name));
      return [...history.frameworks.values()].some(({ name }) => !names.has(name));
    },
    disturbed: () =>
      [...before.frameworks].flatMap(([id, { changes }]) =>
        history.frameworks.get(id)?.changes.length === changes.length ? [] : id,
      ),
    judge: async (drill, options) => {
      const collectFacts = async (): Promise<Facts> => {
        const after = await observeAftermath(plan, links);
        // Keep the history as it is now, so that the record explains all of it.
        const known = history;
        const testimony = await witness.testify();
        const facts = {
          drill,
          nodes: plan.nodes,
          before,
          history: known,
          unacknowledgedBefore,
          testimony,
          drivers: drivers ?? new Set(),
          after,
          earlier: ignored(known),
          waive,
        };
        return { ...facts, stuck: await stuckAmong(facts) };
      };
      judged = await settle(collectFacts, options, signal);
      return drillResult(judged);
    },
    judgeAgain: async (result, nextFault) => {
      if (judged === undefined || masters.length === 0) return result;
      const known = history;
      const testimony = await witness.testify();
      const until = Math.min(nextFault, "until" in testimony ? testimony.until : Date.now());
      const claims = withLaterFailures(result.claims, judged, { history: known, testimony, until });
      if (claims.every((claim, i) => claim === result.claims[i])) return result;
      // Extend the timeline, so that it shows the failure.
      const extended = { ...judged, history: known, after: { ...judged.after, at: Date.now() } };
      const { ended, lanes, omittedLanes } = drillResult(extended);
      return { ...result, ended, claims, lanes, omittedLanes };
    },
    [Symbol.asyncDispose]: async () => {
      stop.abort();
      await loops;
    },
  };
}

/** Adds to the earlier frameworks those whose id may not have been saved, unless they have subscribed again. */
export function ignoredByClaims(
  { earlier, before, history }: Pick<Facts, "earlier" | "before" | "history">,
  unsaved: readonly string[],
): Earlier {
  const isGone = (id: string): boolean => !hasResubscribed(id, before, history);
  return { ...earlier, frameworks: [...earlier.frameworks, ...unsaved.filter(isGone)] };
}

async function settle(
  collectFacts: () => Promise<Facts>,
  { within, testEnded, onProgress, outcome }: JudgeOptions,
  signal: AbortSignal,
): Promise<Facts> {
  const deadline = Date.now() + within * 1000;
  let stableSince: number | undefined;
  let reported: string | undefined;
  let doubtedSince = new Map<ClaimId, number>();
  const { value } = await waitFor(
    async () => {
      const facts = await collectFacts();
      const open = awaitedClaim(facts, testEnded?.aborted === true);
      stableSince = open === undefined ? (stableSince ?? facts.after.at) : undefined;
      const end = (stableSince ?? Infinity) + stableMilliseconds;
      // An update or an offer that was sent shortly before the end gets its full time, after which it is either answered or overdue.
      const isUnanswered =
        awaitsAcknowledgement(facts, Math.min(end, deadline)) || awaitsAnswer(facts, Math.min(end, deadline));
      const undecided =
        testEnded?.aborted !== true && (isUnanswered || (awaitsKill(facts) && Date.now() < deadline));
      // One late answer must not leave a claim unverified, so its evidence has to stay missing for a while.
      const doubted = judgeClaims(facts).filter(({ unverified }) => unverified);
      doubtedSince = new Map(doubted.map(({ id }) => [id, doubtedSince.get(id) ?? facts.after.at]));
      const isSettled =
        facts.after.at >= Math.max(end, Math.max(...doubtedSince.values()) + stableMilliseconds);
      const isOver = (isSettled || Date.now() >= deadline) && !undecided;
      const isWorking =
        isOver && open === undefined && testEnded?.aborted !== true && (await outcome?.isPending()) === true;
      const awaited = isWorking ? "the framework has done what it does without the fault" : open?.title;
      if (awaited !== undefined && awaited !== reported) onProgress?.(`waiting until ${awaited}`);
      reported = awaited;
      return { state: isOver && !isWorking ? "ready" : "waiting", value: facts };
    },
    {
      timeoutSeconds: within + Math.max(acknowledgeMilliseconds / 1000, outcome?.workSeconds ?? 0),
      pauseMilliseconds: 500,
      isGentle: true,
      signal,
    },
  );
  return value;
}
