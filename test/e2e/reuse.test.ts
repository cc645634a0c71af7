import assert from "node:assert/strict";
import { existsSync, mkdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import * as path from "node:path";
import { setTimeout } from "node:timers/promises";
import type { RunReport } from "../../automation/report/run-report";
import { cellMemory } from "../../automation/matrix/capacity";
import { WarmPool } from "../../automation/matrix/warm/pool";
import { loadMatrixFile } from "../../config/load";
import { withEnv } from "../integration/with-env";
import { processExists } from "../../automation/system/process-name";
import { docker } from "../../engine/docker";
import { inspectContainers, listContainers } from "../../engine/docker-queries";
import { killWithWatchdog, marksOn } from "../drills/marks";
import { TestScheduler } from "../integration/scheduler";
import { until } from "../integration/until";
import { fullCluster, messyTest, Project } from "../warm/project";
import { labelled, patient } from "./harness";

const quiet = { command: ["true"], test: { framework: false }, cluster: { masters: { flags: patient } } };
/** Test settings whose command keeps running until a file named `go` exists. */
const waiting = { ...quiet, command: ["sh", "-c", "touch started; until [ -e go ]; do sleep 0.1; done"] };

const partsOf = (cluster: string | undefined): Promise<string[]> =>
  labelled(`mesos-matrix.cluster=${cluster}`);

async function vanishes(cluster: string | undefined): Promise<void> {
  await until(
    `the removal of ${cluster}`,
    async () => (await partsOf(cluster)).length === 0 || undefined,
    120,
  );
}

async function testStarts(project: Project): Promise<void> {
  const file = path.join(project.scratch.path, "started");
  await until("the start of the test", () => existsSync(file) || undefined, 180);
  rmSync(file);
}

/** Returns the settings of a cluster's containers, ignoring ids and the name of Docker's default network. */
async function settingsOf(cluster: string | undefined): Promise<unknown> {
  const listed = await listContainers({ label: [`mesos-matrix.cluster=${cluster}`] });
  const containers = await inspectContainers(listed.map(({ name }) => name).sort());
  return containers.map(({ Name, Config, HostConfig, Mounts, NetworkSettings }) => ({
    ...{ Name, Config, mounts: Mounts.map((mount) => JSON.stringify(mount)).sort() },
    HostConfig: { ...HostConfig, NetworkMode: HostConfig.NetworkMode.startsWith("container:") },
    networks: Object.keys(NetworkSettings.Networks ?? {}),
  }));
}

describe("run --reuse", function () {
  this.timeout(900_000);
  it("reuses a cluster until its idle timeout expires", async () => {
    await using project = new Project();
    project.write({ cluster: fullCluster, command: messyTest, test: { timeout: "3m" } });
    const [first] = await project.run();
    assert.equal(first.reused, false);
    await project.reaches(first.cluster, "ready");
    assert.match(
      (await project.cli("ls")).stdout,
      new RegExp(`^${first.cluster} .* in 2\\d min .* warm \\(ready\\)`, "m"),
    );
    const caretaker = await project.pid(first.cluster, "caretaker");

    project.write({ cluster: fullCluster, command: [...messyTest, "look"] });
    const [second] = await project.run("--idle-timeout", "1s");
    assert.deepEqual([second.reused, second.cluster], [true, first.cluster]);
    assert.ok(!second.events.some(({ text }) => text.startsWith("resetting")), "the cluster needed no reset");

    await vanishes(first.cluster);
    await until("the caretaker's exit", () => !processExists(caretaker) || undefined);
    assert.deepEqual(project.clusters(), []);
  });
});

describe("cluster reuse between runs @long", () => {
  it("restores the original container settings when it resets a cluster", async () => {
    await using project = new Project();
    project.write({
      ...waiting,
      cluster: { ...fullCluster, zookeeper: { count: 3 }, masters: { count: 3, flags: patient } },
    });
    const run = project.run();
    await testStarts(project);
    const [cluster] = project.clusters();
    const created = await settingsOf(cluster);
    await docker(["pause", `${cluster}-master-1`]);
    await docker(["rm", "--force", `${cluster}-agent-1`]);
    await docker(["network", "disconnect", `${cluster}-net`, `${cluster}-zookeeper-1`]);
    project.scratch.file("go", "");
    await run;
    await project.reaches(cluster, "ready");
    assert.deepEqual(await settingsOf(cluster), created);
  });

  it("undoes a fault left by a killed drill when it resets a cluster", async () => {
    await using project = new Project();
    project.write(waiting);
    const run = project.run();
    await testStarts(project);
    const [cluster = ""] = project.clusters();
    const drill = project.start("drill", cluster, "agent-partitioned", "--when", "now", "--for", "5m");
    await drill.sees(/until the fault is undone/);
    await killWithWatchdog(drill);
    assert.deepEqual(await marksOn(cluster), ["agent-1 filtered"]);
    project.scratch.file("go", "");
    await run;
    await project.reaches(cluster, "ready");
    assert.deepEqual(await marksOn(cluster), []);
    assert.doesNotMatch((await project.cli("gc", "--dry-run")).stdout, /undone/);
  });

  it("discards a cluster if the test run and the cluster's background process were both killed", async () => {
    await using project = new Project();
    project.write(waiting);
    const killed = project.start("run", "matrix.yaml", "--reuse");
    await testStarts(project);
    const [dirty] = project.clusters();
    process.kill(await project.pid(dirty, "caretaker"), "SIGKILL");
    process.kill(await project.pid(dirty, "holder"), "SIGKILL");
    await killed.ended;
    assert.equal((await project.listed(dirty))?.warm?.state, "dirty");

    project.write(quiet);
    const [next] = await project.run();
    assert.equal(next.reused, false);
    await vanishes(dirty);
  });

  it("removes a cluster automatically if the run that was using it is killed", async () => {
    await using project = new Project();
    project.write(waiting);
    const killed = project.start("run", "matrix.yaml", "--reuse");
    await testStarts(project);
    const [dirty] = project.clusters();
    process.kill(await project.pid(dirty, "holder"), "SIGKILL");
    await killed.ended;
    await vanishes(dirty);
  });

  it("discards a cluster if the process that was resetting it was killed", async () => {
    await using project = new Project();
    project.write(quiet);
    const [first] = await project.run();
    await project.reaches(first.cluster, "resetting");
    process.kill(await project.pid(first.cluster, "holder"), "SIGKILL");
    const [next] = await project.run();
    assert.equal(next.reused, false);
    await vanishes(first.cluster);
  });

  it('protects a busy cluster from concurrent runs and from "down --warm"', async () => {
    await using project = new Project();
    project.write(quiet);
    const [first] = await project.run();
    project.write(waiting);
    const busy = project.run("--out", "busy");
    await testStarts(project);
    project.write(quiet);
    const [other] = await project.run();
    assert.notEqual(other.cluster, first.cluster);

    const { code, stderr } = await project.cli("down", "--warm");
    assert.equal(code, 0, stderr);
    assert.match(stderr, new RegExp(`${first.cluster} stays, because a run is using it`));
    assert.deepEqual(await partsOf(other.cluster), []);
    project.scratch.file("go", "");
    assert.equal((await busy)[0].cluster, first.cluster);
    assert.equal((await project.cli("down", first.cluster ?? "")).code, 0);
    assert.deepEqual(await partsOf(first.cluster), []);
  });

  it("replaces a cluster when its plan or a secret changes", async () => {
    await using project = new Project();
    const flags = { ...patient, credentials: { secret: { env: "LOGIN" } } };
    project.write({ ...quiet, cluster: { masters: { flags } } });
    project.env.LOGIN = "ann first-password";
    const [first] = await project.run();
    await project.reaches(first.cluster, "ready");
    assert.equal((await project.run())[0].reused, true);
    for (const file of [`stacks/${first.cluster}/warm.json`, `stacks/${first.cluster}/blueprint.json`])
      assert.doesNotMatch(readFileSync(path.join(project.state, file), "utf8"), /first-password/);

    project.env.LOGIN = "ann second-password";
    const [second] = await project.run();
    assert.equal(second.reused, false);
    project.write({ ...quiet, cluster: { masters: { flags }, agents: [{ resources: "cpus:2;mem:512" }] } });
    const [third] = await project.run();
    assert.equal(third.reused, false);
    assert.deepEqual(project.clusters(), [third.cluster]);
  });

  it("resets a cluster again if it was used or its mounted files changed while it was idle", async () => {
    await using project = new Project();
    const built = path.join(project.scratch.path, "built");
    const build = (text: string): void => {
      rmSync(built, { recursive: true, force: true });
      mkdirSync(built);
      writeFileSync(path.join(built, "executor"), text);
    };
    const script =
      'docker exec "$MESOS_MATRIX_CLUSTER-agent-1" cat /built/executor; curl -s "$MESOS_MATRIX_MASTER/frameworks"';
    const agents = [{ mounts: [{ source: built, target: "/built" }] }];
    project.write({ ...quiet, cluster: { ...quiet.cluster, agents }, command: ["sh", "-c", script] });
    build("first build\n");
    const [{ cluster }] = await project.run();
    await project.reaches(cluster, "ready");
    build("second build\n");
    const [rebuilt] = await project.run();
    assert.deepEqual([rebuilt.reused, rebuilt.testTail[0]], [true, "second build"]);

    await project.reaches(cluster, "ready");
    const port = Number((await docker(["port", `${cluster}-master-1`, "5050/tcp"])).trim().split(":")[1]);
    (await TestScheduler.subscribe({ port }, { name: "by-hand" }))[Symbol.dispose]();
    const [visited] = await project.run();
    assert.equal(visited.reused, true);
    assert.match(visited.testTail[1] ?? "", /"frameworks":\[\]/);
  });

  it("replaces a cluster if a scheduler left over from an earlier test reconnects to it", async () => {
    await using project = new Project();
    // Use a cluster with a Marathon app. Redeploying the app slows the reset, so the old scheduler reconnects
    // before the reset ends.
    const cluster = { ...fullCluster, agents: [{ resources: "cpus:1;mem:512" }] };
    project.write({ ...quiet, cluster, command: ["sh", "-c", 'echo "$MESOS_MATRIX_MASTER"'] });
    const [{ testTail }] = await project.run();
    const [host = "", port] = (testTail[0] ?? "").split(":");
    let survivor: TestScheduler | undefined;
    const stop = new AbortController();
    const subscribeAgain = async (): Promise<void> => {
      while (!stop.signal.aborted) {
        if (survivor?.ended !== false)
          survivor = await TestScheduler.subscribe({ host, port: Number(port) }).catch(() => undefined);
        const offer_ids = survivor?.offers.splice(0).map(({ id }) => id) ?? [];
        const decline = { offer_ids, filters: { refuse_seconds: 3600 } };
        if (offer_ids.length > 0) await survivor?.call({ type: "DECLINE", decline }).catch(() => undefined);
        await setTimeout(20);
      }
    };
    void subscribeAgain();
    try {
      const { stdout, stderr } = await project.cli("run", "matrix.yaml", "--reuse", "--verbose");
      assert.match(stderr, /a framework of an earlier test subscribed again/);
      assert.doesNotMatch(stdout, /reused/);
    } finally {
      stop.abort();
      survivor?.[Symbol.dispose]();
    }
  });

  it("restores the original Mesos release after a test has upgraded the cluster", async () => {
    await using project = new Project();
    const script =
      'curl -s "$MESOS_MATRIX_MASTER/version"; until [ -e "$MESOS_MATRIX_OUT/upgraded" ]; do sleep 0.1; done';
    const test = { ...quiet.test, upgrade: { to: "1.11.0", after: "2s" }, timeout: "3m" };
    project.write({ ...quiet, versions: ["1.8.1"], command: ["sh", "-c", script], test });
    await project.run();
    const [second] = await project.run();
    assert.equal(second.reused, true);
    assert.match(second.testTail.join(""), /"version":"1\.8\.1"/);
  });

  it("evicts an idle cluster if target.subnet has no room for another cluster", async () => {
    await using project = new Project();
    const cluster = { ...quiet.cluster, target: { kind: "local", subnet: "10.199.32.0/20" } };
    project.write({ ...quiet, cluster, versions: ["1.8.1", "1.11.0"] });
    const cells = await project.run();
    assert.deepEqual(project.clusters(), [cells[1]?.cluster]);
    assert.equal((await project.run("--only", "mesos=1.11.0"))[0].reused, true);
  });

  it("evicts an idle cluster when memory is low", async () => {
    await using project = new Project();
    project.write(quiet);
    const [{ cluster }] = await project.run();
    const { test, cells } = loadMatrixFile(path.join(project.scratch.path, "matrix.yaml"));
    const [cell] = cells;
    assert.ok(cell);
    using _state = withEnv(project.env);
    const makeRoom = async (freeMemory: number): Promise<void> => {
      const pool = await WarmPool.open({
        matrix: "other",
        test,
        idleTimeout: 60,
        freeMemory,
        onNote: (text) => assert.fail(text),
      });
      const progress = { signal: new AbortController().signal, onProgress: () => undefined };
      const planAs = (): Promise<never> => Promise.reject(new Error("unexpected call to planAs"));
      await assert.rejects(pool.lease(cell, planAs, progress), /there is room/);
    };
    await makeRoom(cellMemory(cell.cluster));
    assert.deepEqual(project.clusters(), [cluster]);
    await makeRoom(cellMemory(cell.cluster) - 1);
    assert.deepEqual(await partsOf(cluster), []);
  });

  it('shares clusters between the "run" and "bisect" commands', async () => {
    await using project = new Project();
    const command = ["sh", "-c", '[ "$MESOS_MATRIX_MESOS_VERSION" = 1.7.2 ]'];
    project.write({ ...quiet, versions: ["1.7.2"], command });
    await project.run();
    const range = ["--good", "1.7.2", "--bad", "1.7.3"];
    const { stdout, stderr } = await project.cli("bisect", "matrix.yaml", ...range, "--fresh", "--reuse");
    assert.match(stdout, /passes on 1\.7\.2/, stderr);
    assert.match(stderr, /✓ mesos=1\.7\.2 .*\(reused\)/);
    assert.match(stderr, /\d clusters stay warm/);
  });

  it("keeps a cluster for reuse when Ctrl-C interrupts its test", async () => {
    await using project = new Project();
    project.write(waiting);
    const interrupted = project.start("run", "matrix.yaml", "--reuse");
    await testStarts(project);
    interrupted.child.kill("SIGINT");
    assert.equal((await interrupted.ended).code, 130);
    project.write(quiet);
    assert.equal((await project.run())[0].reused, true);
  });

  it("sets a failed test's cluster aside instead of reusing it if --keep is given", async () => {
    await using project = new Project();
    project.write(quiet);
    const [{ cluster = "" }] = await project.run();
    project.write({ ...quiet, command: ["sh", "-c", 'docker kill "$MESOS_MATRIX_CLUSTER-agent-1"; exit 1'] });
    try {
      const { stdout } = await project.cli("run", "matrix.yaml", "--reuse", "--keep", "on-failure", "--json");
      const [cell] = (JSON.parse(stdout) as RunReport).cells;
      assert.deepEqual([cell?.reused, cell?.kept], [true, true]);
      assert.match(cell?.cause?.text ?? "", /agent-1 was killed from outside/);
      assert.deepEqual(project.clusters(), []);
      const upgrade = await project.cli("upgrade", cluster, "--to", "1.11.0");
      assert.match(upgrade.stderr, /was created by run --reuse/);
    } finally {
      await project.cli("down", cluster);
    }
  });
});
