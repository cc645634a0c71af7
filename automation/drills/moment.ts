import type { DrillMoment } from "../../core/config/drills/drill-spec";
import { type Earlier, isOwnFramework, isOwnTask } from "../../core/plan/drills/earlier";
import type { LeaderView } from "./leader-view";

/** Describes which frameworks and tasks are the test's. */
export interface DrillSubject {
  readonly earlier: Earlier;
  /** Whether the drill is only meaningful while a framework of the test is subscribed. */
  readonly needsFramework: boolean;
}

/**
 * Message fragments for each drill trigger. They complete the sentences "waiting until ..." and "the drill
 * never began, because ...".
 */
export const momentTexts: Readonly<
  Record<DrillMoment, { readonly awaited: string; readonly missed: string }>
> = {
  task: { awaited: "a task runs", missed: "no task of the test was seen running" },
  framework: { awaited: "a framework subscribes", missed: "no framework of the test was seen subscribed" },
  now: { awaited: "a master leads and an agent is registered", missed: "the test had already ended" },
};

/** The reason for a missed drill if the cluster, not the test, is to blame. */
export const clusterNotReady = "no leading master with a registered agent answered";

export function isMomentReached(when: DrillMoment, view: LeaderView, subject: DrillSubject): boolean {
  if (view.agents.length === 0) return false;
  if (when === "task") return ownTasks(view, subject).length > 0;
  return when === "now" || hasOwnFramework(view, subject);
}

export function hasOwnFramework({ frameworks }: LeaderView, { earlier }: DrillSubject): boolean {
  return frameworks.some((id) => isOwnFramework(id, earlier));
}

/**
 * Returns the test's running tasks. If the test has a framework, only that framework's tasks count, because a new
 * task of Marathon may be a restarted app, or the scheduler itself before it has subscribed.
 */
function ownTasks({ tasks }: LeaderView, { earlier, needsFramework }: DrillSubject): LeaderView["tasks"] {
  return tasks.filter((task) =>
    needsFramework ? isOwnFramework(task.framework, earlier) : isOwnTask(task, earlier),
  );
}

/**
 * Picks the agent that runs the most tasks started by the test. If the test has no running tasks, all tasks are
 * counted instead. Ties go to the first agent in the plan.
 */
export function busiestAgent(
  view: LeaderView,
  subject: DrillSubject,
): LeaderView["agents"][number] | undefined {
  const { agents, tasks } = view;
  const own = ownTasks(view, subject);
  const count = (id: string): number =>
    (own.length > 0 ? own : tasks).filter(({ agent }) => agent === id).length;
  return agents.toSorted((a, b) => count(b.id) - count(a.id))[0];
}
