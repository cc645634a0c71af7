import assert from "node:assert/strict";
import {
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  symlinkSync,
  utimesSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { noteOldSandboxes } from "../../src/agent/garbage";
import { ExecutorStore } from "../../src/agent/executors/executor-store";
import { nextAgentDue } from "../../src/agent/machine";
import type { AgentEffect, OldSandbox } from "../../src/agent/model";
import { OldSandboxes } from "../../src/agent/processes/old-sandboxes";
import { makeSandbox, sandboxPath } from "../../src/agent/processes/sandbox";
import { restore, save } from "../../src/agent/recovery";
import { agentMetrics } from "../../src/agent/views/views";
import { NOW, taskInfo } from "./fixtures";
import { acknowledge, TestAgent } from "./test-agent";

const DAY_MS = 86_400_000;

describe("the plan by which a simulated agent removes sandboxes", () => {
  it("is to remove them gc_delay after their executor was done with", () => {
    const agent = withEndedTasks("t1");
    assert.deepEqual(removals(agent), { pending: 3, succeeded: 0, failed: 0 });
    assert.equal(nextAgentDue(withoutPings(agent).state), agent.now + 7 * DAY_MS);
    const [sandbox] = removed(agent.skip());
    assert.deepEqual([sandbox?.agentId, sandbox?.frameworkId, sandbox?.id], ["S0", "F", "t1"]);
    agent.happen({ kind: "sandbox-removed", succeeded: 3, failed: 0 });
    agent.happen({ kind: "sandbox-removed", succeeded: 0, failed: 1 });
    assert.deepEqual(removals(agent), { pending: 0, succeeded: 3, failed: 1 });
  });

  it("waits for tasks that are being ended, though their framework is gone", () => {
    const agent = new TestAgent({ gcDelayMs: 0 }).registered();
    agent.run(taskInfo("t1"));
    agent.happen({ kind: "started", key: "F t1", pid: 1 });
    assert.deepEqual(removed(agent.hear({ kind: "shutdown-framework", frameworkId: "F" })), []);
    assert.notEqual(nextAgentDue(agent.state), agent.now);
    const after = agent.happen({ kind: "exited", key: "F t1", code: 0, signal: null });
    assert.deepEqual(
      removed(after).map(({ id }) => id),
      ["t1"],
    );
  });

  it("leaves the folder of a framework that has other executors", () => {
    const agent = withEndedTasks("t1", "t2");
    assert.equal(removals(agent).pending, 5);
    agent.run(taskInfo("t3"));
    assert.equal(removals(agent).pending, 4);
  });

  it("gets shorter as the disk fills up, and says so in the metrics", () => {
    const agent = withEndedTasks("t1");
    const after = (days: number, share: number): number => {
      agent.now += days * DAY_MS;
      return removed(agent.happen({ kind: "disk-used", share })).length;
    };
    const maxAge = (): number | undefined =>
      agentMetrics(agent.state, agent.now)["slave/executor_directory_max_allowed_age_secs"];
    assert.equal(maxAge(), 544_320);
    assert.deepEqual([after(3, 0.4), after(0, 0.5)], [0, 1]);
    assert.ok(Math.abs((maxAge() ?? 0) - 2.8 * 86_400) < 1);
    after(0, 0.95);
    assert.equal(maxAge(), 0);
  });

  it("goes on in the next life of the agent, but for the sandboxes of executors that do so, too", () => {
    const before = new TestAgent().registered();
    before.run();
    const [executor] = before.state.executors.values();
    assert.ok(executor !== undefined);
    const agent = new TestAgent({ agentId: "S0" });
    const found = (containerId: string, modifiedAt: number) => {
      return { agentId: "S0", frameworkId: "F", id: "e", containerId, modifiedAt };
    };
    noteOldSandboxes(agent.state, [
      found("future", NOW + 100 * DAY_MS),
      found("young", NOW - DAY_MS),
      found(executor.containerId, NOW - 9 * DAY_MS),
      found("old", NOW - 8 * DAY_MS),
    ]);
    restore(agent.state, save(executor), NOW);
    const gone = (effects: readonly AgentEffect[]) => removed(effects).map(({ containerId }) => containerId);
    assert.deepEqual(gone(agent.happen({ kind: "recovered" })), ["old"]);
    agent.now = NOW + 7 * DAY_MS;
    assert.deepEqual(gone(agent.happen({ kind: "tick" })), ["young", "future"]);
  });
});

describe("the sandboxes of executors that have ended", () => {
  let workDir: string;
  let sandboxes: OldSandboxes;

  beforeEach(() => {
    workDir = mkdtempSync(join(tmpdir(), "sandboxes-"));
    sandboxes = new OldSandboxes(workDir);
  });

  afterEach(() => rmSync(workDir, { recursive: true }));

  const make = (id: string, containerId: string): OldSandbox & { path: string } => {
    const sandbox = { agentId: "S0", frameworkId: "F", id, containerId };
    const path = sandboxPath(workDir, "S0", sandbox);
    makeSandbox(path);
    writeFileSync(join(path, "stdout"), "hello\n");
    return { ...sandbox, path };
  };

  it("are found with their age", () => {
    const a = make("e", "a");
    make("e", "b");
    utimesSync(a.path, NOW / 1000, NOW / 1000);
    const found = sandboxes.find();
    assert.deepEqual(found.map(({ containerId }) => containerId).toSorted(), ["a", "b"]);
    assert.deepEqual(
      found.find(({ containerId }) => containerId === a.containerId),
      { agentId: "S0", frameworkId: "F", id: "e", containerId: "a", modifiedAt: NOW },
    );
    assert.deepEqual(new OldSandboxes(join(workDir, "none")).find(), []);
  });

  it("go without what is linked into them", async () => {
    const volume = join(workDir, "volumes", "roles", "r", "v");
    mkdirSync(volume, { recursive: true });
    writeFileSync(join(volume, "data"), "precious");
    const sandbox = make("e", "a");
    mkdirSync(join(sandbox.path, "deep"));
    symlinkSync(volume, join(sandbox.path, "deep", "volume"));
    symlinkSync(volume, join(sandbox.path, "volume"));
    assert.equal(await sandboxes.remove(sandbox), 3);
    assert.equal(readFileSync(join(volume, "data"), "utf8"), "precious");
  });

  it("take the folders of their executor and framework along with the last one", async () => {
    const a = make("e", "a");
    const b = make("e", "b");
    const c = make("other", "c");
    const frameworks = join(workDir, "slaves", "S0", "frameworks");
    assert.deepEqual(await Promise.all([a, b].map((one) => sandboxes.remove(one))), [1, 2]);
    assert.deepEqual(readdirSync(join(frameworks, "F", "executors")), ["other"]);
    assert.equal(await sandboxes.remove(c), 3);
    assert.deepEqual(readdirSync(frameworks), []);
    assert.equal(await sandboxes.remove(c), 0);
  });

  it("stay where a link leads out of the agent's folder", async () => {
    const sandbox = make("e", "a");
    const runs = dirname(sandbox.path);
    const elsewhere = join(workDir, "elsewhere");
    renameSync(runs, elsewhere);
    symlinkSync(elsewhere, runs);
    await assert.rejects(sandboxes.remove(sandbox), /is not below/);
    assert.deepEqual(readdirSync(join(elsewhere, "a")), ["stdout"]);
  });

  it("are a link only where a task put one in the place of its sandbox", async () => {
    const sandbox = make("e", "a");
    const other = make("other", "b");
    rmSync(sandbox.path, { recursive: true });
    symlinkSync(other.path, sandbox.path);
    assert.equal(await sandboxes.remove(sandbox), 2);
    assert.deepEqual(readdirSync(other.path), ["stdout"]);
  });
});

describe("what a simulated agent keeps of an executor for its next life", () => {
  it("goes with the executor, and leaves no empty folders", () => {
    const workDir = mkdtempSync(join(tmpdir(), "executors-"));
    try {
      const agent = new TestAgent().registered();
      for (const id of ["t1", "t2"]) agent.run(taskInfo(id));
      const [first, second] = agent.state.executors.values();
      const store = new ExecutorStore(workDir);
      for (const executor of [first!, second!]) store.write("S0", executor);
      const frameworks = join(workDir, "meta", "slaves", "S0", "frameworks");
      store.discard("S0", first!);
      assert.deepEqual(readdirSync(join(frameworks, "F", "executors")), ["t2"]);
      for (let times = 0; times < 2; times += 1) store.discard("S0", second!);
      assert.deepEqual(readdirSync(frameworks), []);
    } finally {
      rmSync(workDir, { recursive: true });
    }
  });
});

/** An agent whose tasks have ended and are acknowledged. */
function withEndedTasks(...ids: readonly string[]): TestAgent {
  const agent = new TestAgent().registered();
  for (const id of ids) {
    agent.run(taskInfo(id));
    for (const event of [
      { kind: "started", key: `F ${id}`, pid: 1 },
      { kind: "exited", key: `F ${id}`, code: 0, signal: null },
    ] as const) {
      agent.happen(event);
    }
    const { pending } = agent.state.runs.get(`F ${id}`)!;
    for (const status of [...pending]) acknowledge(agent, status);
  }
  return agent;
}

function withoutPings(agent: TestAgent): TestAgent {
  agent.state.pingBy = undefined;
  return agent;
}

function removed(effects: readonly AgentEffect[]): OldSandbox[] {
  return effects.flatMap((effect) => (effect.kind === "remove-sandbox" ? [effect.sandbox] : []));
}

function removals({ state, now }: TestAgent) {
  const metrics = agentMetrics(state, now);
  return Object.fromEntries(
    ["pending", "succeeded", "failed"].map((what) => [what, metrics[`gc/path_removals_${what}`]]),
  );
}
