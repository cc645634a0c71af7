import assert from "node:assert/strict";
import { setImmediate as settled } from "node:timers/promises";
import type { FileChange } from "../../../automation/matrix/watch/file-watcher";
import { type Round, WatchSession } from "../../../automation/matrix/watch/session";
import type { Verdict } from "../../../automation/report/run-report";
import { Scratch } from "../../e2e/harness";

/**
 * A test harness for watch mode. On each run it calls the `test` callback, which may change files and
 * return the verdict of each cell.
 */
class Watched {
  readonly session = new WatchSession("matrix.yaml");
  readonly rounds: Round[] = [];
  readonly outputs: string[] = [];
  readonly #stop = new AbortController();

  constructor(test: (watched: Watched, n: number) => Readonly<Record<string, Verdict>> | undefined) {
    const run = (round: Round) => {
      // Stop after 30 rounds, so that an endless loop fails the test instead of hanging it.
      if (this.rounds.push(round) === 30) this.#stop.abort();
      const verdicts = Object.entries(test(this, this.rounds.length) ?? {});
      return Promise.resolve(verdicts.map(([displayName, verdict]) => ({ displayName, verdict })));
    };
    void this.session.loop({ run, onIdle: (outputs) => this.outputs.push(...outputs) }, this.#stop.signal);
  }

  change(file: string, kind: FileChange["kind"] = "modified"): undefined {
    this.session.filesChanged([{ file, kind }]);
  }

  /** Waits until the session is idle, and returns how many rounds have run. */
  async count(): Promise<number> {
    await settled();
    return this.rounds.length;
  }
}

describe("WatchSession", () => {
  it("runs the tests immediately, and again after each batch of saved files", async () => {
    const watched = new Watched(() => undefined);
    assert.equal(await watched.count(), 1);
    for (const file of ["a", "b"]) watched.change(file);
    assert.equal(await watched.count(), 2);
    assert.deepEqual(watched.rounds[1]?.changed, ["a", "b"]);
  });

  it("remembers a failed cell until it passes", async () => {
    const verdicts = [
      { a: "failed", b: "not-ready", c: "passed", d: "refused" },
      { a: "interrupted", b: "passed", c: "skipped" },
    ] as const;
    const watched = new Watched((_, n) => verdicts[n - 1]);
    for (const cells of ["failed", "all"] as const) {
      await watched.count();
      watched.session.request(cells);
    }
    await watched.count();
    assert.deepEqual(
      watched.rounds.map(({ cells, failed }) => [cells, ...failed]),
      [["all"], ["failed", "a", "b"], ["all", "a"]],
    );
  });

  it("does not run again for files that the test creates and deletes", async () => {
    const watched = new Watched((self, n) => {
      self.change(`log-${n}`, "created");
      self.change(`log-${n - 1}`, "deleted");
      self.change(`log-${n}`);
      return undefined;
    });
    assert.equal(await watched.count(), 1);
    assert.deepEqual(watched.outputs, ["log-1"]);
  });

  it("ignores a file that the test itself keeps rewriting, after one extra run", async () => {
    const watched = new Watched((self) => self.change("results"));
    assert.equal(await watched.count(), 2);
    assert.equal(watched.rounds[0]?.superseded.aborted, false);
    // Simulate a write just after the run ends, as happens when the output is piped to `tee results`.
    watched.change("results");
    watched.change("source");
    assert.equal(await watched.count(), 3);
    assert.deepEqual([watched.outputs, watched.rounds[2]?.changed], [["results"], ["source"]]);
  });

  it("watches an ignored file again once a test run no longer modifies it", async () => {
    const watched = new Watched((self, n) => ([1, 2, 4].includes(n) ? self.change("source") : undefined));
    for (const rounds of [2, 3]) {
      assert.equal(await watched.count(), rounds);
      watched.session.request("all");
    }
    assert.equal(await watched.count(), 5);
  });

  it("cancels the current run each time the user saves a file", async () => {
    using scratch = new Scratch();
    const save = (self: Watched, n: number): undefined => self.change(scratch.file("source", `${n}`));
    // In the fifth run, simulate a formatter that rewrites the file without changing its content.
    const watched = new Watched((self, n) => (n === 1 ? undefined : save(self, Math.min(n, 4))));
    await watched.count();
    save(watched, 0);
    await watched.count();
    assert.deepEqual(
      watched.rounds.map(({ superseded }) => superseded.aborted),
      [false, true, true, true, false],
    );
  });

  it("does not loop forever if the test keeps changing a file that the user has edited", async () => {
    using scratch = new Scratch();
    const watched = new Watched((self, n) =>
      n === 1 ? undefined : self.change(scratch.file("source", `${n}`)),
    );
    await watched.count();
    watched.change(scratch.file("source", "by hand"));
    assert.equal(await watched.count(), 11);
  });
});
