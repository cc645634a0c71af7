import type { DrillMoment } from "../../core/model/spec/drill-spec";
import { type Earlier, isOwnFramework, isOwnTask, withoutResidents } from "../../core/drills/earlier";
import type { LeaderView } from "./leader-view";
import { statusIn } from "../observation/exchange/fields";
import type { Recording } from "../observation/exchange/recording";

/** Describes which frameworks and tasks are the test's. */
export interface DrillSubject {
  readonly earlier: Earlier;
  /** Whether the drill is only meaningful while a framework of the test is subscribed. */
  readonly needsFramework: boolean;
  /** The test's timeout, if it has one. */
  readonly testSeconds?: number | undefined;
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

/** How many seconds a test gets to bring its own framework or task, before those that were there already count. */
export const headStartSeconds = { framework: 10, task: 60 } as const;

/**
 * Decides what counts as the test's after it has run for some seconds. A scheduler among the apps is the one under
 * test, unless the test brings a framework of its own.
 */
export function subjectAfter(
  seconds: number,
  when: DrillMoment,
  view: LeaderView,
  subject: DrillSubject,
): DrillSubject {
  if (hasOwnFramework(view, subject)) return subject;
  const { earlier, needsFramework, testSeconds = Infinity } = subject;
  const isAfter = (limit: number): boolean => seconds >= Math.min(limit, testSeconds / 3);
  const isOwed = !needsFramework && when === "task" && ownTasks(view, subject).length === 0;
  // A test without a framework may only watch the apps of its file.
  if (isOwed && isAfter(headStartSeconds.task))
    return { ...subject, earlier: { ...withoutResidents(earlier), tasks: [] } };
  const adopted = { ...subject, earlier: withoutResidents(earlier) };
  // A task that a resident framework has launched since shows that the test uses that framework.
  const isUsed = view.tasks.some(
    (task) => earlier.residents?.includes(task.framework) && isOwnTask(task, earlier),
  );
  return isUsed || when === "now" || isAfter(headStartSeconds.framework) ? adopted : subject;
}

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

/** Tracks which frameworks have subscribed or started a task, according to the record. */
export interface SeenMoments extends Disposable {
  /** Whether the moment has come at some time. Also true if the record cannot tell. */
  readonly mayHaveCome: (when: DrillMoment, subject: DrillSubject) => Promise<boolean>;
}

/** @param recording must have begun before any of the test's frameworks subscribed */
export function momentsIn(recording: Recording): SeenMoments {
  const frameworks = { framework: new Set<string | undefined>(), task: new Set<string | undefined>() };
  const listening = recording.listen((line) => {
    if (line.kind !== "event") return;
    if (line.type === "SUBSCRIBED") frameworks.framework.add(line.framework);
    // A framework that does not acknowledge TASK_STARTING never gets TASK_RUNNING, although its task runs.
    if (/^TASK_(?:STARTING|RUNNING)$/.test(statusIn(line)?.state ?? "")) frameworks.task.add(line.framework);
  });
  return {
    mayHaveCome: async (when, { earlier, needsFramework }) => {
      // Without a framework of its own, a test's task is one of Marathon's that only the masters can tell apart.
      if (when === "now" || (when === "task" && !needsFramework)) return true;
      const shows = (): boolean =>
        recording.gaps.some(({ minor }) => minor !== true) ||
        [...frameworks[when]].some((id) => id === undefined || isOwnFramework(id, earlier));
      if (!shows()) await recording.catchUp();
      return shows();
    },
    [Symbol.dispose]: () => listening[Symbol.dispose](),
  };
}
