import assert from "node:assert/strict";
import { readFileSync, rmSync, writeFileSync } from "node:fs";
import * as path from "node:path";
import { CellTimeline } from "../../../automation/runs/results/timeline";
import { PreconditionError } from "../../../core/base/errors";
import { readRunReport } from "../../../automation/runs/results/run-folder";
import { RunRecord } from "../../../automation/runs/results/run-record";
import { cellResult } from "./fixtures";
import { useScratch } from "../../helpers/scratch";

const noon = Date.UTC(2026, 0, 31, 12);

/** A fake clock that the test advances by setting `now`, in seconds. */
function manualClock(): { now: number; read: () => number } {
  const clock = { now: 0, read: () => noon + clock.now * 1000 };
  return clock;
}

describe("CellTimeline", () => {
  it("shows the wait for a turn as a phase, but leaves it out of the cell's time", () => {
    const clock = manualClock();
    const record = new CellTimeline(clock.read);
    for (const [at, phase] of [
      [4, "turn"],
      [34, "test"],
    ] as const) {
      clock.now = at;
      record.progress(phase, "");
    }
    clock.now = 40;
    const { seconds, phases } = record.soFar();
    assert.deepEqual(
      [seconds, phases.map((span) => `${span.phase} ${span.seconds}`)],
      [10, ["create 4", "turn 30", "test 6"]],
    );
  });

  it("ends each phase at the first event of the next phase", () => {
    const clock = manualClock();
    const record = new CellTimeline(clock.read);
    for (const [at, phase, text] of [
      [1, "create", ""],
      [2, "create", "1/3 containers"],
      [3.5, "ready", ""],
      [5, "test", ""],
      [6, "test", "a line"],
      [9, "destroy", ""],
    ] as const) {
      clock.now = at;
      record.progress(phase, text);
    }
    clock.now = 10.25;
    const { started, seconds, phases, events } = record.soFar();
    assert.equal(started, "2026-01-31T12:00:00.000Z");
    assert.equal(seconds, 10.25);
    assert.deepEqual(
      phases.map((span) => [span.phase, span.started.slice(17, 23), span.seconds]),
      [
        ["create", "00.000", 3.5],
        ["ready", "03.500", 1.5],
        ["test", "05.000", 4],
        ["destroy", "09.000", 1.25],
      ],
    );
    // The test's output must not appear among the events, because it is already in the test's log.
    assert.deepEqual(events, [{ at: "2026-01-31T12:00:02.000Z", source: "create", text: "1/3 containers" }]);
  });

  it("keeps only the first 100 and the last 100 events", () => {
    const record = new CellTimeline(manualClock().read);
    for (let i = 0; i < 1000; i++) record.progress("ready", `news ${i}`);
    const texts = record.soFar().events.map(({ text }) => text);
    assert.equal(texts.length, 200);
    assert.deepEqual(
      [texts[0], texts[99], texts[100], texts[199]],
      ["news 0", "news 99", "news 900", "news 999"],
    );
  });
});

describe("RunRecord", () => {
  const scratch = useScratch();
  const cells = [0, 1].map((index) => cellResult({ index, name: `cell-${index}`, images: [] }));
  const begin = (out = scratch.path): RunRecord =>
    new RunRecord({ run: "r", matrix: "m", out, cells, total: cells.length }, manualClock().read);

  it("keeps a valid report on disk throughout the run, marking unfinished cells as skipped", () => {
    const record = begin();
    const verdicts = (): string[] => readRunReport(scratch.path).cells.map(({ verdict }) => verdict);
    assert.deepEqual(verdicts(), ["skipped", "skipped"]);
    assert.equal(readRunReport(scratch.path).exitCode, 130);
    record.add(cellResult({ index: 1, name: "cell-1" }));
    assert.deepEqual(verdicts(), ["skipped", "passed"]);
    record.add(cellResult({ index: 0, name: "cell-0" }));
    assert.equal(record.end().exitCode, 0);
    assert.match(readFileSync(scratch.at("report.html"), "utf8"), /2 of 2 cells passed/);
  });

  it("still writes the reports, including the reason, if no cell could start", () => {
    begin().abandon("not started: image mesosphere/mesos:1.7.1 is not on the Docker engine", 3);
    const report = readRunReport(scratch.path);
    assert.equal(report.exitCode, 3);
    assert.deepEqual(
      report.cells.map(({ verdict, reason }) => [verdict, reason.slice(0, 18)]),
      Array.from({ length: 2 }, () => ["skipped", "not started: image"]),
    );
    assert.match(readFileSync(scratch.at("junit.xml"), "utf8"), /skipped="2"/);
  });

  it("returns the same report that it writes to report.json", () => {
    let now = noon;
    const record = new RunRecord(
      { run: "r", matrix: "m", out: scratch.path, cells, total: cells.length },
      () => (now += 7),
    );
    for (const cell of cells) record.add(cell);
    assert.deepEqual(record.end(), readRunReport(scratch.path));
  });

  it("fails early and suggests a fix if its folder is not writable", () => {
    const file = scratch.at("file");
    writeFileSync(file, "");
    assert.throws(
      () => begin(path.join(file, "run")),
      (error: unknown) =>
        error instanceof PreconditionError &&
        /^reports cannot be written to .*file\/run \(ENOTDIR.*\)\nmake it writable, or name another folder with --out$/.test(
          error.message,
        ),
    );
  });

  it("keeps the verdicts but sets exit code 1 if the reports cannot be written", () => {
    const record = begin();
    rmSync(scratch.path, { recursive: true });
    for (const cell of cells) record.add(cell);
    const report = record.end();
    assert.deepEqual(
      report.cells.map(({ verdict }) => verdict),
      ["passed", "passed"],
    );
    assert.equal(report.exitCode, 1);
    assert.match(report.warnings.join(), /the reports in .* are not complete: ENOENT/);
  });
});
