import assert from "node:assert/strict";
import { drillResult } from "../../../automation/drills/claims/result";
import { htmlReport } from "../../../automation/report/formats/html";
import { junitReport } from "../../../automation/report/formats/junit";
import { markdownReport } from "../../../automation/report/formats/markdown";
import { verdictTable } from "../../../automation/report/formats/table";
import { runReportSchema } from "../../../automation/report/run-report";
import type { ClaimId } from "../../../core/model/spec/drill-spec";
import { framework, scene, task } from "../claims/scene";
import { placedCell, runReport } from "./fixtures";

function drilled(index: number, connected: boolean, waive: readonly ClaimId[] = []) {
  const tasks = [task("a.1")];
  const drill = drillResult(
    scene(
      "leader-dies",
      [
        { second: -1, frameworks: [framework()], tasks },
        { second: 0, silent: true },
        { second: 9, master: "master-2", frameworks: [framework({}, { connected })], tasks },
      ],
      { waive },
    ),
  );
  return {
    ...placedCell({ drill: `d${index}` }, index, connected ? "passed" : "failed", connected ? "" : "why"),
    drill,
  };
}

describe("drill reporting", () => {
  const report = runReport([drilled(0, true), drilled(1, false)]);

  it('includes the "drill" key in report.json only for cells that ran a drill', () => {
    assert.deepEqual(runReportSchema.parse(report), report);
    const [plain] = runReportSchema.parse(runReport([placedCell({}, 0, "passed")])).cells;
    assert.ok(plain !== undefined && !("drill" in plain));
  });

  it("writes a JUnit test case for each drill check", () => {
    const xml = junitReport(report);
    assert.match(xml, /<testsuites name="mesos-matrix" tests="14" failures="3"/);
    assert.match(xml, /<testsuite name="drill=d1" tests="6" failures="2" errors="0" skipped="1"/);
    assert.match(
      xml,
      /with its old id" classname="\[drill=d1\] drill leader-dies"[^>]*><failure message="web did not subscribe again; /,
    );
  });

  it("lists the drill's checks in Markdown, HTML and terminal output", () => {
    assert.match(
      markdownReport(report),
      /✗ the framework is subscribed with its old id\n +web did not subscribe again.*### Drills that passed.*web subscribed again/s,
    );
    assert.equal(htmlReport(report).match(/<span class="seen">/g)?.length, 12);
    assert.match(
      verdictTable(report),
      /drill=d0 .* 6 of 6 claims held\n.*\n {2}✗ no task runs without an owner\n/s,
    );
  });

  it("shows a waived claim in the summary and in every format", () => {
    const waiving = runReport([drilled(0, true, ["strays"]), drilled(1, false, ["strays"])]);
    assert.deepEqual(runReportSchema.parse(waiving), waiving);
    for (const format of [verdictTable, markdownReport, htmlReport, junitReport])
      assert.equal(format(waiving).match(/the claim strays is waived/g)?.length, 1, format.name);
    assert.match(verdictTable(waiving), /drill=d0 .* 5 of 6 claims held, 1 waived\n/);
    assert.match(
      markdownReport(waiving),
      /without an owner\n +waived; it did not hold: task a\.1 still runs/,
    );
    assert.match(htmlReport(waiving), /<\/span> waived<\/span><span>no task runs without an owner/);
    assert.match(
      junitReport(waiving),
      /name="no task runs without an owner"[^>]*><skipped message="waived; it held: /,
    );
    assert.doesNotMatch(verdictTable(report), /waived/);
  });

  it("reports a claim that the cluster broke as a JUnit error", () => {
    const steps = [
      { second: -1, frameworks: [framework()], tasks: [task("a.1")] },
      { second: 3, frameworks: [framework()], completed: [task("a.1", "LOST")] },
    ];
    const cell = {
      ...placedCell({}, 0, "not-ready", "why"),
      drill: drillResult(scene("agent-restarts", steps)),
    };
    assert.match(
      junitReport(runReport([cell])),
      /name="no task that should have survived is lost"[^>]*><error /,
    );
  });

  it("draws the drill's timeline to scale in the HTML report", () => {
    const page = htmlReport(report);
    const chart = page.slice(page.indexOf('id="drill-cell-cell-0"'), page.indexOf('id="drill-cell-cell-1"'));
    assert.deepEqual(
      [...chart.matchAll(/<li><span>([^<]*)/g)].map(([, name]) => name),
      ["leader-dies: master-1", "leading master", "web", "a.1 on agent-1"],
    );
    // The chart runs from 1.2 s before the fault starts to 10 s after. The fault lasts 5 s and the election 9 s.
    assert.match(chart, /<svg class="s-fault" x="10\.71%" width="44\.65%">/);
    assert.match(chart, /<svg class="s-away" x="10\.71%" width="80\.36%"><title>none at 0\.0 s/);
    assert.match(page, /<rect class="p-fault" x="10\.00%" width="5\.00%"/);
  });
});
