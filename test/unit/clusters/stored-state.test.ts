// test/fixtures/stored/8f4ca927/state is a state folder of that release, with a cluster whose drill was killed and a warm
// cluster. That of e4756e95 has a warm cluster, and in `locks` the hold of its test. Paths and the machine's name and
// boot id were replaced. A fake docker client stands in for the engine that they ran on.
import assert from "node:assert/strict";
import { cpSync, existsSync, readdirSync, readFileSync, writeFileSync, rmSync } from "node:fs";
import * as path from "node:path";
import { readRecord } from "../../../core/inventory/cluster-record";
import type { KnownCluster } from "../../../core/inventory/known-clusters";
import { allWarm, changeWarm } from "../../../core/inventory/warm-record";
import { readBlueprint } from "../../../automation/clusters/warm/blueprint";
import { LABEL } from "../../../core/plan/labels";
import { withEnv } from "../../helpers/with-env";
import { storedFile } from "../../fixtures/stored/stacks";
import { FakeDocker, inspected } from "../fake-docker";

const drilled = "stored-drilled";
const warm = "mesos-1-11-0-2eac874f";

/** Copies the stored state folder to a machine whose engine has one container of the given cluster. */
function machineWith(cluster: string, release = "8f4ca927"): FakeDocker {
  const stored = storedFile(release, "state");
  const record = readFileSync(path.join(stored, "stacks", cluster, "cluster.json"), "utf8");
  const { run } = (JSON.parse(record) as { ownership: { run: string } }).ownership;
  const docker = new FakeDocker(`echo "$*" >>"$0.calls"
case "$*" in
  *name=*) ;;
  "container ls"*) [ -e "$0.gone" ] || echo ${cluster}-agent-1 ;;
  "container rm"*) touch "$0.gone" ;;
  ${inspected({ [LABEL.cluster]: cluster, [LABEL.run]: run }).replace('"running"', '"exited"')}
esac`);
  cpSync(stored, path.join(docker.folder, "mesos-matrix"), { recursive: true });
  return docker;
}

function filesOf(docker: FakeDocker, cluster: string): string[] {
  const all = readdirSync(path.join(docker.folder, "mesos-matrix"), { recursive: true, encoding: "utf8" });
  return all.filter((file) => file.includes(cluster));
}

async function listed(docker: FakeDocker, cluster: string): Promise<KnownCluster | undefined> {
  return (JSON.parse((await docker.run("ls", "--json")).stdout) as KnownCluster[]).find(
    ({ name }) => name === cluster,
  );
}

describe("a cluster with a drill journal, written at commit 8f4ca927", () => {
  it("is listed, gets its fault undone by gc, and is removed with all of its files", async () => {
    using docker = machineWith(drilled);
    const cluster = await listed(docker, drilled);
    assert.deepEqual([cluster?.mesos, cluster?.kind, cluster?.expires], ["1.11.0", "real", undefined]);

    assert.match((await docker.run("gc", drilled)).stdout, /^stored-drilled: undone: .*agent-1/m);
    assert.match(
      readFileSync(path.join(docker.folder, "docker.calls"), "utf8"),
      /^start stored-drilled-agent-1/m,
    );
    assert.doesNotMatch((await docker.run("gc", drilled)).stdout, /undone/);

    // Only Pulumi removes its containers; test/release/released-stacks has that.
    writeFileSync(path.join(docker.folder, "docker.gone"), "");
    assert.match(
      (await docker.run("down", drilled, "--forget-host", "local")).stderr,
      /stored-drilled were deleted/,
    );
    assert.deepEqual(filesOf(docker, drilled), []);
    assert.notDeepEqual(filesOf(docker, warm), []);
  });
});

describe("a warm cluster written at commit 8f4ca927", () => {
  it("is listed, and can be extended", async () => {
    using docker = machineWith(warm);
    using _state = withEnv({ XDG_STATE_HOME: docker.folder });
    assert.equal((await listed(docker, warm))?.warm?.state, "ready");
    assert.equal(Object.keys(readBlueprint(warm).containers).length, 3);
    await docker.run("extend", warm, "--ttl", "1h");
    assert.notEqual(readRecord(warm)?.extended, undefined);
  });

  it("keeps its record where the caretaker of that release reads it", () => {
    using docker = machineWith(warm);
    using _state = withEnv({ XDG_STATE_HOME: docker.folder });
    changeWarm(warm, { state: "used" });
    assert.match(
      readFileSync(path.join(docker.folder, "mesos-matrix", "warm", `${warm}.json`), "utf8"),
      /"used"/,
    );
    assert.deepEqual(
      allWarm().map(({ name, state }) => [name, state]),
      [[warm, "used"]],
    );
  });

  it("is removed by gc with all of its files once it has been idle for too long", async () => {
    using docker = machineWith(warm);
    using _state = withEnv({ XDG_STATE_HOME: docker.folder });
    changeWarm(warm, { idleUntil: new Date(0).toISOString() });
    assert.match((await docker.run("gc", warm)).stdout, /: removed: it expired/);
    assert.ok(existsSync(path.join(docker.folder, "docker.gone")));
    assert.deepEqual(filesOf(docker, warm), []);
  });
});

describe("a warm cluster written at commit e4756e95", () => {
  const [name = ""] = readdirSync(storedFile("e4756e95", "state", "stacks"));

  it("is protected by the hold of that release's test", async () => {
    using docker = machineWith(name, "e4756e95");
    assert.equal((await listed(docker, name))?.warm?.state, "in-use");
    const { code, stderr } = await docker.run("down", name);
    assert.equal(code, 3);
    assert.match(stderr, /is in use: process \d+ on laptop, .*\(a test/);
  });

  it("is ready without that hold, and is removed by gc with all of its files once idle for too long", async () => {
    using docker = machineWith(name, "e4756e95");
    using _state = withEnv({ XDG_STATE_HOME: docker.folder });
    rmSync(path.join(docker.folder, "mesos-matrix", "locks"), { recursive: true });
    assert.equal((await listed(docker, name))?.warm?.state, "ready");
    assert.equal(Object.keys(readBlueprint(name).containers).length, 3);
    changeWarm(name, { idleUntil: new Date(0).toISOString() });
    assert.match((await docker.run("gc", name)).stdout, /: removed: it expired/);
    assert.deepEqual(filesOf(docker, name), []);
  });
});
