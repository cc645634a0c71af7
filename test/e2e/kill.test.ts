import assert from "node:assert/strict";
import { setTimeout as pause } from "node:timers/promises";
import { deployedPlan } from "../../automation/inventory/deployed";
import { docker } from "../../engine/docker";
import { serviceAddress } from "../../plan/cluster";
import { until } from "../integration/until";
import { cli, patient, Scratch, start, uniqueName } from "./harness";
import { SteadyFramework } from "./steady-framework";

describe("a running cluster", function () {
  it("recovers from the faults that the kill and drill commands inject", async () => {
    using scratch = new Scratch();
    const name = uniqueName("kill");
    const file = scratch.file(
      "c.yaml",
      `apiVersion: mesos-matrix/v1
kind: Cluster
cluster: { mesos: { version: "1.11.0", image: apache }, masters: { count: 3, flags: ${JSON.stringify(patient)} }, agents: [{ count: 1, resources: "cpus:1;mem:128", flags: { executor_reregistration_timeout: 5secs } }], timings: fast }
`,
    );
    try {
      const up = await cli(["up", file, "--name", name]);
      assert.equal(up.code, 0, up.stderr);
      const [, before = ""] = /leading master (\S+)/.exec(up.stdout) ?? [];
      const unknown = await cli(["kill", name, "master-4"]);
      assert.equal(unknown.code, 3);
      assert.match(unknown.stderr, /no node master-4\nwrite leader, or one of .*master-3/);
      const { containers } = await deployedPlan(name);
      const masters = containers.filter(({ role }) => role === "master").map(serviceAddress);
      const killing = cli(["kill", name, "leader", "--when-task-runs", "--json"]);
      await pause(2000);
      await using framework = new SteadyFramework(masters, 1, 1);
      const killed = await killing;
      assert.equal(killed.code, 0, killed.stderr);
      assert.equal(framework.now("TASK_RUNNING").length, 1, "the leader was not killed before the task ran");
      const result = JSON.parse(killed.stdout) as { killed: string; leader: string };
      assert.equal(result.killed, before);
      assert.match(result.leader, /^master-[123]$/);
      assert.notEqual(result.leader, before);
      const waitResult = await cli(["wait", name]);
      assert.equal(waitResult.code, 0, waitResult.stderr);
      assert.match(waitResult.stdout, new RegExp(`leading master ${result.leader}\\n[^]*${before} +http:`));

      // Wait for the framework to find the new leader, because the drill would otherwise skip two of its
      // checks.
      const leader = containers.filter(({ key }) => key === result.leader).map(serviceAddress)[0];
      await until("the framework subscribes again", () => framework.subscribedTo === leader || undefined);
      const restarted = await cli(["drill", name, "agent-restarts"]);
      assert.equal(restarted.code, 0, restarted.stdout + restarted.stderr);
      assert.match(restarted.stdout, /^agent-restarts on agent-1 for .*: 6 of 6 claims held$/m);
      assert.match((await cli(["logs", name, "agent-1"])).stdout, /Recovering framework/);
      assert.equal(framework.now("TASK_RUNNING").length, 1);

      const status = async (): Promise<string> =>
        (await docker(["inspect", "--format", "{{.State.Status}}", `${name}-${result.leader}`])).trim();
      const freezing = start(["bin/mesos-matrix", "drill", name, "leader-freezes", "--for", "5m"]);
      await freezing.sees(/is frozen/);
      assert.equal(await status(), "paused");
      freezing.child.kill("SIGKILL");
      await until("the watchdog resumes the master", async () => (await status()) !== "paused" || undefined);
    } finally {
      await cli(["down", name]);
    }
  });
});
