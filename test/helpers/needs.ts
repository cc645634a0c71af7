import type { AsyncFunc, Func, Suite, Test } from "mocha";

export const isRoot = process.platform === "linux" && process.getuid?.() === 0;

interface Declarations {
  describe(title: string, body: (this: Suite) => void): Suite;
  it(title: string, body: Func | AsyncFunc): Test;
}

/**
 * Returns `describe` and `it` functions for tests that only root on Linux can run. For other users neither
 * the tests nor their hooks run, and the test runner counts them as skipped. A test that is skipped in any
 * other way counts as failed.
 * @param reason the text that follows "needs root to" in the skip message
 */
export function needsRoot(reason: string): Declarations {
  // Look up Mocha's globals at call time, because Mocha redefines them for each file and has not yet defined
  // them during global setup.
  if (isRoot)
    return { describe: (title, body) => describe(title, body), it: (title, body) => it(title, body) };
  const skipReason = `needs root to ${reason}`;
  return {
    describe: (title, body) => Object.assign(describe.skip(title, body) as Suite, { skipReason }),
    it: (title, body) => Object.assign(it.skip(title, body), { skipReason }),
  };
}

/** Versions of `describe` and `it` for tests that start emulated hosts (test/lab) and therefore need root. */
export const needsLab = needsRoot("start the lab's machines");
