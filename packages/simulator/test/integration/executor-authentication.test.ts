import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { leaderOf, needsZooKeeper, Programs, read, registered } from "./programs";
import { TestScheduler } from "../../../../test/helpers/scheduler";

needsZooKeeper();

describe("custom executors of an agent that authenticates them", function () {
  this.timeout(120_000);

  it("speak for themselves only, after a restart of the agent too, and nobody else sees their tokens", async () => {
    await using programs = new Programs();
    const key = join(programs.folder, "key");
    writeFileSync(key, "only the agent knows\n", { mode: 0o600 });
    const master = await programs.master({ tag: "1.11.0" });
    const flags = [
      "--authenticate_http_executors=true",
      "--http_authenticators=jwt",
      `--jwt_secret_key=${key}`,
      // A busy machine may let executors come back late.
      "--executor_reregistration_timeout=10secs",
    ];
    const agent = await programs.agent({ tag: "1.11.0", flags });
    await leaderOf([master], 1);
    using scheduler = await TestScheduler.subscribe(master, { checkpoint: true });
    const save = 'printf %s "$MESOS_EXECUTOR_AUTHENTICATION_TOKEN" > token';
    const program = `exec ${process.execPath} ${join(__dirname, "executor.js")}`;
    for (const id of ["e1", "e2"]) {
      const executor = {
        executor_id: { value: id },
        command: { value: `${save}; ${program}` },
        resources: [],
      };
      await scheduler.launch(`of-${id}`, "", 0.1, { command: undefined, executor });
      await scheduler.reached(`of-${id}`, "TASK_RUNNING");
    }
    const state = (await read(agent, "/state")) as {
      frameworks: { id: string; executors: { id: string; directory: string }[] }[];
    };
    const [framework] = state.frameworks;
    const tokens = ["e1", "e2"].map((id) => {
      const { directory } = framework!.executors.find((one) => one.id === id)!;
      return readFileSync(join(directory, "token"), "utf8");
    });
    const message = (authorization?: string): Promise<Response> =>
      fetch(`http://127.0.0.1:${agent.port}/api/v1/executor`, {
        method: "POST",
        headers: {
          "Content-Type": "application/json",
          ...(authorization === undefined ? {} : { Authorization: authorization }),
        },
        body: JSON.stringify({
          ...{ framework_id: { value: framework!.id }, executor_id: { value: "e1" } },
          ...{ type: "MESSAGE", message: { data: "aGk=" } },
        }),
        signal: AbortSignal.timeout(30_000),
      });
    const [own, another] = tokens.map((token) => `Bearer ${token}`);
    const answers = async (): Promise<number[]> =>
      (await Promise.all([message(), message(own), message(another)])).map(({ status }) => status);
    assert.deepEqual(await answers(), [401, 202, 403]);
    const shown = await Promise.all(
      ["/state", "/containers", "/flags"].map(async (path) => JSON.stringify(await read(agent, path))),
    );
    const stored = execFileSync("find", [
      join(agent.workDir, "meta"),
      "-type",
      "f",
      "-exec",
      "cat",
      "{}",
      "+",
    ]);
    assert.match(String(stored), /executor_id/, "the agent keeps what it knows of its executors");
    const commands = execFileSync("ps", ["-eww", "-o", "args"], { maxBuffer: 2 ** 26 });
    for (const place of [...shown, String(stored), String(commands), agent.log()]) {
      assert.ok(!tokens.some((token) => place.includes(token)), place);
    }

    agent.child.kill("SIGKILL");
    await agent.gone;
    const { port, workDir } = agent;
    await registered(await programs.agent({ tag: "1.11.0", port, workDir, flags }));
    assert.deepEqual(await answers(), [401, 202, 403], "tokens outlive the agent's process");
  });
});
