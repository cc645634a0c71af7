import type { CellTests } from "../../../automation/report/run-report";
import type { AttemptFacts, TestOutcome } from "../../../automation/observation/evidence/facts";
import type { VerdictPolicy } from "../../../automation/worker/protocol";

export const plain: VerdictPolicy = { timeout: 60, junit: undefined, strict: false };
export const lenient: VerdictPolicy = { ...plain, untested: "warn" };
export const strict: VerdictPolicy = { ...plain, strict: true };

/** The facts of an attempt whose test reached its cluster and exited with 0, unless `test` says otherwise. */
export function factsOf(test: Partial<TestOutcome> = {}): AttemptFacts {
  const exit = { code: 0, timedOut: false, signal: undefined, message: "" };
  return {
    up: { kind: "ready" },
    interrupted: false,
    test: { ...exit, tests: undefined, unread: [], reach: { seen: true }, warnings: [], ...test },
  };
}

/** The results of three test cases that passed, unless `counts` says otherwise. */
export function casesWith(counts: Partial<CellTests> = {}): CellTests {
  return { files: 1, total: 3, failures: 0, errors: 0, skipped: 0, cases: [], ...counts };
}
