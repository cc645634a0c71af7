import assert from "node:assert/strict";
import os from "node:os";
import { mock } from "node:test";
import type { LookAhead } from "../../../automation/runs/run-options";
import { watchLoad } from "../../../automation/runs/scheduling/load";

/** Measures a machine with eight processors, of which so many are busy in each second. */
function idleAfter(busy: readonly number[], lookAhead: LookAhead, engineProcessors?: number): number[] {
  const times = { user: 0, nice: 0, sys: 0, idle: 0, irq: 0 };
  mock.timers.enable({ apis: ["setInterval"] });
  mock.method(os, "availableParallelism", () => 8);
  mock.method(os, "cpus", () => [{ times }]);
  try {
    const seen: number[] = [];
    using _watch = watchLoad(lookAhead, engineProcessors, ({ idle }) => seen.push(idle));
    for (const count of busy) {
      times.user += count;
      times.idle += 8 - count;
      mock.timers.tick(1000);
    }
    return seen;
  } finally {
    mock.reset();
  }
}

describe("the idle processors of a run", () => {
  it("are those of the last second alone", () => {
    assert.deepEqual(idleAfter([8, 1, 6], "auto"), [0, 7, 2]);
  });

  it("are at most the engine's, which may be doing all the work", () => {
    assert.deepEqual(idleAfter([0, 1], "auto", 2), [2, 1]);
  });

  it("set no limit with --look-ahead always", () => {
    assert.deepEqual(idleAfter([8], "always"), [Infinity]);
  });
});
