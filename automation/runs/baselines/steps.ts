// Chooses the messages of two baselines at which a sweep strikes. Pure.
import type { MessageMoment } from "../../../config/drills/drill-spec";
import { numberedStep, stepText } from "../../../config/drills/message-moment";
import type { BaselineFacts, TakenStep } from "../../observation/claims/baseline-facts";
import { matchWork, type Pair } from "../../observation/claims/outcome/work";
import { aboutSweep } from "../../report/summary";

export type SweptStep = Omit<MessageMoment, "delivery">;

/** A second launch or kill meets a scheduler that already has tasks. A third of the same work adds nothing to that. */
const mostOfOneWork = 2;

export function sweptSteps(baselines: Pair<BaselineFacts>): {
  readonly steps: readonly SweptStep[];
  readonly leftOut: readonly string[];
} {
  const works = worksOfTasks(baselines);
  const [one, other] = [novelIn(baselines[0].steps, works[0]), novelIn(baselines[1].steps, works[1])];
  const steps = [...one].flatMap(([name, step]) => (other.has(name) ? step : []));
  const kinds = new Set([...one.values(), ...other.values()].map(stepText));
  const all = baselines.flatMap((facts) => facts.steps);
  const unsteady = [...one.keys(), ...other.keys()].filter((name) => !one.has(name) || !other.has(name));
  const unfit = (why: TakenStep["unfit"]): string[] =>
    all.flatMap((taken) => (taken.unfit === why ? stepText(taken.step) : []));
  const repeated = all
    .filter((taken) => taken.unfit === undefined)
    .map(({ step, occurrence }) => ({ ...step, occurrence }))
    .filter((step) => !one.has(numberedStep(step)) && !other.has(numberedStep(step)));
  return {
    // Shards must agree on the order, and that of the messages varies.
    steps: steps.sort(
      (a, b) => rankOf(a) - rankOf(b) || a.occurrence - b.occurrence || (stepText(a) < stepText(b) ? -1 : 1),
    ),
    leftOut: [
      ...leaves(unsteady, "what came in only one of two runs without a fault"),
      ...leaves(
        unfit("drilled").map((kind) => (kinds.has(kind) ? `a further ${kind}` : kind)),
        'what came only after the file "drilled"',
      ),
      ...leaves(
        unfit("reconciled").filter((kind) => !kinds.has(kind)),
        "what came only in answer to reconciliation",
      ),
      ...leaves(repeated.map(stepText), "repetitions that do nothing new"),
    ],
  };
}

/** Numbers the pieces of work, by task id. Without Mesos' state, all tasks count as the same work. */
function worksOfTasks([{ footprints: one }, { footprints: other }]: Pair<BaselineFacts>): Pair<
  Map<string, number>
> {
  const works = one && other ? matchWork([one.drilled, other.drilled], [], { joinsReplicas: true }) : [];
  const of = (run: 0 | 1): Map<string, number> =>
    new Map(works.flatMap(({ baselines }, i) => baselines[run].map(({ id }) => [id, i] as const)));
  return [of(0), of(1)];
}

/** Returns the first message of each kind, and the later ones that do something else, by their names. */
function novelIn(steps: readonly TakenStep[], works: ReadonlyMap<string, number>): Map<string, SweptStep> {
  const novel = new Map<string, SweptStep>();
  const tasksByEffect = new Map<string, Set<string>>();
  for (const { step, occurrence, tasks, operations } of steps.filter(({ unfit }) => unfit === undefined)) {
    const changesTasks = step.type === "ACCEPT" || step.type === "KILL";
    // Schedulers act when a task runs or ends, not on the states in between.
    const isAboutWork = changesTasks || !/^(?:TASK_(?:STAGING|STARTING|KILLING))?$/.test(step.state ?? "");
    const about = isAboutWork ? tasks.map((id) => String(works.get(id))) : [];
    const effect = [stepText(step), ...new Set([...operations, ...about].sort())].join();
    const earlier = tasksByEffect.get(effect) ?? new Set();
    if (earlier.has(tasks.join()) || earlier.size >= (changesTasks ? mostOfOneWork : 1)) continue;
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

function leaves(names: readonly string[], what: string): string[] {
  return names.length === 0 ? [] : [`${aboutSweep} ${what}: ${[...new Set(names)].sort().join(", ")}`];
}
