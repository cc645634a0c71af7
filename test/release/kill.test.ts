import assert from "node:assert/strict";
import { setTimeout as sleep } from "node:timers/promises";
import { startCluster } from "../../automation/library/automation";
import { deployedPlan } from "../../core/inventory/deployed";
import { docker } from "../../core/engine/docker";
import { serviceAddress } from "../../core/model/service-addresses";
import { queryLeader } from "../../core/observation/ask";
import { until } from "../helpers/until";
import { cli, patient, Scratch, start, uniqueName } from "../helpers/harness";
import { SteadyFramework } from "../helpers/steady-framework";

interface State {
  readonly frameworks: readonly {
    readonly tasks: readonly {
      readonly statuses: readonly { readonly state: string; readonly timestamp: number }[];
    }[];
  }[];
}

describe("a running cluster", function () {
  it("is not ready while its master is about to give up an agent that has missed its last ping", async () => {
    const flags = { agent_ping_timeout: "6secs", max_agent_ping_timeouts: 2 };
    await using cluster = await startCluster(
      { mesos: { version: "1.11.0", image: "apache" }, masters: { flags } },
      { onProgress: () => undefined },
    );
    // The last ping is sent 6 to 12 s after the kill, and expires 6 s later.
    await cluster.killNode("agent-1");
    await sleep(10_000);
    await cluster.startNode();
    for (let second = 0; second <= 6; second++) {
      const state = (await (await fetch(`${cluster.leaderUrl}/state`)).json()) as {
        activated_slaves: number;
      };
      assert.equal(state.activated_slaves, 1, `after ${second} s`);
      await sleep(1000);
    }
  });

  it("has its leader killed only once a task runs, and a later test's drill ignores that task", async () => {
    using scratch = new Scratch();
    const name = uniqueName("kill");
    const file = scratch.file(
      "c.yaml",
      `apiVersion: mesos-matrix/v1
kind: Cluster
cluster: { mesos: { version: "1.11.0", image: apache }, masters: { count: 3, flags: ${JSON.stringify(patient)} }, agents: [{ count: 1, resources: "cpus:1;mem:128" }], timings: fast }
`,
    );
    try {
      const up = await cli(["up", file, "--name", name]);
      assert.equal(up.code, 0, up.stderr);
      const [, before = ""] = /leading master (\S+)/.exec(up.stdout) ?? [];
      const unknown = await cli(["kill", name, "master-4"]);
      assert.equal(unknown.code, 3);
      assert.match(unknown.stderr, /no node master-4\nwrite leader, or one of .*master-3/);
      const { containers, readiness } = await deployedPlan(name);
      const masters = containers.filter(({ role }) => role === "master").map(serviceAddress);
      const killing = start(["bin/mesos-matrix", "kill", name, "leader", "--when-task-runs", "--json"]);
      await killing.sees(/waiting until a task runs/);
      // Run a framework without tasks and another command first, so that a kill that does not wait comes too early.
      await using idle = new SteadyFramework(masters, 0, 0, false);
      await until("a framework subscribes", () => idle.subscribedTo);
      await cli(["status", name]);
      await using framework = new SteadyFramework(masters, 1, 1);
      const killed = await killing.ended;
      assert.equal(killed.code, 0, killed.stderr);
      const result = JSON.parse(killed.stdout) as { killed: string; leader: string };
      assert.equal(result.killed, before);
      assert.match(result.leader, /^master-[123]$/);
      assert.notEqual(result.leader, before);
      const waitResult = await cli(["wait", name]);
      assert.equal(waitResult.code, 0, waitResult.stderr);
      assert.match(waitResult.stdout, new RegExp(`leading master ${result.leader}\\n[^]*${before} +http:`));

      const running = await until("the new leader lists the task", async () => {
        const state = (await queryLeader(readiness, "/state").catch(() => undefined)) as State | undefined;
        const statuses = state?.frameworks.flatMap(({ tasks }) => tasks).flatMap((task) => task.statuses);
        return statuses?.find((status) => status.state === "TASK_RUNNING");
      });
      const died = await docker(["inspect", "--format", "{{.State.FinishedAt}}", `${name}-${before}`]);
      assert.ok(
        running.timestamp * 1000 < Date.parse(died.trim()),
        "the leader was killed before the task ran",
      );

      const drill = ["bin/mesos-matrix", "drill", name, "agent-partitioned", "--when", "now", "--for", "1s"];
      const leader = containers.filter(({ key }) => key === result.leader).map(serviceAddress)[0];
      await until("the framework subscribes again", () => framework.subscribedTo === leader || undefined);
      const inTest = await cli(["up", file, "--name", name, "--", ...drill]);
      assert.equal(inTest.code, 0, inTest.stdout + inTest.stderr);
      assert.match(
        inTest.stdout,
        /no framework of the test was subscribed[^]*no task of the test was running/,
      );
    } finally {
      await cli(["down", name]);
    }
  });
});
