import { badCases, badTests } from "../../report/summary";
import type { TestOutcome } from "../../observation/evidence/facts";
import { testLabels } from "../../report/reason-labels";

/** Describes how a test failed. */
export function testFailure(test: TestOutcome | undefined, timeout: number): string {
  if (test === undefined) return testLabels.notRun;
  const [failed = test.message, ...more] = failuresOf(test);
  const others = more.length === 0 ? "" : ` (and ${more.length} more)`;
  const last = failed === "" ? "" : `: ${failed}${others}`;
  if (test.timedOut) return `${testLabels.timedOut} ${timeout} s${last === "" ? "" : `; it printed${last}`}`;
  if (test.signal !== undefined) return `${testLabels.killed} ${test.signal}${last}`;
  return `${testLabels.exited} ${test.code ?? "?"}${last}`;
}

/**
 * Describes the failed test cases. For ctest, the failure reasons are taken from the console output, because
 * its JUnit files omit them.
 */
function failuresOf(test: TestOutcome): string[] {
  const bad = badCases(test.tests);
  const [first] = bad;
  if (
    first === undefined ||
    test.message === "" ||
    bad.some(({ message, detail }) => message + detail !== "")
  )
    return badTests(test);
  return [test.message.includes(first.name) ? test.message : `${first.name}: ${test.message}`];
}
