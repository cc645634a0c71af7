import assert from "node:assert/strict";
import { scheduleCells, type RunPolicy, type QueuedCell } from "../../../automation/runs/scheduling/schedule";
import { longestFirst, timingsOf } from "../../../automation/runs/scheduling/order";
import type { CellResult, Verdict } from "../../../automation/report/run-report";
import { cellResult, runReport } from "../report/fixtures";

const endless = { slots: 100, memory: Number.POSITIVE_INFINITY };

/** A fake matrix cell that returns a predefined verdict for each attempt. */
interface Scripted extends QueuedCell {
  readonly verdicts: readonly Verdict[];
}

const codes: Partial<Record<Verdict, number>> = { failed: 5, "not-ready": 4, error: 1, interrupted: 130 };

function scripted(index: number, ...verdicts: Verdict[]): Scripted {
  const about = cellResult({ index, name: `cell-${index}`, displayName: `cell=${index}` });
  return { about, decided: undefined, memory: 1, overlap: "ahead", isPrepared: true, verdicts };
}

async function run(
  turns: readonly Scripted[],
  policy: Partial<RunPolicy> = {},
  failedSince: (results: readonly CellResult[]) => string | undefined = () => undefined,
): Promise<{ results: CellResult[]; attempts: string[]; early: string[] }> {
  const results: CellResult[] = [];
  const attempts: string[] = [];
  const early: string[] = [];
  await scheduleCells(
    turns,
    {
      room: { ...endless, slots: 1 },
      retries: 0,
      failFast: false,
      strict: false,
      signal: new AbortController().signal,
      ...policy,
    },
    {
      attempt: (turn, n, { announce }) => {
        const verdict = turn.verdicts[n - 1] ?? "passed";
        attempts.push(`${turn.about.index}.${n}`);
        const reason = verdict === "passed" ? "" : `reason ${n}`;
        announce({
          displayName: turn.about.displayName,
          verdict,
          reason,
          exitCode: codes[verdict] ?? 0,
          seconds: n,
        });
        return Promise.resolve(
          cellResult({
            ...turn.about,
            verdict,
            reason,
            exitCode: codes[verdict] ?? 0,
            seconds: n,
            testTail: [`line ${n}`],
          }),
        );
      },
      onVerdict: ({ verdict, seconds }) => early.push(`${verdict} ${seconds}`),
      onResult: (result) => results.push(result),
      failedSince: () => failedSince(results),
      prepare: () => Promise.resolve(undefined),
      watchLoad: () => ({ [Symbol.dispose]: () => undefined }),
      clock: () => 0,
    },
  );
  return { results, attempts, early };
}

describe("scheduleCells", () => {
  it("announces only the last attempt's verdict, as the result will have it", async () => {
    const cells = [scripted(0, "failed", "passed"), scripted(1, "failed", "failed"), scripted(2, "passed")];
    assert.deepEqual((await run(cells, { retries: 1 })).early, ["flaky 3", "failed 3", "passed 1"]);
  });

  it("runs each cell once, in order", async () => {
    const { results, attempts } = await run([scripted(0, "failed"), scripted(1, "passed")]);
    assert.deepEqual(attempts, ["0.1", "1.1"]);
    assert.deepEqual(
      results.map(({ verdict }) => verdict),
      ["failed", "passed"],
    );
  });

  it("marks a cell that passes on a retry as flaky, and lists its earlier attempts", async () => {
    const { results, attempts } = await run([scripted(0, "failed", "not-ready", "passed")], { retries: 5 });
    assert.deepEqual(attempts, ["0.1", "0.2", "0.3"]);
    const [result] = results;
    assert.equal(result?.verdict, "flaky");
    assert.equal(result.exitCode, 0);
    assert.equal(
      result.reason,
      "passed on attempt 3\nattempt 1: failed: reason 1\nattempt 2: not-ready: reason 2",
    );
    assert.deepEqual(
      result.attempts.map(({ verdict, seconds, testTail }) => [verdict, seconds, testTail]),
      [
        ["failed", 1, ["line 1"]],
        ["not-ready", 2, ["line 2"]],
      ],
    );
    assert.deepEqual([result.seconds, result.testTail], [6, ["line 3"]]);
  });

  it("fails a flaky cell in strict mode", async () => {
    const { results } = await run([scripted(0, "failed", "passed")], { retries: 1, strict: true });
    assert.deepEqual([results[0]?.verdict, results[0]?.exitCode], ["flaky", 5]);
  });

  it("keeps the last verdict of a cell that fails every retry", async () => {
    const { results, attempts } = await run([scripted(0, "not-ready", "failed", "failed", "passed")], {
      retries: 2,
    });
    assert.deepEqual(attempts, ["0.1", "0.2", "0.3"]);
    assert.deepEqual([results[0]?.verdict, results[0]?.exitCode], ["failed", 5]);
    assert.match(results[0]?.reason ?? "", /^attempt 3: reason 3\nattempt 1: not-ready: reason 1/);
  });

  it("does not retry after an interruption or a missing prerequisite", async () => {
    const lacking: Scripted = {
      ...scripted(1),
      decided: { verdict: "error", reason: "no image", exitCode: 3 },
    };
    const { attempts, results } = await run([scripted(0, "interrupted"), lacking], { retries: 3 });
    assert.deepEqual(attempts, ["0.1"]);
    assert.deepEqual(
      results.map(({ verdict }) => verdict),
      ["error", "interrupted"],
    );
  });

  it("stops with failFast once a later cell's evidence has failed an earlier one", async () => {
    const { results } = await run([scripted(0), scripted(1), scripted(2)], { failFast: true }, ({ length }) =>
      length === 2 ? "cell=0" : undefined,
    );
    assert.match(results[2]?.reason ?? "", /^not started: cell=0 did not pass/);
  });

  it("stops at the first real failure if failFast is set, ignoring flaky and incompatible cells", async () => {
    const refused: Scripted = {
      ...scripted(0),
      decided: { verdict: "refused", reason: "rule", exitCode: 0 },
    };
    const turns = [refused, scripted(1, "failed", "passed"), scripted(2, "failed", "failed"), scripted(3)];
    const { results, attempts } = await run(turns, { failFast: true, retries: 1 });
    assert.deepEqual(attempts, ["1.1", "1.2", "2.1", "2.2"]);
    assert.deepEqual(
      results.map(({ verdict, exitCode }) => [verdict, exitCode]),
      [
        ["refused", 0],
        ["flaky", 0],
        ["failed", 5],
        ["skipped", 0],
      ],
    );
    assert.match(results[3]?.reason ?? "", /^not started: cell=2 did not pass/);
  });

  it("starts no cell after a newer run has superseded this one", async () => {
    const { results, attempts } = await run([scripted(0)], { superseded: AbortSignal.abort() });
    assert.deepEqual([attempts, results.map(({ verdict }) => verdict)], [[], ["skipped"]]);
  });

  it("starts no cell after the run is interrupted", async () => {
    const { results, attempts } = await run([scripted(0), scripted(1)], { signal: AbortSignal.abort() });
    assert.deepEqual(attempts, []);
    assert.deepEqual(
      results.map(({ verdict, exitCode }) => [verdict, exitCode]),
      [
        ["skipped", 130],
        ["skipped", 130],
      ],
    );
  });
});

describe("longestFirst", () => {
  it("sorts cells by descending duration, with cells that have never run at the front", () => {
    const cell = (displayName: string): { displayName: string } => ({ displayName });
    const names = ["a", "b", "new", "c", "d", "never ran"].map(cell);
    const earlier = runReport([
      cellResult({ displayName: "a", seconds: 10 }),
      cellResult({ displayName: "b", seconds: 30 }),
      cellResult({ displayName: "c", seconds: 30 }),
      cellResult({ displayName: "d", seconds: 20 }),
      cellResult({ displayName: "never ran", seconds: 0, started: null, verdict: "skipped" }),
      cellResult({ displayName: "new", seconds: 1, verdict: "skipped" }),
    ]);
    assert.deepEqual(
      longestFirst(names, timingsOf(earlier)).map(({ displayName }) => displayName),
      ["new", "never ran", "b", "c", "d", "a"],
    );
    assert.deepEqual(longestFirst(names, new Map()), names);
    assert.deepEqual(
      longestFirst(names, timingsOf(earlier), new Set(["a", "c"])).map(({ displayName }) => displayName),
      ["c", "a", "new", "never ran", "b", "d"],
    );
  });
});
