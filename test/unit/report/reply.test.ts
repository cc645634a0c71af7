import assert from "node:assert/strict";
import fc from "fast-check";
import { columnsOf } from "../../../automation/terminal/columns";
import { replyReport } from "../../../automation/report/formats/reply";
import type { CellResult, Setup } from "../../../automation/report/run-report";
import { cellResult, runReport } from "./fixtures";
import { hostileReports, hostileText } from "./hostile";
import { htmlReport } from "../../../automation/report/formats/html";
import { markdownReport } from "../../../automation/report/formats/markdown";

const setup: Setup = {
  project: "my-framework",
  command: "npm test",
  cluster: "3 masters, 2 agents and 1 ZooKeeper server in containers on one machine",
  system: "Debian GNU/Linux 12 (bookworm), Linux 6.1.0, x86_64",
  tool: "0.5.0",
  ownParts: [],
};

function cell(mesos: string, digit: string, change: Partial<CellResult> = {}): CellResult {
  const build = { version: mesos.replace(/-.*/, ""), commit: digit.repeat(40), image: "sha256:1" };
  return cellResult({
    ...{ name: `cell-${digit}`, displayName: `mesos=${mesos}`, coordinates: { mesos }, simulated: false },
    builds: [
      { role: "masters", ...build },
      { role: "agents", ...build },
    ],
    project: { commit: "c".repeat(40), changed: false },
    tests: { files: 1, total: 12, failures: 0, errors: 0, skipped: 1, cases: [] },
    setup,
    ...change,
  });
}

const release = cell("1.11.0", "a", { setup: { ...setup, ownParts: ["executors"] } });
const against = { name: release.name, displayName: release.displayName };
const flowing = (cells: readonly CellResult[]): string => replyReport(runReport(cells)).replace(/\s+/g, " ");

describe("a run with our executors", () => {
  it("discloses them in the page and in Markdown too", () => {
    const phases = [{ phase: "ready", started: "2027-01-01T00:00:00.000Z", seconds: 1 }] as const;
    const cells = [release, cell("1.8.1", "b")].map((one) => ({ ...one, phases }));
    for (const format of [htmlReport, markdownReport]) {
      assert.match(format(runReport(cells)), /1 of 2 cells ran with the tool\S+ executors/);
      assert.doesNotMatch(format(runReport(cells.slice(1))), /executors/);
    }
  });
});

describe("the reply to a vote", () => {
  it("does not repeat a verdict as its own reason", () => {
    const stopped = cell("1.11.0", "a", { verdict: "interrupted", reason: "interrupted" });
    assert.match(flowing([stopped]), / interrupted mesos=1.11.0 \([^)]+\) Mesos:/);
  });

  it("says what passed, on which commits, with which of our parts, and what changed", () => {
    const findings = [{ text: "GET /state also had activated_agents" }];
    const candidate = cell("1.12.0-rc1", "b", {
      changes: { against, outcome: "minor", findings, notes: [] },
    });
    assert.deepEqual(replyReport(runReport([release, candidate])).split("\n"), [
      "Test results of 2026-01-31 (UTC): 2 of 2 cells passed.",
      "",
      "  passed  mesos=1.11.0 (12 test cases: 11 passed, 1 skipped)",
      "  passed  mesos=1.12.0-rc1 (12 test cases: 11 passed, 1 skipped)",
      "",
      "Mesos:     mesos=1.11.0: version 1.11.0, commit",
      `           ${"a".repeat(40)}`,
      "           mesos=1.12.0-rc1: version 1.12.0, commit",
      `           ${"b".repeat(40)}`,
      `Framework: my-framework, commit ${"c".repeat(40)}`,
      "Test:      npm test",
      "Cluster:   3 masters, 2 agents and 1 ZooKeeper server in containers on",
      "           one machine",
      "System:    Debian GNU/Linux 12 (bookworm), Linux 6.1.0, x86_64",
      "Tool:      mesos-matrix 0.5.0",
      "Not Mesos: mesos=1.11.0 ran with the tool's executors, fetcher and",
      "           launcher in place of Mesos' own",
      "",
      "What the framework saw differently in mesos=1.12.0-rc1 than in",
      "mesos=1.11.0:",
      "  GET /state also had activated_agents",
      "",
    ]);
  });

  it("gives a failure's reason and lead, and never calls an untested cell passed", () => {
    const findings = [{ text: "Mesos sent TASK_ERROR", tie: "stopped" as const }];
    const text = flowing([
      cell("1.12.0-rc1", "b", {
        ...{ verdict: "failed", exitCode: 5, reason: "the test ended with exit code 1\nmore" },
        difference: { against, outcome: "found", findings, notes: [] },
      }),
      cell("1.12.0-rc2", "d", { untested: true }),
    ]);
    assert.match(
      text,
      /failed mesos=1\.12\.0-rc1 \(.*?\) the test ended with exit code 1 lead: Mesos sent TASK_ERROR/,
    );
    assert.match(text, /0 of 2 cells passed.* untested mesos=1\.12\.0-rc2/);
  });

  it("does not report an incomplete comparison as one without a difference", () => {
    const changes = { against, outcome: "unknown" as const, findings: [], notes: [] };
    assert.match(flowing([release, cell("1.12.0-rc1", "b", { changes })]), /could not be compared/);
  });

  it("does not claim that every part was Mesos' own if an earlier release wrote the report", () => {
    assert.match(flowing([cellResult()]), /Not Mesos: not recorded/);
  });

  it("stays short for a matrix with a second axis", () => {
    const cells = [release, cell("1.12.0-rc1", "b")].flatMap((one) =>
      Array.from({ length: 20 }, (_, i) => ({
        ...one,
        name: `${one.name}-${i}`,
        displayName: `${one.displayName} agents=${i}`,
        coordinates: { ...one.coordinates, agents: String(i) },
      })),
    );
    const text = replyReport(runReport(cells));
    assert.ok(text.split("\n").length <= 22, text);
    assert.match(text, /^Not Mesos: mesos=1\.11\.0 ran with/m);
  });

  it("is at most 72 columns wide and free of control characters, whatever the test and the images say", async () => {
    await fc.assert(
      fc.property(hostileReports, hostileText, ({ hostile }, text) => {
        const odd = { ...setup, command: text, project: "漢".repeat(90) };
        const cells = hostile.cells.map((one) => ({ ...one, setup: odd }));
        for (const line of replyReport({ ...hostile, cells }).split("\n")) {
          assert.ok(columnsOf(line) <= 72, line);
          assert.doesNotMatch(line, /\p{Cc}/u);
        }
      }),
    );
  });
});
