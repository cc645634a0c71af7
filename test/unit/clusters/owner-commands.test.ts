// These tests use a fake machine, because the commands must refuse before they change anything.
// test/e2e/owner.test.ts runs the same commands against a real cluster.
import assert from "node:assert/strict";
import { existsSync, readdirSync } from "node:fs";
import { removeCluster } from "../../../automation/clusters/removal/remove-cluster";
import { changeRecord, readRecord, recordCluster } from "../../../core/records/cluster-record";
import { ownProcess } from "../../../core/system/process-name";
import { LABEL } from "../../../core/model/labels";
import { preparedCluster } from "../../helpers/prepared-cluster";
import { command } from "../cli/command-line";
import { type FakeMachine, useFakeMachine } from "../fake/machine";
import { clusterSpec, planInputs } from "../fixtures";

const expired = { run: "0a1b2c3d", expires: "2026-01-31T12:00:00.000Z" };
const dead = ownProcess().replace(/\.\d+@/, ".1@");

/** Holds a cluster, as a running command does. */
function lock(machine: FakeMachine, file: string, work: string, holder = ownProcess()): void {
  machine.file(`mesos-matrix/locks/${file}`, { process: holder, since: expired.expires, work });
}

async function assertOnlyForgets(machine: FakeMachine): Promise<void> {
  const { code, stdout, stderr } = await machine.run("down", "c", "--forget-host", "local", "--json");
  assert.match(stderr, /^only the record and the stack of c were deleted/);
  assert.deepEqual([code, JSON.parse(stdout)], [0, { cluster: "c", removed: false, forgotten: true }]);
  assert.ok(!existsSync(machine.at("mesos-matrix/stacks/c")));
}

describe("down --forget-host local", () => {
  const machine = useFakeMachine();
  for (const [what, more] of [
    ["the selected engine", {}],
    ["another address of the selected engine", { engine: "unix:///elsewhere/docker.sock" }],
    ["no engine", { engine: undefined }],
  ] as const)
    it(`removes the containers that it can reach, if the record names ${what}`, async () => {
      machine.add("c-master-1");
      machine.addRecord("c", more);
      const { stdout } = await machine.run("down", "c", "--forget-host", "local", "--json");
      assert.deepEqual(machine.remains(), []);
      assert.deepEqual(JSON.parse(stdout), { cluster: "c", removed: true });
    });

  it("deletes only the record if the cluster's engine does not answer", async () => {
    machine.withoutEngine = ["local"];
    machine.addRecord("c");
    await assertOnlyForgets(machine);
  });
});

describe("commands on a cluster that is in a drill", () => {
  const machine = useFakeMachine();
  for (const args of [
    ["start", "c"],
    ["kill", "c", "leader"],
    ["kill", "c", "leader", "--when-task-runs"],
    ["drill", "c", "agent-restarts"],
    ["upgrade", "c", "--to", "1.11.0"],
    ["down", "c"],
  ])
    it(`${args.join(" ")} names the process and its drill, and changes nothing`, async () => {
      machine.addRecord("c");
      lock(machine, "c.1.fault", "drill leader-dies");
      const { stderr } = await machine.run(...args);
      assert.match(
        stderr,
        new RegExp(`^c is in use by process ${process.pid} for a fault \\(drill leader-dies\\)`),
      );
      assert.deepEqual(machine.remains(), ["record"]);
    });

  it("gc leaves it alone, although it has expired", async () => {
    machine.addRecord("c", { ownership: expired });
    lock(machine, "c.1.fault", "drill leader-dies");
    assert.match((await machine.run("gc")).stdout, /^c: stays: process \d+ is using it for a fault/);
  });

  it("gc deletes the locks that killed processes left, even if their cluster is gone", async () => {
    lock(machine, "c.1.removal", "down", dead);
    lock(machine, "other.1.update", "up");
    await machine.run("gc");
    assert.deepEqual(readdirSync(machine.at("mesos-matrix/locks")), ["other.1.update"]);
  });
});

describe("commands on a cluster that is on another engine", () => {
  const machine = useFakeMachine();
  const engine = "unix:///elsewhere/docker.sock";

  it("down keeps the record and names the engine, unless told to forget it", async () => {
    machine.addRecord("c", { engine });
    const { stderr } = await machine.run("down", "c");
    assert.match(stderr, /DOCKER_HOST=unix:\/\/\/elsewhere\/docker.sock/);
    assert.deepEqual(machine.remains(), ["record"]);
    await assertOnlyForgets(machine);
  });

  for (const args of [
    ["status"],
    ["wait"],
    ["start"],
    ["kill", "leader"],
    ["drill", "agent-restarts"],
    ["extend", "--ttl", "1h"],
    ["upgrade", "--to", "1.11.0"],
  ])
    it(`${args.join(" ")} names that engine instead of reporting missing nodes`, async () => {
      machine.addRecord("c", { engine });
      assert.match((await command(...args.toSpliced(1, 0, "c"))).stderr, /^c is on the Docker engine/);
    });

  it("down and gc keep an earlier release's record if they find nothing, until told to forget it", async () => {
    machine.addRecord("c", { engine: undefined, ownership: expired });
    const { code, stderr } = await machine.run("down", "c");
    assert.equal(code, 3, stderr);
    assert.match(stderr, /another engine.*mesos-matrix down c --forget-host local/s);
    assert.match((await machine.run("gc")).stdout, /^c: stays: .*down c --forget-host local/);
    assert.deepEqual(machine.remains(), ["record"]);
    await assertOnlyForgets(machine);
  });

  it("a cell's removal reports everything as left if the engine was switched during its test", async () => {
    machine.addRecord("c", { engine });
    assert.match((await removeCluster("c")).join(), /^all of c: c is on the Docker/);
    assert.deepEqual(machine.remains(), ["record"]);
  });

  it("gc keeps the record, although the cluster has expired", async () => {
    machine.addRecord("c", { engine, ownership: expired });
    assert.match((await machine.run("gc")).stdout, /^c: stays: it is on another Docker engine, unix:/);
    assert.deepEqual(machine.remains(), ["record"]);
  });

  for (const [run, removed] of [
    ["0a1b2c3d", true],
    ["ffffffff", false],
  ] as const)
    it(`down ${removed ? "accepts another address of the same engine" : "spares another run's cluster of the same name"}`, async () => {
      machine.add("c-master-1", { labels: { [LABEL.run]: run } });
      machine.addRecord("c", { engine });
      await machine.run("down", "c");
      assert.deepEqual(machine.remains(), removed ? [] : ["c-master-1", "record"]);
    });
});

// The fake engine has no images, so `up` fails once it has dealt with the existing cluster.
describe("up on the temporary cluster of another command", () => {
  const machine = useFakeMachine();
  const expires = "2999-01-01T00:00:00.000Z";
  async function upOn(owner: string, more: object, ...args: string[]): Promise<string> {
    machine.add("c-master-1", { labels: { [LABEL.owner]: owner, [LABEL.expires]: expires } });
    machine.addRecord("c", { ownership: { run: "0a1b2c3d", owner, expires }, ...more });
    const cluster = { name: "c", mesos: { version: "1.11.0", image: "apache" } };
    const config = machine.file("c.yaml", { apiVersion: "mesos-matrix/v1", kind: "Cluster", cluster });
    return (await machine.run("up", config, ...args)).stderr;
  }

  for (const args of [[], ["--", "true"]])
    it(`${["up", ...args].join(" ")} removes it first if that command has died`, async () => {
      const stderr = await upOn(dead, {}, ...args);
      assert.deepEqual(machine.remains(), [], stderr);
      assert.match(stderr, /c was left by a command that died; replacing it/);
    });

  for (const more of [{ kept: true }, { extended: expires }])
    it(`spares it if it was ${Object.keys(more).join()}, and says that it expires`, async () => {
      const stderr = await upOn(dead, more);
      assert.deepEqual(machine.remains(), ["c-master-1", "record"], stderr);
      assert.match(stderr, /still expires/);
    });

  it("refuses if that command may be alive on another machine", async () => {
    const stderr = await upOn("1.1@elsewhere", {});
    assert.deepEqual(machine.remains(), ["c-master-1", "record"], stderr);
    assert.match(stderr, /first run: mesos-matrix down c/);
  });

  it("does not give a permanent cluster the extended expiry in an earlier cluster's record", () => {
    const prepared = preparedCluster(clusterSpec({ name: "c" }), planInputs());
    recordCluster({ ...prepared, ownership: { ...expired, cell: "c" } });
    changeRecord("c", { extended: expires });
    recordCluster({ ...prepared, ownership: { run: expired.run, cell: "c", expires: undefined } });
    assert.equal(readRecord("c")?.extended, undefined);
  });
});
