/** The resources that a job needs while it runs. */
export interface Needs {
  /** Peak memory in bytes. */
  readonly memory: number;
  /** The part of that memory which is on the Docker engine's machine. Default: none; in a capacity, no limit. */
  readonly engineMemory?: number;
}

/** The resources that may be in use at once. */
export interface Capacity extends Needs {
  /** The maximum number of running jobs, not counting those that are only cleaning up. */
  readonly slots: number;
  /** The maximum number of running jobs, including those that are only cleaning up. Default: no limit. */
  readonly jobs?: number;
}

/** Returns the position of the job that should start next. */
export type Choice<Work> = (waiting: readonly Work[]) => number;

/**
 * Starts jobs in order, as many at once as the capacity allows. A job that exceeds the whole capacity runs
 * alone. Rejects with the first error once every started job has finished.
 * @param run may call `freeSlot` when only its cleanup remains; the job's memory stays reserved until it ends
 * @param choose picks the next job from those that are waiting; it is called again whenever capacity is freed
 */
export async function runQueued<Work extends Needs>(
  all: readonly Work[],
  { slots, memory, engineMemory = Infinity, jobs = Infinity }: Capacity,
  run: (work: Work, freeSlot: () => void) => Promise<void>,
  choose?: Choice<Work>,
): Promise<void> {
  const running = new Set<Promise<void>>();
  const inSlots = new Set<number>();
  const errors: unknown[] = [];
  let used = 0;
  let usedOnEngine = 0;
  let wake = (): void => undefined;
  const fits = (work: Work): boolean =>
    running.size === 0 ||
    (inSlots.size < slots &&
      running.size < jobs &&
      used + work.memory <= memory &&
      usedOnEngine + (work.engineMemory ?? 0) <= engineMemory);
  const waiting = [...all];
  while (errors.length === 0) {
    const next = choose?.(waiting) ?? 0;
    const work = waiting[next];
    if (work === undefined) break;
    if (!fits(work)) {
      await new Promise<void>((resolve) => (wake = resolve));
      continue;
    }
    waiting.splice(next, 1);
    const index = waiting.length;
    used += work.memory;
    usedOnEngine += work.engineMemory ?? 0;
    inSlots.add(index);
    const freeSlot = (): void => {
      inSlots.delete(index);
      wake();
    };
    const ended: Promise<void> = run(work, freeSlot)
      .catch((error: unknown) => {
        errors.push(error);
      })
      .finally(() => {
        used -= work.memory;
        usedOnEngine -= work.engineMemory ?? 0;
        running.delete(ended);
        freeSlot();
      });
    running.add(ended);
  }
  await Promise.all(running);
  if (errors.length > 0) throw errors[0];
}
