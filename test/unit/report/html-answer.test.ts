import assert from "node:assert/strict";
import { explanation } from "../../../automation/report/explanation";
import { htmlReport } from "../../../automation/report/formats/html";
import type { CellResult, CellTests, TestCase } from "../../../automation/report/run-report";
import { combineAttempts } from "../../../automation/runs/results/verdicts";
import { cellResult, runReport, sampleReport } from "./fixtures";

function testsWith(outcome: TestCase["outcome"], message: string, names = ["starts"]): CellTests {
  const cases = names.map((name) => ({
    suite: "web",
    classname: "",
    name,
    outcome,
    seconds: 1,
    message,
    detail: `at line 3: ${message}`,
  }));
  const skipped = outcome === "skipped" ? names.length : 0;
  return { files: 1, total: names.length, failures: names.length - skipped, errors: 0, skipped, cases };
}

/** Returns the contents of a cell's card, without those of its closed folds. */
function shown(cell: CellResult): string {
  const [, card = ""] = htmlReport(runReport([cell])).split('class="body">');
  return card.replace(/<details class="log">.*?<\/details>/gs, "");
}

describe("the answer in the HTML report", () => {
  const findings = [{ text: "Mesos sent TASK_STARTING", tie: "stopped", case: "starts" }] as const;
  const failed = cellResult({
    verdict: "failed",
    reason: "the test ended with exit code 1: web: starts: not running",
    tests: testsWith("failed", "not running"),
    testTail: ["FAILED: not running"],
    difference: { against: { name: "old", displayName: "old" }, outcome: "found", findings, notes: [] },
  });

  it("comes before the assertion, which appears once, also after a retry or without JUnit files", () => {
    for (const cell of [failed, combineAttempts([failed, failed], false), { ...failed, tests: null }])
      assert.deepEqual(shown(cell).match(/TASK_STARTING|not running/g), ["TASK_STARTING", "not running"]);
  });

  it("is also above a large matrix", () => {
    assert.match(htmlReport(runReport([...sampleReport().cells, failed])), /TASK_STARTING.*<h2 id="matrix"/s);
  });

  it("says why a test skipped", () => {
    const skipped = cellResult({ untested: true, tests: testsWith("skipped", "MASTER is not set") });
    assert.match(shown(skipped), /MASTER is not set/);
  });

  it("names its test case in plain text only if several failed", () => {
    assert.match(explanation(failed), /^lead: /m);
    assert.match(
      explanation({ ...failed, tests: testsWith("failed", "no", ["starts", "stops"]) }),
      /^lead for starts: /m,
    );
  });
});
