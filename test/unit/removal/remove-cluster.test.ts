// plan-removal.test.ts checks the decisions. This checks that they get the right facts, and that each step does its work.
import assert from "node:assert/strict";
import { existsSync } from "node:fs";
import {
  down,
  type DownOptions,
  removeAbandonedClusters,
  removeCluster,
} from "../../../automation/clusters/removal/remove-cluster";
import { downWithoutState } from "../../../automation/clusters/removal/without-state";
import { HostError } from "../../../core/base/errors";
import * as connect from "../../../core/hosts/machines/connect";
import { LABEL } from "../../../core/model/labels";
import { type WarmRecord, warmStatus, writeWarm } from "../../../core/records/warm-record";
import { stackFolder } from "../../../core/pulumi/stack-folder";
import * as processes from "../../../core/system/leftover-processes";
import { replace } from "../../helpers/replace";
import { host, otherId, ownId, resource } from "./fixtures";
import { runDocker } from "../fake/docker";
import { localEngine, useFakeMachine } from "../fake/machine";

const name = "doomed";
const master = resource("Container", "c-master-1");
const everything = ["c-master-1", "stack", "record"];
const asked = (more: Partial<DownOptions> = {}): DownOptions => ({
  signal: new AbortController().signal,
  onProgress: () => undefined,
  ...more,
});

describe("on a machine with a lasting cluster,", () => {
  const machine = useFakeMachine(name);
  beforeEach(() => {
    machine.addRecord(name);
    machine.addStack(name, { resources: [master] });
    machine.add("c-master-1");
  });

  const verbs = (): string[] => machine.changes.map((call) => call.replace(/ --?\w+/g, ""));
  const failing = (command: string, reason: string): void =>
    machine.fail(new RegExp(`^pulumi ${command}`), `error: ${reason}`);
  const attachMine = (): unknown =>
    machine.add("c-net", { kind: "network", attached: ["c-master-1", "mine"] });
  const addNamesake = (): unknown => machine.add("c-other", { labels: { [LABEL.run]: otherId } });

  it("a run clears its abandoned clusters only from the machine that has come back", async () => {
    const stuck = machine.add("c-agent-1", { stuck: "device busy" }, "far");
    machine.add("c-master-1", {}, "far");
    machine.add("other", { labels: { [LABEL.cluster]: "other" } }, "far");
    machine.on(/^docker/, ({ args, env }) =>
      env.DOCKER_HOST === localEngine ? undefined : runDocker(machine.engines.far!, args),
    );
    const far = { name: "far", login: host(1).login, folder: machine.at("far"), control: "" };
    assert.equal(await removeAbandonedClusters(["gone", name], far), false);
    delete stuck.stuck;
    assert.equal(await removeAbandonedClusters(["gone", name], far), true);
    assert.deepEqual([machine.namesOn("far"), machine.remains()], [["other"], everything]);
  });

  describe("removeCluster", () => {
    it("has Pulumi destroy it, and then removes what is left, the stack and the record", async () => {
      assert.deepEqual(await removeCluster(name), []);
      assert.deepEqual(
        [verbs(), machine.remains()],
        [["pulumi destroy", "docker container rm c-master-1"], []],
      );
    });

    it("needs no Pulumi if it is a test's", async () => {
      machine.addRecord(name, { ownership: { run: ownId, owner: "1.1@elsewhere" } });
      assert.deepEqual(await removeCluster(name), []);
      assert.deepEqual([verbs(), machine.remains()], [["docker container rm c-master-1"], []]);
    });

    it("changes nothing if a resource is protected", async () => {
      machine.addStack(name, { resources: [{ ...master, protect: true }] });
      assert.match(
        (await removeCluster(name, { isTemporary: true })).join(),
        /^all of doomed: Pulumi protects container/,
      );
      assert.deepEqual([verbs(), machine.remains()], [[], everything]);
    });

    it("leaves no trace on a colleague's machine if it fails", async () => {
      machine.addStack("d", { resources: [master] });
      failing("destroy", "the engine is busy");
      assert.match((await removeCluster("d")).join(), /the engine is busy/);
      assert.equal(existsSync(stackFolder("d")), false);
    });

    for (const [reason, remedy] of [
      ["the engine is busy", /remove it by label: mesos-matrix down doomed --without-state$/],
      ["incorrect passphrase", /passphrase that the stack was created with$/],
    ] as const)
      it(`removes nothing by label if the destroy fails with "${reason}"`, async () => {
        failing("destroy", reason);
        assert.match((await removeCluster(name)).join(), remedy);
        assert.deepEqual(machine.remains(), everything);
      });

    for (const [reason, remains] of [
      ["the engine is busy", []],
      ["incorrect passphrase", everything],
    ] as const)
      it(`leaves ${remains.length} parts of a temporary cluster on hosts if the destroy fails with "${reason}"`, async () => {
        machine.addRecord(name, { target: "ssh" });
        failing("destroy", reason);
        await removeCluster(name, { isTemporary: true });
        assert.deepEqual([verbs()[0], machine.remains()], ["pulumi destroy", remains]);
      });

    it("keeps the stack and the record while a container is left", async () => {
      machine.add("c-master-1", { stuck: "device busy" });
      assert.match((await removeCluster(name)).join(), /^container c-master-1/);
      assert.deepEqual(machine.remains(), everything);
    });

    it("leaves a warm cluster dirty if it fails halfway, and otherwise no record of it", async () => {
      writeWarm({ schema: 1, name, engine: localEngine, state: "ready" } as WarmRecord);
      machine.add("c-master-1", { stuck: "device busy" });
      await removeCluster(name);
      assert.equal(warmStatus(name)?.state, "dirty");
      machine.add("c-master-1");
      assert.deepEqual([await removeCluster(name), warmStatus(name)], [[], undefined]);
    });

    it("claims the stack, and frees the network and the volumes, before the destroy", async () => {
      attachMine();
      machine.add("c-new");
      await removeCluster(name);
      const before = verbs().slice(0, verbs().indexOf("pulumi destroy"));
      assert.deepEqual(
        [before[0], before[1], before.at(-1)],
        ["pulumi refresh", "docker network disconnect c-net mine", "docker container rm c-new"],
      );
    });

    it("removes an attached container on request", async () => {
      attachMine();
      await removeCluster(name, { removeAttached: true });
      assert.equal(verbs()[1], "docker container rm mine");
    });

    it("stops the user's containers first", async () => {
      const nodes = [{ key: "db", container: "c-db", role: "user", user: { dependsOn: [], ports: [] } }];
      machine.addRecord(name, {
        plan: { cluster: name, containers: [], hosts: [], apps: [], readiness: { nodes } },
      });
      machine.add("c-db");
      await removeCluster(name, { isTemporary: true });
      assert.match(verbs()[0] ?? "", /stop .*c-db/);
    });

    it("kills the processes of stopped nodes after a failed update", async () => {
      machine.addRecord(name, { applied: false });
      machine.add("c-master-1", { state: "created" });
      await removeCluster(name, { isTemporary: true });
      assert.match(machine.changes[0] ?? "", /^docker run .*--pid host/);
    });

    it("stops nothing if Pulumi refuses the claim", async () => {
      attachMine();
      failing("refresh", "incorrect passphrase");
      assert.match((await removeCluster(name)).join(), /^all of doomed: .*incorrect passphrase/);
      assert.deepEqual(verbs(), ["pulumi refresh"]);
    });

    for (const [identity, remains] of [
      [ownId, ["c-other"]],
      [otherId, everything],
    ] as const)
      it(`removes only ${identity === ownId ? "the stack's cluster" : "a namesake"}, given its identity`, async () => {
        addNamesake();
        assert.deepEqual(await removeCluster(name, { identity }), []);
        assert.deepEqual(machine.remains(), remains);
      });

    it("keeps the stack of machines that it cannot delete in two tries", async () => {
      machine.addRecord(name, { target: "gcp" });
      failing("destroy", "quota");
      assert.match((await removeCluster(name)).join(), /quota/);
      assert.deepEqual(
        [verbs().filter((verb) => verb === "pulumi destroy").length, machine.remains()],
        [2, everything],
      );
    });

    it("forgets only the clusters that ran on a pool, with the pool", async () => {
      machine.addRecord(name, { target: "gcp", plan: undefined });
      for (const [guest, hostsFrom] of Object.entries({ guest: name, stranger: "d" })) {
        machine.addRecord(guest, { hostsFrom });
        machine.addStack(guest, { resources: [] });
      }
      assert.deepEqual(await removeCluster(name), []);
      assert.deepEqual(
        [name, "guest", "stranger"].map((one) => machine.remains(one)),
        [[], [], ["stack", "record"]],
      );
    });

    it("reports such a cluster if its stack is protected", async () => {
      machine.addRecord(name, { target: "gcp", plan: undefined });
      machine.addRecord("guest", { hostsFrom: name });
      machine.addStack("guest", { resources: [{ ...master, protect: true }] });
      assert.match((await removeCluster(name)).join(), /^the stack guest .*Pulumi protects/);
      assert.deepEqual(machine.remains("guest"), ["stack", "record"]);
    });
  });

  describe("down", () => {
    const downHere = (cluster: string, options = asked()): ReturnType<typeof down> =>
      down(cluster, options, async (job) => ({ left: await removeCluster(cluster, job) }));

    it("reports that it existed, and names a namesake that stays", async () => {
      addNamesake();
      const { existed, left, note = "" } = await downHere(name);
      assert.deepEqual([existed, left, machine.remains()], [true, [], ["c-other"]]);
      assert.match(note, /belongs to another stack.*, and stays$/s);
    });

    it("reports that it did not exist, the second time", async () => {
      await downHere(name);
      assert.deepEqual(await downHere(name), { existed: false, left: [], note: undefined });
    });

    it("refuses a protected cluster before it starts a worker", async () => {
      machine.addStack(name, { resources: [{ ...master, protect: true }] });
      await assert.rejects(
        down(name, asked(), () => assert.fail("a worker started")),
        /doomed was not removed: Pulumi protects/,
      );
    });

    it("refuses a cluster that a worker with another state folder uses", async () => {
      replace(processes, "workerOf", () => 7);
      await assert.rejects(downHere(name), /doomed is in use by process 7/);
      assert.deepEqual(machine.remains(), everything);
    });

    it("gives up a cluster on a machine that does not answer only on request", async () => {
      const far = { name: "far", login: { address: "192.0.2.1", port: 22, user: "root" } };
      machine.addRecord(name, {
        machine: far,
        engine: "ssh://root@192.0.2.1:22",
        ownership: { run: otherId },
      });
      replace(connect, "reconnect", () => Promise.reject(new HostError("far does not answer")));
      await assert.rejects(downHere(name), /far does not answer\n.*--forget-host local/);
      assert.deepEqual(machine.remains(), everything);
      const { forgotten } = await downHere(name, asked({ forgetHosts: ["local"] }));
      assert.deepEqual([forgotten, machine.remains()], [true, ["c-master-1"]]);
    });

    it("refuses a cluster whose stack has gone", async () => {
      machine.addRecord("d", { hasStack: true });
      machine.add("d-master-1", { labels: { [LABEL.cluster]: "d" } });
      await assert.rejects(downHere("d"), /d may still run/);
      assert.deepEqual(verbs(), []);
    });

    it("refuses a cluster that only another stack has", async () => {
      machine.add("d-master-1", { labels: { [LABEL.cluster]: "d" } });
      await assert.rejects(downHere("d"), /nothing changed: .*belongs to another stack/s);
      assert.deepEqual(verbs(), []);
    });

    it("deletes only the stack and the record of a cluster whose engine is gone, and only on request", async () => {
      machine.addRecord(name, { engine: "unix:///elsewhere/docker.sock", ownership: { run: otherId } });
      await assert.rejects(downHere(name), /elsewhere/);
      await assert.rejects(downHere(name, asked({ forgetHosts: ["local", "h1"] })), /elsewhere/);
      assert.deepEqual(machine.remains(), everything);
      const { forgotten } = await downHere(name, asked({ forgetHosts: ["local"] }));
      assert.deepEqual([forgotten, machine.remains()], [true, ["c-master-1"]]);
    });

    for (const [answers, remains] of [
      [true, []],
      [false, ["c-master-1"]],
    ] as const)
      it(`--forget-host local ${answers ? "removes a cluster whose engine answers" : "forgets one whose engine is silent"}`, async () => {
        if (!answers) machine.withoutEngine = ["local"];
        const { forgotten = false } = await downHere(name, asked({ forgetHosts: ["local"] }));
        assert.deepEqual([forgotten, machine.remains()], [!answers, remains]);
      });
  });

  describe("down --without-state", () => {
    const remove = (): ReturnType<typeof down> => downWithoutState(name, undefined, asked());

    it("removes the objects and the record, but not the stack", async () => {
      attachMine();
      assert.deepEqual(await remove(), { existed: true, left: [] });
      assert.deepEqual([verbs()[0], machine.remains()], ["docker network disconnect c-net mine", ["stack"]]);
    });

    it("removes only a namesake if the user's own cluster has its stack", async () => {
      addNamesake();
      assert.match((await remove()).note ?? "", /your own stays/);
      assert.deepEqual(machine.remains(), everything);
    });

    it("removes a cluster of which no stack knows, and then reports that there is none", async () => {
      machine.add("d-master-1", { labels: { [LABEL.cluster]: "d" } });
      const existed = async (): Promise<boolean> => (await downWithoutState("d", undefined, asked())).existed;
      assert.deepEqual([await existed(), await existed(), machine.remains()], [true, false, everything]);
    });

    it("refuses a protected cluster", async () => {
      machine.addStack(name, { resources: [{ ...master, protect: true }] });
      await assert.rejects(remove(), /Pulumi protects/);
      assert.deepEqual(machine.remains(), everything);
    });

    it("keeps the record while a container is left", async () => {
      machine.add("c-master-1", { stuck: "device busy" });
      assert.match((await remove()).left.join(), /^container c-master-1/);
      assert.deepEqual(machine.remains(), everything);
    });

    it("says that cloud machines stay", async () => {
      machine.addRecord(name, { target: "gcp" });
      const { forgotten, note = "" } = await remove();
      assert.deepEqual([forgotten, note.includes("only its stack can delete the machines")], [true, true]);
    });
  });
});
