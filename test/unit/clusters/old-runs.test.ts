import assert from "node:assert/strict";
import { mkdirSync, readdirSync, utimesSync, writeFileSync } from "node:fs";
import * as path from "node:path";
import type { RunReport } from "../../../automation/report/run-report";
import { readRunReport, writeData } from "../../../automation/runs/results/run-folder";
import { takeLock } from "../../../core/system/lock-file";
import { packageRoot } from "../../../core/system/paths";
import { type FakeMachine, useFakeMachine } from "../fake/machine";

const stored = readRunReport(path.join(packageRoot, "test/fixtures/stored/12696d20/run"));

/** Writes runs of 2 MB, oldest first, and returns their `--out` folder. */
function writeRuns(machine: FakeMachine, runs: Readonly<Record<string, Partial<RunReport>>>): string {
  const out = machine.at("out");
  for (const [i, [run, change]] of Object.entries(runs).entries()) {
    const folder = path.join(out, run);
    mkdirSync(folder, { recursive: true });
    writeData({ ...stored, run, ...change }, folder);
    writeFileSync(path.join(folder, "log"), Buffer.alloc(2e6));
    utimesSync(path.join(folder, "report.json"), i + 1, i + 1);
  }
  return out;
}

describe("old runs", () => {
  const machine = useFakeMachine();
  it("are shown by gc, and removed on request, except for each cell's newest result and the user's folders", async () => {
    machine.addRecord("kept");
    const staying = {
      "0a1b2c3d": {},
      a0000001: { matrix: "other" },
      a0000002: {},
      a0000003: { cells: stored.cells.slice(0, 1) },
      a0000004: { cells: stored.cells.map((cell) => ({ ...cell, verdict: "skipped" as const })) },
    };
    const out = writeRuns(machine, { saved: {}, a0000000: {}, ...staying });
    writeFileSync(path.join(out, "notes.txt"), "");
    assert.match((await machine.run("gc", "--out", out)).stdout, /^old runs in .*: 1, 2\.0 MB$/m);
    assert.equal(
      (JSON.parse((await machine.run("gc", "--out", out, "--json")).stdout) as object[]).length,
      1,
    );
    assert.match(
      (await machine.run("gc", "--out", out, "--old-runs", "--dry-run")).stdout,
      /would be removed/,
    );
    assert.match((await machine.run("gc", "--out", out, "--old-runs")).stdout, /a0000000: removed: 2\.0 MB/);
    assert.deepEqual(readdirSync(out).sort(), [...Object.keys(staying), "notes.txt", "saved"]);
  });

  it("stay while a run uses their folder", async () => {
    const out = writeRuns(machine, { a0000000: {}, a0000001: {} });
    const lock = takeLock(path.join(out, ".lock"), "run");
    const { code, stderr } = await machine.run("gc", "--out", out, "--old-runs");
    lock.release();
    assert.match(stderr, new RegExp(`process ${process.pid} `));
    assert.deepEqual([code, readdirSync(out).length], [3, 2]);
  });
});
