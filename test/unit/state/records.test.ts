import assert from "node:assert/strict";
import { existsSync, mkdirSync } from "node:fs";
import type { ClusterSpec } from "../../../core/model/spec/spec";
import {
  changeRecord,
  readRecord,
  recordCluster,
  recordedPlan,
  recordPool,
  recordStack,
} from "../../../core/records/cluster-record";
import { located, noteNewAddresses } from "../../../core/records/host-record";
import * as hosts from "../../../core/records/host-record";
import { readdressedHosts, sshHostsOf } from "../../../core/model/host-moves";
import { ownershipIn } from "../../../core/model/identity";
import type { Ownership } from "../../../core/model/inputs";
import type { ClusterPlan, SshHostPlan } from "../../../core/model/plan";
import { useBackend } from "../../../core/pulumi/backend-choice";
import { removeStackFolder, stackFolder } from "../../../core/pulumi/stack-folder";
import { useFakeMachine } from "../fake/machine";
import { sshTarget } from "../fixtures";
import * as c from "./fixtures";
import { readHostRecord } from "../../../core/ssh/stored-login";
import { isPool } from "../../../core/records/record-kinds";

describe("a cluster's record", () => {
  const machines = useFakeMachine();
  const plan = c.planOf({ expires: c.past });
  const ownership = ownershipIn(plan);
  const record = (owner: Partial<Ownership> = {}, spec: Partial<ClusterSpec> = {}, engine?: string): void =>
    recordCluster({ spec: c.specOf(spec), plan, ownership: { ...ownership, ...owner } }, engine, "base");
  const given = { file: "/c.yaml", image: undefined };

  it("names the backend and the engine before the stack exists, and the plan as not yet applied", () => {
    useBackend("c", c.team);
    record({}, {}, "tcp://e");
    const { backend, engine, hasStack, kept, folder } = readRecord("c")!;
    assert.deepEqual([backend, engine, hasStack, kept, folder], [c.team, "tcp://e", false, false, undefined]);
    assert.deepEqual([recordedPlan("c")?.applied, recordedPlan("c")?.base], [false, "base"]);
    record({ id: c.theirId, owner: "1.1@x" }, { target: sshTarget({ hostsFrom: "pool" }) }, "tcp://e");
    const remote = readRecord("c")!;
    assert.deepEqual([remote.engine, remote.hostsFrom, remote.folder], [undefined, "pool", machines.path]);
  });

  it("keeps what the user chose through an update, but passes nothing on to another cluster", () => {
    const chosen = {
      kept: true,
      testEnv: { A: "1" },
      extended: c.future,
      folder: "/work",
      engine: "tcp://e",
      given,
    };
    const kept = (): unknown[] => {
      const now = readRecord("c")!;
      return [
        now.made === c.past,
        now.hasStack,
        now.kept,
        now.testEnv?.A,
        now.extended,
        now.folder,
        now.engine,
        now.given?.file,
      ];
    };
    machines.record(c.recordOf(plan, chosen));
    record();
    assert.deepEqual(kept(), [true, true, true, "1", c.future, "/work", "tcp://e", "/c.yaml"]);
    record({ expires: undefined });
    assert.equal(readRecord("c")?.extended, undefined);
    machines.record(c.recordOf(plan, chosen));
    record({ id: c.theirId });
    assert.deepEqual(kept(), [false, false, false, ...Array<undefined>(5).fill(undefined)]);
  });

  it("has a registry's login only if that names its password instead of holding it", () => {
    const loginOf = (secret?: object): unknown => {
      const login = secret && { user: "u", password: { secret } };
      record({}, { registry: { address: "r", login } as ClusterSpec["registry"] });
      assert.equal(readRecord("c")?.registry?.address, "r");
      return readRecord("c")?.registry?.login?.password;
    };
    assert.deepEqual(
      [loginOf(), loginOf({ value: "x" }), loginOf({ env: "P" })],
      [undefined, undefined, { secret: { env: "P" } }],
    );
  });

  it("uses the note of its stack only if that is about the same cluster and backend", () => {
    record();
    recordStack("c", ownership);
    assert.deepEqual(
      [readRecord("c")?.hasStack, readRecord("c")?.stack],
      [true, "organization/mesos-matrix/c"],
    );
    recordStack("c", ownership, false);
    assert.equal(readRecord("c")?.hasStack, false);
    recordStack("c", { ...ownership, id: c.theirId });
    assert.equal(readRecord("c")?.stack, undefined);
    useBackend("c", c.team);
    recordStack("c", ownership);
    assert.deepEqual([readRecord("c")?.backend, readRecord("c")?.stack], ["local", undefined]);
  });

  it("changes only what it is asked to", () => {
    record();
    const before = readRecord("c");
    changeRecord("c", { applied: true });
    assert.deepEqual(readRecord("c"), { ...before, applied: true });
    mkdirSync(`${stackFolder("c")}/stack.json`);
    assert.throws(() => recordStack("c", ownership), /EISDIR/);
  });

  it("does not come back once its cluster is removed", () => {
    record();
    removeStackFolder("c");
    changeRecord("c", { kept: true });
    recordStack("c", ownership);
    assert.ok(!existsSync(stackFolder("c")));
  });

  it("is ignored if it is damaged, or of another name or schema", () => {
    for (const content of [
      "{",
      "null",
      { ...c.recordOf(plan), name: "x" },
      { ...c.recordOf(plan), schema: 2 },
    ]) {
      machines.file("mesos-matrix/stacks/c/cluster.json", content);
      assert.deepEqual([readRecord("c"), recordedPlan("c")], [undefined, undefined]);
    }
    assert.equal(readRecord("../c"), undefined);
  });

  it("describes a pool if it has no plan", () => {
    recordPool("c", ownership);
    const pool = readRecord("c")!;
    assert.deepEqual([pool.target, pool.backend, pool.hasStack, pool.kept], ["gcp", "local", false, false]);
    assert.deepEqual([isPool(pool), isPool(c.recordOf(plan)), isPool(undefined)], [true, false, false]);
    assert.equal(recordedPlan("c"), undefined);
  });
});

describe("a cluster's recorded hosts", () => {
  const machines = useFakeMachine();
  const plan = c.planOf({}, c.onHostsSpec([1, 2, 3]));
  const [h1, h2, h3] = sshHostsOf(plan) as [SshHostPlan, SshHostPlan, SshHostPlan];
  const withHosts = (...list: SshHostPlan[]): ClusterPlan => ({
    ...plan,
    hosts: list,
    readiness: { ...plan.readiness, hosts: list },
  });
  const inState = (...list: object[]): void =>
    hosts.noteStoredHosts(
      "c",
      list.map((host) => c.resource("mesos:cluster:SshHost", "c/h", { outputs: { host } })),
    );
  const keys = (): string =>
    hosts
      .recordedHosts("c")
      .map(({ key }) => key)
      .sort()
      .join();
  const isOnDisk = (): boolean => existsSync(`${machines.path}/mesos-matrix/hosts/c.json`);
  const at = (host: SshHostPlan, ip: string): SshHostPlan => ({
    ...host,
    id: host.ip,
    ip,
    login: { ...host.login, address: ip },
  });

  it("include those that have left the plan, until they are dropped or forgotten", () => {
    hosts.recordHosts(plan);
    hosts.recordHosts(withHosts(h1));
    assert.equal(keys(), "h1,h2,h3");
    hosts.keepHosts("c", [h1.ip, h2.ip]);
    assert.equal(keys(), "h1,h2");
    hosts.removeRecordedHosts("c", ["h1"]);
    assert.equal(keys(), "h2");
    hosts.removeRecordedHosts("c");
    assert.deepEqual([keys(), isOnDisk()], ["", false]);
  });

  it("include those of a colleague's stack, which only an update writes down", () => {
    inState(h1, { ...h2, until: c.future });
    hosts.keepHosts("c", [h1.ip, h2.ip]);
    hosts.recordHosts(c.planOf());
    assert.deepEqual(
      [hosts.recordedHosts("c").map(({ made }) => made), isOnDisk()],
      [[undefined, true], false],
    );
    inState();
    assert.equal(keys(), "");
    inState(h1);
    hosts.recordHosts(withHosts(h3));
    inState();
    assert.equal(keys(), "h1,h3");
  });

  it("can be forgotten or dropped before an update has written them down", () => {
    inState(h1, h2, h3);
    hosts.removeRecordedHosts("c", ["h1"]);
    assert.equal(keys(), "h2,h3");
    inState(h1, h2, h3);
    hosts.keepHosts("c", [h2.ip]);
    assert.equal(keys(), "h2");
  });

  it("keep this machine's login only while it leads to the same machine, and its key exists", () => {
    const identity = machines.file("key", "");
    const withKey = (file: string): SshHostPlan => ({ ...h1, login: { ...h1.login, identity: file } });
    const identityAfter = (recorded: SshHostPlan, stored: SshHostPlan): string | undefined => {
      hosts.recordHosts(withHosts(h2, recorded));
      inState(stored);
      return hosts.recordedHosts("c").find(({ key }) => key === "h1")?.login.identity;
    };
    assert.equal(identityAfter(withKey(identity), h1), identity);
    assert.equal(identityAfter(withKey("/missing"), h1), undefined);
    assert.equal(identityAfter(withKey(identity), { ...h1, id: h1.ip, ip: "192.0.2.9" }), undefined);
    assert.equal(identityAfter(withKey(identity), { ...h1, login: { ...h1.login, port: 2222 } }), undefined);
  });

  it("lose a host whose key only the stack had, once it has left the stack", () => {
    const borrowed = (host: SshHostPlan): SshHostPlan => ({
      ...host,
      login: { ...host.login, stored: { cluster: "c", stack: "c" } },
    });
    hosts.recordHosts(withHosts(borrowed(h1), borrowed(h2), h3));
    inState(borrowed(h1), h3);
    assert.deepEqual(
      readHostRecord("c").map(({ key }) => key),
      ["h1", "h3"],
    );
  });

  it("give an old plan the new address of a host, until it returns to the old one", () => {
    const old = withHosts(h1, h2);
    const moved = withHosts(h2, at(h1, "192.0.2.9"));
    const addresses = (): string[][] =>
      [located(old), located(old).readiness].map((one) => sshHostsOf(one).map(({ login }) => login.address));
    assert.equal(readdressedHosts([old], moved).length, 1);
    noteNewAddresses([old, undefined], moved);
    assert.deepEqual(addresses(), Array(2).fill(["192.0.2.9", h2.ip]));
    assert.deepEqual(
      hosts.recordedHosts("c").map(({ ip }) => ip),
      ["192.0.2.9"],
    );
    noteNewAddresses([], old);
    assert.equal(located(old), old);
  });

  it("give a plan the addresses of the machines that its stack has created", () => {
    const unborn = (host: SshHostPlan): SshHostPlan => ({ ...host, login: { ...host.login, address: "" } });
    hosts.recordMadeHost("c", h1, c.future);
    hosts.recordMadeHost("c", at(h3, "192.0.2.9"), c.future);
    const logins = sshHostsOf(located(withHosts(unborn(h1), unborn(h2), h3))).map(
      ({ login }) => login.address,
    );
    assert.deepEqual(logins, [h1.ip, "", h3.ip]);
  });
});
