import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { once } from "node:events";
import * as path from "node:path";
import { packageRoot } from "../../core/system/paths";
import { localBase } from "../../core/images/debian-base";
import { cli, Scratch, uniqueName } from "../helpers/harness";
import { engine29 } from "../helpers/engine-29";
import { TestScheduler } from "../helpers/scheduler";
import { until } from "../helpers/until";
import { engineSocket } from "../../core/model/node-paths";

interface Printed {
  readonly leader: { readonly published: string };
}

describe("the Docker proxy with an emulated Docker Engine 29", function () {
  this.timeout(600_000);

  it("lets a 2020 Mesos release run Docker tasks with its bundled docker client", async () => {
    using scratch = new Scratch();
    const name = uniqueName("engine");
    const folder = scratch.path;
    const engine = engine29(engineSocket).listen(path.join(folder, "engine.sock"));
    await once(engine, "listening");
    const settings = {
      ...{
        agent: `${name}-agent-1`,
        proxy: `${name}-agent-1`,
        address: "10.171.0.31",
        gateway: "10.171.0.1",
      },
      ...{ engine: path.join(folder, "engine.sock"), folder, folderOnHost: folder },
    };
    const program = path.join(packageRoot, "dist", "docker-proxy.cjs");
    const proxy = spawn(
      process.execPath,
      [program, scratch.file("settings.json", JSON.stringify(settings))],
      {
        stdio: "inherit",
      },
    );
    const cluster = {
      mesos: { version: "1.11.0", image: "apache" },
      agents: [
        {
          ...{ containerizers: "docker,mesos", resources: "cpus:1;mem:256" },
          // Name the client, because its wrapper would do the proxy's work.
          flags: { docker: "/usr/bin/docker", docker_socket: path.join(folder, "docker.sock") },
          mounts: [{ source: folder, target: folder, readOnly: false }],
        },
      ],
      timings: "fast",
      // The proxy starts first, and must know the subnet to give the task an address in it.
      target: { kind: "local", subnet: "10.171.0.0/20" },
    };
    const file = { apiVersion: "mesos-matrix/v1", kind: "Cluster", name, cluster };
    try {
      const up = await cli(["up", scratch.file("cluster.yaml", JSON.stringify(file)), "--json"], {
        seconds: 500,
      });
      assert.equal(up.code, 0, up.stderr);
      const { leader } = JSON.parse(up.stdout) as Printed;
      using scheduler = await TestScheduler.subscribe({ port: Number(leader.published.split(":")[1]) });
      const container = { type: "DOCKER", docker: { image: localBase, network: "BRIDGE" } };
      await scheduler.launch("task", "echo of a container", 0.1, { container });
      const ends = ["TASK_FINISHED", "TASK_FAILED", "TASK_LOST", "TASK_ERROR"];
      const end = await until("the task's end", () =>
        scheduler.updates.find(({ state }) => ends.includes(state)),
      );
      assert.equal(end.state, "TASK_FINISHED", end.message);
    } finally {
      const down = await cli(["down", name]);
      proxy.kill();
      engine.closeAllConnections();
      engine.close();
      assert.equal(down.code, 0, down.stderr);
    }
  });
});
