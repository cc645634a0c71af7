import { setTimeout as pause } from "node:timers/promises";
import { type DrillMoment, type DrillSpec, isAtMessage } from "../../core/model/spec/drill-spec";
import { momentText, stepText } from "../../core/drills/message-moment";
import { PreconditionError } from "../../core/base/errors";
import { withoutResidents } from "../../core/drills/earlier";
import { faultsOf, faultText, schedulerAppOf, schedulerOf, undoText } from "../../core/drills/faults";
import type { ClusterPlan } from "../../core/model/plan";
import { monitorCluster } from "./claims/monitor";
import { requireFullView } from "./claims/visibility";
import type { Witness } from "./claims/witness";
import type { DrillOutcome } from "../observation/evidence/facts";
import type { Message } from "../observation/exchange/message";
import { faultMoment, lostText } from "../report/fault-moment";
import type { FaultMoment } from "../report/run-report";
import { awaitMessage, awaitMoment, type Miss, type Moment } from "./await-moment";
import { readEarlier } from "./earlier";
import { type FaultEffect, effectiveSeconds, effectsOf, isGivenUp } from "./effects";
import type { OpenGate } from "./gate/open";
import { busiestAgent, type DrillSubject, hasOwnFramework, type SeenMoments } from "./moment";
import { closeConnections, type FaultSite, findConnections } from "./network-tools";
import { poll } from "./poll";
import { killApp } from "./scheduler-app";
import { hasPidFile, killScheduler } from "./scheduler-process";
import type { StepOutcome } from "./claims/outcome/step-outcome";
import { asPrecondition, withFaults } from "./with-faults";
import { leaderProxyOf } from "../../core/model/node-settings";

export interface PerformOptions extends Pick<DrillSubject, "needsFramework" | "testSeconds"> {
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
  /** The parts that only a cell's drill has. */
  readonly cell?: {
    /** The test's output folder. */
    readonly out: string;
    /** Set if the drill is at a message. */
    readonly gate: OpenGate | undefined;
    /** Whether a sweep chose that message, rather than the user. */
    readonly isSwept: boolean;
    readonly moments: SeenMoments | undefined;
    /** Set if the drill has a baseline. */
    readonly outcome: StepOutcome | undefined;
    /** Called when the fault is about to begin, with a promise for its end. */
    readonly onFault: (undone: Promise<unknown>) => void;
    /** Called before an agent is erased, because only its state may have the tasks' values that must be hidden. */
    readonly beforeErase: () => Promise<unknown>;
    /** Tells the test that the drill is over, waits for its end, and adds the claim `outcome`. */
    readonly awaitTest: (outcome: DrillOutcome) => Promise<DrillOutcome>;
    /** Returns when the test first caused a fault of its own after a time, or Infinity. */
    readonly faultAfter: (time: string) => number;
  };
}

const tooEarly =
  "the test's own framework subscribed only after a fault that was timed by an app's\nwrite app: none in the drill, or name the app if that is the scheduler under test";

/**
 * Waits for the drill's trigger, injects its fault, undoes it, and checks that the cluster and its frameworks
 * recover. In a cell, it keeps checking until the test has ended.
 * @throws PreconditionError if ACLs or authentication hide frameworks or tasks
 */
export async function performDrill(
  plan: ClusterPlan,
  drill: DrillSpec,
  site: FaultSite,
  options: PerformOptions,
): Promise<DrillOutcome> {
  const { signal, testEnded, needsFramework, onStep, onWaiting, cell } = options;
  const { name } = drill;
  const { links } = site;
  const stop = AbortSignal.any([signal, testEnded]);
  const moment = await momentOf(plan, drill, site, { ...options, signal: stop });
  signal.throwIfAborted();
  if ("missed" in moment) {
    const { missed, isAbsent } = moment;
    return isAbsent === true && cell?.isSwept === true ? { name, absent: missed } : { name, missed };
  }
  const { view, subject, unsaved } = moment;
  const agent = busiestAgent(view, subject);
  if (agent === undefined) throw new Error("a drill's moment has come without an agent");
  // While the exchange is held, the scheduler's own timeouts are running.
  const isHeld = cell?.gate !== undefined;
  if (!isHeld) await requireFullView(plan.readiness, links, signal);

  await using monitor = await monitorCluster(
    plan.readiness,
    links,
    { ...subject, waive: drill.waive ?? [], witness: options.witness, unsaved, subnet: plan.network?.subnet },
    signal,
  );
  // Prefer the state on which the claims are based, because the framework may have left since the moment.
  const hasFramework = monitor.hasFramework ?? hasOwnFramework(view, subject);
  if (!isHeld && (needsFramework ? !hasFramework : name === "connection-cut" && view.frameworks.length === 0))
    return { name, missed: "no framework of the test was subscribed at its moment" };
  const { leader } = view;
  const connections =
    name === "connection-cut"
      ? await findConnections(plan, leader, site).catch(asPrecondition(plan.cluster))
      : [];
  signal.throwIfAborted();
  if (name === "connection-cut" && connections.length === 0)
    throw new PreconditionError(
      `${leader.key} has no connection to a framework to cut\nkeep the scheduler running until the drill is over`,
    );
  if (cell?.gate?.gate.hasGivenUp === true && !testEnded.aborted)
    throw new PreconditionError(
      "the scheduler hung up before the fault was in place, so the moment was not exact\nlower --concurrency, or lengthen the scheduler's timeouts",
    );
  const scheduler = schedulerOf(plan, drill);
  const app =
    scheduler === undefined && !isHeld ? appToKill(plan, drill, cell?.out, moment.isAdopted) : undefined;
  const faults = faultsOf(name, plan, { leader, agent: agent.node, connections, scheduler });
  // A message can be held only if it is recorded.
  if (!isHeld && faults.some(({ kind }) => kind === "erase")) await cell?.beforeErase();
  const started = new Date().toISOString();
  const undone = withFaults(faults, { ...site, hosts: plan.hosts }, async () => {
    const injected = performance.now();
    for (const fault of faults) onStep(faultText(fault));
    const released = Date.now();
    const tasks = app === undefined ? undefined : await killApp(app, plan, view.agents, links);
    if (app !== undefined) onStep(`the task of the app ${app} is killed`);
    const addresses = scheduler && [scheduler.address, leaderProxyOf(plan)?.address];
    const struck = {
      at: app === undefined ? await completeFault(drill, addresses, options) : Date.now(),
      tasks,
    };
    const scene = {
      plan,
      links,
      leader,
      agent,
      resubscribed: monitor.resubscribed,
      lacksReplacement: () => drill.waive?.includes("strays") !== true && monitor.lacksReplacement(agent.id),
    };
    const ineffective = await hold(drill, effectsOf(name, scene), { ...options, signal: stop });
    // By now TCP may wait a minute to resend on the master's old connection, and the agent would be lost a second time.
    const dropsPackets = name === "agent-partitioned" && plan.network !== undefined;
    if (dropsPackets && !stop.aborted && (await isGivenUp(scene)))
      await closeConnections(leader, agent.node, site).catch(asPrecondition(plan.cluster));
    return { ineffective, released, struck, seconds: (performance.now() - injected) / 1000 };
  });
  cell?.onFault(undone);
  const { ineffective, released, struck, seconds } = await undone;
  const performed = {
    name,
    targets: faults.map(({ node }) => node.key),
    started,
    ended: new Date().toISOString(),
    effectiveSeconds: effectiveSeconds(faults, seconds),
  };
  for (const fault of faults) onStep(undoText(fault));
  signal.throwIfAborted();

  const { outcome, gate } = cell ?? {};
  const held = heldMoment(drill, gate);
  options.witness.lose(lossesAt(gate, name).certain);
  // `completeFault` has named the one message that message-lost is about.
  if (held !== undefined && held.lost.length > (name === "message-lost" ? 1 : 0))
    onStep(`the fault lost ${lostText(held)}`);
  if (outcome !== undefined && isAtMessage(drill.when))
    outcome.fault = {
      name,
      when: drill.when,
      message: gate?.gate.message,
      lost: lossesAt(gate, name).possible,
      started: released,
      ended: Date.now(),
    };
  const result = await monitor.judge(performed, {
    within: drill.recovery,
    testEnded,
    onProgress: onWaiting,
    outcome,
  });
  // Mark the drill as cut short if the test has already exited, because the recovery checks are meaningless
  // once the framework is gone.
  const cutShort = testEnded.aborted;
  // A hidden framework or task may have appeared only after the fault began.
  await requireFullView(plan.readiness, links, signal);
  if (moment.isAdopted === true && monitor.hasNewcomer()) return { name, missed: tooEarly };
  const judged = {
    name,
    result: held === undefined ? result : { ...result, moment: held },
    cutShort,
    ...(name === "scheduler-dies" && { crash: { ...struck, frameworks: monitor.disturbed() } }),
    ...(ineffective === undefined ? {} : { ineffective }),
  };
  if (cell === undefined) return judged;
  const { result: completed = judged.result } = await cell.awaitTest(judged);
  if (signal.aborted) return judged;
  return { ...judged, result: await monitor.judgeAgain(completed, cell.faultAfter(performed.ended)) };
}

/** @param hasResident whether the framework under test is one that the file's apps have started */
function appToKill(
  plan: ClusterPlan,
  drill: DrillSpec,
  out: string | undefined,
  hasResident?: boolean,
): string | undefined {
  const isApp = drill.name === "scheduler-dies" && (drill.app !== undefined || !hasPidFile(out));
  return isApp ? schedulerAppOf(plan, drill, hasResident) : undefined;
}

function heldMoment({ name, when }: DrillSpec, open: OpenGate | undefined): FaultMoment | undefined {
  if (!isAtMessage(when) || open?.gate.message === undefined) return undefined;
  return faultMoment(when, open.gate.message, lossesAt(open, name).certain);
}

/** Returns the held messages that the fault lost. The report shows the certain losses, and a claim allows for all. */
function lossesAt(
  open: OpenGate | undefined,
  name: DrillSpec["name"],
): Record<"certain" | "possible", Message[]> {
  const held = open?.gate.withheld ?? [];
  // The gate dies with its master, and so does all that it holds.
  const certain = held.flatMap(({ message, link }) =>
    name === "leader-dies" || link.isCut === true ? message : [],
  );
  // The gate cannot tell which connections have gone silent. An answer in the record shows that a call arrived.
  return { certain, possible: name === "connection-cut" ? held.map(({ message }) => message) : certain };
}

/** Waits for the drill's trigger. Returns the cluster's state at that time, or the reason why it never occurred. */
async function momentOf(
  { cluster, readiness }: ClusterPlan,
  { name, when, after, app, ignoresApps }: DrillSpec,
  { links }: FaultSite,
  options: PerformOptions,
): Promise<(Moment & { readonly unsaved?: readonly string[]; readonly isAdopted?: boolean }) | Miss> {
  const { needsFramework, testSeconds, cell, onStep } = options;
  const waiting = { ...options, readiness, links };
  if (!isAtMessage(when) || cell?.gate === undefined) {
    const earlier = { ...readEarlier(cluster), ...(ignoresApps && { residents: [] }) };
    // A drill that names an app leaves no doubt about the scheduler under test.
    const subject = {
      earlier: app === undefined ? earlier : withoutResidents(earlier),
      needsFramework,
      testSeconds,
    };
    // A resident framework subscribed before the record began.
    const moments = (earlier.residents ?? []).length > 0 ? undefined : cell?.moments;
    const found = await awaitMoment({ when: when as DrillMoment, after }, subject, moments, waiting);
    if ("missed" in found) return found;
    return {
      ...found,
      isAdopted: found.subject.earlier.frameworks.length < subject.earlier.frameworks.length,
    };
  }
  const view = await awaitMessage(when, cell.gate, waiting);
  if ("missed" in view) return view;
  onStep(`traffic is paused ${momentText(when)}`);
  // The wait for a message begins before the test, which has recorded the earlier frameworks only now.
  const subject: DrillSubject = { earlier: readEarlier(cluster), needsFramework };
  // A scheduler cannot come back with an id that it never got. Until its first call, it may also still be saving the id.
  const safe = name === "scheduler-dies" ? cell.gate.gate.usedIds : cell.gate.gate.knownIds;
  return { view, subject, unsaved: view.present.frameworks.filter((id) => !safe.has(id)) };
}

/**
 * Does what a fault needs beyond the cluster's containers, and lets the exchange go on.
 * @param scheduler the addresses from which its container's calls may come
 * @returns when the fault was in place and the exchange had yet to go on, in epoch milliseconds
 */
async function completeFault(
  { name, when }: DrillSpec,
  scheduler: readonly (string | undefined)[] | undefined,
  { cell, onStep }: PerformOptions,
): Promise<number> {
  const gate = cell?.gate?.gate;
  let struck = Date.now();
  if (name === "message-lost" && isAtMessage(when)) {
    await gate?.release(({ hasMoment }) => hasMoment);
    const step = stepText(when);
    if (when.delivery === "before") onStep(`${step} is lost with its connection`);
    else if (gate?.isAnswered === true) onStep(`the answer to ${step} is lost with its connection`);
    else onStep(`the connection is reset after ${step}, which has no answer to lose`);
  } else if (name !== "scheduler-dies") await gate?.release();
  // Calls that the dying scheduler sent after the moment must not reach Mesos.
  else if (scheduler !== undefined) await gate?.release(({ address }) => scheduler.includes(address));
  else {
    await killScheduler(cell?.out ?? "", async () => {
      struck = Date.now();
      await gate?.release(() => true);
    });
    onStep("the scheduler's process is killed");
  }
  return struck;
}

/**
 * Keeps the fault active for the required time.
 * @returns a description of the fault's expected effect, but only if the effect did not occur in time
 */
async function hold(
  drill: DrillSpec,
  effects: readonly FaultEffect[],
  { signal, onStep, onWaiting }: PerformOptions,
): Promise<string | undefined> {
  if (drill.for !== undefined) {
    onWaiting(`waiting ${drill.for} s until the fault is undone`);
    await pause(drill.for * 1000, undefined, { signal }).catch(() => undefined);
    return undefined;
  }
  for (const { awaited, look, seconds, optional } of effects) {
    onWaiting(`waiting until ${awaited}`);
    const seen = await poll(look, seconds, signal);
    if (signal.aborted) break;
    if (seen !== undefined) onStep(seen);
    else if (optional !== true) return `timed out after ${seconds} s waiting until ${awaited}`;
  }
  return undefined;
}
