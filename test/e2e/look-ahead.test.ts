import assert from "node:assert/strict";
import { existsSync, readFileSync } from "node:fs";
import * as path from "node:path";
import { localBase } from "../../core/images/debian-base";
import type { CellResult } from "../../automation/report/run-report";
import { leftoverProcessesOf } from "../../core/system/leftover-processes";
import { docker } from "../../core/engine/docker";
import { eventually } from "../helpers/mesos";
import {
  cli,
  clustersIn,
  labelled,
  objectsOfRun,
  patient,
  reportOf,
  root,
  Scratch,
  start,
  type Running,
} from "../helpers/harness";
import { matrixFile } from "../helpers/matrix-file";
import { needsClusters } from "../helpers/needs";

const isWaiting = /: wait for its turn$/m;

/** Two cells that take turns. The first one's test runs until `finish`, so the second one's cluster has to wait. */
class TwoCells implements AsyncDisposable {
  readonly #scratch = new Scratch();
  readonly #log = this.#scratch.file("log", "");
  readonly running: Running;

  constructor(flags: readonly string[] = [], cluster: Readonly<Record<string, unknown>> = {}, cwd = root) {
    const script = `cd ${this.#scratch.path}; echo "begin $MESOS_MATRIX_MESOS_VERSION" >>log
      until test -s code; do sleep 0.2; done
      curl -fsS --noproxy '*' "http://$MESOS_MATRIX_MASTER/health" || exit 9
      echo "end $MESOS_MATRIX_MESOS_VERSION" >>log; exit "$(cat code)"`;
    const matrix = matrixFile({
      command: ["sh", "-c", script],
      versions: ["1.8.1", "1.11.0"],
      cluster: { masters: { flags: patient }, ...cluster },
      test: { parallel: false, timeout: "5m" },
    });
    // The other tests leave no processor idle.
    const options = ["--out", this.#scratch.path, "--json", "--look-ahead", "always", ...flags];
    this.running = start(["bin/mesos-matrix", "run", this.#scratch.file("m.yaml", matrix), ...options], {
      seconds: 400,
      cwd,
    });
  }

  get log(): string[] {
    return readFileSync(this.#log, "utf8").trim().split("\n");
  }

  /** Waits until the first test runs and the second cluster waits. Returns the names of the two clusters. */
  async untilWaiting(): Promise<readonly [string, string]> {
    await this.running.sees(isWaiting);
    await eventually("the first test", 200, () => Promise.resolve(this.log[0] === "" ? undefined : true));
    const [waiting = "", testing = ""] = (await clustersIn(this.#scratch.path)).sort();
    assert.match(`${testing} ${waiting}`, /^mesos-1-8-1-\S+ mesos-1-11-0-/);
    return [testing, waiting];
  }

  finish(code: number): void {
    this.#scratch.file("code", `${code}`);
  }

  /** Waits for the run to end with this exit code, and checks that it has left nothing. */
  async cells(expected: number): Promise<readonly CellResult[]> {
    const { code, stdout, stderr } = await this.running.ended;
    assert.equal(code, expected, stderr + stdout);
    const { run, cells, out } = reportOf(stdout);
    assert.deepEqual(await objectsOfRun(run), []);
    assert.deepEqual(
      cells.flatMap(({ name }) => leftoverProcessesOf(name)),
      [],
    );
    assert.ok(existsSync(path.join(out, "report.html")));
    return cells;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.running.child.kill("SIGTERM");
    await this.running.ended;
    this.#scratch[Symbol.dispose]();
  }
}

const inTurn = ["begin 1.8.1", "end 1.8.1", "begin 1.11.0", "end 1.11.0"];
const verdictsOf = (cells: readonly CellResult[]): string[] => cells.map(({ verdict }) => verdict);

needsClusters(2).describe("a run that looks ahead", function () {
  this.timeout(600_000);

  it("has the next cluster ready before a test ends, while the tests still take turns", async () => {
    await using run = new TwoCells();
    await run.untilWaiting();
    run.finish(0);
    const cells = await run.cells(0);
    assert.deepEqual(run.log, inTurn);
    for (const { verdict, reached } of cells) assert.deepEqual([verdict, reached], ["passed", true]);
    assert.deepEqual(cells[1]?.phases.map(({ phase }) => phase).slice(-4), [
      "ready",
      "turn",
      "test",
      "destroy",
    ]);
  });

  it("removes the waiting cluster untested if --fail-fast stops the run, even with --keep @soak", async () => {
    await using run = new TwoCells(["--fail-fast", "--keep", "on-failure"]);
    const [testing] = await run.untilWaiting();
    run.finish(1);
    await run.running.ended;
    const down = await cli(["down", testing]);
    const cells = await run.cells(5);
    assert.equal(down.code, 0, down.stderr);
    assert.deepEqual(
      cells.map(({ verdict, kept }) => [verdict, kept]),
      [
        ["failed", true],
        ["skipped", false],
      ],
    );
    assert.match(cells[1]?.reason ?? "", /^not started: mesos=1\.8\.1 did not pass/);
    assert.deepEqual(run.log, inTurn.slice(0, 2));
  });

  it("removes the waiting cluster on Ctrl-C, and has not started its user's containers @soak", async () => {
    const containers = { sleeper: { image: localBase, command: ["sleep", "600"] } };
    await using run = new TwoCells([], { containers });
    const states = (await run.untilWaiting()).map(async (cluster) => {
      const filters = [`label=mesos-matrix.cluster=${cluster}`, "name=sleeper"].flatMap((one) => [
        "--filter",
        one,
      ]);
      return (await docker(["ps", "--all", ...filters, "--format", "{{.State}}"])).trim();
    });
    assert.deepEqual(await Promise.all(states), ["running", "created"]);
    run.running.child.kill("SIGINT");
    assert.deepEqual(verdictsOf(await run.cells(130)), ["interrupted", "skipped"]);
  });

  it("removes the waiting cluster after kill -9, and leaves the other one to gc @soak", async () => {
    await using run = new TwoCells();
    const clusters = await run.untilWaiting();
    run.running.child.kill("SIGKILL");
    await eventually("the workers to exit", 120, () =>
      Promise.resolve(clusters.flatMap(leftoverProcessesOf).length === 0 ? true : undefined),
    );
    const objects = (): Promise<string[][]> =>
      Promise.all(clusters.map((name) => labelled(`mesos-matrix.cluster=${name}`)));
    const [, ofWaiting] = await objects();
    const gc = await cli(["gc", clusters[0]]);
    assert.deepEqual([ofWaiting, gc.code, await objects()], [[], 0, [[], []]], gc.stderr);
    assert.deepEqual(run.log, inTurn.slice(0, 1));
  });

  it("lets a warm cluster wait too, and leaves it warm if its cell is skipped @soak", async () => {
    using project = new Scratch();
    const round = async (code: number): Promise<readonly CellResult[]> => {
      await using run = new TwoCells(["--reuse", "--fail-fast"], {}, project.path);
      await run.running.sees(isWaiting);
      run.finish(code);
      return reportOf((await run.running.ended).stdout).cells;
    };
    const first = await round(1);
    try {
      assert.deepEqual(verdictsOf(first), ["failed", "skipped"]);
      const second = await round(0);
      assert.deepEqual(
        second.map(({ verdict, cluster, reused }) => [verdict, cluster, reused]),
        first.map(({ cluster }) => ["passed", cluster, true]),
      );
    } finally {
      for (const { cluster = "" } of first) await cli(["down", cluster]);
    }
  });

  it("replaces a cluster that broke while it waited, without counting that as an attempt @soak", async () => {
    await using run = new TwoCells();
    const [, waiting] = await run.untilWaiting();
    await docker(["kill", `${waiting}-master-1`]);
    run.finish(0);
    const cells = await run.cells(0);
    assert.deepEqual([verdictsOf(cells), cells[1]?.attempts, run.log], [["passed", "passed"], [], inTurn]);
    assert.match(
      cells[1]?.warnings.join("\n") ?? "",
      /^the cluster that started ahead of its turn was replaced: .+$/m,
    );
  });
});
