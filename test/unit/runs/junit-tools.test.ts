import assert from "node:assert/strict";
import { readdirSync } from "node:fs";
import * as path from "node:path";
import { collectTests } from "../../../automation/runs/junit/junit-collect";
import type { TestCase } from "../../../automation/report/run-report";
import { packageRoot } from "../../../core/system/paths";

/** The README in this folder says how each file was made. */
const folder = path.join(packageRoot, "test/unit/runs/junit-files");

/** The outcomes of each file's test cases, in order. */
const outcomes: Readonly<Record<string, string>> = {
  "gotestsum-broken": "failed",
  "gotestsum-mixed": "failed skipped passed",
  "gotestsum-none": "",
  "gotestsum-rerun": "flaky failed failed failed passed passed",
  "gotestsum-skipped": "skipped",
  "gradle-hook": "failed",
  "gradle-mixed": "failed passed failed skipped",
  "gradle-rerun": "failed failed flaky flaky failed failed failed failed",
  "gradle-rerun-merged": "failed failed flaky flaky",
  "gradle-skipped": "skipped",
  "jest-hook": "passed failed",
  "jest-load-reported": "error failed",
  // The fourth is a todo test, which Jest writes exactly like a passed one.
  "jest-mixed": "passed failed skipped passed passed",
  "jest-none": "",
  "jest-skipped": "skipped",
  "jest-todo": "skipped",
  // The fifth passed on a retry, of which Mocha writes nothing.
  "mocha-mixed": "passed failed skipped skipped passed failed",
  "mocha-none": "",
  "mocha-skipped": "skipped",
  "mocha10-mixed": "passed failed skipped skipped passed failed",
  "node-load": "failed",
  "node-mixed": "passed failed skipped skipped skipped passed",
  "node-parent": "passed error",
  "node-skipped": "skipped skipped",
  "node-todo": "failed skipped passed",
  "pytest-load": "error",
  "pytest-mixed": "passed failed error skipped skipped passed failed error error",
  "pytest-none": "",
  "pytest-rerun": "flaky failed passed",
  "pytest-skipped": "skipped",
  "pytest-subtests": "failed",
  "surefire-hook": "error",
  "surefire-mixed": "error passed failed skipped",
  "surefire-none": "",
  "surefire-rerun": "error failed flaky flaky",
  "surefire-skipped": "skipped",
  "vitest-load": "failed",
  "vitest-mixed": "passed failed skipped skipped passed",
  "vitest-none": "",
  "vitest-skipped": "skipped",
  "vitest-unhandled": "passed error",
};

function casesOf(name: string): readonly TestCase[] {
  const { tests, unread } = collectTests(folder, `${name}.xml`);
  assert.deepEqual(unread, []);
  assert.ok(tests);
  return tests.cases;
}

describe("the JUnit files of real tools", () => {
  const names = readdirSync(folder).flatMap((file) => (file.endsWith(".xml") ? [file.slice(0, -4)] : []));

  it("give the outcome of each test case", () => {
    const outcomesOf = (name: string): string =>
      casesOf(name)
        .map(({ outcome, flaky }) => (flaky && outcome === "passed" ? "flaky" : outcome))
        .join(" ");
    assert.deepEqual(Object.fromEntries(names.map((name) => [name, outcomesOf(name)])), outcomes);
  });

  for (const name of names.filter((one) => one.endsWith("-mixed"))) {
    it(`give a message without colour codes: ${name}`, () => {
      const failed = casesOf(name).find((one) => /fails/i.test(one.name));
      assert.match(failed?.detail ?? "", /got TASK_LOST \S*& <more>/);
      assert.match(failed?.message ?? "", /^$|^Failed$|got TASK_LOST \S*& <more>$/);
    });
  }

  for (const name of ["surefire-rerun", "gradle-rerun", "gradle-rerun-merged", "gotestsum-rerun"]) {
    it(`give the first failure of a test that passed on a rerun: ${name}`, () => {
      const flaky = casesOf(name).find((one) => /reruns\b/i.test(one.name));
      assert.match(flaky?.detail ?? "", /first try/);
      assert.match(flaky?.message ?? "", /first try$|^Failed$/);
    });
  }
});
