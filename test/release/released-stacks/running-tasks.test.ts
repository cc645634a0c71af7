// Upgrades a cluster that an earlier release created, and whose tasks therefore run under that release's
// executors. Run it with `npm run test:release released-stacks`. It needs the git history.
import assert from "node:assert/strict";
import * as path from "node:path";
import { docker } from "../../../core/engine/docker";
import { cli, clusterText, root, start, succeeds, uniqueName } from "../../helpers/harness";
import { addressOf } from "../../helpers/mesos";
import { Framework, type Json } from "../../helpers/framework";
import { checkOut } from "../../helpers/released-tree";
import { useScratch } from "../../helpers/scratch";

const release = "8f4ca927";

describe(`upgrading a cluster created by ${release}`, function () {
  this.timeout(1_200_000);
  const name = uniqueName("old-tasks");
  const scratch = useScratch("suite");

  after(() => cli(["down", name], { seconds: 300 }));

  it("keeps its tasks, whose command executors use the HTTP API", async () => {
    const cluster = {
      mesos: { version: "1.10.0", image: "apache" },
      agents: [{ resources: "cpus:4;mem:1024", containerizers: "docker,mesos" }],
    };
    const file = scratch.file("cluster.yaml", clusterText(cluster, name));
    const old = checkOut(release, scratch);
    const program = path.relative(root, path.join(old, "bin", "mesos-matrix"));
    await succeeds(start([program, "up", file], { cwd: old, seconds: 900 }).ended);

    const agent = `${name}-agent-1`;
    const image = (await docker(["inspect", "--format", "{{.Image}}", agent])).trim();
    const tasks: Record<string, Json> = {
      ...Object.fromEntries([1, 2, 3, 4].map((number) => [`command-${number}`, {}])),
      docker: { container: { type: "DOCKER", docker: { image } } },
    };
    const framework = new Framework([await addressOf(`${name}-master-1`, 5050)]);
    let agentUrl = "";
    const launch = async (id: string, fields: Json): Promise<void> => {
      const resources = ["cpus", "mem"].map((resource) => ({
        ...{ name: resource, type: "SCALAR" },
        scalar: { value: resource === "cpus" ? 0.1 : 32 },
      }));
      const task = { name: id, task_id: { value: id }, resources, command: { value: "exec sleep 3600" } };
      const { url } = await framework.launch(({ agent_id }) => ({
        type: "LAUNCH",
        launch: { task_infos: [{ ...task, agent_id, ...fields }] },
      }));
      agentUrl = `http://${url.address.ip}:${url.address.port}`;
      await framework.reached(id, "TASK_RUNNING");
    };
    await framework.subscribe();
    for (const [id, fields] of Object.entries(tasks)) await launch(id, fields);

    await succeeds(cli(["upgrade", name, "--to", "1.11.0"], { seconds: 900 }));
    const state = (await (await fetch(`${agentUrl}/state`)).json()) as { version: string; flags: Json };
    assert.equal(state.version, "1.11.0");
    // These executors try to reconnect every 2.5 s at worst, so Mesos' default of 2 s would lose some of them.
    assert.equal(state.flags.executor_reregistration_timeout, "5secs");

    await framework.subscribe();
    await launch("new", {});
    // Only an executor that is still connected, and whose task still runs, can report this end.
    for (const id of [...Object.keys(tasks), "new"]) {
      await framework.call({ type: "KILL", kill: { task_id: { value: id } } });
      const { source } = await framework.reached(id, "TASK_KILLED");
      assert.equal(source, "SOURCE_EXECUTOR", id);
    }
    await framework.close();
  });
});
