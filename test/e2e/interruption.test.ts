import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { mkdirSync, readdirSync, readFileSync } from "node:fs";
import * as path from "node:path";
import { setTimeout as pause } from "node:timers/promises";
import { leftoverProcessesOf, workerOf } from "../../core/system/leftover-processes";
import { eventually } from "../helpers/mesos";
import { needsClusters, needsRoot } from "../helpers/needs";
import { cli, clustersIn, objectsOfRun, reportOf, Scratch, start, succeeds } from "../helpers/harness";
import { matrixFile } from "../helpers/matrix-file";

describe("an interrupted mesos-matrix run", function () {
  it("stops immediately on a second Ctrl-C", async () => {
    using scratch = new Scratch();
    const file = scratch.file("m.yaml", matrixFile({ command: ["sleep", "100"] }));
    const running = start(["bin/mesos-matrix", "run", file, "--out", scratch.path, "--json"]);
    await running.sees(/: test$/m);
    // Freeze the worker, so that it cannot remove the cluster however late the second signal comes.
    const worker = workerOf((await clustersIn(scratch.path))[0] ?? "");
    assert.ok(worker);
    process.kill(worker, "SIGSTOP");
    running.child.kill("SIGINT");
    await running.sees(/interrupted: removing 1 cluster;/);
    // Signals within 0.3 s count as one Ctrl-C, and nothing shows when that time is over.
    await pause(500);
    running.child.kill("SIGINT");
    const { code, stdout, stderr } = await running.ended;
    assert.equal(code, 130, stderr);
    const report = reportOf(stdout);
    const [cell] = report.cells;
    assert.equal(cell?.verdict, "interrupted");
    const left = await objectsOfRun(report.run);
    assert.notDeepEqual(left, []);
    const listed = /^left: (.*)$/m.exec(stderr)?.[1] ?? "";
    for (const name of left) assert.ok(listed.includes(` ${name}`), `${name} is not in: ${listed}`);
    const [, command = ""] = /remove it with: \S*mesos-matrix (down \S+)/.exec(stderr) ?? [];
    assert.deepEqual(leftoverProcessesOf(cell.name), []);
    await succeeds(cli(command.split(" ")));
    assert.deepEqual(await objectsOfRun(report.run), []);
  });

  needsClusters(2).it("removes everything and exits with 130 on SIGTERM", async () => {
    using scratch = new Scratch();
    const versions = ["1.8.1", "1.11.0"];
    const file = scratch.file("m.yaml", matrixFile({ command: ["sleep", "100"], versions }));
    const flags = ["--out", scratch.path, "--json", "--concurrency", "1"];
    const running = start(["bin/mesos-matrix", "run", file, ...flags]);
    await running.sees(/: test$/m);
    running.child.kill("SIGTERM");
    const { code, stdout, stderr } = await running.ended;
    assert.equal(code, 130, stderr);
    assert.deepEqual(
      reportOf(stdout).cells.map(({ verdict }) => verdict),
      ["interrupted", "skipped"],
    );
    assert.deepEqual(await objectsOfRun(reportOf(stdout).run), []);
  });

  it("cleans up and exits with 130 if Ctrl-C also closes its output pipe @soak", async () => {
    using scratch = new Scratch();
    const file = scratch.file("m.yaml", matrixFile({ command: ["sleep", "100"] }));
    const out = scratch.at("out");
    const running = start(["bin/mesos-matrix", "run", file, "--out", out]);
    await running.sees(/: test$/m);
    running.child.stdout?.destroy();
    running.child.stderr?.destroy();
    running.child.kill("SIGINT");
    const { code } = await running.ended;
    assert.equal(code, 130);
    const [run = ""] = readdirSync(out).filter((name) => !name.startsWith("."));
    const files = readdirSync(path.join(out, run));
    for (const name of ["junit.xml", "report.html", "report.md"]) assert.ok(files.includes(name), name);
    const report = reportOf(readFileSync(path.join(out, run, "report.json"), "utf8"));
    assert.equal(report.cells[0]?.verdict, "interrupted");
    assert.deepEqual(await objectsOfRun(run), []);
  });

  needsClusters(2).it(
    "keeps the other cells' results when one cell's process is killed during its test @soak",
    async () => {
      using scratch = new Scratch();
      const script = 'test "$MESOS_MATRIX_MESOS_VERSION" = 1.8.1 && exec sleep 100; exit 0';
      const versions = ["1.8.1", "1.11.0"];
      const file = scratch.file("m.yaml", matrixFile({ command: ["sh", "-c", script], versions }));
      const running = start(["bin/mesos-matrix", "run", file, "--out", scratch.path, "--json"]);
      await running.sees(/^mesos=1\.8\.1: test$/m);
      const cluster = await eventually("the cell's container", 30, async () => {
        const found = await clustersIn(scratch.path);
        return found.find((name) => name.startsWith("mesos-1-8-1-") && workerOf(name) !== undefined);
      });
      process.kill(-(workerOf(cluster) ?? 0), "SIGKILL");
      const { code, stdout, stderr } = await running.ended;
      assert.equal(code, 1, stderr);
      const report = reportOf(stdout);
      assert.deepEqual(
        report.cells.map(({ verdict }) => verdict),
        ["error", "passed"],
      );
      assert.match(report.cells[0]?.reason ?? "", /ended unexpectedly \(SIGKILL\)/);
      assert.deepEqual(leftoverProcessesOf(cluster), []);
      assert.deepEqual(await objectsOfRun(report.run), []);
    },
  );

  needsRoot("mount a small file system").it(
    "still prints the results if the disk is too full to write the report files @long",
    async () => {
      using scratch = new Scratch();
      const out = scratch.at("small");
      mkdirSync(out);
      execFileSync("mount", ["-t", "tmpfs", "-o", "size=1m", "tmpfs", out]);
      try {
        const script = 'test "$MESOS_MATRIX_MESOS_VERSION" = 1.8.1 || yes "a long story" | head -c 5000000';
        const versions = ["1.8.1", "1.11.0"];
        const file = scratch.file("m.yaml", matrixFile({ command: ["sh", "-c", script], versions }));
        // The first cell's result must be written before the second test fills the disk.
        const flags = ["--out", out, "--json", "--concurrency", "1", "--look-ahead", "never"];
        const { code, stdout, stderr } = await cli(["run", file, ...flags]);
        assert.equal(code, 1, stderr);
        const report = reportOf(stdout);
        assert.deepEqual(
          report.cells.map(({ verdict }) => verdict),
          ["passed", "passed"],
        );
        assert.match(report.cells[1]?.warnings.join("\n") ?? "", /test\.log is incomplete: ENOSPC/);
        assert.match(report.warnings.join("\n"), /the reports in .* are not complete: ENOSPC/);
        const kept = reportOf(readFileSync(path.join(report.out, "report.json"), "utf8"));
        assert.equal(kept.cells[0]?.verdict, "passed", "the results written earlier are intact");
        assert.deepEqual(await objectsOfRun(report.run), []);
      } finally {
        execFileSync("umount", [out]);
      }
    },
  );
});
