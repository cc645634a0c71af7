import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { existsSync, mkdirSync, readdirSync, readFileSync, statSync, writeFileSync } from "node:fs";
import * as path from "node:path";
import { writeKeyFile } from "../../../core/hosts/hosts-of-stack";
import { usableLogin } from "../../../core/hosts/logins";
import { recordedHosts, recordHosts } from "../../../core/records/host-record";
import { useFakeMachine } from "../fake/machine";

/** Plans a host as `hostsFrom` does, and records it for the given clusters. */
function recordHost(...clusters: string[]): string[] {
  const given = {
    address: "127.0.0.1",
    port: 22,
    user: "u",
    hostKey: "ssh-ed25519 AAAA",
    knownHosts: undefined,
  };
  const identity = writeKeyFile("pool", 0, "planted");
  const login = usableLogin({
    name: "h1",
    login: { ...given, identity },
    privateAddress: undefined,
    roles: [],
  });
  for (const cluster of clusters)
    recordHosts({ cluster, hosts: [{ kind: "ssh", key: "h1", ip: "127.0.0.1", login }] });
  return [identity, login.knownHosts ?? ""];
}

function inProcess(script: string): void {
  const module = JSON.stringify(require.resolve("../../../core/hosts/hosts-of-stack"));
  spawnSync(process.execPath, ["-e", `const { writeKeyFile } = require(${module}); ${script}`], {
    stdio: "inherit",
  });
}

describe("our copies of ssh keys", () => {
  const machine = useFakeMachine();
  const keys = (): string[] => readdirSync(machine.at("mesos-matrix/keys"));

  it("are private, and are deleted with the last cluster that uses them", async () => {
    const files = recordHost("a", "b");
    const [key = ""] = files;
    assert.deepEqual([readFileSync(key, "utf8"), statSync(key).mode & 0o777], ["planted\n", 0o600]);
    for (const [cluster, stay] of [
      ["a", true],
      ["b", false],
    ] as const) {
      machine.addRecord(cluster);
      assert.match((await machine.run("down", cluster, "--forget-host", "h1")).stderr, /is removed/);
      assert.deepEqual(files.map(existsSync), [stay, stay]);
    }
  });

  it("survive gc while a process is still planning with them", async () => {
    const files = recordHost();
    await machine.run("gc");
    assert.deepEqual(files.map(existsSync), [true, true]);
  });

  it("do not outlive a process that only planned, as a preview does", () => {
    inProcess('writeKeyFile("pool", 0, "planted")');
    assert.deepEqual(keys(), []);
  });

  it("stay as they are if another key is previewed for an existing cluster", () => {
    const [key = ""] = recordHost("a");
    inProcess('writeKeyFile("pool", 0, "previewed")');
    assert.deepEqual([keys(), readFileSync(key, "utf8")], [["pool-1"], "planted\n"]);
  });

  it("are replaced once another key is recorded, which then keeps its path", async () => {
    recordHost("a");
    const identity = writeKeyFile("pool", 0, "new");
    recordHosts({
      cluster: "a",
      hosts: recordedHosts("a").map((host) => ({ ...host, login: { ...host.login, identity } })),
    });
    await machine.run("gc");
    assert.deepEqual([keys(), readFileSync(identity, "utf8")], [[path.basename(identity)], "new\n"]);
    assert.equal(writeKeyFile("pool", 0, "new"), identity);
  });

  it("are deleted by gc if that process was killed, or an earlier release left them", async () => {
    inProcess('writeKeyFile("pool", 0, "planted"); process.kill(process.pid, "SIGKILL")');
    mkdirSync(machine.at("mesos-matrix/hosts"));
    writeFileSync(machine.at("mesos-matrix/keys/earlier"), "planted");
    await machine.run("gc", "--dry-run");
    assert.ok(keys().includes("pool-1"));
    await machine.run("gc");
    assert.deepEqual(keys(), []);
  });
});
