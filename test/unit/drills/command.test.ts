import assert from "node:assert/strict";
import { readdirSync, readFileSync } from "node:fs";
import * as path from "node:path";
import { recordedRegistry } from "../../../automation/drills/registry";
import { withFaults } from "../../../automation/drills/with-faults";
import { recordCluster } from "../../../core/records/cluster-record";
import { recordProgramRegistry } from "../../../core/records/program-record";
import { stackFolder } from "../../../core/pulumi/stack-folder";
import type { SecretValue } from "../../../core/model/spec/spec";
import { expectedFailure } from "../../../core/connection/failure";
import { withHosts } from "../../../core/connection/host-links";
import type { PreparedCluster } from "../../../core/model/cluster-change";
import type { ReadinessNode } from "../../../core/model/plan";
import { useFakeMachine } from "../fake/machine";

// These tests use a fake machine, because the real engine already has the base image, and can pause containers.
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
  const machine = useFakeMachine();

  it("pulls the base image of its network tools from that registry", async () => {
    machine.fail(/^docker .*pull/, "manifest unknown");
    record({ env: "MESOS_MATRIX_TEST_UNSET" });
    const { stderr } = await machine.run("drill", "c", "connection-cut");
    assert.match(
      machine.changes.find((call) => call.includes("pull")) ?? stderr,
      /pull .*mirror\.example\.org:5000\/\S*debian:/,
    );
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
  const machine = useFakeMachine();
  const node = { key: "master-1", container: "c-master-1", host: "local" } as ReadinessNode;
  const freeze = (hold: () => Promise<void>): Promise<void> =>
    withHosts(hosts, (links) =>
      withFaults([{ kind: "freeze", node }], { cluster: "c", tools: {}, hosts, links }, hold),
    );

  it("that Docker refuses is a limit of the machine, which exits with 3", async () => {
    machine.add("c-master-1");
    machine.fail(/^docker pause/, "cgroups are not available");
    const failure = expectedFailure(await freeze(() => Promise.resolve()).catch((error: unknown) => error));
    assert.equal(failure?.kind, "precondition");
    assert.match(failure.message, /^Docker could not cause the fault in c: .*cgroups are not available/);
  });

  it("is undone if the drill throws while it is in effect", async () => {
    const master = machine.add("c-master-1");
    await assert.rejects(
      freeze(() => Promise.reject(new Error(`broken while ${master.state}`))),
      /broken while paused/,
    );
    assert.equal(master.state, "running");
    assert.deepEqual(readdirSync(path.join(stackFolder("c"), "drills")), []);
  });
});

describe("mesos-matrix drill --waive", () => {
  const machine = useFakeMachine();
  it("refuses an unknown id, and lists the valid ones", async () => {
    const { stderr } = await machine.run("drill", "c", "agent-lost", "--waive", "orphans");
    assert.match(stderr, /orphans[^]*leader, subscription, tasks, updates, strays, whole/);
  });
});
