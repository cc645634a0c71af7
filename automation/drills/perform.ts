import { setTimeout as pause } from "node:timers/promises";
import type { DrillSpec } from "../../config/drills/drill-spec";
import { faultsOf } from "../../plan/drills/faults";
import { faultText, undoText } from "../../plan/drills/wording";
import type { ClusterPlan } from "../../plan/types";
import { watchCluster } from "../claims/watch";
import type { DrillOutcome } from "../worker/protocol";
import { type Effect, effectOf } from "./effects";
import { type LeaderView, leaderView } from "./leader-view";
import { busiestAgent, type Earlier, isMomentReached, momentTexts } from "./moment";
import { type FaultSite, findConnections } from "./network-tools";
import { poll } from "./poll";
import { withFaults } from "./with-faults";

export interface PerformOptions {
  /** Aborting this signal undoes the fault and rejects the drill's promise. */
  readonly signal: AbortSignal;
  /** A signal that aborts when the test exits. The fault is then undone early, but recovery is still checked. */
  readonly testEnded: AbortSignal;
  readonly earlier: Earlier;
  /** Whether the drill is only meaningful while a framework is subscribed. */
  readonly needsFramework: boolean;
  /** How many seconds to wait for the drill's trigger, such as a running task. */
  readonly momentSeconds: number;
  /** Called with a description of each completed step. */
  readonly onStep: (text: string) => void;
  /** Called with a description of what the drill is waiting for. */
  readonly onWaiting: (text: string) => void;
}

/**
 * How many seconds to wait for a leading master. An election may be in progress when it is time to inject the
 * fault.
 */
const leaderSeconds = 30;

/**
 * Waits for the drill's trigger, injects its fault, undoes it, and checks that the cluster and its frameworks
 * recover.
 */
export async function performDrill(
  plan: ClusterPlan,
  drill: DrillSpec,
  site: FaultSite,
  options: PerformOptions,
): Promise<DrillOutcome> {
  const { signal, testEnded, earlier, onStep, onWaiting } = options;
  const { name } = drill;
  const { links } = site;
  const stop = AbortSignal.any([signal, testEnded]);
  const view = await awaitMoment(plan, drill, site, { ...options, signal: stop });
  signal.throwIfAborted();
  if (typeof view === "string") return { name, missed: view };
  if (view.frameworks.length === 0 && (options.needsFramework || name === "connection-cut"))
    return { name, missed: "no framework was subscribed at its moment" };
  const agent = busiestAgent(view, earlier);
  if (agent === undefined) throw new Error("a drill's moment has come without an agent");

  await using watch = await watchCluster(plan.readiness, links, signal);
  const { leader } = view;
  const connections = name === "connection-cut" ? await findConnections(plan, leader, site) : [];
  signal.throwIfAborted();
  if (name === "connection-cut" && connections.length === 0)
    return { name, missed: "the leader had no connection to a framework" };
  const faults = faultsOf(name, plan, { leader, agent: agent.node, connections });
  const started = new Date().toISOString();
  const ineffective = await withFaults(faults, { ...site, hosts: plan.hosts }, async () => {
    for (const fault of faults) onStep(faultText(fault));
    const effect = effectOf(name, { plan, links, leader, agent, resubscribed: watch.resubscribed });
    return hold(drill, effect, { ...options, signal: stop });
  });
  const performed = {
    name,
    targets: faults.map(({ node }) => node.key),
    started,
    ended: new Date().toISOString(),
  };
  for (const fault of faults) onStep(undoText(fault));
  signal.throwIfAborted();

  const result = await watch.judge(performed, { within: drill.recovery, testEnded, onProgress: onWaiting });
  // Mark the drill as cut short if the test has already exited, because the recovery checks are meaningless
  // once the framework is gone.
  return { name, result, cutShort: testEnded.aborted, ...(ineffective === undefined ? {} : { ineffective }) };
}

/**
 * Waits for the drill's trigger.
 * @returns the state that the leading master reported at that time, or the reason why the trigger never
 * occurred
 */
async function awaitMoment(
  { readiness }: ClusterPlan,
  { when, after }: DrillSpec,
  { links }: FaultSite,
  { signal, earlier, momentSeconds, onWaiting }: PerformOptions,
): Promise<LeaderView | string> {
  const viewWhen = (moment: DrillSpec["when"], seconds: number): Promise<LeaderView | undefined> =>
    poll(
      async () => {
        const view = await leaderView(readiness, links);
        return view !== undefined && isMomentReached(moment, view, earlier) ? view : undefined;
      },
      seconds,
      signal,
    );
  onWaiting(`waiting until ${momentTexts[when].awaited}`);
  const first = await viewWhen(when, momentSeconds);
  if (first === undefined) return momentTexts[when].missed;
  if (after === 0) return first;
  onWaiting(`waiting ${after} s before the fault`);
  await pause(after * 1000, undefined, { signal }).catch(() => undefined);
  const view = await viewWhen("now", leaderSeconds);
  return view ?? (signal.aborted ? `its delay of ${after} s had not passed` : momentTexts.now.missed);
}

/**
 * Keeps the fault active for the required time.
 * @returns a description of the fault's expected effect, but only if the effect did not occur in time
 */
async function hold(
  drill: DrillSpec,
  effect: Effect | undefined,
  { signal, onStep, onWaiting }: PerformOptions,
): Promise<string | undefined> {
  if (drill.for !== undefined) {
    onWaiting(`waiting ${drill.for} s until the fault is undone`);
    await pause(drill.for * 1000, undefined, { signal }).catch(() => undefined);
    return undefined;
  }
  if (effect === undefined) return undefined;
  onWaiting(`waiting until ${effect.awaited}`);
  const seen = await poll(effect.look, effect.seconds, signal);
  if (seen !== undefined) onStep(seen);
  const isFine = seen !== undefined || effect.optional === true || signal.aborted;
  return isFine ? undefined : `timed out after ${effect.seconds} s waiting until ${effect.awaited}`;
}
