import assert from "node:assert/strict";
import { localBase } from "../../core/images/debian-base";
import { docker } from "../../core/engine/docker";
import { taskContainers } from "../../core/engine/task-containers";
import { cli, clusterText, Scratch, succeeds, uniqueName } from "../helpers/harness";
import { inOrder } from "../helpers/in-order";
import { addressOf } from "../helpers/mesos";
import { TestScheduler } from "../helpers/scheduler";
import { until } from "../helpers/until";
import { withImages } from "../helpers/with-images";

const disk = { name: "disk", type: "SCALAR", scalar: { value: 64 }, role: "db", reservation: {} };
const volume = {
  ...disk,
  disk: { persistence: { id: "rows" }, volume: { mode: "RW", container_path: "data" } },
};

for (const version of ["1.4.3", "1.11.0"])
  describe(`the work_dirs of Mesos ${version}`, function () {
    this.timeout(600_000);
    inOrder(this);
    const name = uniqueName("work-dirs");
    const scratch = new Scratch();
    const withDocker = `${name}-agent-1`;
    const withVolume = `${name}-agent-2-1`;
    const row = "/var/lib/mesos/volumes/roles/db/rows/row";
    const up = (rack: string, groups = 3) => {
      // Only the first agent has the CPU for a task.
      const agents = [{ containerizers: "docker,mesos", resources: "cpus:1;mem:256" }, {}, {}]
        .slice(0, groups)
        .map((group) => ({ resources: "cpus:0;mem:0;disk:100", attributes: { rack }, ...group }));
      const cluster = { mesos: { version, image: "apache" }, agents, confirm: ["tasks-lost"] };
      const text = clusterText(cluster, name);
      return cli(["up", scratch.file("cluster.yaml", text)], { seconds: 400 });
    };
    let master: string;
    const listed = async (container: string) => {
      const ip = /--ip=([\d.]+)/.exec(
        await docker(["inspect", "--format", "{{json .Args}}", container]),
      )?.[1];
      const { slaves } = (await (await fetch(`http://${master}/slaves`)).json()) as {
        slaves: { id: string; hostname: string; reserved_resources_full: { db?: (typeof volume)[] } }[];
      };
      return slaves.find(({ hostname }) => hostname === ip)!;
    };
    const post = async (path: string, fields: Record<string, string>) => {
      const response = await fetch(`http://${master}/${path}`, {
        method: "POST",
        body: new URLSearchParams(fields),
      });
      assert.equal(response.status, 202, await response.text());
    };

    withImages();
    before(async () => {
      await succeeds(up("a"));
      master = await addressOf(`${name}-master-1`, 5050);
      const { id: slaveId } = await listed(withVolume);
      await post("reserve", { slaveId, resources: JSON.stringify([disk]) });
      await post("create-volumes", { slaveId, volumes: JSON.stringify([volume]) });
      await until("the volume", () => docker(["exec", withVolume, "touch", row]).catch(() => undefined));
    });
    after(async () => {
      await cli(["down", name], { seconds: 300 });
      scratch[Symbol.dispose]();
    });

    it("keep a persistent volume under a new id, and only the old id's Docker tasks end", async () => {
      using scheduler = await TestScheduler.subscribe(master, { checkpoint: true });
      const container = { type: "DOCKER", docker: { image: localBase, network: "HOST" } };
      const launch = async (id: string) => {
        const agent = await listed(withDocker);
        await until("an offer of the agent", () => {
          const offer = scheduler.offers.find(({ agent_id }) => agent_id.value === agent.id);
          return offer && scheduler.offers.unshift(offer);
        });
        await scheduler.launch(id, "sleep 600", 0.1, { container });
        await scheduler.reached(id, "TASK_RUNNING");
      };
      await launch("old");
      const old = await listed(withVolume);
      const tasks = await taskContainers(name);
      assert.equal(tasks.length, 1);

      await succeeds(up("b"));
      const now = await listed(withVolume);
      assert.notEqual(now.id, old.id);
      assert.deepEqual(
        now.reserved_resources_full.db?.map((one) => one.disk.persistence.id),
        ["rows"],
      );
      await docker(["exec", withVolume, "ls", row]);
      assert.deepEqual(await taskContainers(name), []);

      await launch("new");
      assert.equal((await up("b")).code, 0);
      assert.equal((await taskContainers(name)).length, 1);
      assert.equal((await listed(withVolume)).id, now.id);
    });

    it("are inspected although their agents are stopped and the master has forgotten them", async () => {
      await docker(["stop", withVolume, `${name}-agent-3-1`]);
      await docker(["restart", `${name}-master-1`]);
      const { code, stderr } = await up("b", 1);
      assert.equal(code, 2, stderr);
      assert.match(stderr, /agent-2-1.*\n +This deletes its persistent volumes[^]*data-deleted/);
      assert.doesNotMatch(stderr, /agent-3-1.*\n +This deletes/);
    });

    it("make Mesos exit if the settings contradict its id, or the resources its reservations", async () => {
      const { Image, Args, Path } = JSON.parse(
        await docker(["inspect", "--format", "{{json .}}", withVolume]),
      ) as { Image: string; Args: string[]; Path: string };
      const start = (from: string, to: string, before = "true") =>
        docker(
          ["run", "--rm", "--network", "none", "--volumes-from", withVolume, "--entrypoint", "sh", Image]
            .concat("-c", `${before}; timeout 60 "$@" 2>&1; echo "exit $?"`, "sh", Path)
            .concat(
              Args.map((arg) =>
                arg
                  .replace(from, to)
                  .replace(/^--ip=.*/, "--ip=127.0.0.1")
                  .replace(/^--master=.*/, "--master=127.0.0.1:5050"),
              ),
            ),
          { timeout: 90 },
        );
      assert.match(await start("rack:b", "rack:c"), /Incompatible agent info detected[^]*exit 1\n$/);
      assert.match(
        await start("disk:100", "disk:32", "rm /var/lib/mesos/meta/slaves/latest"),
        /Checkpointed resources .* are incompatible with agent resources[^]*exit 1\n$/,
      );
    });
  });
