import assert from "node:assert/strict";
import { existsSync, readFileSync } from "node:fs";
import * as path from "node:path";
import { eventually } from "../helpers/mesos";
import "../lab/images";
import { OwnEngine } from "../lab/own-engine";
import { needsLab } from "../helpers/needs";
import { reportOf, Scratch } from "../helpers/harness";
import { matrixFile } from "../helpers/matrix-file";

needsLab.describe("a Docker engine that stops under a run", function () {
  this.timeout(600_000);

  it("is named as the cause, whether it is back in time or not, and the run exits with 3", async () => {
    await using engine = await OwnEngine.start();
    using scratch = new Scratch();
    // The first cell's test fails, and the second one's passes.
    const script = `cd ${scratch.path}; n=1; test ! -e started-1 || n=2; touch started-$n
      until test -e go-$n; do sleep 0.2; done; test $n = 2 || { echo lost the master; exit 1; }`;
    const matrix = JSON.parse(
      matrixFile({ command: ["sh", "-c", script], test: { timeout: "5m" } }),
    ) as object;
    const axes = { mesos: ["1.11.0"], "agents[0].resources": ["cpus:1;mem:512", "cpus:2;mem:512"] };
    const file = scratch.file("m.yaml", JSON.stringify({ ...matrix, axes }));
    let isOver = false;
    const running = engine
      .cli(["run", file, "--out", scratch.path, "--json", "--concurrency", "1"], { seconds: 550 })
      .finally(() => (isOver = true));
    const duringTest = async (n: number, act: () => Promise<void>): Promise<void> => {
      await eventually(`test ${n}, or the end of the run`, 300, () =>
        Promise.resolve(isOver || existsSync(scratch.at(`started-${n}`)) ? true : undefined),
      );
      await act();
      scratch.file(`go-${n}`, "");
    };
    await duringTest(1, async () => {
      await engine.stopDocker();
      await engine.startDocker();
    });
    await duringTest(2, () => engine.stopDocker());
    const { code, stdout, stderr } = await running;
    assert.equal(code, 3, stderr + stdout);
    const { cells, out } = reportOf(stdout);
    const [first, second] = cells;
    assert.deepEqual(
      [first?.verdict, first?.reason, first?.cause?.id],
      ["error", "the Docker engine restarted while the cell ran", "engine-stopped"],
    );
    const story = readFileSync(path.join(out, first?.name ?? "", "story.txt"), "utf8");
    assert.match(story, /^likely cause: a restart of Docker[^]*lost the master/m);
    assert.deepEqual([second?.verdict, second?.contact], ["error", "unknown"]);
    assert.match(second?.reason ?? "", /^the Docker engine stopped [^]* mesos-matrix down \S+$/);
    assert.doesNotMatch(stdout + stderr, /ended unexpectedly|DockerError/);
  });

  it("does not hang the run if it freezes while a cluster is created", async () => {
    await using engine = await OwnEngine.start();
    using scratch = new Scratch();
    const test = { record: false, framework: false };
    const file = scratch.file(
      "m.yaml",
      matrixFile({ command: ["true"], cluster: { readyTimeout: "1m" }, test }),
    );
    const running = engine.cli(["run", file, "--out", scratch.path, "--json"], { seconds: 550 });
    await engine.run([
      "sh",
      "-c",
      "until docker ps -aq --filter label=mesos-matrix.node | grep -q .; do sleep 0.1; done",
    ]);
    engine.freezeDocker();
    const { code, stdout, stderr } = await running;
    assert.equal(code, 3, stderr + stdout);
    assert.match(reportOf(stdout).cells[0]!.reason, /^the Docker engine stopped [^]* mesos-matrix down \S+$/);
  });
});
