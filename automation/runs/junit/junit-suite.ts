// Handles results that need the whole suite: reruns, tests that never ran, and failures that no test case shows.
import type { TestCase } from "../../report/run-report";
import type { XmlElement } from "./junit-xml";
import { sum } from "../../../core/base/collections";

type Entry = readonly [XmlElement, TestCase];

/** The elements that report a failure. A `rerun` element is a later attempt that failed too. */
export const failures: ReadonlyMap<string, TestCase["outcome"]> = new Map([
  ["failure", "failed"],
  ["error", "error"],
  ["rerunFailure", "failed"],
  ["rerunError", "error"],
]);

/** The elements that report a failed attempt of a test that passed in the end. */
export const flakes: ReadonlySet<string> = new Set(["flakyFailure", "flakyError"]);

/**
 * Corrects the test cases that are directly inside a suite.
 * @param written the case that each `testcase` element describes on its own
 * @param mayBeReruns whether a failed case and a later one with the same name may be attempts of one test
 */
export function casesOfSuite(
  suite: XmlElement,
  written: ReadonlyMap<XmlElement, TestCase>,
  mayBeReruns: boolean,
): Map<XmlElement, TestCase> {
  const { name, tests, skipped } = suite.attributes;
  const passed = [...written.values()].filter(({ outcome }) => outcome === "passed");
  // Jest writes a todo test like a passed one, but does not count it. Surefire also counts too few, hence the times.
  if (Number(tests) === positive(skipped) && passed.every(({ seconds, flaky }) => seconds === 0 && !flaky)) {
    return new Map(
      [...written].map(([element, one]) => [element, hasFailed(one) ? one : { ...one, outcome: "skipped" }]),
    );
  }
  // Other tools repeat a name for other reasons, so only in pytest's files is an uncounted repeat a failed attempt.
  const hasBlankAttempts = name === "pytest" && written.size > Number(tests);
  return new Map(
    byName(written).flatMap((same) => {
      if (hasBlankAttempts) return withoutBlankAttempts(same);
      return mayBeReruns ? withoutFailedAttempts(same) : same;
    }),
  );
}

/** Returns how many more failures a suite counts than its elements show. */
export function hiddenFailures(suite: XmlElement): number {
  const counted = positive(suite.attributes.failures) + positive(suite.attributes.errors);
  // Node's runner writes its totals as comments. They leave out todo tests, so there is nothing to subtract.
  const commented = sum(
    suite.comments.map((comment) => positive(/^ (?:fail|cancelled) (\d+) $/.exec(comment)?.[1])),
  );
  return Math.max(counted === 0 ? 0 : counted - failureElements(suite), commented);
}

export function hasFailed({ outcome }: TestCase): boolean {
  return outcome === "failed" || outcome === "error";
}

function byName(cases: Iterable<Entry>): Entry[][] {
  const groups = new Map<string, Entry[]>();
  for (const [element, one] of cases) {
    const key = JSON.stringify([element.attributes.file, element.attributes.line, one.classname, one.name]);
    groups.getOrInsert(key, []).push([element, one]);
  }
  return [...groups.values()];
}

/** Gradle and gotestsum write each attempt as a test case. Replaces them with one flaky case if the last passed. */
function withoutFailedAttempts(same: readonly Entry[]): readonly Entry[] {
  const failed = same.find(([, one]) => hasFailed(one));
  if (failed === undefined || same.at(-1)?.[1].outcome !== "passed") return same;
  return [[failed[0], { ...failed[1], outcome: "passed", flaky: true }]];
}

/** pytest-rerunfailures writes each failed attempt but the last as a test case without a result. */
function withoutBlankAttempts(same: readonly Entry[]): readonly Entry[] {
  const results = same.filter(([, { outcome }]) => outcome !== "passed");
  if (results.length > 0) return results;
  if (same.length === 1) return same;
  const message = "failed before it was rerun; the JUnit file does not say why";
  return same.slice(-1).map(([element, one]) => [element, { ...one, flaky: true, message }]);
}

function failureElements({ name, children }: XmlElement): number {
  if (failures.has(name) || flakes.has(name)) return 1;
  return sum(children.map(failureElements));
}

function positive(text: string | undefined): number {
  return Number(text) > 0 ? Number(text) : 0;
}
