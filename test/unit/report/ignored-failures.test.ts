import assert from "node:assert/strict";
import { mergeReports } from "../../../automation/matrix/results/merge";
import { runCells } from "../../../automation/matrix/schedule";
import type { CellResult, CellTests } from "../../../automation/report/run-report";
import { cellResult, runReport } from "./fixtures";

const passedWith = (counts: Partial<CellTests>): CellResult =>
  cellResult({ tests: { files: 1, total: 3, failures: 0, errors: 0, skipped: 0, cases: [], ...counts } });

/** Runs one cell whose attempts have the given results. */
async function run(strict: boolean, ...attempts: CellResult[]): Promise<CellResult> {
  const results: CellResult[] = [];
  const room = { memory: 1, slots: 1, jobs: 1 };
  await runCells(
    [{ about: cellResult(), decided: undefined, memory: 1 }],
    { room, retries: attempts.length - 1, failFast: false, strict, signal: new AbortController().signal },
    (_, n) => Promise.resolve(attempts[n - 1]!),
    (result) => void results.push(result),
  );
  return results[0]!;
}

describe("a test that exits with 0 although its JUnit files have failures", () => {
  it("fails only with --strict", async () => {
    for (const counts of [{ failures: 1 }, { errors: 1 }]) {
      assert.equal((await run(false, passedWith(counts))).verdict, "passed");
      const { verdict, exitCode, reason } = await run(true, passedWith(counts));
      assert.deepEqual([verdict, exitCode], ["failed", 5]);
      assert.match(reason, /exited with code 0, but its JUnit files report 1 /);
    }
    assert.equal((await run(true, passedWith({ skipped: 1 }))).verdict, "passed");
  });

  it("is retried like any other failure", async () => {
    assert.equal((await run(true, passedWith({ failures: 1 }), passedWith({}))).verdict, "flaky");
  });

  it("fails a merged report if another shard was strict", () => {
    const shards = [passedWith({ failures: 1 }), passedWith({})].map((cell, index) => ({
      folder: `${index}`,
      report: runReport([], {
        cells: [{ ...cell, index }],
        total: 2,
        ...(index === 1 ? { strict: true } : {}),
      }),
    }));
    assert.equal(mergeReports(shards, "out").exitCode, 5);
  });
});
