import assert from "node:assert/strict";
import { existsSync, mkdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import * as path from "node:path";
import { setTimeout } from "node:timers/promises";
import { cellMemory } from "../../core/checks/capacity";
import { WarmClusters } from "../../automation/clusters/warm/warm-clusters";
import { loadMatrixFile } from "../../core/config/files/load";
import { withEnv } from "../helpers/with-env";
import { livenessOf, processName } from "../../core/system/process-name";
import { docker } from "../../core/engine/docker";
import { inspectContainers, listContainers } from "../../core/engine/docker-queries";
import { killWithWatchdog, marksOn } from "../helpers/drills/marks";
import { TestScheduler } from "../helpers/scheduler";
import { until } from "../helpers/until";
import { fullCluster, messyTest, Project } from "../helpers/warm-project";
import { labelled, patient, reportOf } from "../helpers/harness";

const quiet = { command: ["true"], test: { framework: false }, cluster: { masters: { flags: patient } } };
/** Test settings whose command keeps running until a file named `go` exists. */
const waiting = { ...quiet, command: ["sh", "-c", "touch started; until [ -e go ]; do sleep 0.1; done"] };

const partsOf = (cluster: string | undefined): Promise<string[]> =>
  labelled(`mesos-matrix.cluster=${cluster}`);

async function vanishes(project: Project, cluster = ""): Promise<void> {
  await until(`the removal of ${cluster}`, () => !project.clusters().includes(cluster) || undefined, 120);
  assert.deepEqual(await partsOf(cluster), []);
}

async function testStarts(project: Project): Promise<void> {
  const file = project.scratch.at("started");
  await until("the start of the test", () => existsSync(file) || undefined, 180);
  rmSync(file);
}

/** Returns the settings of a cluster's containers, ignoring ids and the name of Docker's default network. */
async function settingsOf(cluster: string | undefined) {
  const listed = await listContainers({ label: [`mesos-matrix.cluster=${cluster}`] });
  const containers = await inspectContainers(listed.map(({ name }) => name).sort());
  return containers.map(({ Name, Config, HostConfig, Mounts, NetworkSettings }) => ({
    ...{ Name, Config, mounts: Mounts.map((mount) => JSON.stringify(mount)).sort() },
    HostConfig: { ...HostConfig, NetworkMode: HostConfig.NetworkMode.startsWith("container:") },
    networks: Object.keys(NetworkSettings.Networks ?? {}),
  }));
}

/** Leaves out the containers that record the exchange, because Pulumi does not create them. */
async function nodeSettingsOf(cluster: string | undefined) {
  return (await settingsOf(cluster)).filter(
    ({ Config }) => Config.Labels?.["mesos-matrix.role"] !== "recorder",
  );
}

/** Shares one project between the tests of a `describe`, so that a test can use the warm cluster of the last one. */
function sharedProject(): () => Project {
  let project: Project;
  before(() => {
    project = new Project();
  });
  beforeEach(() => {
    for (const name of ["go", "started"]) rmSync(project.scratch.at(name), { force: true });
  });
  afterEach(async function () {
    if (this.currentTest?.state !== "failed") return;
    project.scratch.file("go", "");
    await project.cli("down", "--warm");
  });
  after(() => project[Symbol.asyncDispose]());
  return () => project;
}

/** Returns the project's only warm cluster once it is ready. Runs the matrix first if there is none. */
async function warmCluster(project: Project): Promise<string> {
  const cluster = project.clusters()[0] ?? (await project.run())[0].cluster ?? "";
  await project.reaches(cluster, "ready");
  return cluster;
}

describe("a warm cluster with Marathon and Docker tasks", function () {
  this.timeout(900_000);
  const shared = sharedProject();
  const write = (change: Partial<Parameters<Project["write"]>[0]> = {}): void =>
    shared().write({ ...quiet, cluster: fullCluster, ...change });
  beforeEach(() => write());

  it("is replaced if a scheduler left over from an earlier test reconnects to it @soak", async () => {
    const project = shared();
    const cluster = await warmCluster(project);
    const { stdout: env } = await project.cli("env", cluster);
    const [, host = "", port] = /MESOS_MATRIX_MASTER='?([\d.]+):(\d+)/.exec(env) ?? [];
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
      await until("the scheduler's subscription", () => survivor);
      // The reset waits for Marathon, which gives the scheduler time to find the new master.
      const { stdout, stderr } = await project.cli("run", "matrix.yaml", "--reuse", "--verbose");
      assert.match(stderr, /a framework of an earlier test subscribed again/);
      assert.doesNotMatch(stdout, /reused/);
    } finally {
      stop.abort();
      survivor?.[Symbol.dispose]();
    }
  });

  it("keeps nothing of its last test, and is removed when its idle timeout expires @long", async () => {
    const project = shared();
    write({ command: messyTest, test: { timeout: "3m" } });
    const [first] = await project.run();
    await project.reaches(first.cluster, "ready");
    assert.match(
      (await project.cli("ls")).stdout,
      new RegExp(`^${first.cluster} .* in 2\\d min .* warm \\(ready\\)`, "m"),
    );
    const caretaker = processName(await project.pid(first.cluster, "caretaker"));

    write({ command: [...messyTest, "look"], test: {} });
    const [second] = await project.run("--idle-timeout", "1s");
    assert.deepEqual([second.reused, second.cluster], [true, first.cluster]);
    assert.ok(!second.events.some(({ text }) => text.startsWith("resetting")), "the cluster needed no reset");

    await vanishes(project, first.cluster);
    await until("the caretaker's exit", () => livenessOf(caretaker) === "dead" || undefined);
    assert.deepEqual(project.filesOf(first.cluster), []);
  });
});

describe("a warm cluster with three masters and three ZooKeeper servers @soak", () => {
  it("gets its original container settings back in a reset", async () => {
    await using project = new Project();
    const { agents } = fullCluster;
    project.write({
      ...waiting,
      cluster: { agents, zookeeper: { count: 3 }, masters: { count: 3, flags: patient } },
    });
    const run = project.run();
    await testStarts(project);
    const [cluster] = project.clusters();
    const created = await nodeSettingsOf(cluster);
    await docker(["pause", `${cluster}-master-1`]);
    await docker(["rm", "--force", `${cluster}-agent-1`]);
    await docker(["network", "disconnect", `${cluster}-net`, `${cluster}-zookeeper-1`]);
    project.scratch.file("go", "");
    assert.equal((await run)[0].reused, false);
    await project.reaches(cluster, "ready");
    assert.deepEqual(await nodeSettingsOf(cluster), created);
  });
});

// These tests are ordered so that most of them find the cluster that the one before left.
describe("a small warm cluster", function () {
  this.timeout(900_000);
  const shared = sharedProject();
  let project: Project;
  let resources = "cpus:1;mem:512";
  const built = (): string => project.scratch.at("built");
  const build = (text: string): void => {
    rmSync(built(), { recursive: true, force: true });
    mkdirSync(built());
    writeFileSync(path.join(built(), "executor"), text);
  };
  const write = ({ cluster, ...change }: Partial<Parameters<Project["write"]>[0]> = {}): void => {
    const masters = { flags: { ...patient, credentials: { secret: { env: "LOGIN" } } } };
    const agents = [{ resources, mounts: [{ source: built(), target: "/built" }] }];
    project.write({ ...quiet, versions: ["1.8.1"], ...change, cluster: { masters, agents, ...cluster } });
  };
  const logIn = (word: string): void => {
    project.env.LOGIN = JSON.stringify({ credentials: [{ principal: "ann", secret: `${word} password` }] });
  };
  const { command: wait } = waiting;
  before(() => {
    project = shared();
    logIn("first");
    build("first build\n");
  });
  beforeEach(() => write());

  // This test comes first, so that it compares the reset containers with those that Pulumi created.
  it("stays warm after Ctrl-C, and its reset restores the containers' settings and ends a killed drill's fault @long", async () => {
    write({ command: wait });
    const interrupted = project.start("run", "matrix.yaml", "--reuse");
    await testStarts(project);
    const [cluster = ""] = project.clusters();
    const created = await nodeSettingsOf(cluster);
    const drill = project.start("drill", cluster, "agent-partitioned", "--when", "now", "--for", "5m");
    await drill.sees(/until the fault is undone/);
    await killWithWatchdog(drill);
    assert.deepEqual(await marksOn(cluster), ["agent-1 filtered"]);
    interrupted.child.kill("SIGINT");
    assert.equal((await interrupted.ended).code, 130);
    await project.reaches(cluster, "ready");
    assert.deepEqual(await nodeSettingsOf(cluster), created);
    assert.deepEqual(await marksOn(cluster), []);
    assert.doesNotMatch((await project.cli("gc", "--dry-run", cluster)).stdout, /undone/);
  });

  it("is reset again if it was used or its mounted files changed while it was idle @long", async () => {
    const cluster = await warmCluster(project);
    const script =
      'docker exec "$MESOS_MATRIX_CLUSTER-agent-1" cat /built/executor; curl -s "$MESOS_MATRIX_MASTER/frameworks"';
    write({ command: ["sh", "-c", script] });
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

  it("gets its original Mesos release back after a test has upgraded it @soak", async () => {
    const upgraded = 'until [ -e "$MESOS_MATRIX_OUT/upgraded" ]; do sleep 0.1; done';
    const test = { ...quiet.test, upgrade: { to: "1.11.0", after: "1s" }, timeout: "3m" };
    write({ command: ["sh", "-c", upgraded], test });
    await project.run();
    write({ command: ["sh", "-c", 'curl -s "$MESOS_MATRIX_MASTER/version"'] });
    const [second] = await project.run();
    assert.equal(second.reused, true);
    assert.match(second.testTail.join(""), /"version":"1\.8\.1"/);
  });

  it('is shared between "run" and "bisect", and can be removed by name @soak', async () => {
    const cluster = await warmCluster(project);
    write({ command: ["sh", "-c", '[ "$MESOS_MATRIX_MESOS_VERSION" = 1.8.1 ]'] });
    const range = ["--good", "1.8.1", "--bad", "1.9.0"];
    const { stdout, stderr } = await project.cli("bisect", "matrix.yaml", ...range, "--fresh", "--reuse");
    const others = project.clusters().filter((name) => name !== cluster);
    for (const name of others) assert.equal((await project.cli("down", name)).code, 0);
    assert.match(stdout, /passes on 1\.8\.1/, stderr);
    assert.match(stderr, /✓ mesos=1\.8\.1 .*\(reused\)/);
    assert.match(stderr, /\d clusters stay warm/);
    assert.deepEqual((await Promise.all(others.map(partsOf))).flat(), []);
  });

  it("is replaced when a secret or its plan changes", async () => {
    const first = await warmCluster(project);
    for (const file of ["warm.json", "blueprint.json", "cluster.json"])
      assert.doesNotMatch(readFileSync(path.join(project.state, "stacks", first, file), "utf8"), / password/);
    logIn("second");
    assert.equal((await project.run())[0].reused, false);
    resources = "cpus:2;mem:512";
    write();
    const [third] = await project.run();
    assert.equal(third.reused, false);
    assert.deepEqual(project.clusters(), [third.cluster]);
  });

  it("is discarded if the run and its caretaker were both killed @soak", async () => {
    write({ command: wait });
    const killed = project.start("run", "matrix.yaml", "--reuse");
    await testStarts(project);
    const [dirty] = project.clusters();
    process.kill(await project.pid(dirty, "caretaker"), "SIGKILL");
    killed.child.kill("SIGKILL");
    await killed.ended;
    // The run's worker holds the cluster until it has ended the test.
    await until(
      `${dirty} is dirty`,
      async () => (await project.listed(dirty))?.warm?.state === "dirty" || undefined,
    );

    write();
    assert.equal((await project.run())[0].reused, false);
    await vanishes(project, dirty);
  });

  it("is discarded if the process that was resetting it was killed @soak", async () => {
    const [first] = await project.run();
    await project.reaches(first.cluster, "resetting");
    process.kill(await project.pid(first.cluster, "holder"), "SIGKILL");
    assert.equal((await project.run())[0].reused, false);
    await vanishes(project, first.cluster);
  });

  it('is protected from other runs, "down" and "down --warm" during a test @long', async () => {
    write({ command: wait, test: { ...quiet.test, timeout: "5m" } });
    const busy = project.run("--out", "busy");
    await testStarts(project);
    const [cluster = ""] = project.clusters();
    write();
    const [other] = await project.run();
    assert.notEqual(other.cluster, cluster);

    const down = await project.cli("down", cluster);
    assert.equal(down.code, 3);
    assert.match(down.stderr, /is in use by process \d+ for a test/);
    const { code, stderr } = await project.cli("down", "--warm");
    assert.equal(code, 0, stderr);
    assert.match(stderr, new RegExp(`${cluster} stays, because a run is using it`));
    assert.deepEqual(await partsOf(other.cluster), []);
    project.scratch.file("go", "");
    assert.equal((await busy)[0].cluster, cluster);
  });

  it("is evicted when memory is low", async () => {
    const cluster = await warmCluster(project);
    using _state = withEnv(project.env);
    const { test, cells } = loadMatrixFile(project.scratch.at("matrix.yaml"));
    const [cell] = cells;
    assert.ok(cell);
    const makeRoom = async (freeMemory: number): Promise<void> => {
      const clusters = await WarmClusters.open({
        matrix: "other",
        test,
        idleTimeout: 60,
        freeMemory,
        onNote: (text) => assert.fail(text),
      });
      const progress = { signal: new AbortController().signal, onProgress: () => undefined };
      const planAs = (): Promise<never> => Promise.reject(new Error("there is room"));
      await assert.rejects(clusters.checkOut(cell, planAs, progress), /there is room/);
    };
    await makeRoom(cellMemory(cell.cluster));
    assert.deepEqual(project.clusters(), [cluster]);
    await makeRoom(cellMemory(cell.cluster) - 1);
    assert.deepEqual(await partsOf(cluster), []);
  });

  it("is evicted if target.subnet has no room for another cluster @soak", async () => {
    await project.cli("down", "--warm");
    write({
      cluster: { target: { kind: "local", subnet: "10.199.32.0/20" } },
      versions: ["1.11.0", "1.8.1"],
    });
    const cells = await project.run();
    const [left, ...more] = cells.filter(({ cluster = "" }) => project.clusters().includes(cluster));
    assert.deepEqual([project.clusters(), more], [[left?.cluster], []]);
    assert.equal((await project.run("--only", left?.displayName ?? ""))[0].reused, true);
  });

  it("is set aside instead of being reused if its test fails and --keep is given @soak", async () => {
    const cluster = await warmCluster(project);
    write({ command: ["sh", "-c", 'docker kill "$MESOS_MATRIX_CLUSTER-agent-1"; exit 1'] });
    try {
      const { stdout } = await project.cli("run", "matrix.yaml", "--reuse", "--keep", "on-failure", "--json");
      const [cell] = reportOf(stdout).cells;
      assert.deepEqual([cell?.reused, cell?.kept], [true, true]);
      assert.match(cell?.cause?.text ?? "", /agent-1 was killed from outside/);
      assert.deepEqual(project.clusters(), []);
      const upgrade = await project.cli("upgrade", cluster, "--to", "1.11.0");
      assert.match(upgrade.stderr, /was created by run --reuse/);
    } finally {
      await project.cli("down", cluster);
    }
  });

  it("is removed without another command if the run that was using it is killed", async () => {
    write({ command: wait });
    const killed = project.start("run", "matrix.yaml", "--reuse");
    await testStarts(project);
    const [dirty] = project.clusters();
    killed.child.kill("SIGKILL");
    await killed.ended;
    await vanishes(project, dirty);
  });
});
