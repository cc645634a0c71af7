import type { Suite, Test } from "mocha";

const independent = new WeakSet<Suite>();

/** Declares that a nested suite shares the hooks of its `inOrder` parent, but needs none of that parent's tests. */
export function standsAlone(suite: Suite): void {
  independent.add(suite);
}

/**
 * Declares that each test of a suite builds on the ones before it. If `--grep` leaves some of those out, they run
 * first, so that every test also passes alone. No test may depend on one that is tagged for a later tier.
 */
export function inOrder(suite: Suite): void {
  const done = new Set<Test>();
  suite.beforeEach("run the earlier tests that were not selected", async function () {
    const current = this.currentTest!;
    if (current.parent !== suite && independent.has(current.parent!)) return;
    const earlier =
      current.parent === suite ? suite.tests.slice(0, suite.tests.indexOf(current)) : suite.tests;
    const missing = earlier.filter(
      (test) => !done.has(test) && !test.pending && !/@(long|soak)$/.test(test.title),
    );
    this.timeout(suite.timeout() * (missing.length + 1));
    for (const test of missing) {
      done.add(test);
      await (test.fn as () => unknown).call(this);
    }
    done.add(current);
  });
}
