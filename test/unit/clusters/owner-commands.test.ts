// These tests use a fake docker client, because the commands must refuse before they change anything.
// test/e2e/owner.test.ts runs the same commands against a real cluster.
import assert from "node:assert/strict";
import { existsSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import * as path from "node:path";
import { removeCluster } from "../../../automation/clusters/removal/remove-cluster";
import { changeRecord, readRecord, recordCluster } from "../../../core/inventory/cluster-record";
import { ownProcess } from "../../../core/system/process-name";
import { LABEL } from "../../../core/plan/labels";
import { preparedCluster } from "../../helpers/prepared-cluster";
import { withEnv } from "../../helpers/with-env";
import { FakeDocker, inspected } from "../fake-docker";
import { clusterSpec, planInputs } from "../fixtures";

const expired = { run: "0a1b2c3d", expires: "2026-01-31T12:00:00.000Z" };
const dead = ownProcess().replace(/\.\d+@/, ".1@");

function stateFile(docker: FakeDocker, ...parts: string[]): string {
  return path.join(docker.folder, "mesos-matrix", ...parts);
}

/** Records the cluster `c`, and returns the path of its record. */
function record(docker: FakeDocker, more: object = {}): string {
  docker.record("c");
  const file = stateFile(docker, "stacks", "c", "cluster.json");
  const plan = { cluster: "c", containers: [], hosts: [], apps: [], readiness: { nodes: [], hosts: [] } };
  writeFileSync(file, JSON.stringify({ ...JSON.parse(readFileSync(file, "utf8")), plan, ...more }));
  return file;
}

function lock(file: string, work: string, holder = ownProcess()): void {
  mkdirSync(path.dirname(file), { recursive: true });
  writeFileSync(file, JSON.stringify({ process: holder, since: expired.expires, work }));
}

/** A client whose engine has one container of the cluster `c`, until that is removed. */
function engineWith(labels: Readonly<Record<string, string>> = {}): FakeDocker {
  return new FakeDocker(`case "$*" in
  *name=*) ;;
  version*|info*) echo '{}' ;;
  "container ls"*) [ -e "$0.gone" ] || echo c-master-1 ;;
  "container rm"*) touch "$0.gone" ;;
  ${inspected({ [LABEL.cluster]: "c", [LABEL.run]: "0a1b2c3d", ...labels })}
esac`);
}

function hasContainer(docker: FakeDocker): boolean {
  return !existsSync(path.join(docker.folder, "docker.gone"));
}

async function assertOnlyForgets(docker: FakeDocker): Promise<void> {
  const { code, stdout, stderr } = await docker.run("down", "c", "--forget-host", "local", "--json");
  assert.match(stderr, /^only the record and the stack of c were deleted/);
  assert.deepEqual([code, JSON.parse(stdout)], [0, { cluster: "c", removed: false, forgotten: true }]);
  assert.ok(!existsSync(stateFile(docker, "stacks", "c")));
}

describe("down --forget-host local", () => {
  for (const [what, more] of [
    ["the selected engine", {}],
    ["another address of the selected engine", { engine: "unix:///elsewhere/docker.sock" }],
    ["no engine", { engine: undefined }],
  ] as const)
    it(`removes the containers that it can reach, if the record names ${what}`, async () => {
      using docker = engineWith();
      const file = record(docker, more);
      const { stdout } = await docker.run("down", "c", "--forget-host", "local", "--json");
      assert.deepEqual([hasContainer(docker), existsSync(file)], [false, false]);
      assert.deepEqual(JSON.parse(stdout), { cluster: "c", removed: true });
    });

  it("deletes only the record if the cluster's engine does not answer", async () => {
    using docker = new FakeDocker("echo 'Cannot connect to the Docker daemon' >&2; exit 1");
    record(docker);
    await assertOnlyForgets(docker);
  });
});

describe("commands on a cluster that is in a drill", () => {
  for (const args of [
    ["start", "c"],
    ["kill", "c", "leader"],
    ["kill", "c", "leader", "--when-task-runs"],
    ["drill", "c", "agent-restarts"],
    ["upgrade", "c", "--to", "1.11.0"],
    ["down", "c"],
  ])
    it(`${args.join(" ")} names the process and its drill, and changes nothing`, async () => {
      using docker = new FakeDocker("");
      const file = record(docker);
      lock(stateFile(docker, "locks", "c.1.fault"), "drill leader-dies");
      const { stderr } = await docker.run(...args);
      assert.match(
        stderr,
        new RegExp(`^c is in use by process ${process.pid} for a fault \\(drill leader-dies\\)`),
      );
      assert.ok(existsSync(file));
    });

  it("gc leaves it alone, although it has expired", async () => {
    using docker = new FakeDocker("");
    record(docker, { ownership: expired });
    lock(stateFile(docker, "locks", "c.1.fault"), "drill leader-dies");
    assert.match((await docker.run("gc")).stdout, /^c: stays: process \d+ is using it for a fault/);
  });

  it("gc deletes the locks that killed processes left, even if their cluster is gone", async () => {
    using docker = new FakeDocker("");
    lock(stateFile(docker, "locks", "c.1.removal"), "down", dead);
    lock(stateFile(docker, "locks", "other.1.update"), "up");
    await docker.run("gc");
    assert.deepEqual(readdirSync(stateFile(docker, "locks")), ["other.1.update"]);
  });
});

describe("commands on a cluster that is on another engine", () => {
  const engine = "unix:///elsewhere/docker.sock";

  it("down keeps the record and names the engine, unless told to forget it", async () => {
    using docker = new FakeDocker("");
    const file = record(docker, { engine });
    const { stderr } = await docker.run("down", "c");
    assert.match(stderr, /DOCKER_HOST=unix:\/\/\/elsewhere\/docker.sock/);
    assert.ok(existsSync(file));
    await assertOnlyForgets(docker);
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
      using docker = new FakeDocker("");
      record(docker, { engine });
      assert.match((await docker.run(...args.toSpliced(1, 0, "c"))).stderr, /^c is on the Docker engine/);
    });

  it("down and gc keep an earlier release's record if they find nothing, until told to forget it", async () => {
    using docker = new FakeDocker("");
    const file = record(docker, { engine: undefined, ownership: expired });
    const { code, stderr } = await docker.run("down", "c");
    assert.equal(code, 3, stderr);
    assert.match(stderr, /another engine.*mesos-matrix down c --forget-host local/s);
    assert.match((await docker.run("gc")).stdout, /^c: stays: .*down c --forget-host local/);
    assert.ok(existsSync(file));
    await assertOnlyForgets(docker);
  });

  it("a cell's removal reports everything as left if the engine was switched during its test", async () => {
    using docker = new FakeDocker("");
    using _state = withEnv({ XDG_STATE_HOME: docker.folder });
    const file = record(docker, { engine });
    await docker.here(async () =>
      assert.match((await removeCluster("c")).join(), /^all of c: c is on the Docker/),
    );
    assert.ok(existsSync(file));
  });

  it("gc keeps the record, although the cluster has expired", async () => {
    using docker = new FakeDocker("");
    const file = record(docker, { engine, ownership: expired });
    assert.match((await docker.run("gc")).stdout, /^c: stays: it is on another Docker engine, unix:/);
    assert.ok(existsSync(file));
  });

  for (const [run, removed] of [
    ["0a1b2c3d", true],
    ["ffffffff", false],
  ] as const)
    it(`down ${removed ? "accepts another address of the same engine" : "spares another run's cluster of the same name"}`, async () => {
      using docker = engineWith({ [LABEL.run]: run });
      const file = record(docker, { engine });
      await docker.run("down", "c");
      assert.equal(existsSync(path.join(docker.folder, "docker.gone")), removed);
      assert.equal(existsSync(file), !removed);
    });
});

// The fake engine has no images, so `up` fails once it has dealt with the existing cluster.
describe("up on the temporary cluster of another command", () => {
  const expires = "2999-01-01T00:00:00.000Z";
  async function upOn(owner: string, more: object, ...args: string[]): Promise<[boolean, boolean, string]> {
    using docker = engineWith({ [LABEL.owner]: owner, [LABEL.expires]: expires });
    const file = record(docker, { ownership: { run: "0a1b2c3d", owner, expires }, ...more });
    const cluster = { name: "c", mesos: { version: "1.11.0", image: "apache" } };
    const config = path.join(docker.folder, "c.yaml");
    writeFileSync(config, JSON.stringify({ apiVersion: "mesos-matrix/v1", kind: "Cluster", cluster }));
    const { stderr } = await docker.run("up", config, ...args);
    return [hasContainer(docker), existsSync(file), stderr];
  }

  for (const args of [[], ["--", "true"]])
    it(`${["up", ...args].join(" ")} removes it first if that command has died`, async () => {
      const [container, recorded, stderr] = await upOn(dead, {}, ...args);
      assert.deepEqual([container, recorded], [false, false], stderr);
      assert.match(stderr, /c was left by a command that died; replacing it/);
    });

  for (const more of [{ kept: true }, { extended: expires }])
    it(`spares it if it was ${Object.keys(more).join()}, and says that it expires`, async () => {
      const [container, recorded, stderr] = await upOn(dead, more);
      assert.deepEqual([container, recorded], [true, true], stderr);
      assert.match(stderr, /still expires/);
    });

  it("refuses if that command may be alive on another machine", async () => {
    const [container, recorded, stderr] = await upOn("1.1@elsewhere", {});
    assert.deepEqual([container, recorded], [true, true], stderr);
    assert.match(stderr, /first run: mesos-matrix down c/);
  });

  it("does not give a permanent cluster the extended expiry in an earlier cluster's record", () => {
    using docker = new FakeDocker("");
    using _state = withEnv({ XDG_STATE_HOME: docker.folder });
    const prepared = preparedCluster(clusterSpec({ name: "c" }), planInputs());
    recordCluster({ ...prepared, ownership: { ...expired, cell: "c" } });
    changeRecord("c", { extended: expires });
    recordCluster({ ...prepared, ownership: { run: expired.run, cell: "c", expires: undefined } });
    assert.equal(readRecord("c")?.extended, undefined);
  });
});
