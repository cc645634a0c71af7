import assert from "node:assert/strict";
import fc from "fast-check";
import { runExitCode } from "../../../automation/runs/results/verdicts";
import { jsonReport } from "../../../automation/report/formats/json";
import { mergeReports, type ShardReport } from "../../../automation/runs/results/merge";
import type { RunReport } from "../../../automation/report/run-report";
import { cellResult, sampleReport } from "./fixtures";
import { refusalOf } from "../config/problems";

const whole = sampleReport();

/** Builds the report of one shard. It contains the sample report's cells for which `picks` returns true. */
function shard(
  folder: string,
  picks: (index: number) => boolean,
  change: Partial<RunReport> = {},
): ShardReport {
  const cells = whole.cells.filter(({ index }) => picks(index));
  return { folder, report: { ...whole, out: folder, cells, exitCode: runExitCode(cells), ...change } };
}

function refusal(shards: readonly ShardReport[]): string {
  return refusalOf(() => mergeReports(shards, whole.out), ": invalid");
}

describe("mergeReports", () => {
  it("produces the same report as a single run, for any split and order of shards", async () => {
    await fc.assert(
      fc.property(fc.array(fc.nat(2), { minLength: 24, maxLength: 24 }), fc.boolean(), (of, reverse) => {
        const shards = [0, 1, 2].map((n) => shard(`s${n}`, (index) => of[index] === n));
        const merged = mergeReports(reverse ? shards.toReversed() : shards, whole.out);
        assert.equal(jsonReport(merged), jsonReport(whole));
      }),
    );
  });

  it("reports a time span that runs from the earliest shard's start to the latest shard's end", () => {
    const merged = mergeReports(
      [
        shard("s0", (index) => index < 12, { run: "bbbb", ended: "2026-01-31T12:09:00.000Z" }),
        shard("s2", () => false, { run: "aaaa", strict: true, untested: "fail" }),
        shard("s1", (index) => index >= 12, { run: "aaaa", started: "2026-01-31T11:59:00.000Z" }),
      ],
      "/merged",
    );
    assert.equal(merged.run, "aaaa+bbbb");
    assert.equal(merged.started, "2026-01-31T11:59:00.000Z");
    assert.equal(merged.ended, "2026-01-31T12:09:00.000Z");
    assert.equal(merged.out, "/merged");
    assert.deepEqual([merged.strict, merged.untested], [true, "fail"]);
  });

  describe("with a sweep whose baseline failed", () => {
    const cell = (displayName: string, index: number) =>
      cellResult({ name: `cell-${index}`, displayName, index });
    const sweep = { ...cell("drill=a", 0), sweep: true, verdict: "failed", exitCode: 5 } as const;
    const failing = (folder: string) => shard(folder, () => false, { cells: [sweep], total: 2 });
    const merged = (...shards: ShardReport[]) => {
      const { cells, exitCode } = mergeReports(shards, "/merged");
      return [exitCode, ...cells.map(({ index, displayName }) => `${index} ${displayName}`)];
    };

    it("lists the sweep once if it failed in every shard", () => {
      const other = shard("s1", () => false, { cells: [sweep, cell("drill=none", 1)], total: 2 });
      assert.deepEqual(merged(failing("s0"), other), [5, "0 drill=a", "1 drill=none"]);
    });

    it("still rejects shards of different sizes if a sweep was merely refused", () => {
      const refused = { ...sweep, verdict: "refused", exitCode: 0 } as const;
      const one = shard("s0", () => false, { cells: [refused], total: 2 });
      assert.match(refusal([one, shard("s1", () => false, { cells: [cell("b", 1)], total: 3 })]), /3 cells/);
    });

    it("fails, and keeps the steps that another shard ran", () => {
      const steps = shard("s0", () => false, { cells: [cell("drill=a when=before ACCEPT", 0)], total: 3 });
      assert.deepEqual(merged(steps, failing("s1")), [5, "0 drill=a when=before ACCEPT", "1 drill=a"]);
    });
  });

  it("rejects two shards that contain the same cell, and names both shards", () => {
    const text = refusal([shard("s0", (index) => index < 10), shard("s1", (index) => index >= 9)]);
    assert.match(text, /^s1: .*mesos=1\.7\.1 marathon=1\.6\.549.* s0/);
    assert.equal(text.split("\n").length, 2);
    const same = shard("s0", (index) => index === 3);
    assert.match(refusal([same, same]), /^s0: .* s0/);
  });

  it("rejects shards from different matrices or from runs of different sizes", () => {
    const first = shard("s0", (index) => index < 10);
    assert.match(
      refusal([first, shard("s1", (index) => index >= 10, { matrix: "other" })]),
      /^s1: .*other.*s0.*nightly/,
    );
    assert.match(refusal([first, shard("s1", (index) => index >= 10, { total: 30 })]), /30.*s0.*24/);
  });

  it("never gives exit code 0 while cells are missing", () => {
    const passed = (index: number): boolean => whole.cells[index]?.verdict === "passed";
    const merged = mergeReports([shard("s0", (index) => passed(index) && index < 12)], whole.out);
    assert.equal(runExitCode(merged.cells), 0);
    assert.equal(merged.exitCode, 1);
  });

  it("gives exit code 1 if a shard failed to remove its machines, even if all cells passed", () => {
    const passed = whole.cells.filter(({ verdict }) => verdict === "passed").map(({ index }) => index);
    const half = (n: number, change: Partial<RunReport>): ShardReport =>
      shard(`s${n}`, (index) => passed.indexOf(index) % 2 === n, { total: passed.length, ...change });
    const left = { warnings: ["could not be removed: the machines of m"], exitCode: 1 };
    assert.equal(mergeReports([half(0, {}), half(1, {})], whole.out).exitCode, 0);
    assert.equal(mergeReports([half(0, {}), half(1, left)], whole.out).exitCode, 1);
  });
});
