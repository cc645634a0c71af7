// test/fixtures/stored/8f4ca927/state is a state folder of that release, with a cluster whose drill was killed and a warm
// cluster. That of e4756e95 has a warm cluster, and in `locks` the hold of its test. Paths and the machine's name and
// boot id were replaced.
import assert from "node:assert/strict";
import { cpSync, readdirSync, readFileSync, rmSync } from "node:fs";
import * as path from "node:path";
import { readRecord } from "../../../core/records/cluster-record";
import type { KnownCluster } from "../../../core/inventory/known-clusters";
import { allWarm, changeWarm } from "../../../core/records/warm-record";
import { readBlueprint } from "../../../automation/clusters/warm/blueprint";
import { LABEL } from "../../../core/model/labels";
import { storedFile } from "../../fixtures/stored/stacks";
import { type FakeMachine, useFakeMachine } from "../fake/machine";

const drilled = "stored-drilled";
const warm = "mesos-1-11-0-2eac874f";

/** Copies the stored state folder to the machine, whose engine gets one container of the given cluster. */
function restore(machine: FakeMachine, cluster: string, release = "8f4ca927"): void {
  const stored = storedFile(release, "state");
  const record = readFileSync(path.join(stored, "stacks", cluster, "cluster.json"), "utf8");
  const { run } = (JSON.parse(record) as { ownership: { run: string } }).ownership;
  machine.add(`${cluster}-agent-1`, {
    labels: { [LABEL.cluster]: cluster, [LABEL.run]: run },
    state: "exited",
  });
  cpSync(stored, machine.at("mesos-matrix"), { recursive: true });
}

function filesOf(machine: FakeMachine, cluster: string): string[] {
  const all = readdirSync(machine.at("mesos-matrix"), { recursive: true, encoding: "utf8" });
  return all.filter((file) => file.includes(cluster));
}

async function listed(machine: FakeMachine, cluster: string): Promise<KnownCluster | undefined> {
  return (JSON.parse((await machine.run("ls", "--json")).stdout) as KnownCluster[]).find(
    ({ name }) => name === cluster,
  );
}

describe("a cluster with a drill journal, written at commit 8f4ca927", () => {
  const machine = useFakeMachine();
  it("is listed, gets its fault undone by gc, and is removed with all of its files", async () => {
    restore(machine, drilled);
    const cluster = await listed(machine, drilled);
    assert.deepEqual([cluster?.mesos, cluster?.kind, cluster?.expires], ["1.11.0", "real", undefined]);

    assert.match((await machine.run("gc", drilled)).stdout, /^stored-drilled: undone: .*agent-1/m);
    assert.deepEqual(machine.changes, ["docker start stored-drilled-agent-1"]);
    assert.doesNotMatch((await machine.run("gc", drilled)).stdout, /undone/);

    // Only Pulumi removes its containers; test/release/released-stacks has that.
    machine.engines.local = [];
    assert.match(
      (await machine.run("down", drilled, "--forget-host", "local")).stderr,
      /stored-drilled were deleted/,
    );
    assert.deepEqual(filesOf(machine, drilled), []);
    assert.notDeepEqual(filesOf(machine, warm), []);
  });
});

describe("a warm cluster written at commit 8f4ca927", () => {
  const machine = useFakeMachine();
  it("is listed, and can be extended", async () => {
    restore(machine, warm);
    assert.equal((await listed(machine, warm))?.warm?.state, "ready");
    assert.equal(Object.keys(readBlueprint(warm).containers).length, 3);
    await machine.run("extend", warm, "--ttl", "1h");
    assert.notEqual(readRecord(warm)?.extended, undefined);
  });

  it("keeps its record where the caretaker of that release reads it", () => {
    restore(machine, warm);
    changeWarm(warm, { state: "used" });
    assert.match(readFileSync(machine.at(`mesos-matrix/warm/${warm}.json`), "utf8"), /"used"/);
    assert.deepEqual(
      allWarm().map(({ name, state }) => [name, state]),
      [[warm, "used"]],
    );
  });

  it("is removed by gc with all of its files once it has been idle for too long", async () => {
    restore(machine, warm);
    changeWarm(warm, { idleUntil: new Date(0).toISOString() });
    assert.match((await machine.run("gc", warm)).stdout, /: removed: it expired/);
    assert.deepEqual(machine.namesOn("local"), []);
    assert.deepEqual(filesOf(machine, warm), []);
  });
});

describe("a warm cluster written at commit e4756e95", () => {
  const machine = useFakeMachine();
  const [name = ""] = readdirSync(storedFile("e4756e95", "state", "stacks"));

  it("is protected by the hold of that release's test", async () => {
    restore(machine, name, "e4756e95");
    assert.equal((await listed(machine, name))?.warm?.state, "in-use");
    const { code, stderr } = await machine.run("down", name);
    assert.equal(code, 3);
    assert.match(stderr, /is in use: process \d+ on laptop, .*\(a test/);
  });

  it("is ready without that hold, and is removed by gc with all of its files once idle for too long", async () => {
    restore(machine, name, "e4756e95");
    rmSync(machine.at("mesos-matrix/locks"), { recursive: true });
    assert.equal((await listed(machine, name))?.warm?.state, "ready");
    assert.equal(Object.keys(readBlueprint(name).containers).length, 3);
    changeWarm(name, { idleUntil: new Date(0).toISOString() });
    assert.match((await machine.run("gc", name)).stdout, /: removed: it expired/);
    assert.deepEqual(filesOf(machine, name), []);
  });
});
