import assert from "node:assert/strict";
import fc from "fast-check";
import type { CellEvent } from "../../../automation/report/run-report";
import type { CellOutcome } from "../../../automation/worker/protocol";
import { cellName } from "../../../automation/system/names";
import { judgeCell, runExitCode } from "../../../automation/matrix/results/verdicts";
import { verdictTable } from "../../../automation/report/formats/table";
import { printable } from "../../../config/problems/wording";
import { cellResult as cell, runReport } from "./fixtures";

const passed: CellOutcome = {
  up: { kind: "ready" },
  test: { code: 0, timedOut: false, signal: undefined, message: "", tests: undefined, warnings: [] },
  left: [],
  evidence: undefined,
  kept: false,
  interrupted: false,
  warnings: [],
};

describe("cell verdict calculation", () => {
  it("passes a cell only if its test exited with code 0 and no resources were left behind", () => {
    assert.equal(judgeCell(passed, 60).verdict, "passed");
    assert.equal(judgeCell({ ...passed, left: ["container x"] }, 60).verdict, "error");
    assert.equal(judgeCell({ ...passed, test: undefined }, 60).verdict, "failed");
    assert.equal(judgeCell({ ...passed, interrupted: true }, 60).verdict, "interrupted");
  });

  it("describes how a test failed", () => {
    const failed = (test: Partial<NonNullable<CellOutcome["test"]>>): string =>
      judgeCell({ ...passed, test: { ...passed.test!, ...test } }, 60).reason;
    assert.equal(failed({ code: 3, message: "no offers" }), "the test ended with exit code 3: no offers");
    assert.equal(failed({ code: undefined, timedOut: true }), "the test timed out after 60 s");
    const bad = {
      suite: "offers",
      classname: "",
      name: "are accepted",
      seconds: 1,
      detail: "2 !== 3\n  at x",
    };
    const cases = [
      { ...bad, outcome: "failed" as const, message: "" },
      { ...bad, outcome: "error" as const, message: "gone" },
    ];
    const tests = { files: 1, total: 2, failures: 1, errors: 1, skipped: 0, cases };
    assert.equal(
      failed({ code: 1, message: "npm said this", tests }),
      "the test ended with exit code 1: offers: are accepted: 2 !== 3 (and 1 more)",
    );
    const withoutDetail = { ...tests, cases: [{ ...cases[0]!, name: "A.b", classname: "A.b", detail: "" }] };
    assert.match(
      failed({ code: 8, message: "A.b: a.cpp:3: no offer", tests: withoutDetail }),
      /8: A\.b: a\.cpp:3: no offer$/,
    );
    assert.match(failed({ code: 8, message: "bye", tests: withoutDetail }), /8: A\.b: bye$/);
    assert.equal(failed({ code: 0, timedOut: true }), "the test timed out after 60 s");
    assert.equal(failed({ code: undefined, signal: "SIGSEGV" }), "the test was ended by SIGSEGV");
  });

  it("marks an upgrade test as passed only if the upgrade finished", () => {
    const step = (text: string): CellEvent => ({ at: "2026-01-01T00:00:00.000Z", source: "upgrade", text });
    const upgrade = {
      to: "1.11.0",
      steps: [step("master-1 changes"), step("agent-1 changes")],
      over: true,
      failure: undefined,
    };
    assert.equal(judgeCell({ ...passed, upgrade }, 60).verdict, "passed");
    const early = judgeCell({ ...passed, upgrade: { ...upgrade, over: false } }, 60);
    assert.equal(early.verdict, "failed");
    assert.match(early.reason, /ended before the upgrade to 1\.11\.0 finished/);
    const broken = judgeCell({ ...passed, test: { ...passed.test!, code: 1 }, upgrade }, 60);
    assert.match(broken.reason, /the last step of the upgrade: agent-1 changes \(step 2\)$/);
    const stopped = judgeCell({ ...passed, upgrade: { ...upgrade, over: false, failure: "no leader" } }, 60);
    assert.deepEqual(
      [stopped.verdict, stopped.reason],
      ["not-ready", "the upgrade to 1.11.0 stopped: no leader"],
    );
  });

  it("distinguishes between the ways in which a cluster can fail to start", () => {
    const up = (kind: "not-ready" | "wrong-version" | "precondition" | "error"): [string, number] => {
      const { verdict, exitCode } = judgeCell({ ...passed, test: undefined, up: { kind, message: "m" } }, 60);
      return [verdict, exitCode];
    };
    assert.deepEqual(up("not-ready"), ["not-ready", 4]);
    assert.deepEqual(up("wrong-version"), ["error", 1]);
    assert.deepEqual(up("precondition"), ["error", 3]);
    assert.deepEqual(up("error"), ["error", 1]);
  });

  it("chooses the run's exit code in this order of precedence: 130, 1, 5, 4, 3, 2", () => {
    const code = (...codes: number[]): number => runExitCode(codes.map((exitCode) => cell({ exitCode })));
    assert.equal(code(0, 0), 0);
    assert.equal(code(0, 4, 5), 5);
    assert.equal(code(5, 1), 1);
    assert.equal(code(1, 130), 130);
    assert.equal(code(3, 4), 4);
    assert.equal(runExitCode([]), 1);
    assert.equal(runExitCode([cell({ verdict: "skipped" })]), 1);
  });
});

describe("verdictTable", () => {
  it("shows each cell's verdict and the reason for it", () => {
    const cells = [
      cell({}),
      cell({
        displayName: "mesos=1.8.0-rc3",
        verdict: "failed",
        reason: "GET /state.json of the leading master: 404 Not Found",
        exitCode: 5,
      }),
    ];
    const table = verdictTable(runReport(cells));
    assert.match(table, /^✓ +mesos=1\.7\.1 +passed +41\.2 s/m);
    assert.match(
      table,
      /^✗ +mesos=1\.8\.0-rc3 +failed +41\.2 s {2}GET \/state\.json of the leading master: 40…$/m,
    );
    assert.match(table, /^ {2}GET \/state\.json of the leading master: 404 Not Found$/m);
    const longest = Math.max(...table.split("\n").map((line) => line.length));
    assert.ok(longest <= 80, `${longest} columns`);
    assert.match(table, /1 of 2 cells passed/);
    assert.match(table, /2 of 2 cells ran the simulator, not a real Mesos/);
  });

  it("shows more of a test's failure message on a wider terminal", () => {
    const longMessage = `GET http://10.0.0.2:5050/state.json: 404 Not Found ${"x".repeat(60)}`;
    const report = runReport([
      cell({ verdict: "failed", reason: `the test ended with exit code 1: ${longMessage}`, exitCode: 5 }),
    ]);
    assert.match(verdictTable(report), /^✗ .* s {2}GET http:\/\/10\.0\.0\.2:5050\/state\.json/m);
    assert.ok(verdictTable(report, 160).split("\n")[0]?.endsWith(longMessage));
  });

  it("prints a single hint if several cells failed for unknown reasons", () => {
    const cause = { id: "unknown", text: "unknown: none of the 18 known causes fits" };
    const failed = cell({ verdict: "failed", reason: "exit code 1", exitCode: 5, cause });
    const table = verdictTable(runReport([failed, { ...failed, displayName: "other" }]));
    assert.doesNotMatch(table, /likely cause/);
    assert.equal(table.match(/more details on the 2 cells/g)?.length, 1);
    assert.doesNotMatch(table, /--keep/, "the run command prints the full command itself");
  });

  it("adds a note if every test was skipped or JUnit files are missing", () => {
    const warnings = ["every test was skipped", "test.junit: no file matches *.xml below /out"];
    const table = verdictTable(runReport([cell({ warnings })]));
    assert.match(table, /^✓ .* passed .* s {2}but every test was skipped$/m);
    assert.match(table, /^test\.junit: no file matches in 1 cell\n.*MESOS_MATRIX_OUT$/m);
  });

  it("does not claim that real Mesos was tested if the cell stopped before Mesos started", () => {
    const stopped = cell({ verdict: "interrupted", reason: "interrupted", simulated: false, phases: [] });
    const starting = {
      ...stopped,
      phases: [{ phase: "ready" as const, started: "2026-01-31T12:00:00.000Z", seconds: 1 }],
    };
    assert.doesNotMatch(verdictTable(runReport([starting])), /a real Mesos/);
    assert.doesNotMatch(verdictTable(runReport([stopped])), /a real Mesos/);
    assert.match(verdictTable(runReport([stopped])), /^0 of 1 cell passed, 1 was interrupted after \d+ /m);
  });

  it("prints a skipped cell on a single line if the reason is short enough", () => {
    const stopped = (reason: string): string =>
      verdictTable(runReport([cell({ verdict: "skipped", reason })]));
    assert.equal(stopped("not started: interrupted").match(/interrupted/g)?.length, 1);
    assert.match(
      stopped(`not started: ${"x".repeat(90)}`),
      /^mesos=1\.7\.1: skipped\n {2}not started: x{90}$/m,
    );
  });

  it("escapes terminal control sequences in test output", () => {
    const table = verdictTable(runReport([cell({ verdict: "failed", reason: "\u001b[2J\u0007gone" })]));
    // eslint-disable-next-line no-control-regex -- the characters that must not be there
    assert.doesNotMatch(table, /[\u001b\u0007]/);
    assert.equal(printable("a\u001bb\u202ec"), "a\\x1bb\\u{202e}c");
  });
});

describe("cellName", () => {
  it("returns a valid, short and unique name for any coordinates and run", () => {
    const seen = new Map<string, string>();
    fc.assert(
      fc.property(fc.string(), fc.string(), (place, run) => {
        const name = cellName("matrix", place, run);
        assert.match(name, /^[a-z0-9]([a-z0-9-]*[a-z0-9])?$/);
        assert.ok(name.length <= 40);
        const key = JSON.stringify([place, run]);
        assert.equal(seen.get(name) ?? key, key);
        seen.set(name, key);
      }),
    );
    assert.equal(cellName("m", "mesos=1.7.1", "r"), cellName("m", "mesos=1.7.1", "r"));
    assert.notEqual(cellName("m", "mesos=1.7.1", "r"), cellName("m", "mesos=1.7.1", "s"));
  });
});
