import assert from "node:assert/strict";
import { readFileSync, rmSync } from "node:fs";
import { CellTimeline } from "../../../automation/runs/results/timeline";
import { readRunReport } from "../../../automation/runs/results/run-folder";
import * as children from "../../../core/system/child-process";
import { replace } from "../../helpers/replace";
import { passed, type Script, useScriptedRun } from "../runs/scripted-run";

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

describe("a run's reports", () => {
  const { machines, run } = useScriptedRun();
  let out = "";
  const twoCells = { versions: ["1.11.0", "1.10.0"], onFolder: (folder: string) => (out = folder) };
  const read = (file: string): string => readFileSync(`${out}/${file}`, "utf8");
  const saved = (): string => {
    const { cells, exitCode } = readRunReport(out);
    return [...cells.map(({ verdict }) => verdict), exitCode].join(" ");
  };

  it("are valid throughout the run, with the unfinished cells as skipped", async () => {
    const seen: string[] = [];
    const looks: Script = () => (seen.push(saved()), passed);
    const report = await run([looks, looks], twoCells);
    assert.deepEqual([...seen, saved()], ["skipped skipped 130", "passed skipped 130", "passed passed 0"]);
    assert.deepEqual(report, readRunReport(out));
    assert.match(read("report.html"), /2 of 2 cells passed/);
  });

  it("have the reason if no cell could start, as after a failed build", async () => {
    const test = { build: ["sh", "-c", "echo no compiler; exit 7"] };
    await assert.rejects(run([], { ...twoCells, test }), /exit code 7: no compiler/);
    assert.deepEqual([saved(), read("build.log")], ["skipped skipped 3", "no compiler\n"]);
    assert.match(read("junit.xml"), /skipped="2"[^]*not started: the build of the test/);
  });

  it("have the cells' verdicts after a build, which may take longer than a quick test", async () => {
    const builds = replace(children, "runChild", () => ({ code: 0, timedOut: false }));
    const { exitCode } = await run([() => passed], { test: { build: ["sh"] } });
    assert.deepEqual([exitCode, builds[0]?.[0].timeout], [0, 600]);
  });

  it("are tried before any cell starts", () =>
    assert.rejects(run([], { out: machines.file("file", "") }), {
      name: "PreconditionError",
      message:
        /^reports cannot be written to .*\(ENOTDIR.*\)\nmake it writable, or name another folder with --out$/,
    }));

  it("fail the run if they cannot be written later, but the verdicts stay", async () => {
    const removes: Script = () => (rmSync(out, { recursive: true }), passed);
    const { cells, exitCode, warnings } = await run([() => passed, removes], twoCells);
    assert.deepEqual([cells.map(({ verdict }) => verdict), exitCode], [["passed", "passed"], 1]);
    assert.match(warnings.join(), /the reports in .* are not complete: ENOENT/);
  });
});
