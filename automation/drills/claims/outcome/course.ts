// Decides from the baselines whether work that keeps being launched is periodic, or a batch that comes to an end. Pure.
import { timerMargin } from "./difference";
import type { Footprint } from "./footprint";
import { overdueAt, recurs } from "./launches";
import { quiet } from "./rest";
import { type Course, type Courses, launchKey, matchWork, type Pair, type Work } from "./work";

/** A run is compared twice, because a test's shutdown can both hide a difference and reveal one. */
export interface Checkpoints<T> {
  /** Just before the test is notified that the drill is over. */
  readonly drilled: T;
  readonly ended: T;
}

/**
 * Work without a course is simply counted, at both checkpoints.
 * @param stepLasted how many milliseconds the step's test took, if it has ended
 */
export function coursesOf(baselines: Checkpoints<Pair<Footprint>>, stepLasted = Infinity): Courses {
  return new Map(
    matchWork(baselines.ended, [], { joinsReplicas: true }).flatMap((work) => {
      const course = courseOf(work, baselines, stepLasted);
      if (course === undefined) return [];
      return work.baselines.flatMap((launches, run) => launches.map((one) => [launchKey(run, one), course]));
    }),
  );
}

/**
 * That work went on when we sent `drilled` proves nothing, because our own clock decided that. But the second baseline
 * gets the file a few launches later than the first, which changes the total of periodic work, and not that of a batch.
 */
function courseOf(
  work: Work,
  { drilled, ended }: Checkpoints<Pair<Footprint>>,
  stepLasted: number,
): Course | undefined {
  const runOf = (run: 0 | 1) => {
    const all = work.baselines[run];
    const early = all.filter(({ at }) => at <= drilled[run].taken);
    const lastEnd = all.reduce((last, { ended: end = Infinity }) => Math.max(last, end), 0);
    return {
      total: all.length,
      late: all.length - early.length,
      goesOn: recurs(early, drilled[run].taken) || recurs(all, ended[run].taken),
      overdue: all.length === 0 ? -Infinity : drilled[run].taken - overdueAt(all),
      epilogue: ended[run].taken - lastEnd,
      isPaced: 2 * all.filter(({ hasWaited }) => hasWaited).length >= all.length - 1,
    };
  };
  const one = runOf(0);
  const other = runOf(1);
  if (!one.goesOn && !other.goesOn) return undefined;
  const isPaced = one.isPaced && other.isPaced;
  if (one.total !== other.total) {
    const [shorter, longer] = one.total < other.total ? [one, other] : [other, one];
    // On a busy machine, periodic work may be a little late.
    if (Math.max(one.overdue, other.overdue) <= quiet) return isPaced ? "periodic" : "cut short";
    return shorter.goesOn && longer.overdue > quiet ? "finished once" : undefined;
  }
  if (Math.max(one.overdue, other.overdue) >= 0) return "batch";
  const isEvenedOut = Math.abs(one.late - other.late) > 1;
  const isAwaited = Math.min(one.late, other.late) > 0 && Math.max(one.epilogue, other.epilogue) <= quiet;
  if (!isEvenedOut && !isAwaited) return "cut short";
  // A test that ends by its own clock evens the totals out too. It ends amid a task, or as soon as without the fault.
  if (Math.min(one.epilogue, other.epilogue) === -Infinity) return isPaced ? "periodic" : "cut short";
  if (ended.every(({ began, taken }) => Math.abs(taken - began - stepLasted) <= timerMargin))
    return isPaced ? "cut short" : "likely batch";
  return isEvenedOut || !isPaced ? "batch" : "likely batch";
}
