import { setTimeout as pause } from "node:timers/promises";
import type { DrillMoment, MessageMoment } from "../../core/model/spec/drill-spec";
import { numberedStep } from "../../core/drills/message-moment";
import type { HostLinks } from "../../core/connection/host-links";
import { PreconditionError } from "../../core/base/errors";
import { within } from "../../core/base/wait";
import type { ReadinessPlan } from "../../core/model/plan";
import type { OpenGate } from "./gate/open";
import { type LeaderView, leaderView } from "./leader-view";
import {
  clusterNotReady,
  type DrillSubject,
  isMomentReached,
  momentTexts,
  type SeenMoments,
  subjectAfter,
} from "./moment";
import { poll } from "./poll";

export interface Waiting {
  readonly readiness: ReadinessPlan;
  readonly links: HostLinks;
  readonly signal: AbortSignal;
  /** How many seconds to wait for the moment. */
  readonly momentSeconds: number;
  readonly onWaiting: (text: string) => void;
}

/** What the leading master reported at a drill's moment, and what counted as the test's then. */
export interface Moment {
  readonly view: LeaderView;
  readonly subject: DrillSubject;
}

/** Why a drill's moment never came. */
export interface Miss {
  readonly missed: string;
  /** Whether the master and the test ran on and exchanged other messages, but not the awaited one. */
  readonly isAbsent?: boolean;
}

/**
 * How many seconds to wait for a leading master. An election may be in progress when it is time to inject the
 * fault.
 */
const leaderSeconds = 30;

/**
 * Waits for a task or a framework, and then for the drill's delay. The masters are asked only if the record shows
 * that the moment has come, or cannot tell.
 * @returns the moment, or the reason why the moment never came
 */
export async function awaitMoment(
  { when, after }: { readonly when: DrillMoment; readonly after: number },
  subject: DrillSubject,
  moments: SeenMoments | undefined,
  waiting: Waiting,
): Promise<Moment | Miss> {
  const { signal, momentSeconds, onWaiting } = waiting;
  const began = performance.now();
  let wasReady: boolean | undefined;
  const look = async (moment: DrillMoment, known = subject): Promise<Moment | undefined> => {
    const view = await fullView(waiting);
    wasReady = view !== undefined && isMomentReached("now", view, known);
    if (view === undefined) return undefined;
    const now = subjectAfter((performance.now() - began) / 1000, moment, view, known);
    return isMomentReached(moment, view, now) ? { view, subject: now } : undefined;
  };
  // A framework can neither subscribe nor run a task in a cluster that is not ready.
  const because = (reason: string): Miss => ({ missed: wasReady === false ? clusterNotReady : reason });
  onWaiting(`waiting until ${momentTexts[when].awaited}`);
  const first = await poll(
    async () => ((await moments?.mayHaveCome(when, subject)) === false ? undefined : look(when)),
    momentSeconds,
    signal,
  );
  if (first === undefined) {
    if (wasReady === undefined && moments !== undefined) await look("now");
    return because(momentTexts[when].missed);
  }
  if (after === 0) return first;
  onWaiting(`waiting ${after} s before the fault`);
  await pause(after * 1000, undefined, { signal }).catch(() => undefined);
  const later = await poll(
    () => look("now", when === "now" ? subject : first.subject),
    leaderSeconds,
    signal,
  );
  return later ?? because(`its delay of ${after} s had not passed`);
}

/** Waits until the gate holds the exchange at its message. Returns the leading master's state then, or why it never did. */
export async function awaitMessage(
  moment: MessageMoment,
  { gate, master, ended }: OpenGate,
  waiting: Waiting,
): Promise<LeaderView | Miss> {
  const { signal, momentSeconds, onWaiting } = waiting;
  const name = `the ${moment.kind} ${numberedStep(moment).replace(`${moment.kind} `, "")}`;
  onWaiting(`waiting for ${name}`);
  const event = Promise.race([
    gate.reached.then(() => "reached" as const),
    ended.then(() => "gone" as const),
  ]);
  const end = await within(event, momentSeconds, () => "late", signal);
  if (end === "gone")
    return { missed: `${master.key}, whose messages were watched, stopped before ${name} came` };
  if (end === "reached") {
    const withAgent = async (): Promise<LeaderView | undefined> => {
      const view = await fullView(waiting);
      return view?.agents.length === 0 ? undefined : view;
    };
    const view = await poll(withAgent, leaderSeconds, signal);
    return view ?? { missed: signal.aborted ? `the test ended just as ${name} came` : clusterNotReady };
  }
  const others = [...gate.seen].map(([step, times]) => (times === 1 ? step : `${step} (${times})`));
  if (others.length === 0)
    return { missed: `${name} did not come\nno scheduler's call came from outside the cluster's nodes` };
  return { missed: `${name} did not come\nthese did: ${others.join(", ")}`, isAbsent: !signal.aborted };
}

function fullView({ readiness, links }: Waiting): Promise<LeaderView | undefined> {
  return leaderView(readiness, links, (problem) => {
    throw new PreconditionError(problem);
  });
}
