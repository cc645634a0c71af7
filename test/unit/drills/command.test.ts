import assert from "node:assert/strict";
import { existsSync, readdirSync, readFileSync } from "node:fs";
import * as path from "node:path";
import { recordedRegistry } from "../../../automation/drills/registry";
import { withFaults } from "../../../automation/drills/with-faults";
import { recordCluster } from "../../../core/inventory/cluster-record";
import { recordProgramRegistry } from "../../../core/inventory/program-record";
import { stackFolder } from "../../../core/pulumi/stack-folder";
import type { SecretValue } from "../../../core/config/spec";
import { expectedFailure } from "../../../core/engine/failure";
import { withHosts } from "../../../core/engine/hosts";
import type { PreparedCluster } from "../../../core/plan/cluster-change";
import type { ReadinessNode } from "../../../core/plan/types";
import { FakeDocker, inspected } from "../fake-docker";
import { useStateFolder } from "./state-folder";

// These tests use a fake docker client, because the real engine already has the base image, and can pause containers.
const hosts = [{ kind: "local", key: "local" }] as const;
const address = "mirror.example.org:5000";

/** Records a cluster without nodes that was created with a registry. */
function record(secret: SecretValue["secret"]): void {
  const registry = { address, login: { username: "ci", password: { secret } } };
  const spec = { name: "c", target: { kind: "local" }, masters: { version: "1.11.0" }, registry };
  const plan = {
    cluster: "c",
    hosts,
    containers: [],
    apps: [],
    images: {},
    readiness: { cluster: "c", hosts, nodes: [] },
  };
  recordCluster({ spec, plan, ownership: { run: "0a1b2c3d" } } as unknown as PreparedCluster);
}

describe("a drill on a cluster with a registry", () => {
  useStateFolder();

  it("pulls the base image of its network tools from that registry", async () => {
    using docker = new FakeDocker(`case "$*" in
  version*) echo '{"Os":"linux","Arch":"amd64"}' ;;
  "image inspect"*) echo "Error: No such image" >&2; echo "[]"; exit 1 ;;
  *pull*) echo "$*" >>"$0.pulls"; echo "manifest unknown" >&2; exit 1 ;;
esac`);
    process.env.XDG_STATE_HOME = docker.folder;
    record({ env: "MESOS_MATRIX_TEST_UNSET" });
    const { stderr } = await docker.run("drill", "c", "connection-cut");
    const pulls = path.join(docker.folder, "docker.pulls");
    assert.ok(existsSync(pulls), stderr);
    assert.match(readFileSync(pulls, "utf8").split("\n")[0]!, /mirror\.example\.org:5000\/\S*debian:/);
  });

  it("logs in with the password's variable, and never stores a password", () => {
    record({ env: "PATH" });
    assert.deepEqual(recordedRegistry("c"), {
      address,
      login: { username: "ci", password: process.env.PATH },
    });
    record({ value: "hunter2" });
    assert.deepEqual(recordedRegistry("c"), { address, login: undefined });
    assert.doesNotMatch(readFileSync(path.join(stackFolder("c"), "cluster.json"), "utf8"), /hunter2/);
  });

  it("uses the registry that a Pulumi program last deployed its cluster with", () => {
    recordProgramRegistry("own", address);
    assert.deepEqual(recordedRegistry("own"), { address, login: undefined });
    recordProgramRegistry("own", undefined);
    assert.equal(recordedRegistry("own"), undefined);
  });
});

describe("a fault", () => {
  useStateFolder();
  const node = { key: "master-1", container: "c-master-1", host: "local" } as ReadinessNode;
  const freeze = (hold: () => Promise<void>): Promise<void> =>
    withHosts(hosts, (links) =>
      withFaults([{ kind: "freeze", node }], { cluster: "c", tools: {}, hosts, links }, hold),
    );

  it("that Docker refuses is a limit of the machine, which exits with 3", async () => {
    using docker = new FakeDocker(`case "$*" in
  pause*) echo "cgroups are not available" >&2; exit 1 ;;
  ${inspected()}
esac`);
    await docker.here(async () => {
      const failure = expectedFailure(await freeze(() => Promise.resolve()).catch((error: unknown) => error));
      assert.equal(failure?.kind, "precondition");
      assert.match(failure.message, /^Docker could not cause the fault in c: .*cgroups are not available/);
    });
  });

  it("is undone if the drill throws while it is in effect", async () => {
    using docker = new FakeDocker(`case "$*" in
  *pause*) echo "$*" >>"$0.calls" ;;
  ${inspected().replace('"running"', '"paused"')}
esac`);
    await docker.here(() =>
      assert.rejects(
        freeze(() => Promise.reject(new Error("broken"))),
        /broken/,
      ),
    );
    assert.equal(
      readFileSync(path.join(docker.folder, "docker.calls"), "utf8"),
      "pause c-master-1\nunpause c-master-1\n",
    );
    assert.deepEqual(readdirSync(path.join(stackFolder("c"), "drills")), []);
  });
});

describe("mesos-matrix drill --waive", () => {
  it("refuses an unknown id, and lists the valid ones", async () => {
    using docker = new FakeDocker("exit 1");
    const { stderr } = await docker.run("drill", "c", "agent-lost", "--waive", "orphans");
    assert.match(stderr, /orphans[^]*leader, subscription, tasks, updates, strays, whole/);
  });
});
