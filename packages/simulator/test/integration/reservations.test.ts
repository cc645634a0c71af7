import assert from "node:assert/strict";
import { existsSync, readFileSync, rmSync, symlinkSync } from "node:fs";
import { join } from "node:path";
import {
  agentsOf,
  exitOf,
  leaderOf,
  needsZooKeeper,
  Programs,
  read,
  registered,
  type Program,
} from "./programs";
import { until } from "../../../../test/helpers/until";
import { TestScheduler } from "../../../../test/helpers/scheduler";

needsZooKeeper();

const amount = (name: string, value: number) => ({ name, type: "SCALAR", scalar: { value } });
const disk = { ...amount("disk", 256), role: "r", reservation: {} };
const volume = {
  ...disk,
  disk: { persistence: { id: "v" }, volume: { container_path: "data", mode: "RW" } },
};

/** POSTs a change of an agent's resources; answers the status. */
async function change(
  master: Program,
  path: string,
  slaveId: string,
  resources: Readonly<Record<string, unknown>>,
): Promise<number> {
  const entries = Object.entries(resources).map(([name, value]): [string, string] => [
    name,
    JSON.stringify(value),
  ]);
  const response = await fetch(`http://127.0.0.1:${master.port}${path}`, {
    method: "POST",
    body: new URLSearchParams([["slaveId", slaveId], ...entries]),
    signal: AbortSignal.timeout(30_000),
  });
  return response.status;
}

describe("resources that an operator reserved on a simulated cluster", function () {
  for (const [tag, done] of [
    ["0.28.3", 200],
    ["1.11.0", 202],
  ] as const) {
    it(`hold a framework's files over a restart of the agent, until the volume is destroyed, at ${tag}`, async () => {
      await using programs = new Programs();
      const master = await programs.master({ tag });
      const agent = await programs.agent({ tag });
      await leaderOf([master], 1);
      const [{ id } = { id: "" }] = await agentsOf(master);
      assert.equal(await change(master, "/reserve", id, { resources: [disk] }), done);
      assert.equal(await change(master, "/create-volumes", id, { volumes: [volume] }), done);

      using scheduler = await TestScheduler.subscribe(master, { role: "r" });
      const onVolume = { resources: [amount("cpus", 0.1), amount("mem", 32), volume] };
      await scheduler.launch("write", "echo kept > data/file", 0, onVolume);
      await scheduler.reached("write", "TASK_FINISHED");
      const file = join(agent.workDir, "volumes", "roles", "r", "v", "file");
      assert.equal(readFileSync(file, "utf8"), "kept\n");

      agent.child.kill("SIGTERM");
      await exitOf(agent);
      await leaderOf([master], 0);
      scheduler.offers.length = 0;
      const { port, workDir } = agent;
      const smaller = ["--resources=cpus:1;mem:512;disk:128;ports:[31000-31099]"];
      rmSync(join(workDir, "meta", "slaves", "latest"));
      const refused = await programs.agent({ tag, port, workDir, flags: smaller });
      assert.equal(await exitOf(refused), 1);
      assert.match(
        refused.log(),
        /Checkpointed resources disk.* are incompatible with (agent|slave) resources/,
      );
      symlinkSync(id, join(workDir, "meta", "slaves", "latest"));
      await registered(await programs.agent({ tag, port, workDir }));
      await scheduler.launch("read", "grep kept data/file", 0, onVolume);
      await scheduler.reached("read", "TASK_FINISHED");

      assert.equal(await change(master, "/destroy-volumes", id, { volumes: [volume] }), done);
      assert.equal(await change(master, "/unreserve", id, { resources: [disk] }), done);
      await until("the volume's files are gone", () => (existsSync(file) ? undefined : true));
      const slaves = (await read(master, "/slaves"))?.slaves as { reserved_resources: unknown }[];
      assert.deepEqual(slaves[0]?.reserved_resources, {});
    });
  }
});
