import assert from "node:assert/strict";
import { readdirSync, readFileSync } from "node:fs";
import * as path from "node:path";
import { apacheImage } from "../../core/images/sources/apache/apache";
import type { RunReport } from "../../automation/report/run-report";
import { leftoverProcessesOf, workerOf } from "../../core/system/leftover-processes";
import { docker } from "../../core/engine/docker";
import { eventually } from "../helpers/mesos";
import {
  cli,
  clustersIn,
  labelled,
  objectsOfRun,
  patient,
  processesNamed,
  quietOptions,
  reportOf,
  Scratch,
  start,
  succeeds,
  uniqueName,
} from "../helpers/harness";
import { matrixFile } from "../helpers/matrix-file";
import { needsClusters } from "../helpers/needs";

const framework = ["node", "examples/node-framework/main.js"];

describe("mesos-matrix run", function () {
  it("fails a cell whose agents cannot launch tasks @soak", async () => {
    using scratch = new Scratch();
    // Use the simulator, because a real agent cannot be made to fail this way.
    const agents = [{ count: 1, resources: "cpus:1;mem:512", env: { SIMULATED_FAULT: "task-launch" } }];
    const cluster = { mesos: { image: "simulator" }, agents };
    const file = scratch.file("m.yaml", matrixFile({ command: framework, cluster }));
    const { code, stdout, stderr } = await cli(["run", file, "--out", scratch.path, "--json"]);
    assert.equal(code, 5, stderr);
    const [cell] = reportOf(stdout).cells;
    assert.equal(cell?.verdict, "failed");
    assert.match(cell.reason, /TASK_FAILED/);
    assert.deepEqual(await objectsOfRun(reportOf(stdout).run), []);
  });

  it("reports the expected and actual versions if an agent image has the wrong Mesos", async () => {
    using scratch = new Scratch();
    const { reference } = await apacheImage("1.8.1", quietOptions);
    const [repository, tag] = reference.split(":");
    const agents = [{ count: 1, image: { custom: { repository, tag } } }];
    const file = scratch.file("m.yaml", matrixFile({ command: ["true"], cluster: { agents } }));
    const { code, stdout, stderr } = await cli(["run", file, "--out", scratch.path, "--json"]);
    assert.equal(code, 1, stderr);
    const [cell] = reportOf(stdout).cells;
    assert.equal(cell?.verdict, "error");
    assert.match(cell.reason, /agent-1 runs Mesos 1\.8\.1, but 1\.11\.0 was requested/);
    assert.deepEqual(await objectsOfRun(reportOf(stdout).run), []);
  });

  it("names the container that prevents a cluster from becoming ready", async () => {
    using scratch = new Scratch();
    const tag = `mesos-matrix-test/broken:${uniqueName("v")}`;
    const script = "#!/bin/sh\\necho the disk is made of cheese\\nexit 7\\n";
    const { reference } = await apacheImage("1.11.0", quietOptions);
    scratch.file("Dockerfile", `FROM ${reference}\nRUN printf '${script}' >/usr/sbin/mesos-agent\n`);
    await docker(["build", "--quiet", "--tag", tag, scratch.path], { timeout: 120 });
    try {
      const [repository = "", label = ""] = tag.split(":");
      const agents = [{ count: 1, image: { custom: { repository, tag: label } } }];
      const cluster = { agents, readyTimeout: "60s" };
      const file = scratch.file("m.yaml", matrixFile({ command: ["true"], cluster }));
      const { code, stdout, stderr } = await cli(["run", file, "--out", scratch.path, "--json"]);
      assert.equal(code, 4, stderr + stdout);
      const report = reportOf(stdout);
      const reason = report.cells[0]?.reason ?? "";
      assert.equal(report.cells[0]?.verdict, "not-ready");
      assert.match(reason, /agent-1 exited with code 7/);
      assert.match(reason, /the disk is made of cheese/);
      assert.match(reason, /missing:\n.*- container .*agent-1 runs/s);
      assert.deepEqual(await objectsOfRun(report.run), []);
    } finally {
      await docker(["rmi", "--force", tag]);
    }
  });

  needsClusters(3).it("runs two matrices concurrently without affecting other clusters @soak", async () => {
    using scratch = new Scratch();
    const command = ["sh", "-c", `env && exec ${framework.join(" ")}`];
    const cluster = { masters: { flags: patient } };
    const file = scratch.file("m.yaml", matrixFile({ command, versions: ["1.8.1"], cluster }));
    const unrelated = uniqueName("stranger");
    await docker(["network", "create", "--label", `mesos-matrix.cluster=${unrelated}`, `${unrelated}-net`]);
    try {
      const both = await Promise.all(
        ["one", "two"].map((out) => cli(["run", file, "--out", scratch.at(out), "--json"])),
      );
      for (const { code, stdout, stderr } of both) {
        assert.equal(code, 0, stderr + stdout);
        assert.deepEqual(await objectsOfRun(reportOf(stdout).run), []);
        assertEnvironment(reportOf(stdout));
      }
      assert.deepEqual(await labelled(`mesos-matrix.cluster=${unrelated}`), [`${unrelated}-net`]);
    } finally {
      await docker(["network", "rm", `${unrelated}-net`]);
    }
  });

  it('leaves a cluster that "down" can still remove if the run is killed with SIGKILL @long', async () => {
    using scratch = new Scratch();
    const file = scratch.file("m.yaml", matrixFile({ command: ["sleep", "100"] }));
    const running = start(["bin/mesos-matrix", "run", file, "--out", scratch.path]);
    await running.sees(/: test$/m);
    running.child.kill("SIGKILL");
    await running.ended;

    const ls = await cli(["ls", "--json"]);
    const clusters = JSON.parse(ls.stdout) as { name: string; run: string; containers: number }[];
    const [run = ""] = readdirSync(scratch.path).filter((name) => /^[0-9a-f]{8}$/.test(name));
    const left = clusters.find((cluster) => cluster.run === run);
    assert.ok(left, ls.stdout);
    assert.equal(left.containers, 3);

    const quick = scratch.file("q.yaml", matrixFile({ command: ["true"] }));
    await succeeds(cli(["run", quick, "--out", scratch.path, "--json"]));

    await succeeds(cli(["down", left.name]));
    assert.deepEqual(await objectsOfRun(left.run), []);
    assert.deepEqual(leftoverProcessesOf(left.name), []);
    const after = await cli(["ls", "--json"]);
    assert.equal(after.stdout.includes(left.name), false);
  });

  it("gives a test its variables, and kills it and all the processes it started when it times out", async () => {
    using scratch = new Scratch();
    const marker = uniqueName("marker");
    const daemon = `setsid bash -c 'exec -a ${marker} sleep 98' </dev/null >/dev/null 2>&1 &`;
    const script = `env; trap "" TERM; ${daemon} (exec -a ${marker} sleep 97) & sleep 96; sleep 95`;
    const test = { timeout: "2s" };
    const file = scratch.file(
      "m.yaml",
      matrixFile({ command: ["bash", "-c", script], versions: ["1.8.1"], test }),
    );
    const { code, stdout, stderr } = await cli(["run", file, "--out", scratch.path, "--json"]);
    assert.equal(code, 5, stderr);
    assert.match(reportOf(stdout).cells[0]?.reason ?? "", /timed out after 2 s/);
    assert.equal(await processesNamed(marker), 0);
    assertEnvironment(reportOf(stdout));
  });

  it("cleans up after a worker is killed while it creates containers", async () => {
    using scratch = new Scratch();
    const file = scratch.file("m.yaml", matrixFile({ command: ["sleep", "100"] }));
    const running = start(["bin/mesos-matrix", "run", file, "--out", scratch.path, "--json"]);
    await running.sees(/: create$/m);
    const cluster = await eventually("a container", 120, async () => (await clustersIn(scratch.path))[0]);
    const worker = workerOf(cluster);
    assert.ok(worker, "the worker is found by its title");
    process.kill(-worker, "SIGKILL");
    const { code, stdout, stderr } = await running.ended;
    assert.equal(code, 1, stderr);
    const report = reportOf(stdout);
    assert.equal(report.cells[0]?.verdict, "error");
    assert.match(report.cells[0].reason, /ended unexpectedly \(SIGKILL\)/);
    assert.deepEqual(await objectsOfRun(report.run), []);
    assert.deepEqual(leftoverProcessesOf(cluster), []);
  });
});

/** Checks the environment variables that the test command printed at the start of its log. */
function assertEnvironment(report: RunReport): void {
  const log = readFileSync(path.join(report.out, report.cells[0]?.name ?? "", "test.log"), "utf8");
  const env = Object.fromEntries(log.split("\n").map((line) => line.split(/=(.*)/s).slice(0, 2))) as Record<
    string,
    string
  >;
  assert.match(env.MESOS_MATRIX_MASTER ?? "", /^\d+\.\d+\.\d+\.\d+:5050$/);
  assert.equal(env.MESOS_MATRIX_MASTERS, env.MESOS_MATRIX_MASTER);
  assert.match(env.MESOS_MATRIX_ZK ?? "", /^zk:\/\/[\d.]+:2181\/mesos$/);
  assert.equal(env.MESOS_MATRIX_MESOS_VERSION, "1.8.1");
  assert.match(env.MESOS_MATRIX_HOST_IP ?? "", /^\d+\.\d+\.\d+\.1$/);
  assert.equal(env.MESOS_MATRIX_CELL, "mesos=1.8.1");
  assert.ok(env.MESOS_MATRIX_CLUSTER_FILE?.endsWith("cluster.json"));
  assert.deepEqual(
    Object.keys(env).filter((name) => name.startsWith("PULUMI_")),
    [],
  );
}
