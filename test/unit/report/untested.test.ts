import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import fc from "fast-check";
import { suggestedCommand } from "../../../automation/cli/matrix/next-steps";
import { jsonView } from "../../../automation/terminal/json";
import { finishedLine } from "../../../automation/terminal/lines";
import { earlierVerdict, isConclusive, testedCell } from "../../../automation/runs/bisect/earlier-results";
import { nearestPassing } from "../../../automation/runs/results/differences";
import { mergeReports } from "../../../automation/runs/results/merge";
import { readRunReport } from "../../../automation/runs/results/run-folder";
import { RunRecord } from "../../../automation/runs/results/run-record";
import { combineAttempts } from "../../../automation/runs/results/verdicts";
import { htmlReport } from "../../../automation/report/formats/html";
import { jsonReport } from "../../../automation/report/formats/json";
import { junitReport } from "../../../automation/report/formats/junit";
import { markdownReport } from "../../../automation/report/formats/markdown";
import { verdictTable } from "../../../automation/report/formats/table";
import type { CellResult, Contact, RunReport, Verdict } from "../../../automation/report/run-report";
import { badTests, noFramework } from "../../../automation/report/summary";
import { useScratch } from "../../helpers/scratch";
import { placedCell, runReport } from "./fixtures";
import { assertValidJunit } from "./junit-schema";

const versions = ["1.4.3", "1.7.3", "1.8.1", "1.11.0"];

function cell(index: number, contact: Contact | undefined, verdict: Verdict = "passed"): CellResult {
  return {
    ...placedCell({ mesos: versions[index] ?? "" }, index, verdict),
    warnings: contact === "none" ? [noFramework] : [],
    ...(contact === undefined ? {} : { contact }),
  };
}

const marked = ({ cells }: RunReport): boolean[] => cells.map(({ untested }) => untested === true);

const nextStep = (cells: readonly CellResult[]): string =>
  suggestedCommand(cells, { file: "m.yaml", keep: "never" }, []).join();

describe("a cell that passes without a framework", () => {
  const out = useScratch();

  type Settings = Partial<RunRecord["about"]>;
  const begin = (cells: readonly CellResult[], settings: Settings = {}): RunRecord =>
    new RunRecord({ run: "r", matrix: "m", out: out.path, cells, total: cells.length, ...settings }, () => 0);
  const run = (cells: readonly CellResult[], settings?: Settings): RunReport => {
    const record = begin(cells, settings);
    for (const one of cells) record.add(one);
    return record.end();
  };

  it("is marked once, as soon as a later cell has a framework, even if that cell fails", () => {
    const cells = [cell(0, "none"), cell(1, "framework", "failed"), cell(2, "framework"), cell(3, "none")];
    const record = begin(cells);
    const news = cells.map((one) => record.add(one).untested.map(({ index }) => index));
    assert.deepEqual(news, [[], [0], [], [3]]);
    assert.deepEqual(marked(readRunReport(out.path)), [true, false, false, true]);
  });

  it("is not marked if no cell had a framework, if Mesos could not be queried, or if it failed", () => {
    assert.deepEqual(marked(run([cell(0, "none"), cell(1, "unknown")])), [false, false]);
    const cells = [cell(0, "framework"), cell(1, "unknown"), cell(2, undefined), cell(3, "none", "failed")];
    assert.deepEqual(marked(run(cells, { strict: true })), [false, false, false, false]);
  });

  it("quotes the exception, and gives no advice about the address, if pytest could not import the test", () => {
    const raised = "pkg_resources.DistributionNotFound: The 'mesos.interface' distribution was not found";
    const detail = `test_a.py:2: in <module>\n    require("mesos.interface")\nE   ${raised}`;
    const names = { suite: "pytest", classname: "", name: "test_a" };
    const cases = [
      { ...names, outcome: "error", seconds: 0, message: "collection failure", detail } as const,
    ];
    const tests = { files: 1, total: 1, failures: 0, errors: 1, skipped: 0, cases };
    assert.deepEqual(badTests({ tests }), [`pytest: test_a: collection failure: ${raised}`]);
    assert.doesNotMatch(verdictTable(run([{ ...cell(0, "none", "failed"), tests }])), /check which address/);
  });

  it("says that no test case ran, and blames no address, if the test's tool found none", () => {
    const failed = cell(0, "none", "failed");
    const tests = { files: 1, total: 0, failures: 0, errors: 0, skipped: 0, cases: [] };
    for (const empty of [{ tests }, { tests: null, testTail: ["No tests found, exiting with code 1"] }]) {
      const table = verdictTable(run([{ ...failed, ...empty }]));
      assert.match(table, /no test case ran/);
      assert.doesNotMatch(table, /address|framework: false/);
    }
    const missing = {
      ...failed,
      tests: null,
      reason: "the test ended with exit code 127: pytest: not found",
    };
    assert.doesNotMatch(verdictTable(run([missing])), /address/);
  });

  it("is not told to write the address that its file already has", () => {
    const texts = { project: "", command: "", cluster: "", system: "", tool: "" };
    const setup = { ...texts, ownParts: [], addressIn: ["MESOS_URL"] };
    const table = verdictTable(run([{ ...cell(0, "none", "failed"), setup }]));
    assert.match(table, /has the cluster's address in MESOS_URL/);
    assert.doesNotMatch(table, /MESOS_MATRIX_MASTER/);
  });

  it("gets no advice about the master's address if it failed while another cell had a framework", () => {
    const failed = cell(0, "none", "failed");
    assert.match(verdictTable(run([failed])), /check which address/);
    assert.doesNotMatch(verdictTable(run([failed, cell(1, "framework")])), /check which address/);
  });

  it("is marked if its own failed attempt had a framework", () => {
    const report = run([combineAttempts([cell(0, "framework", "failed"), cell(0, "none")], false)], {
      untested: "warn",
    });
    assert.deepEqual([report.cells[0]?.verdict, marked(report)], ["flaky", [true]]);
    assert.match(report.cells[0]?.reason ?? "", /^may not have been tested\n[^]*\npassed on attempt 2\n/);
    assert.deepEqual(
      marked(run([combineAttempts([cell(0, "none", "failed"), cell(0, "framework")], false)])),
      [false],
    );
  });

  it("still fails when it is rerun alone", () => {
    assert.equal(run([cell(0, "none")], { earlier: [cell(1, "framework")] }).exitCode, 5);
  });

  it("keeps exit code 0 with untested: warn, but every format points it out", async () => {
    const report = run([cell(0, "none"), cell(1, "framework")], { untested: "warn" });
    assert.deepEqual([report.exitCode, report.cells[0]?.verdict], [0, "passed"]);
    const table = verdictTable(report);
    assert.match(table, /^\? {2}mesos=1\.4\.3 +untested [^]*^mesos=1\.4\.3:\n {2}may not have been tested$/m);
    assert.match(table, /^1 of 2 cells passed, 1 untested /m);
    assert.doesNotMatch(table, /check which address/, "the same address worked in the other cell");
    assert.deepEqual(
      report.cells.map((one) => finishedLine(one)),
      ["? mesos=1.4.3  untested  17 s", "✓ mesos=1.7.3  19 s"],
    );
    assert.match(markdownReport(report), /^## \? [^]*^\| `1\.4\.3` +\| \? untested \|/m);
    assert.match(htmlReport(report), /<li class="v-untested"><a href="#cell-cell-0">.*untested/);
    assert.doesNotMatch(htmlReport(report) + markdownReport(report), /did not pass/);
    assert.match(junitReport(report), /skipped="1"[^]*<skipped type="untested" message="may not have been/);
    await assertValidJunit(junitReport(report));
    assert.equal(jsonReport(readRunReport(out.path)), readFileSync(out.at("report.json"), "utf8"));
  });

  it("fails by default, without a suggestion to bisect", () => {
    const report = run([cell(0, "none"), cell(1, "framework")]);
    assert.deepEqual([report.exitCode, report.cells[0]?.verdict], [5, "failed"]);
    assert.match(
      verdictTable(report),
      /^✗ .* failed [^]*^ {2}may not have been tested$[^]*^ {2}to accept that, write untested: warn under test$[^]*^1 of 2 cells passed in /m,
    );
    assert.match(junitReport(report), /<failure type="failed" message="may not have been tested/);
    assert.doesNotMatch(nextStep(report.cells), /bisect/);
    assert.equal(jsonReport(readRunReport(out.path)), readFileSync(out.at("report.json"), "utf8"));
  });

  it("fails also if only a merge reveals it", () => {
    const shards = [cell(0, "none"), cell(1, "framework")].map((one) => ({
      folder: one.name,
      report: run([one], { total: 2 }),
    }));
    assert.deepEqual([shards[0]?.report.exitCode, mergeReports(shards, out.path).exitCode], [0, 5]);
  });

  it("tells bisect nothing about its version", () => {
    const report = run([cell(0, "none")], { earlier: [cell(1, "framework")] });
    const [untested] = report.cells;
    assert.ok(untested);
    assert.equal(isConclusive(testedCell("1.4.3", untested, report, false).verdict), false);
    assert.equal(earlierVerdict("1.4.3", [untested.fingerprint], [report]), undefined);
  });

  it("is tested again by bisect if an earlier release passed it against its evidence", () => {
    const tests = { files: 1, total: 1, failures: 1, errors: 0, skipped: 0, cases: [] };
    const reused = [{}, { unverified: true as const }, { tests }].map((facts) => {
      const stored = { ...cell(0, "framework"), ...facts };
      return earlierVerdict("1.4.3", [stored.fingerprint], [runReport([stored])])?.verdict;
    });
    assert.deepEqual(reused, ["passed", undefined, undefined]);
  });

  it("gets the same verdict from merged shards as from a single run", async () => {
    const plan = fc.record({
      contact: fc.constantFrom<Contact | undefined>("framework", "none", "unknown", undefined),
      verdict: fc.constantFrom<Verdict>("passed", "failed"),
      shard: fc.boolean(),
    });
    await fc.assert(
      fc.property(
        fc.array(plan, { minLength: 1, maxLength: 4 }),
        fc.constantFrom("fail", "warn"),
        (plans, untested) => {
          const cells = plans.map(({ contact, verdict }, i) => cell(i, contact, verdict));
          const shards = [true, false].map((shard) => {
            run(
              cells.filter((_, i) => plans[i]?.shard === shard),
              { untested, total: cells.length },
            );
            return { folder: String(shard), report: readRunReport(out.path) };
          });
          assert.deepEqual(mergeReports(shards, out.path), run(cells, { untested }));
        },
      ),
      { numRuns: 60 },
    );
  });
});

describe("a cell whose own facts cast doubt on its pass", () => {
  const testTail = ["compiling", "\u001b[32mreplayed from the cache\u001b[0m", ""];
  const unreadJunit = [{ file: "junit/<b>.xml", reason: "is empty" }];
  const report = runReport([
    { ...cell(0, "none"), reason: "the test reached no node of its cluster", untested: true, testTail },
    { ...cell(1, "framework"), reason: "some JUnit results are missing", unverified: true, unreadJunit },
  ]);

  it("has a count of its own, and no green tick, in every summary", () => {
    const texts = [verdictTable(report), markdownReport(report), htmlReport(report), junitReport(report)];
    for (const text of texts) assert.match(text, /0 of 2 cells passed, 1 untested, 1 unverified/);
    for (const text of [...texts, ...report.cells.map((one) => finishedLine(one))])
      assert.doesNotMatch(text, /✓/);
    assert.match(markdownReport(runReport([cell(0, "framework")])), /^## ✓ /);
  });

  it("is not blamed on its version if it failed only for lack of evidence", () => {
    const blind: CellResult = { ...cell(0, "unknown", "failed"), unverified: true };
    const cells = [blind, cell(1, "framework")];
    assert.equal(isConclusive(testedCell("1.4.3", blind, report, false).verdict), false);
    assert.doesNotMatch(nextStep(cells), /bisect/);
    assert.equal(nearestPassing(blind, cells), undefined);
  });

  it("is marked in the JSON progress", () => {
    let line = "";
    const view = jsonView(
      (text) => (line = text),
      () => "",
      false,
    );
    view.show({ kind: "finished", result: report.cells[0]! });
    assert.match(line, /"untested":true/);
  });

  it("shows the last lines of its test in the terminal", () => {
    assert.match(
      verdictTable(report),
      /^ {2}last lines of the test:\n {4}compiling\n {4}replayed from the cache\n {2}logs/m,
    );
  });

  it("has its unread JUnit file named in the summary, even if the cell failed", () => {
    const failed = runReport([{ ...cell(0, "framework", "failed"), unreadJunit }]);
    assert.match(verdictTable(failed), /^mesos=1\.4\.3: the JUnit file junit\/<b>\.xml is empty$/m);
    assert.match(htmlReport(failed), /the JUnit file junit\/&lt;b&gt;\.xml is empty/);
  });
});
