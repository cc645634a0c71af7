import assert from "node:assert/strict";
import fc from "fast-check";
import { runCells, type Policy, type QueuedCell } from "../../../automation/matrix/schedule";
import { longestFirst, timingsOf } from "../../../automation/matrix/order";
import { runQueued, type Capacity } from "../../../automation/matrix/work-queue";
import type { CellResult, Verdict } from "../../../automation/report/run-report";
import { cellResult, runReport } from "../report/fixtures";

const endless = { slots: 100, memory: Number.POSITIVE_INFINITY };

/** Lets all pending promise callbacks run. */
const settled = (): Promise<void> => new Promise((resolve) => setImmediate(resolve));

/** Tracks a set of fake jobs, each of which keeps running until the test tells it to finish. */
class FakeJobs {
  readonly started: number[] = [];
  readonly #ends = new Map<number, () => void>();

  readonly #slots = new Map<number, (() => void) | undefined>();

  readonly run = ({ id }: { readonly id: number }, freeSlot?: () => void): Promise<void> => {
    this.started.push(id);
    this.#slots.set(id, freeSlot);
    return new Promise((resolve) => this.#ends.set(id, resolve));
  };

  get running(): number[] {
    return [...this.#ends.keys()];
  }

  async cleanUp(id: number): Promise<void> {
    this.#slots.get(id)?.();
    await settled();
  }

  async end(id: number): Promise<void> {
    this.#ends.get(id)?.();
    this.#ends.delete(id);
    await settled();
  }
}

describe("runQueued", () => {
  it("starts jobs in order, up to the concurrency limit", async () => {
    const shop = new FakeJobs();
    const all = [0, 1, 2, 3].map((id) => ({ id, memory: 1 }));
    const done = runQueued(all, { slots: 2, memory: 100 }, shop.run);
    await settled();
    assert.deepEqual(shop.started, [0, 1]);
    await shop.end(1);
    assert.deepEqual(shop.started, [0, 1, 2]);
    await shop.end(0);
    await shop.end(2);
    await shop.end(3);
    await done;
  });

  for (const [limit, room, started] of [
    ["if no other limit applies", { slots: 1, memory: 9 }, [0, 1, 2]],
    ["up to the memory limit", { slots: 1, memory: 2 }, [0, 1]],
    ["up to the job limit", { slots: 1, memory: 9, jobs: 1 }, [0]],
  ] as const) {
    it(`starts the next jobs while finished jobs clean up, ${limit}`, async () => {
      const shop = new FakeJobs();
      const done = runQueued(
        [0, 1, 2, 3].map((id) => ({ id, memory: 1 })),
        room,
        shop.run,
      );
      // Job 0 frees its slot twice, to check that the second call has no effect.
      for (const id of [0, 0, 1]) await shop.cleanUp(id);
      assert.deepEqual(shop.started, started);
      for (const id of [0, 1, 2, 3]) await shop.end(id);
      await done;
    });
  }

  it("exceeds the memory limit only for an oversized job that runs alone", () =>
    fc.assert(
      fc.asyncProperty(
        fc.array(fc.integer({ min: 1, max: 12 }), { maxLength: 12 }),
        fc.record({ slots: fc.integer({ min: 1, max: 5 }), memory: fc.integer({ min: 1, max: 10 }) }),
        fc.infiniteStream(fc.nat(4)),
        async (sizes, room: Capacity, picks) => {
          const all = sizes.map((memory, id) => ({ id, memory }));
          const shop = new FakeJobs();
          const done = runQueued(all, room, shop.run);
          await settled();
          while (shop.running.length > 0) {
            const used = shop.running.reduce((sum, id) => sum + sizes[id]!, 0);
            assert.ok(shop.running.length <= room.slots);
            assert.ok(used <= room.memory || shop.running.length === 1);
            const pick = Number(picks.next().value) % shop.running.length;
            await shop.end(shop.running[pick]!);
          }
          await done;
          assert.deepEqual(
            shop.started,
            all.map(({ id }) => id),
          );
        },
      ),
    ));

  it("stops starting jobs after an error but waits for running jobs before rejecting", async () => {
    const shop = new FakeJobs();
    const all = [0, 1, 2].map((id) => ({ id, memory: 1 }));
    let rejected = false;
    const done = runQueued(all, { slots: 2, memory: 9 }, (work) =>
      work.id === 0 ? Promise.reject(new Error("broken")) : shop.run(work),
    ).catch((error: unknown) => {
      rejected = true;
      return error;
    });
    await settled();
    assert.equal(rejected, false);
    await shop.end(1);
    assert.match(String(await done), /broken/);
    assert.deepEqual(shop.started, [1]);
  });
});

/** A fake matrix cell that returns a predefined verdict for each attempt. */
interface Scripted extends QueuedCell {
  readonly verdicts: readonly Verdict[];
}

const codes: Partial<Record<Verdict, number>> = { failed: 5, "not-ready": 4, error: 1, interrupted: 130 };

function scripted(index: number, ...verdicts: Verdict[]): Scripted {
  const about = cellResult({ index, name: `cell-${index}`, displayName: `cell=${index}` });
  return { about, decided: undefined, memory: 1, verdicts };
}

async function run(
  turns: readonly Scripted[],
  policy: Partial<Policy> = {},
): Promise<{ results: CellResult[]; attempts: string[] }> {
  const results: CellResult[] = [];
  const attempts: string[] = [];
  await runCells(
    turns,
    {
      room: { ...endless, slots: 1 },
      retries: 0,
      failFast: false,
      strict: false,
      signal: new AbortController().signal,
      ...policy,
    },
    (turn, n) => {
      const verdict = turn.verdicts[n - 1] ?? "passed";
      attempts.push(`${turn.about.index}.${n}`);
      const reason = verdict === "passed" ? "" : `reason ${n}`;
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
    (result) => results.push(result),
  );
  return { results, attempts };
}

describe("runCells", () => {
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

  for (const [title, policy, started] of [
    ["starts a cell during the previous cell's cleanup", {}, [0, 1]],
    ["waits for the previous verdict with failFast", { failFast: true }, [0]],
    ["waits for the previous verdict if a retry may follow", { retries: 1 }, [0]],
  ] as const) {
    it(title, async () => {
      const shop = new FakeJobs();
      const usual = { retries: 0, failFast: false, strict: false, signal: new AbortController().signal };
      const done = runCells(
        [scripted(0), scripted(1)],
        { ...usual, room: { ...endless, slots: 1 }, ...policy },
        ({ about }, _, onCleanup) => shop.run({ id: about.index }, onCleanup).then(() => cellResult(about)),
        () => undefined,
      );
      await shop.cleanUp(0);
      assert.deepEqual(shop.started, started);
      for (const id of [0, 1]) await shop.end(id);
      await done;
    });
  }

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
