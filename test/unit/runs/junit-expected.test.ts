import assert from "node:assert/strict";
import { writeFileSync } from "node:fs";
import * as path from "node:path";
import { judgeAttempt } from "../../../automation/runs/cell/judge";
import { collectTests } from "../../../automation/runs/junit/junit-collect";
import type { CellTests } from "../../../automation/report/run-report";
import { badTests, standingOf, testsLine } from "../../../automation/report/summary";
import { Scratch } from "../../helpers/harness";
import { cellResult } from "../report/fixtures";
import { factsOf, strict } from "./attempt-facts";

/** Reads a file that has a test case for each of these contents. */
function testsWith(...contents: string[]): CellTests {
  using scratch = new Scratch();
  const cases = contents.map((inside, i) => `<testcase name="t${i}">${inside}</testcase>`).join("");
  const counts = `tests="${contents.length}" skipped="${cases.split("<skipped").length - 1}"`;
  writeFileSync(path.join(scratch.path, "a.xml"), `<testsuite name="s" ${counts}>${cases}</testsuite>`);
  return collectTests(scratch.path, "*.xml").tests!;
}

const standing = (inside: string): string => {
  const judged = judgeAttempt(factsOf({ tests: testsWith(inside) }), strict);
  return judged.untested ? "untested" : standingOf(judged);
};

const xfail = `<skipped type="pytest.xfail" message="removed in 1.8"/>`;

describe("an expected failure", () => {
  const written = {
    pytest: xfail,
    "pytest, without a reason": `<skipped type="pytest.xfail" message=""/>`,
    xmlrunner: `<skipped type="XFAIL" message="expected failure: 404"/>`,
    nose2: `<skipped message="expected test failure">Traceback</skipped>`,
    "Node's runner": `<skipped type="todo" message="true"/><failure message="404"/>`,
    Catch2: `<skipped message="TEST_CASE tagged with !mayfail"/><failure type="CHECK"/>`,
    Spock: `<skipped>org.opentest4j.TestAbortedException: Feature not yet implemented correctly.</skipped>`,
    "JUnit Pioneer": `<skipped message="Test marked as temporarily 'expected to fail' failed as expected"/>`,
  };
  for (const [tool, inside] of Object.entries(written))
    it(`counts as a test case that ran, as written by ${tool}`, () => {
      assert.equal(standing(inside), "passed");
    });

  it("differs from a test case that never ran", () => {
    const unrun = [
      `<skipped type="pytest.xfail" message="[NOTRUN] crashes"/>`,
      `<skipped type="pytest.skip" message="expected to fail, so xfail it later"/>`,
      `<skipped type="todo" message="true"/>`,
    ];
    assert.deepEqual(unrun.map(standing), ["untested", "untested", "untested"]);
  });

  it("does not excuse an error in the teardown", () => {
    assert.equal(standing(`${xfail}<error message="teardown"/>`), "failed");
  });

  it("is counted apart from the skipped and the failed cases", () => {
    const tests = testsWith(xfail, "<skipped/>", "<failure/>", "<error/>", "");
    assert.equal(
      testsLine(cellResult({ tests })),
      "5 test cases: 1 passed, 1 failed, 1 with an error, 1 failed as expected, 1 skipped",
    );
    assert.deepEqual(badTests({ tests }), ["s: t2", "s: t3"]);
  });
});
