import assert from "node:assert/strict";
import { symlinkSync } from "node:fs";
import { collectTests } from "../../../automation/runs/junit/junit-collect";
import { readJunit } from "../../../automation/runs/junit/junit-read";
import { redactResult } from "../../../automation/runs/results/redact-results";
import type { CellResult } from "../../../automation/report/run-report";
import { filterOf } from "../../../core/redaction/redact";
import { useScratch } from "../../helpers/scratch";

const read = (text: string): ReturnType<typeof readJunit> => readJunit(Buffer.from(text));

describe("readJunit", () => {
  it("returns the outcome, duration and message of test cases at any nesting depth", () => {
    const cases = read(`<?xml version="1.0"?>
<testsuites><testsuite name="all"><testsuite name="core">
  <testcase name="starts" classname="a.B" time="1,234.5"/>
  <testcase name="runs" classname="a.B" time="0.2"><failure message="no offers" type="E">at <![CDATA[<line 3>]]></failure></testcase>
  <testcase name="ends"><error type="Timeout"/></testcase>
  <testcase name="later"><skipped/></testcase>
</testsuite></testsuite></testsuites>`);
    assert.deepEqual(
      cases.map(({ suite, classname, name, outcome, seconds, message, detail }) =>
        [suite, classname, name, outcome, seconds, message, detail].join("|"),
      ),
      [
        "core|a.B|starts|passed|1234.5||",
        "core|a.B|runs|failed|0.2|no offers|at <line 3>",
        "core||ends|error|0|Timeout|",
        "core||later|skipped|0||",
      ],
    );
  });

  it("decodes the file in its declared encoding", () => {
    const text = `<?xml version="1.0" encoding="ISO-8859-1"?><testsuite name="s"><testcase name="Zürich"/></testsuite>`;
    assert.equal(readJunit(Buffer.from(text, "latin1"))[0]?.name, "Zürich");
  });

  it("rejects a truncated file, other kinds of XML, and plain text", () => {
    for (const [text, why] of [
      [`<testsuite name="s"><testcase name="a">`, /is not well-formed XML \(line 1: Unclosed/],
      ["all tests passed\n", /is not well-formed XML/],
      ["", /is empty/],
      ["<html><body/></html>", /is not a JUnit file: its root is html/],
    ] as const) {
      assert.throws(() => read(text), why, text);
    }
  });

  it("guards against entity expansion and oversized failure messages", () => {
    const bomb = `<!DOCTYPE t [<!ENTITY a "aaaa"><!ENTITY b "&a;&a;">]><testsuite name="s"><testcase name="x"><failure>&b;</failure></testcase></testsuite>`;
    assert.throws(() => read(bomb), /is not well-formed XML/);
    const long = `<testsuite name="s"><testcase name="x"><failure message="${"m".repeat(9000)}">${"d".repeat(90_000)}</failure></testcase></testsuite>`;
    const [one] = read(long);
    assert.ok((one?.message.length ?? 0) <= 4000 && (one?.detail.length ?? 0) <= 4000);
  });
});

describe("collectTests", () => {
  const scratch = useScratch();

  it("names an invalid JUnit file but still merges the valid ones", () => {
    scratch.file(
      "a.xml",
      `<testsuite name="a"><testcase name="1"/><testcase name="2"><failure/></testcase></testsuite>`,
    );
    scratch.file("deep/b.xml", `<testsuite name="b"><testcase name="3"><skipped/></testcase></testsuite>`);
    scratch.file("c.xml", "Killed\n");
    symlinkSync("/etc/passwd", scratch.at("d.xml"));
    const { tests, unread, warnings } = collectTests(scratch.path, "**/*.xml");
    assert.deepEqual(
      { ...tests, cases: tests?.cases.map(({ name }) => name) },
      {
        files: 2,
        total: 3,
        failures: 1,
        errors: 0,
        skipped: 1,
        cases: ["1", "2", "3"],
      },
    );
    assert.deepEqual(warnings, []);
    assert.deepEqual(
      unread.map(({ file }) => file),
      ["c.xml", "d.xml"],
    );
    assert.match(unread[0]?.reason ?? "", /^is not well-formed XML/);
    assert.equal(unread[1]?.reason, "is a symbolic link, which is not followed");
  });

  it("keeps the failures and the correct totals if there are too many test cases to report", () => {
    const cases = Array.from(
      { length: 3000 },
      (_, i) => `<testcase name="${i}">${i === 2999 ? "<error/>" : ""}</testcase>`,
    );
    scratch.file("a.xml", `<testsuite name="a">${cases.join("")}</testsuite>`);
    const { tests } = collectTests(scratch.path, "*.xml");
    assert.deepEqual([tests?.total, tests?.errors, tests?.cases.length], [3000, 1, 1000]);
    assert.equal(tests?.cases[0]?.name, "2999");
  });

  it("redacts secrets in names, messages, details and reasons", () => {
    const secret = "hunter2&<5";
    const shown = "hunter2&amp;&lt;5";
    const attribute = (length: number): string => `${"x".repeat(length - 5)}${shown}`;
    scratch.file(
      "a.xml",
      `<testsuite name="${shown}"><testcase name="${attribute(300)}" classname="${shown}">
        <failure message="${attribute(500)}">${"d".repeat(3995)}hunter2<![CDATA[&<5]]></failure>
      </testcase></testsuite>`,
    );
    scratch.file("b.xml", "<hunter2>");
    const found = collectTests(scratch.path, "*.xml");
    const result = { tests: found.tests, unreadJunit: found.unread } as CellResult;
    const { tests, unreadJunit: unread = [] } = redactResult(result, filterOf([secret, "hunter2"]));
    assert.equal(tests?.failures, 1);
    assert.equal(tests.cases[0]?.suite, "[secret]");
    assert.match(unread[0]?.reason ?? "", /^is not a JUnit file: its root is \[secret\]/);
    assert.equal(JSON.stringify([tests, unread]).includes("hunt"), false);
  });

  it("warns if no JUnit file is found", () => {
    const { tests, warnings } = collectTests(scratch.path, "*.xml");
    assert.equal(tests, undefined);
    assert.match(warnings[0] ?? "", /no file matches \*\.xml below/);
  });
});
