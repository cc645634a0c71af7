// Chooses the messages of two baselines at which a sweep strikes. Pure.
import type { MessageMoment } from "../../../core/config/drills/drill-spec";
import { numberedStep, stepText } from "../../../core/config/drills/message-moment";
import type { BaselineFacts, TakenStep } from "../../observation/claims/baseline-facts";
import type { Pair } from "../../observation/claims/outcome/work";
import { changesTasks, type Omission, omissionsOf, type WorksOfTasks, worksOfTasks } from "./coverage";

export type SweptStep = Omit<MessageMoment, "delivery">;

/** A second launch or kill meets a scheduler that already has tasks. A third of the same work adds nothing to that. */
const mostOfOneWork = 2;

export function sweptSteps(baselines: Pair<BaselineFacts>): {
  readonly steps: readonly SweptStep[];
  readonly leftOut: readonly Omission[];
} {
  const works = worksOfTasks(baselines, "drilled");
  const [one, other] = [novelIn(baselines[0].steps, works[0]), novelIn(baselines[1].steps, works[1])];
  const steps = [...one].flatMap(([name, step]) => (other.has(name) ? step : []));
  return {
    // Shards must agree on the order, and that of the messages varies.
    steps: steps.sort(
      (a, b) => rankOf(a) - rankOf(b) || a.occurrence - b.occurrence || (stepText(a) < stepText(b) ? -1 : 1),
    ),
    leftOut: omissionsOf(baselines, [new Set(one.keys()), new Set(other.keys())]),
  };
}

/** Returns the first message of each kind, and the later ones that do something else, by their names. */
function novelIn(steps: readonly TakenStep[], works: WorksOfTasks): Map<string, SweptStep> {
  const novel = new Map<string, SweptStep>();
  const tasksByEffect = new Map<string, Set<string>>();
  for (const { step, occurrence, tasks, operations } of steps.filter(({ unfit }) => unfit === undefined)) {
    // Schedulers act when a task runs or ends, not on the states in between.
    const isAboutWork =
      changesTasks(step) || !/^(?:TASK_(?:STAGING|STARTING|KILLING))?$/.test(step.state ?? "");
    const about = isAboutWork ? tasks.map((id) => String(works.get(id)?.number)) : [];
    const effect = [stepText(step), ...new Set([...operations, ...about].sort())].join();
    const earlier = tasksByEffect.get(effect) ?? new Set();
    if (earlier.has(tasks.join()) || earlier.size >= (changesTasks(step) ? mostOfOneWork : 1)) continue;
    tasksByEffect.set(effect, earlier.add(tasks.join()));
    // An answer to reconciliation may have come first by chance.
    const swept = { ...step, occurrence: novel.has(stepText(step)) ? occurrence : 1 };
    novel.set(numberedStep(swept), swept);
  }
  return novel;
}

/** A sweep that has too many steps drops the last ones. */
function rankOf({ occurrence, state }: SweptStep): number {
  if (occurrence === 1) return 0;
  return state === undefined ? 1 : state === "TASK_RUNNING" ? 3 : 2;
}
