// Describes the messages of two baselines at which a sweep causes no fault. Pure.
import type { Step } from "../../../core/model/spec/drill-spec";
import { numberedStep, stepText } from "../../../core/drills/message-moment";
import { count } from "../../../core/base/text";
import type { BaselineFacts, TakenStep } from "../claims/baseline-facts";
import { durationOf, type Expectation } from "../claims/outcome/claim";
import { recurs, tallyOf } from "../claims/outcome/launches";
import { matchWork, type Pair } from "../claims/outcome/work";
import { aboutSweep } from "../../report/summary";

export interface Omission {
  readonly text: string;
  /** Set if launches or kills stay untested, which fails the sweep. Says how to have them tested. */
  readonly remedy?: string | undefined;
}

/** A test that begins to kill its tasks within this many milliseconds of the file "drilled" has waited for that file. */
const cleanUpDelay = 5000;
const slowCleanUp = `\n  kills count as a clean-up only if they begin within ${cleanUpDelay / 1000} s of it`;

/** @param novel the names of the messages in each baseline that would be worth a step */
export function omissionsOf(baselines: Pair<BaselineFacts>, novel: Pair<ReadonlySet<string>>): Omission[] {
  const works = worksOfTasks(baselines, "ended");
  const all = ([0, 1] as const).flatMap((run) =>
    baselines[run].steps
      .filter((taken) => !isIdle(taken))
      .map((taken) => {
        const name = numberedStep({ ...taken.step, occurrence: taken.occurrence });
        const changes = changesTasks(taken.step) ? taken.tasks : [];
        return {
          ...{ ...taken, run, name, kind: stepText(taken.step) },
          novelIn: novel.filter((names) => names.has(name)).length,
          effects: changes.map((id) => `${taken.step.type} ${works[run].get(id)?.number ?? ""}`),
        };
      }),
  );
  const fit = all.filter(({ unfit }) => unfit === undefined);
  const kinds = new Set(fit.map(({ kind }) => kind));
  const swept = new Set(fit.flatMap(({ novelIn, effects }) => (novelIn === 2 ? effects : [])));
  const early = worksOfTasks(baselines, "drilled");
  const recurring = new Set(
    fit.flatMap(({ run, tasks, effects }) =>
      effects.filter((_, i) => early[run].get(tasks[i] ?? "")?.isRecurring),
    ),
  );
  const unsteady = fit.filter(({ novelIn }) => novelIn === 1);
  const late = all.filter(({ unfit }) => unfit === "drilled");
  const cleansUp = baselines.every(isCleaningUp);
  const lateWork = late.filter(
    ({ kind, effects }) => effects.some((one) => !recurring.has(one)) && !(kind === "KILL" && cleansUp),
  );
  const needed = lateWork.reduce(
    (most, { at, run }) => Math.max(most, at - (baselines[run].steps[0]?.at ?? at)),
    0,
  );
  const launches = all.some(({ kind, effects }) => kind === "ACCEPT" && effects.length > 0);
  return [
    ...(launches ? [] : [noLaunch]),
    ...leaves(
      unsteady.map(({ name }) => name),
      "what came in only one of two runs without a fault",
      unsteady.some(({ effects }) => effects.some((one) => !swept.has(one)))
        ? "have the test do the same work in the same order in every run"
        : undefined,
    ),
    ...leaves(
      late.map(({ kind }) => (kinds.has(kind) ? `a further ${kind}` : kind)),
      'what came only after the file "drilled"',
      lateWork.length > 0
        ? `write work: ${Math.ceil(needed / 10_000) * 10 + 10}s in the drill, and have the test do its work before it waits for that file${cleansUp ? "" : slowCleanUp}`
        : undefined,
    ),
    ...leaves(
      all.flatMap(({ unfit, kind }) => (unfit === "reconciled" && !kinds.has(kind) ? kind : [])),
      "what came only in answer to reconciliation",
    ),
    ...leaves(
      fit.flatMap(({ novelIn, effects, kind }) => (novelIn === 0 && effects.length > 0 ? kind : [])),
      "repetitions for the same work, which a drill can name with occurrence",
    ),
  ];
}

/** Says how much of the test a step's sweep has seen. Only the user can tell whether more work would have followed. */
export function coverageNote({ expected }: { readonly expected?: Expectation }): string[] {
  if (expected?.isSwept !== true || "unknown" in expected.outcome) return [];
  const { drilled } = expected.outcome;
  const { ran, killed, running } = tallyOf(drilled[0].launches);
  const tasks = `${count(ran, "task")} launched, ${killed} killed, ${running} still running`;
  return [`the sweep covers ${Math.round(durationOf(drilled) / 1000)} s of the test: ${tasks}`];
}

export function changesTasks({ type }: Step): boolean {
  return type === "ACCEPT" || type === "KILL";
}

/** The numbered pieces of work in one baseline, by task id. */
export type WorksOfTasks = ReadonlyMap<string, { readonly number: number; readonly isRecurring: boolean }>;

/** Without Mesos' state, the maps are empty, and all tasks count as the same work. */
export function worksOfTasks(
  [{ footprints: one }, { footprints: other }]: Pair<BaselineFacts>,
  checkpoint: "drilled" | "ended",
): Pair<WorksOfTasks> {
  const works =
    one && other ? matchWork([one[checkpoint], other[checkpoint]], [], { joinsReplicas: true }) : [];
  const taken = [one, other].map((footprints) => footprints?.[checkpoint].taken ?? 0);
  const of = (run: 0 | 1): WorksOfTasks =>
    new Map(
      works.flatMap(({ baselines }, number) => {
        const isRecurring = baselines.some((launches, i) => recurs(launches, taken[i] ?? 0));
        return baselines[run].map(({ id }) => [id, { number, isRecurring }] as const);
      }),
    );
  return [of(0), of(1)];
}

const noLaunch: Omission = {
  text: `${aboutSweep} launches, because the runs without a fault had none`,
  remedy: "have the test launch a task, and if that takes long, say how long with work: in the drill",
};

function isIdle({ step: { type }, operations }: TakenStep): boolean {
  return (
    /^(?:OFFERS|DECLINE|RESCIND|HEARTBEAT)$/.test(type) || (type === "ACCEPT" && operations.length === 0)
  );
}

function isCleaningUp({ steps, footprints }: BaselineFacts): boolean {
  const first = steps.find(({ step, unfit }) => unfit === "drilled" && step.type === "KILL");
  return first === undefined || first.at <= (footprints?.drilled.taken ?? 0) + cleanUpDelay;
}

function leaves(names: readonly string[], what: string, remedy?: string): Omission[] {
  return names.length === 0
    ? []
    : [{ text: `${aboutSweep} ${what}: ${[...new Set(names)].sort().join(", ")}`, remedy }];
}
