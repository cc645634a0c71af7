import { setTimeout as pause } from "node:timers/promises";
import type { DrillSpec } from "../../config/drills/drill-spec";
import { PreconditionError } from "../../engine/precondition";
import { faultsOf } from "../../plan/drills/faults";
import { faultText, undoText } from "../../plan/drills/wording";
import type { ClusterPlan } from "../../plan/types";
import { monitorCluster } from "../claims/monitor";
import { requireFullView } from "../claims/visibility";
import type { Witness } from "../claims/witness";
import type { DrillOutcome } from "../worker/protocol";
import { readEarlier } from "./earlier";
import { type Effect, effectiveSeconds, effectOf } from "./effects";
import { type LeaderView, leaderView } from "./leader-view";
import {
  busiestAgent,
  clusterNotReady,
  hasOwnFramework,
  isMomentReached,
  momentTexts,
  type Subject,
} from "./moment";
import { type FaultSite, findConnections } from "./network-tools";
import { poll } from "./poll";
import { asPrecondition, withFaults } from "./with-faults";

export interface PerformOptions extends Pick<Subject, "needsFramework"> {
  /** Aborting this signal undoes the fault and rejects the drill's promise. */
  readonly signal: AbortSignal;
  /** A signal that aborts when the test exits. The fault is then undone early, but recovery is still checked. */
  readonly testEnded: AbortSignal;
  readonly witness: Witness;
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
 * @throws PreconditionError if ACLs or authentication hide frameworks or tasks
 */
export async function performDrill(
  plan: ClusterPlan,
  drill: DrillSpec,
  site: FaultSite,
  options: PerformOptions,
): Promise<DrillOutcome> {
  const { signal, testEnded, needsFramework, onStep, onWaiting } = options;
  const { name } = drill;
  const { links } = site;
  const stop = AbortSignal.any([signal, testEnded]);
  const subject = { earlier: readEarlier(plan.cluster), needsFramework };
  const view = await awaitMoment(plan, drill, site, { ...options, ...subject, signal: stop });
  signal.throwIfAborted();
  if (typeof view === "string") return { name, missed: view };
  const agent = busiestAgent(view, subject);
  if (agent === undefined) throw new Error("a drill's moment has come without an agent");
  await requireFullView(plan.readiness, links, signal);

  await using monitor = await monitorCluster(
    plan.readiness,
    links,
    { ...subject, waive: drill.waive ?? [], witness: options.witness },
    signal,
  );
  // Prefer the state on which the claims are based, because the framework may have left since the moment.
  const hasFramework = monitor.hasFramework ?? hasOwnFramework(view, subject);
  if (needsFramework ? !hasFramework : name === "connection-cut" && view.frameworks.length === 0)
    return { name, missed: "no framework of the test was subscribed at its moment" };
  const { leader } = view;
  const connections =
    name === "connection-cut"
      ? await findConnections(plan, leader, site).catch(asPrecondition(plan.cluster))
      : [];
  signal.throwIfAborted();
  if (name === "connection-cut" && connections.length === 0)
    throw new PreconditionError(
      `${leader.key} has no connection from outside the cluster to cut\nrun the scheduler outside the cluster's nodes`,
    );
  const faults = faultsOf(name, plan, { leader, agent: agent.node, connections });
  const started = new Date().toISOString();
  const { ineffective, seconds } = await withFaults(faults, { ...site, hosts: plan.hosts }, async () => {
    const injected = performance.now();
    for (const fault of faults) onStep(faultText(fault));
    const effect = effectOf(name, { plan, links, leader, agent, resubscribed: monitor.resubscribed });
    const ineffective = await hold(drill, effect, { ...options, signal: stop });
    return { ineffective, seconds: (performance.now() - injected) / 1000 };
  });
  const performed = {
    name,
    targets: faults.map(({ node }) => node.key),
    started,
    ended: new Date().toISOString(),
    effectiveSeconds: effectiveSeconds(faults, seconds),
  };
  for (const fault of faults) onStep(undoText(fault));
  signal.throwIfAborted();

  const result = await monitor.judge(performed, { within: drill.recovery, testEnded, onProgress: onWaiting });
  // Mark the drill as cut short if the test has already exited, because the recovery checks are meaningless
  // once the framework is gone.
  const cutShort = testEnded.aborted;
  // A hidden framework or task may have appeared only after the fault began.
  await requireFullView(plan.readiness, links, signal);
  return { name, result, cutShort, ...(ineffective === undefined ? {} : { ineffective }) };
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
  options: PerformOptions & Subject,
): Promise<LeaderView | string> {
  const { signal, momentSeconds, onWaiting } = options;
  let wasReady = true;
  const viewWhen = (moment: DrillSpec["when"], seconds: number): Promise<LeaderView | undefined> =>
    poll(
      async () => {
        const view = await leaderView(readiness, links, (problem) => {
          throw new PreconditionError(problem);
        });
        wasReady = view !== undefined && isMomentReached("now", view, options);
        return view !== undefined && isMomentReached(moment, view, options) ? view : undefined;
      },
      seconds,
      signal,
    );
  // A framework can neither subscribe nor run a task in a cluster that is not ready.
  const because = (reason: string): string => (wasReady ? reason : clusterNotReady);
  onWaiting(`waiting until ${momentTexts[when].awaited}`);
  const first = await viewWhen(when, momentSeconds);
  if (first === undefined) return because(momentTexts[when].missed);
  if (after === 0) return first;
  onWaiting(`waiting ${after} s before the fault`);
  await pause(after * 1000, undefined, { signal }).catch(() => undefined);
  return (await viewWhen("now", leaderSeconds)) ?? because(`its delay of ${after} s had not passed`);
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
