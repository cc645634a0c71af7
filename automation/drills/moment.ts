import type { DrillMoment } from "../../config/drills/drill-spec";
import type { LeaderView } from "./leader-view";

/**
 * The ids of the frameworks and tasks that existed before the test started, such as Marathon and its apps.
 */
export type Earlier = ReadonlySet<string>;

/**
 * Message fragments for each drill trigger. They complete the sentences "waiting until ..." and "the drill
 * never began, because ...".
 */
export const momentTexts: Readonly<
  Record<DrillMoment, { readonly awaited: string; readonly missed: string }>
> = {
  task: { awaited: "a task runs", missed: "no task was seen running" },
  framework: { awaited: "a framework subscribes", missed: "no framework subscribed" },
  now: { awaited: "a master leads and an agent is registered", missed: "the cluster was not ready" },
};

export function presentIds(view: LeaderView | undefined): Earlier {
  return new Set([...(view?.frameworks ?? []), ...(view?.tasks.map(({ id }) => id) ?? [])]);
}

export function isMomentReached(when: DrillMoment, view: LeaderView, earlier: Earlier): boolean {
  if (view.agents.length === 0) return false;
  if (when === "task") return view.tasks.some(({ id }) => !earlier.has(id));
  return when === "now" || view.frameworks.some((id) => !earlier.has(id));
}

/**
 * Picks the agent that runs the most tasks started by the test. If the test has no running tasks, all tasks are
 * counted instead. Ties go to the first agent in the plan.
 */
export function busiestAgent(
  { agents, tasks }: LeaderView,
  earlier: Earlier,
): LeaderView["agents"][number] | undefined {
  const own = tasks.filter(({ id }) => !earlier.has(id));
  const count = (id: string): number =>
    (own.length > 0 ? own : tasks).filter(({ agent }) => agent === id).length;
  return agents.toSorted((a, b) => count(b.id) - count(a.id))[0];
}
