import assert from "node:assert/strict";
import { readJunit } from "../../../automation/runs/junit/junit-read";

const read = (text: string): string[] =>
  readJunit(Buffer.from(text)).map(({ name, outcome, flaky, message }) =>
    [name, flaky ? "flaky" : outcome, message].join(" ").trim(),
  );
const suite = (inside: string, attributes = ""): string =>
  `<testsuite name="s" ${attributes}>${inside}</testsuite>`;
const failed = `<testcase name="a"><failure message="no"/></testcase>`;
const passed = `<testcase name="a"/>`;

describe("the outcomes in a JUnit file", () => {
  it("include an error outside any test case", () => {
    assert.deepEqual(read(suite(`${passed}<error message="set-up"/>`)), ["a passed", "s error set-up"]);
  });

  it("include, once, failures that only the counters show", () => {
    assert.deepEqual(
      read(`<testsuites errors="2">${suite(passed, `failures="1" errors="1"`)}</testsuites>`),
      ["a passed", "s error the JUnit file counts 2 failures that no test case shows"],
    );
  });

  it("include a counted failure next to a todo test that failed", () => {
    const todo = `<testcase name="a"><skipped type="todo"/><failure/></testcase>`;
    assert.deepEqual(read(suite(todo, `failures="1"`)), ["a skipped todo"]);
    assert.match(read(suite(todo, `failures="2"`))[1] ?? "", /^s error .* counts 1 failure /);
  });

  it("add no error for a flaky case that the counters include", () => {
    const flaky = `<testcase name="a"><flakyFailure message="no"/></testcase>`;
    assert.deepEqual(read(suite(flaky, `failures="1"`)), ["a flaky no"]);
    assert.deepEqual(read(suite(failed + passed, `failures="1"`)), ["a flaky no"]);
  });

  it("follow the attributes status and result", () => {
    const attributes = [
      `status="notrun"`,
      `status="disabled"`,
      `status="run" result="skipped"`,
      `status="fail"`,
      `status="run" result="completed"`,
    ];
    assert.deepEqual(read(suite(attributes.map((one, i) => `<testcase name="${i}" ${one}/>`).join(""))), [
      "0 skipped",
      "1 skipped",
      "2 skipped",
      "3 failed",
      "4 passed",
    ]);
  });

  for (const [inside, expected] of [
    [`<failure message="no"/><skipped/>`, "a failed no"],
    [`<rerunFailure message="no"/>`, "a failed no"],
    [`<rerunError message="no"/>`, "a error no"],
    [`<flakyFailure message="no"/><skipped/>`, "a failed no"],
    [`<flakyFailure message="first"/><failure message="no"/>`, "a failed no"],
  ] as const) {
    it(`count a case with ${inside} as a failure`, () => {
      assert.deepEqual(read(suite(`<testcase name="a">${inside}</testcase>`)), [expected]);
    });
  }

  it("keep a failure that follows a pass with the same name", () => {
    assert.deepEqual(read(suite(passed + failed)), ["a passed", "a failed no"]);
  });

  it("do not take a namesake in another suite, class or source file for a rerun", () => {
    for (const text of [
      `<testsuites>${suite(failed)}${suite(passed)}</testsuites>`,
      `<testsuites>${failed}${passed}</testsuites>`,
      suite(`${failed}<testcase name="a" classname="Other"/>`),
      suite(`${failed}<testcase name="a" file="other.js"/>`),
    ]) {
      assert.deepEqual(read(text), ["a failed no", "a passed"], text);
    }
  });

  it("do not take two passes with the same name for a rerun", () => {
    assert.deepEqual(read(suite(passed + passed, `tests="1"`)), ["a passed", "a passed"]);
    assert.deepEqual(read(`<testsuite name="pytest" tests="2">${passed}${passed}</testsuite>`), [
      "a passed",
      "a passed",
    ]);
  });

  it("are those of the last attempt if pytest has rerun a case", () => {
    const rerun = (last: string) =>
      read(`<testsuite name="pytest" tests="1">${passed}${passed}${last}</testsuite>`);
    assert.deepEqual(rerun(failed), ["a failed no"]);
    assert.match(rerun(passed).join("\n"), /^a flaky failed before it was rerun.*$/);
  });

  it("include the failures that Node counts in a comment", () => {
    assert.match(read(`<testsuites>${passed}<!-- fail 12 --></testsuites>`)[1] ?? "", /counts 12 failures/);
  });

  it("can be read if an attribute holds a long stack trace", () => {
    const long = failed.replace("no", "at x ".repeat(60_000));
    assert.match(read(suite(long)).join(), /^a failed at x/);
  });

  it("count a case that took time as run, even if its suite counts no tests", () => {
    const cases = `${passed}<testcase name="b" time="0.2"/>`;
    assert.deepEqual(read(suite(cases, `tests="0"`)), ["a passed", "b passed"]);
  });
});
