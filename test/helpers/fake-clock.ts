import assert from "node:assert/strict";
import { mock } from "node:test";
import { setImmediate as tick } from "node:timers/promises";

/** Gives each test of a `describe` a clock that starts at `now`, in epoch milliseconds, and moves only in `runClock`. */
export function useFakeClock(now: number): void {
  beforeEach(() => {
    mock.timers.enable({ apis: ["setTimeout", "Date"], now });
    const start = Math.ceil(performance.now());
    mock.method(performance, "now", () => start + Date.now() - now);
  });
  afterEach(() => mock.reset());
}

/** Advances the clock in steps of 250 ms until `work` has ended. Fails if it reaches `limit` first. */
export async function runClock<T>(work: Promise<T>, limit: number, afterStep: () => void): Promise<T> {
  const over = work.then(Boolean, Boolean).then(() => true);
  while (!(await Promise.race([over, tick(false)]))) {
    assert.ok(Date.now() < limit, "it never ends");
    mock.timers.tick(250);
    afterStep();
  }
  return work;
}
