import assert from "node:assert/strict";
import { rmSync } from "node:fs";
import { untestedNote } from "../../../automation/cli/watch/messages";
import { ProjectWatcher } from "../../../automation/cli/watch/project-files";
import { type Round, WatchSession } from "../../../automation/cli/watch/session";
import type { Verdict } from "../../../automation/report/run-report";
import { until } from "../../helpers/until";
import { WatchedFolder } from "./watched-folder";

type Verdicts = Readonly<Record<string, Verdict>>;

/** Plays round number `n`. It may change files and return the verdicts, or "error" if the round cannot run. */
type Play = ((n: number) => Verdicts | "error" | undefined) | ((n: number) => void | Promise<void>);

/** Watch mode on real files, with a callback in place of the clusters and their tests. */
class Watched extends WatchedFolder {
  readonly rounds: Round[] = [];
  /** The files that were reported as newer than the verdicts, since the last round began. */
  untested: string[] = [];
  readonly outdated: string[][] = [];
  /** The session's clock, in milliseconds. */
  now = 0;
  session!: WatchSession;
  watcher!: ProjectWatcher;
  #isIdle = false;
  #ended: Promise<void> | undefined;
  readonly #stop = new AbortController();

  constructor() {
    super();
    this.matrix("matrix.yaml");
  }

  /** Starts watching, and returns the number of rounds before the first rest. */
  async start(play: Play = () => undefined): Promise<number> {
    const matrixFile = this.at("matrix.yaml");
    this.watcher = await ProjectWatcher.open(
      { folder: this.path, matrixFile, out: this.at("out") },
      {
        onChanges: (changes) => this.session.filesChanged(changes),
        onGap: () => undefined,
        onError: (error) => assert.ifError(error),
      },
    );
    const names = (files: readonly string[]): string[] => files.map((file) => this.nameOf(file));
    const run = async (round: Round) => {
      this.#isIdle = false;
      this.untested = [];
      const n = this.rounds.push({ ...round, changed: names(round.changed) });
      // Stop after 20 rounds, so that an endless loop fails the test instead of hanging it.
      if (n === 20) this.#stop.abort();
      const verdicts = (await play(n)) ?? { cell: "passed" };
      await this.watcher.settle();
      if (verdicts === "error") return undefined;
      return Object.entries(verdicts).map(([displayName, verdict]) => ({
        displayName,
        verdict,
        exitCode: 0,
      }));
    };
    this.session = new WatchSession(
      matrixFile,
      (file) => this.watcher.ownerOf(file),
      {
        run,
        onOutdated: (files) => this.outdated.push(names(files)),
        onUntested: (files) => this.untested.push(...names(files)),
        onIdle: () => (this.#isIdle = true),
      },
      () => this.now,
    );
    this.#ended = this.session.loop(this.#stop.signal);
    return this.rest();
  }

  /** Waits until the session rests, and returns how many rounds have run. */
  async rest(): Promise<number> {
    await this.watcher.settle();
    await new Promise(setImmediate);
    await until("the session rests", () => this.#isIdle || this.#stop.signal.aborted || undefined, 60, 5);
    return this.rounds.length;
  }

  get cancelled(): boolean[] {
    return this.rounds.map(({ superseded }) => superseded.aborted);
  }

  /** The advice for the untested files. */
  get advice(): string {
    const files = this.untested.map((name) => this.at(name));
    return untestedNote(files, this.watcher);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#stop.abort();
    await this.#ended;
    this.watcher.close();
    this[Symbol.dispose]();
  }
}

describe("WatchSession", () => {
  it("runs the tests immediately, and again after each batch of saved files", async () => {
    await using project = new Watched();
    assert.equal(await project.start(), 1);
    for (const file of ["a", "b"]) project.save(file);
    assert.equal(await project.rest(), 2);
    assert.deepEqual(project.rounds[1]?.changed, ["a", "b"]);
  });

  it("remembers a failed cell until it passes", async () => {
    const verdicts = [
      { a: "failed", b: "not-ready", c: "passed", d: "refused" },
      { a: "interrupted", b: "passed", c: "skipped" },
    ] as const;
    await using project = new Watched();
    await project.start((n) => verdicts[n - 1]);
    for (const cells of ["failed", "all"] as const) {
      project.session.request(cells);
      await project.rest();
    }
    assert.deepEqual(
      project.rounds.map(({ cells, failed }) => [cells, ...failed]),
      [["all"], ["failed", "a", "b"], ["all", "a"]],
    );
  });

  it("runs all cells instead of the failed ones if the last save could not be tested", async () => {
    await using project = new Watched();
    await project.start((n) => (n === 2 ? "error" : undefined));
    project.save("source");
    await project.rest();
    project.session.request("failed");
    await project.rest();
    assert.equal(project.rounds[2]?.cells, "all");
  });

  describe("when the user works during a round", () => {
    it("tests the last save of a tracked file that is saved in four rounds in a row", async () => {
      await using project = new Watched();
      project.commit("source");
      assert.equal(await project.start((n) => (n <= 4 ? project.save("source") : undefined)), 5);
      assert.deepEqual([project.untested, project.outdated.length], [[], 4]);
    });

    it("tests the last save in a project without git", async () => {
      await using project = new Watched();
      project.save("source");
      assert.equal(await project.start((n) => (n <= 4 ? project.save("source") : undefined)), 5);
      assert.deepEqual(project.untested, []);
    });

    it("cancels the round when another branch is checked out", async () => {
      await using project = new Watched();
      project.commit("source");
      project.git("branch", "old");
      project.save("source");
      project.commit("source", "added");
      await project.start((n) => {
        if (n === 2) project.git("checkout", "--quiet", "old");
      });
      project.session.request("all");
      await project.rest();
      assert.deepEqual(project.cancelled, [false, true, false]);
      assert.deepEqual(project.rounds[2]?.changed, ["added", "source"]);
    });

    it("cancels the current run each time the user saves a file", async () => {
      await using project = new Watched();
      // In the fifth run, simulate a formatter that rewrites the file without changing its content.
      await project.start((n) => (n === 1 ? undefined : project.write("source", `${Math.min(n, 4)}`)));
      project.save("source");
      await project.rest();
      assert.deepEqual(project.cancelled, [false, true, true, true, false]);
    });

    it("runs again if a change is undone within the round, because the test may have seen it", async () => {
      await using project = new Watched();
      await project.start(async (n) => {
        if (n !== 2) return;
        project.write("source", "stashed");
        await project.watcher.settle();
        project.write("source", "mine");
      });
      project.write("source", "mine");
      assert.equal(await project.rest(), 3);
    });
  });

  describe("when the test writes to the project", () => {
    it("does not run again for a temporary file", async () => {
      await using project = new Watched();
      const rounds = await project.start(async () => {
        project.save("temporary");
        await project.watcher.settle();
        rmSync(project.at("temporary"));
      });
      assert.deepEqual([rounds, project.untested], [1, []]);
    });

    it("stops rerunning if every round creates another file, and names it after every round", async () => {
      await using project = new Watched();
      assert.equal(await project.start((n) => project.save(`log-${n}`)), 5);
      assert.match(project.advice, /out of date: .*log-5 changed[^]*add it to \.gitignore/);
      project.save("source");
      assert.deepEqual([await project.rest(), project.untested], [6, ["log-6"]]);
    });

    it("stops rerunning if a tracked file is rewritten, without cancelling or advising .gitignore", async () => {
      await using project = new Watched();
      project.commit("version");
      assert.equal(await project.start(() => project.save("version")), 5);
      assert.deepEqual([project.untested, project.cancelled.includes(true)], [["version"], false]);
      assert.doesNotMatch(project.advice, /gitignore/);
      project.save("source");
      assert.deepEqual([await project.rest(), project.untested], [6, ["version"]]);
    });

    it("stops rerunning if a failing build rewrites a tracked file", async () => {
      await using project = new Watched();
      project.commit("version");
      const rounds = await project.start(() => {
        project.save("version");
        return "error";
      });
      assert.equal(rounds, 5);
    });

    it("rests without a warning if a generator always writes the same content", async () => {
      await using project = new Watched();
      project.commit("generated");
      assert.deepEqual(
        [await project.start(() => project.write("generated", "code")), project.untested],
        [2, []],
      );
    });

    it("stops rerunning if the test starts to change a file that the user has edited", async () => {
      await using project = new Watched();
      await project.start((n) => (n === 1 ? undefined : project.save("source")));
      project.save("source");
      assert.deepEqual([await project.rest(), project.untested], [11, ["source"]]);
    });

    for (const count of [2, 7]) {
      it(`stops rerunning if the rounds take turns in changing ${count} files`, async () => {
        await using project = new Watched();
        for (let i = 0; i < count; i++) project.save(`${i}`);
        const rounds = await project.start((n) => project.save(`${n % count}`));
        assert.deepEqual([rounds, project.untested], [5, [`${5 % count}`]]);
      });
    }

    it("ignores output that a pipe writes just after the round, but not a later save", async () => {
      await using project = new Watched();
      assert.equal(await project.start((n) => (n <= 5 ? project.save("results") : undefined)), 5);
      project.save("results");
      assert.equal(await project.rest(), 5);
      project.now += 1000;
      project.save("results");
      assert.deepEqual([await project.rest(), project.untested], [6, []]);
    });

    it("reruns for changes during a round again once a round has passed without any", async () => {
      await using project = new Watched();
      await project.start((n) => ([1, 2, 3, 4, 5, 7].includes(n) ? project.save("source") : undefined));
      for (const rounds of [6, 8]) {
        project.session.request("all");
        assert.equal(await project.rest(), rounds);
      }
    });

    it("does not run again for a mounted file that the build writes, but for a source saved meanwhile", async () => {
      await using project = new Watched();
      project.write(".gitignore", "target\n");
      project.commit("src/a");
      const mounts = ["target/a.jar", "target/libs", "src"].map((source, i) => ({
        source,
        target: `/m${i}`,
      }));
      project.save("build.sh");
      project.matrix("matrix.yaml", { cluster: { masters: { mounts } }, test: { build: ["./build.sh"] } });
      const rounds = await project.start((n) => {
        project.session.isBuilding = true;
        for (const name of ["target/a.jar", "target/libs/b.jar"]) project.write(name, `${n}`);
        if (n === 1) for (const name of ["src/a", "build.sh"]) project.save(name);
      });
      assert.deepEqual(
        [rounds, project.rounds[1]?.changed.toSorted(), project.untested],
        [2, ["build.sh", "src/a"], []],
      );
      project.save("target/libs/b.jar");
      assert.equal(await project.rest(), 3);
    });
  });

  describe("with a tracked file in a writable mount", () => {
    /** Changes the file after each of six rounds, and returns the number of rounds. */
    async function changeAfterRounds(project: Watched, delay: number): Promise<number> {
      project.commit("logs/latest");
      const mounts = [{ source: "logs", target: "/logs", readOnly: false }];
      project.matrix("matrix.yaml", { cluster: { masters: { mounts } } });
      await project.start();
      for (let i = 0; i < 6; i++) {
        project.now += delay;
        project.save("logs/latest");
        await project.rest();
      }
      return project.rounds.length;
    }

    it("stops rerunning if the reset of the cluster keeps changing it", async () => {
      await using project = new Watched();
      assert.deepEqual([await changeAfterRounds(project, 5000), project.untested], [5, ["logs/latest"]]);
      assert.match(project.advice, /if the cluster writes it/);
    });

    it("tests every save that comes long after the reset", async () => {
      await using project = new Watched();
      assert.deepEqual([await changeAfterRounds(project, 60_000), project.untested], [7, []]);
    });
  });
});
