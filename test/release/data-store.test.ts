import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import * as path from "node:path";
import type { RunReport } from "../../automation/report/run-report";
import { docker } from "../../core/engine/docker";
import { AgentCluster, finishes, inDocker, volumeOwner } from "../helpers/agent-cluster";
import { cli, labelled, reportOf, root, Scratch, succeeds, uniqueName } from "../helpers/harness";
import { needsClusters } from "../helpers/needs";
import { scalars } from "../helpers/scheduler";

needsClusters(2).describe("the example of a data store", function () {
  this.timeout(600_000);

  it("passes in two cells at once, again on their emptied disks, and fails if it forgets its volume", async () => {
    using scratch = new Scratch();
    const example = readFileSync(path.join(root, "examples/data-store/matrix.yaml"), "utf8").replace(
      "name: data-store",
      `name: ${uniqueName("store")}`,
    );
    const clusters = new Set<string>();
    const run = async (text: string): Promise<RunReport["cells"]> => {
      const options = ["--reuse", "--concurrency", "2", "--out", scratch.path, "--json"];
      const { stdout } = await cli(["run", scratch.file("matrix.yaml", text), ...options]);
      const { cells } = reportOf(stdout);
      for (const { cluster, name } of cells) clusters.add(cluster ?? name);
      return cells;
    };
    try {
      for (const reused of [false, true]) {
        const cells = await run(example);
        assert.deepEqual(
          cells.map((cell) => [cell.verdict, cell.reused]),
          [
            ["passed", reused],
            ["passed", reused],
          ],
          cells.map(({ reason }) => reason).join("\n"),
        );
      }
      const forgetful = await run(example.replace("test.js]", "test.js, --mistake=forget-volume]"));
      assert.equal(forgetful.length, 2);
      for (const { reason } of forgetful)
        assert.match(reason, /could not read the row after the upgrade: TASK_FAILED/);
    } finally {
      for (const cluster of clusters) await cli(["down", cluster]);
    }
  });
});

describe("a MOUNT disk of an agent with Docker tasks", function () {
  this.timeout(600_000);

  it("keeps its data in a new container, and loses it only with the agent or a confirmation", async () => {
    await using cluster = new AgentCluster();
    const source = { type: "MOUNT", mount: { root: "/mnt/a" } };
    const disk = { ...scalars({ disk: 64 })[0], disk: { source } };
    const agents = (more = {}): object => ({
      timings: "fast",
      agents: [
        {
          count: 1,
          containerizers: "docker,mesos",
          resources: [...scalars({ cpus: 1, mem: 512 }), disk],
          ...more,
        },
      ],
    });
    const reserved = { ...disk, role: volumeOwner.role, reservation: { principal: volumeOwner.principal } };
    const persistence = { id: "rows", principal: volumeOwner.principal };
    const volume = {
      ...reserved,
      disk: { source, persistence, volume: { container_path: "data", mode: "RW" } },
    };
    const files = (): Promise<string> => docker(["exec", `${cluster.name}-agent-1`, "ls", "-A", "/mnt/a"]);

    await succeeds(cluster.up(agents()));
    using scheduler = await cluster.framework(volumeOwner);
    const before = [
      { type: "RESERVE", reserve: { resources: [reserved] } },
      { type: "CREATE", create: { volumes: [volume] } },
    ];
    await finishes(scheduler, "write", 'touch "$MESOS_SANDBOX/data/row"', {
      before,
      extra: [volume],
      ...inDocker(),
    });

    const env = { GLOG_v: "1" };
    await succeeds(cluster.up(agents({ env }), "--yes"));
    assert.equal((await files()).trim(), "row");

    const mounts = [{ source: cluster.scratch.path, target: "/mnt/a", readOnly: false }];
    const refused = await cluster.up({ ...agents({ env, mounts }), confirm: ["tasks-lost"] });
    assert.notEqual(refused.code, 0);
    assert.match(refused.stderr, /This deletes the persistent volume rows of agent-1[^]*data-deleted/);

    await succeeds(cluster.run("drill", "agent-lost", "--when", "now", "--yes"));
    assert.equal(await files(), "");

    await succeeds(cluster.run("down"));
    assert.deepEqual(await labelled(`mesos-matrix.cluster=${cluster.name}`), []);
  });
});
