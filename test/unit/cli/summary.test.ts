import assert from "node:assert/strict";
import { suggestedCommand } from "../../../automation/cli/matrix/next-steps";
import { wrapped } from "../../../automation/terminal/wrap";
import { htmlReport } from "../../../automation/report/formats/html";
import { markdownReport } from "../../../automation/report/formats/markdown";
import { verdictTable } from "../../../automation/report/formats/table";
import type { CellResult } from "../../../automation/report/run-report";
import { noFramework } from "../../../automation/report/summary";
import { combineAttempts } from "../../../automation/runs/results/verdicts";
import { placedCell, runReport } from "../report/fixtures";

const file = "examples/first-update.yaml";
const message = "AssertionError [ERR_ASSERTION]: the service did not come up";

function passed(mesos: string, change: Partial<CellResult> = {}): CellResult {
  return { ...placedCell({ mesos }, 0, "passed"), simulated: false, ...change };
}

function failed(mesos: string, change: Partial<CellResult> = {}): CellResult {
  const reason = `the test ended with exit code 1: ${message}`;
  return passed(mesos, { verdict: "failed", exitCode: 5, reason, ...change });
}

/** Builds a failure that has a lead after one attempt, and a cause after two. */
function explained(mesos: string, attempts: 1 | 2): CellResult {
  const finding = {
    text: 'Mesos sent TASK_STARTING for "web" before TASK_RUNNING (new in 1.5.0)',
    tie: "stopped",
    change: { since: "1.5.0", fact: "", source: "" },
    confirmed: attempts === 2 || undefined,
  } as const;
  const against = { name: "old", displayName: "mesos=1.4.3" };
  const cell = failed(mesos, {
    difference: { against, outcome: "found", findings: [finding, { text: "harmless" }], notes: [] },
    confirm: `mesos-matrix run ${file} --retry 1`,
  });
  return attempts === 1 ? cell : combineAttempts([cell, cell], false);
}

/** Returns what `run` leaves on a terminal of 80 columns. */
function screenOf(...cells: CellResult[]): string {
  const table = verdictTable(runReport(cells, { out: ".mesos-matrix/runs/0a1b2c3d" }), { columns: 80 });
  const next = suggestedCommand(cells, { file, keep: "never" }, ["run", file, "--retry", "1"]);
  return wrapped(["", table, ...next].join("\n"), 80).replace(/.{80}(?=.)/g, "$&\n");
}

describe("the summary of a run at 80 columns", () => {
  it("takes at most 8 lines for three passing cells, and leaves the background to the reports", () => {
    const sameCommit = { version: "1.11.0-rc1", as: "1.11.0" };
    const images = [{ role: "masters", reference: "mesos", id: "sha256:12ab", simulated: false, sameCommit }];
    const cells = [passed("1.4.3"), passed("1.8.1", { reused: true }), passed("1.11.0-rc1", { images })];
    const screen = screenOf(...cells);
    assert.ok(screen.split("\n").length <= 8, screen);
    for (const format of [markdownReport, htmlReport])
      assert.match(format(runReport(cells)), /ran a real Mesos.*reused a warm cluster.*the same commit as/s);
  });

  it("takes at most 20 lines for three cells with one explained failure", () => {
    const screen = screenOf(passed("1.4.2"), passed("1.4.3"), explained("1.11.0", 2));
    assert.ok(screen.split("\n").length <= 20, screen);
  });

  it("gives the verdict, the cause, the test's message and one command, once each and in this order", () => {
    const screen = screenOf(passed("1.4.3"), explained("1.11.0", 2));
    assert.deepEqual(screen.match(/ failed\s|cause:|AssertionError|…|mesos-matrix \w+/g), [
      " failed ",
      "cause:",
      "AssertionError",
      "mesos-matrix run",
    ]);
  });

  it("explains equal failures together, and ends with the one command that confirms their lead", () => {
    const screen = screenOf(passed("1.4.3"), explained("1.8.1", 1), explained("1.11.0", 1));
    assert.match(screen, /^mesos=1\.8\.1, mesos=1\.11\.0:$/m);
    assert.deepEqual(screen.match(/lead:|AssertionError|logs:|mesos-matrix .*/g), [
      "lead:",
      "AssertionError",
      "logs:",
      "logs:",
      `mesos-matrix run ${file} --retry 1`,
    ]);
  });

  it("suggests only bisect if nothing names the release", () => {
    assert.deepEqual(screenOf(passed("1.4.3"), failed("1.11.0")).match(/mesos-matrix \w+/g), [
      "mesos-matrix bisect",
    ]);
  });

  it("shows an earlier attempt only if it failed differently", () => {
    const attempts = ["no offer", "no agent", "no agent"].map((reason) => failed("1.4.3", { reason }));
    assert.match(
      screenOf(combineAttempts(attempts, false)),
      /3 attempts\n\n.*\n {2}no agent\n {2}attempt 1: failed: no offer\n {2}logs/,
    );
  });

  it("says that no framework registered next to a pass, and before the message of a failure", () => {
    const idle = { warnings: [noFramework], reached: true };
    const screen = screenOf(passed("1.4.3", idle), failed("1.11.0", idle));
    assert.match(screen, /^✓ .* s {2}no framework registered$/m);
    assert.match(screen, /^mesos=1\.11\.0:\n {2}no framework registered .*\n {2}the test ended/m);
    assert.doesNotMatch(screen, /cells passed.*no framework/s);
    assert.doesNotMatch(
      screenOf(passed("1.4.3", { contact: "none" }), failed("1.11.0", idle)),
      /no framework/,
    );
  });
});
