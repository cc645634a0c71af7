import assert from "node:assert/strict";
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { driverWithExecutor, ForeignClient, onEach } from "../../../../test/helpers/foreign-client";
import { leaderOf, needsZooKeeper, Programs, registered, zooKeeper, type Program } from "./programs";
import { until } from "../../../../test/helpers/until";

needsZooKeeper();

describe("an executor on a driver that nobody here wrote", function () {
  this.timeout(300_000);

  // Two clusters at a time: an executor has two seconds to come back, as with real agents.
  for (const tags of [
    ["0.22.1", "1.4.3"],
    ["0.28.3", "1.11.0"],
  ]) {
    it(`runs tasks, gets and sends messages, kills, comes back to a restarted agent and ends with its framework (${tags.join(", ")})`, async () => {
      await onEach(tags, runOn);
    });
  }
});

async function runOn(tag: string): Promise<void> {
  await using programs = new Programs();
  const master = await programs.master({ tag, flags: ["--allocation_interval=100ms"] });
  const agent = await programs.agent({ tag });
  await leaderOf([master], 1);
  await using client = new ForeignClient(driverWithExecutor, {
    cwd: programs.folder,
    fifo: "-",
    masters: `zk://${zooKeeper()}${programs.path}`,
  });

  await client.until("two running tasks", () => client.running().size === 2);
  client.order("tell before");
  const before = "own before: registered 1, reregistered 0, launched 2";
  await client.until("an answer of the executor", () => client.said("message").includes(before));
  client.order("kill second");
  await client.until("a killed task", () => client.said("killed").length > 0);
  assert.match(client.said("killed")[0] ?? "", /^second \S+ from the executor$/);

  agent.child.kill("SIGKILL");
  await agent.gone;
  await leaderOf([master], 0);
  const { port, workDir } = agent;
  await registered(await programs.agent({ tag, port, workDir }));
  await leaderOf([master], 1);
  client.order("tell after");
  const after = "own after: registered 1, reregistered 1, launched 2";
  await client.until("an answer of the same executor", () => client.said("message").includes(after));
  client.order("tell finish first");
  await client.until("a finished task", () => client.said("finished").length > 0);
  assert.deepEqual([client.said("lost"), client.said("failed")], [[], []]);

  client.order("stop");
  await client.until("the framework's end", () => client.exitCode() === 0);
  await until("the executor is told to end", () => (said(agent).endsWith("\nstopped \n") ? true : undefined));
}

/** What the executor wrote to the stdout of its sandbox. */
function said({ workDir }: Program): string {
  const files = readdirSync(join(workDir, "slaves"), { recursive: true, encoding: "utf8" });
  const file = files.find((name) => name.endsWith("stdout") && !name.includes("latest"));
  assert.ok(file, "the executor's sandbox");
  return readFileSync(join(workDir, "slaves", file), "utf8");
}
