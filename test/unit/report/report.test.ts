import assert from "node:assert/strict";
import fc from "fast-check";
import { cellName } from "../../../core/system/names";
import { runExitCode } from "../../../automation/runs/results/verdicts";
import { markdownReport } from "../../../automation/report/formats/markdown";
import { verdictTable } from "../../../automation/report/formats/table";
import { printable } from "../../../core/base/text";
import { cellResult as cell, runReport } from "./fixtures";

describe("runExitCode", () => {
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
    assert.match(table, /^✗ +mesos=1\.8\.0-rc3 +failed +41\.2 s$/m);
    assert.match(table, /^ {2}GET \/state\.json of the leading master: 404 Not Found$/m);
    const longest = Math.max(...table.split("\n").map((line) => line.length));
    assert.ok(longest <= 80, `${longest} columns`);
    assert.match(table, /1 of 2 cells passed/);
    assert.match(table, /2 of 2 cells ran the simulator, not a real Mesos/);
  });

  it("prints a single hint if several cells failed for unknown reasons", () => {
    const cause = { id: "unknown", text: "unknown: none of the 18 known causes fits" };
    const failed = cell({ verdict: "failed", reason: "exit code 1", exitCode: 5, cause });
    const table = verdictTable(runReport([failed, { ...failed, displayName: "other" }]));
    assert.doesNotMatch(table, /likely cause/);
    assert.equal(table.match(/more details on the 2 cells/g)?.length, 1);
    assert.doesNotMatch(table, /--keep/, "the run command prints the full command itself");
  });

  it("adds a note if JUnit files are missing", () => {
    const table = verdictTable(
      runReport([cell({ warnings: ["test.junit: no file matches *.xml below /out"] })]),
    );
    assert.match(table, /^test\.junit: no file matches in 1 cell\n.*MESOS_MATRIX_OUT$/m);
  });

  it("does not claim that real Mesos was tested if the cell stopped before Mesos started", () => {
    const stopped = cell({ verdict: "interrupted", reason: "interrupted", simulated: false, phases: [] });
    const starting = {
      ...stopped,
      phases: [{ phase: "ready" as const, started: "2026-01-31T12:00:00.000Z", seconds: 1 }],
    };
    assert.doesNotMatch(markdownReport(runReport([starting])), /a real Mesos/);
    assert.doesNotMatch(markdownReport(runReport([stopped])), /a real Mesos/);
    assert.match(verdictTable(runReport([stopped])), /^0 of 1 cell passed, 1 was interrupted after \d+ /m);
  });

  it("prints a skipped cell on a single line if the reason is short enough", () => {
    const stopped = (reason: string): string =>
      verdictTable(runReport([cell({ verdict: "skipped", reason })]), { columns: 80 });
    assert.equal(stopped("not started: interrupted").match(/interrupted/g)?.length, 1);
    assert.match(stopped(`not started: ${"x".repeat(90)}`), /^mesos=1\.7\.1:\n {2}not started: x{90}$/m);
  });

  it("escapes terminal control sequences in test output", () => {
    const table = verdictTable(runReport([cell({ verdict: "failed", reason: "\u001b[2J\u0007gone" })]));
    // eslint-disable-next-line no-control-regex -- the characters that must not be there
    assert.doesNotMatch(table, /[\u001b\u0007]/);
    assert.equal(printable("a\u001bb\u202ec"), "a\\x1bb\\u{202e}c");
  });
});

describe("cellName", () => {
  it("returns a valid, short and unique name for any coordinates and run", async () => {
    const seen = new Map<string, string>();
    await fc.assert(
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
