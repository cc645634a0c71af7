// Derives a test's steps and outcome from two runs without a fault. Pure.
import type { BaselineFacts, TakenStep } from "../claims/baseline-facts";
import { disagreements } from "../claims/outcome/compare";
import type { Expectation, ExpectedOutcome } from "../claims/outcome/claim";
import type { CellResult } from "../../report/run-report";
import { changesTasks, type Omission, omissionsOf, type WorksOfTasks, worksOfTasks } from "./coverage";
import type { MessageMoment } from "../../../core/model/spec/drill-spec";
import { numberedStep, stepText } from "../../../core/drills/message-moment";
import type { Pair } from "../claims/outcome/work";
import { isPass, type Judged, type StoredCell } from "../../report/judged-cell";

/** One run of the test without a fault. */
export interface BaselineRun extends StoredCell {
  /** Undefined if the exchange was not recorded. */
  readonly facts: BaselineFacts | undefined;
}

/** The combined result of the runs without a fault. `evidence` is the run that a dependent cell reports. */
export type Baseline = { readonly evidence: StoredCell } & (
  | { readonly kind: "failed"; readonly judged: Judged }
  | { readonly kind: "incomplete"; readonly why: string; readonly expected: Expectation }
  | {
      readonly kind: "known";
      readonly expected: Expectation;
      readonly steps: readonly SweptStep[];
      /** Notes on the messages that are no steps, and on the work that cannot be compared. */
      readonly leftOut: readonly Omission[];
      readonly uncompared: readonly string[];
      readonly hasAnswers: boolean;
    }
);

const mostNotes = 5;

/** @param strict whether a run that passed only on a retry counts as failed */
export function baselineOf(runs: readonly BaselineRun[], strict: boolean): Baseline {
  const failed = runs.find(({ cell }) => !isPass(cell) || (strict && cell.verdict === "flaky"));
  if (failed !== undefined)
    return { kind: "failed", judged: verdictAfter(failed.cell), evidence: stored(failed) };
  const seconds = Math.max(...runs.map(({ cell }) => testSeconds(cell)));
  for (const run of runs) {
    const gap = run.facts === undefined ? "it is missing" : run.facts.gap;
    if (gap === undefined) continue;
    const why = `the record of a run without a fault is incomplete: ${gap}`;
    return {
      kind: "incomplete",
      why,
      expected: { outcome: { unknown: why }, seconds },
      evidence: stored(run),
    };
  }
  const [one, other = one] = runs.flatMap(({ facts }) => facts ?? []);
  if (one === undefined || other === undefined) throw new Error("a baseline has no run");
  const outcome = expectedOf(one, other);
  const uncompared = "unknown" in outcome ? [] : disagreements(outcome);
  const more = uncompared.length > mostNotes ? [`${uncompared.length - mostNotes} more of that kind`] : [];
  return {
    kind: "known",
    evidence: stored(runs[0]),
    expected: { outcome, seconds },
    ...sweptSteps([one, other]),
    uncompared: [...uncompared.slice(0, mostNotes), ...more].map(
      (what) => `the claim outcome leaves out ${what}`,
    ),
    hasAnswers: one.hasAnswers || other.hasAnswers,
  };
}

function expectedOf(
  { footprints: one }: BaselineFacts,
  { footprints: other }: BaselineFacts,
): ExpectedOutcome {
  if (one === undefined || other === undefined)
    return { unknown: "no leading master answered GET_STATE in a run without a fault" };
  return { drilled: [one.drilled, other.drilled], ended: [one.ended, other.ended] };
}

/** Returns the verdict of the cells that depend on a baseline which did not pass. */
function verdictAfter({ verdict, reason, exitCode }: CellResult): Judged {
  const remedy = "a drill at a message needs a test that passes without the fault";
  if (verdict === "flaky")
    return { verdict: "failed", reason: `the baseline is flaky: ${reason}\n${remedy}`, exitCode: 5 };
  // Other verdicts are about the cluster or the machine, and would have been the cell's own.
  return {
    verdict,
    reason: verdict === "failed" ? `the baseline failed: ${reason}\n${remedy}` : reason,
    exitCode,
  };
}

function testSeconds({ phases, seconds }: CellResult): number {
  return phases.findLast(({ phase }) => phase === "test")?.seconds ?? seconds;
}

function stored(run: BaselineRun | undefined): StoredCell {
  if (run === undefined) throw new Error("a baseline has no run");
  return { cell: run.cell, out: run.out };
}

// Chooses the messages of two baselines at which a sweep strikes. Pure.

type SweptStep = Omit<MessageMoment, "delivery">;

/** A second launch or kill meets a scheduler that already has tasks. A third of the same work adds nothing to that. */
const mostOfOneWork = 2;

function sweptSteps(baselines: Pair<BaselineFacts>): {
  readonly steps: readonly SweptStep[];
  readonly leftOut: readonly Omission[];
} {
  const works = worksOfTasks(baselines, "drilled");
  const one = novelIn(baselines[0].steps, works[0]);
  const other = novelIn(baselines[1].steps, works[1]);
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
