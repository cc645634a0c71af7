import assert from "node:assert/strict";
import { docker } from "../../core/engine/docker";
import {
  AgentCluster,
  finishes,
  inDocker,
  launchWith,
  newVolume,
  sameVolume,
  volumeOwner,
} from "../helpers/agent-cluster";
import { labelled, succeeds } from "../helpers/harness";

describe("an agent that runs Docker tasks", () => {
  let cluster: AgentCluster;

  before(async () => {
    cluster = new AgentCluster();
    const agents = [{ containerizers: "docker,mesos", resources: "cpus:1;mem:512;disk:64" }];
    await succeeds(cluster.up({ agents, readyTask: true }));
  });
  after(() => cluster[Symbol.asyncDispose]());

  it("runs one task per containerizer during the readiness check", async () => {
    const answer = await fetch(`http://127.0.0.1:${await cluster.masterPort()}/frameworks`);
    const { frameworks, completed_frameworks } = (await answer.json()) as Record<
      string,
      { completed_tasks: { id: string; state: string }[] }[]
    >;
    assert.deepEqual(frameworks, []);
    const tasks = completed_frameworks!.flatMap((one) =>
      one.completed_tasks.map(({ id, state }) => `${id} ${state}`),
    );
    assert.deepEqual(tasks.sort(), ["agent-1-docker TASK_FINISHED", "agent-1-mesos TASK_FINISHED"]);
  });

  it("can be restarted with the start command after it has stopped", async () => {
    await docker(["kill", `${cluster.name}-agent-1`]);
    await docker(["kill", `${cluster.name}-agent-1-docker`]);
    const commands = [["kill", "agent-1"], ["logs", "agent-1", "--tail", "1"], ["wait"], ["status"]] as const;
    const ends = await Promise.all(commands.map(([command, ...args]) => cluster.run(command, ...args)));
    assert.deepEqual(
      ends.map(({ code }) => code),
      [3, 0, 4, 4],
    );
    for (const { stdout, stderr } of ends) {
      assert.match(
        stdout + stderr,
        new RegExp(`agent-1 (is|are) down\\n.*mesos-matrix start ${cluster.name}`),
      );
      assert.doesNotMatch(stderr, /^\s+at /m);
    }
    const stdout = await succeeds(cluster.run("start", "agent-1"));
    assert.equal(stdout, `started agent-1-docker, agent-1; ${cluster.name} is ready\n`);
  });

  it("shares a persistent volume between successive Docker tasks", async () => {
    using framework = await cluster.framework(volumeOwner);
    await finishes(framework, "write", "echo kept > $MESOS_SANDBOX/data/row", {
      ...newVolume,
      ...inDocker(),
    });
    const volumes = [{ host_path: "data", container_path: "/var/lib/rows", mode: "RW" }];
    await finishes(framework, "read", "grep kept /var/lib/rows/row", {
      ...sameVolume,
      ...inDocker({ volumes }),
    });
    await launchWith(framework, "hold", "sleep 600", { ...sameVolume, ...inDocker() });
    await framework.reached("hold", "TASK_RUNNING");
    // `down` succeeds only if it unmounts the persistent volume, because Docker cannot remove a volume that
    // contains a mount.
    await succeeds(cluster.run("down"));
    assert.deepEqual(await labelled(`mesos-matrix.cluster=${cluster.name}`), []);
  });
});

describe("the readiness task @long", () => {
  it("has its stderr shown to the user when it fails on a broken agent", async () => {
    await using cluster = new AgentCluster();
    const resources = "cpus:1;mem:256";
    const broken = cluster.scratch.program(
      "executor",
      "#!/bin/sh\necho libmissing.so: not found >&2\nexit 127\n",
    );
    const mounts = [{ source: broken, target: "/usr/libexec/mesos/mesos-executor" }];
    const agents = [{ resources }, { resources, mounts }];
    await succeeds(cluster.up({ agents }));
    await succeeds(cluster.run("status"));
    const ends = [await cluster.run("status", "--task"), await cluster.up({ agents, readyTask: true })];
    for (const { code, stdout, stderr } of ends) {
      assert.equal(code, 4, stdout + stderr);
      assert.match(
        stdout + stderr,
        /missing:\n {2}- agent-2-1 runs a task \(TASK_FAILED[^]*\n {4}\| libmissing\.so: not found/,
      );
      assert.doesNotMatch(stdout + stderr, /agent-1 runs a task/);
    }
  });

  it("runs on a cluster that requires authentication and reserves resources for a role", async () => {
    await using cluster = new AgentCluster();
    const credentials = JSON.stringify({ credentials: [{ principal: "ann", secret: "made-up" }] });
    const flags = {
      credentials: { file: cluster.scratch.file("credentials", credentials) },
      ...{ authenticate_http_frameworks: true, http_framework_authenticators: "basic" },
      ...{ authenticate_http_readonly: true, authenticate_http_readwrite: true },
    };
    const agents = [{ resources: "cpus(web):1;mem(web):128" }, { resources: "cpus:0.05;mem:32" }];
    const mesos = { version: "1.4.3", image: "apache" };
    await succeeds(cluster.up({ mesos, masters: { flags }, agents }));
    const stdout = await succeeds(cluster.run("status", "--task"));
    assert.match(stdout, /is ready for tasks/);
  });
});
