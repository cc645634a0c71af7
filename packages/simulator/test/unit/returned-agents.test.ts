import assert from "node:assert/strict";
import { parseAttributes } from "../../src/resources/attributes";
import type { HeldTask } from "../../src/protocol";
import type { FrameworkInfo } from "../../src/wire/messages";
import type { Effect } from "../../src/master/step";
import { agentInfo, events, framework, leadingMaster, offered, status, statuses, told } from "./fixtures";
import type { Master } from "./fixtures";
import { taskEnded, withRunningTask } from "./scenes";
import { TestAgent, updates } from "./test-agent";

/** The agent registers again with these tasks of the framework. */
function comeBack(
  master: Master,
  agentId: string,
  tasks: readonly Omit<HeldTask, "frameworkId">[],
  info: Partial<FrameworkInfo> = {},
): readonly Effect[] {
  return master.happen({
    kind: "agent",
    message: {
      kind: "reregister",
      agentId,
      info: agentInfo(1, "cpus:1;mem:512", master.state.config.tag),
      frameworks: [framework({ id: { value: "M-0000" }, ...info })],
      tasks: tasks.map((task) => ({ frameworkId: "M-0000", ...task })),
      executors: [],
    },
  });
}

const reconcile = (master: Master) => statuses(master.call("M-0000", { type: "RECONCILE", reconcile: {} }));

const aware = { checkpoint: true, capabilities: [{ type: "PARTITION_AWARE" }] };

describe("an agent that comes back to a simulated master", () => {
  it("has to end tasks without PARTITION_AWARE up to 1.4 where that master had given it up", () => {
    for (const [tag, message, tasks] of [
      ["1.4.3", "shutdown-framework", 0],
      ["1.5.0", undefined, 1],
    ] as const) {
      const { master, agentId } = withRunningTask({ checkpoint: true }, tag);
      const { info, statuses: said } = [...master.state.frameworks.get("M-0000")!.tasks.values()][0]!;
      const held = { task: info, statuses: [...said] };
      for (let i = 0; i < 6; i += 1) master.pass(15_000);
      const back = told(comeBack(master, agentId, [held], { checkpoint: true }));
      assert.equal(back.find(({ kind }) => kind === "shutdown-framework")?.kind, message, tag);
      assert.equal(master.state.frameworks.get("M-0000")?.tasks.size, tasks);
    }
  });

  it("keeps them where another master had led before", () => {
    const { master, agentId } = withRunningTask({ checkpoint: true }, "1.4.3");
    const held = [...master.state.frameworks.get("M-0000")!.tasks.values()][0]!;
    const next = leadingMaster("1.4.3");
    next.happen({ kind: "recovered", registry: { agents: { [agentId]: { info: agentInfo(1, "cpus:1") } } } });
    comeBack(next, agentId, [{ task: held.info, statuses: held.statuses }], { checkpoint: true });
    assert.equal(next.state.frameworks.get("M-0000")?.tasks.size, 1);
  });

  it("has to end what is left of a framework that ended while it was removed, from 1.2 on also executors without tasks", () => {
    for (const [tag, ended] of [
      ["1.1.3", false],
      ["1.2.0", true],
      ["1.11.0", true],
    ] as const) {
      for (const isRemoved of [false, true]) {
        const { master, agentId } = withRunningTask(aware, tag);
        master.happen({ kind: "exited", agentId });
        for (let i = 0; isRemoved && i < 6; i += 1) master.pass(15_000);
        master.call("M-0000", { type: "TEARDOWN" });
        const back = told(comeBack(master, agentId, [], aware));
        assert.equal(
          back.some(({ kind }) => kind === "shutdown-framework"),
          ended && isRemoved,
          `${tag}, ${isRemoved ? "removed" : "disconnected"}`,
        );
      }
    }
  });

  it("leaves tasks that it lost among the unreachable ones up to 1.5 only", () => {
    for (const [tag, left] of [
      ["1.5.3", ["t1"]],
      ["1.6.0", []],
    ] as const) {
      const { master, agentId } = withRunningTask(aware, tag);
      const { unreachableTasks } = master.state.frameworks.get("M-0000")!;
      const ids = () => unreachableTasks.map(({ info }) => info.task_id.value);
      for (let i = 0; i < 6; i += 1) master.pass(15_000);
      assert.deepEqual(ids(), ["t1"]);
      comeBack(master, agentId, [], aware);
      assert.deepEqual(ids(), left, tag);
    }
  });

  it("does not have older updates that it still repeats taken for the newest", () => {
    const { master, agentId } = withRunningTask();
    const [task] = [...master.state.frameworks.get("M-0000")!.tasks.values()].map(({ info }) => info);
    const [first, second] = ["a", "b"].map((uuid) => status("t1", "TASK_RUNNING", uuid));
    const end = status("t1", "TASK_FINISHED", "c");
    const next = leadingMaster();
    comeBack(next, agentId, [{ task: task!, statuses: [second!, end], forwarded: first! }]);
    for (const update of [first!, second!, end]) {
      const message = {
        kind: "update",
        agentId,
        frameworkId: "M-0000",
        status: update,
        latest: end,
      } as const;
      next.happen({ kind: "agent", message });
    }
    const { statuses: kept } = next.state.agents.get(agentId)!.tasks.get("M-0000 t1")!;
    assert.deepEqual(
      kept.map(({ uuid }) => uuid),
      ["b", "c"],
    );
  });

  it("is asked for tasks that it did not name: those that never reached it end in TASK_DROPPED, or TASK_LOST without PARTITION_AWARE", () => {
    for (const [info, state] of [
      [aware, "TASK_DROPPED"],
      [{ checkpoint: true }, "TASK_LOST"],
    ] as const) {
      const { master, agentId } = withRunningTask(info);
      const effects = comeBack(master, agentId, [], info);
      assert.deepEqual(statuses(effects), [], "the master cannot know");
      const asked = told(effects).find(({ kind }) => kind === "reconcile");
      assert.ok(asked?.kind === "reconcile");
      const [lost] = updates(new TestAgent({ agentId }).registered().hear(asked));
      assert.deepEqual(
        [lost?.state, lost?.reason, lost?.source],
        [state, "REASON_RECONCILIATION", "SOURCE_SLAVE"],
      );
    }
  });

  it("keeps a task that was sent to it after it spoke", () => {
    const { master, agentId } = withRunningTask(aware);
    const [task] = [...master.state.frameworks.get("M-0000")!.tasks.values()].map(({ info }) => info);
    const agent = new TestAgent({ agentId }).registered();
    const of = framework({ id: { value: "M-0000" } });
    agent.run(task, of);
    for (const message of told(comeBack(master, agentId, [], aware))) {
      if (message.kind === "reconcile") assert.deepEqual(updates(agent.hear(message)), []);
    }
    assert.equal(master.state.frameworks.get("M-0000")?.tasks.size, 1);
  });

  it("is offered again to who declined it: where it was removed, or has other attributes", () => {
    for (const [tag, removed, other] of [
      ["1.4.3", 0, 0],
      ["1.7.3", 1, 1],
      ["1.8.0", 0, 1],
      ["1.11.0", 1, 1],
    ] as const) {
      const master = leadingMaster(tag);
      const [agentId = ""] = master.agents("cpus:1;mem:512");
      const decline = (offers: readonly { readonly id: string }[]): void => {
        const offer_ids = offers.map(({ id }) => ({ value: id }));
        const filters = { refuse_seconds: 86_400 };
        master.call("M-0000", { type: "DECLINE", decline: { offer_ids, filters } });
      };
      decline(offered(master.subscribe("c")));
      master.happen({ kind: "exited", agentId });
      assert.equal(offered(comeBack(master, agentId, [])).length, 0, "it is the same");
      for (let i = 0; i < 6; i += 1) master.pass(15_000);
      const again = offered(comeBack(master, agentId, []));
      assert.equal(again.length, removed, tag);
      decline(again);
      const info = { ...agentInfo(1, "cpus:1;mem:512", tag), attributes: parseAttributes("rack:a") };
      const changed = master.happen({
        kind: "agent",
        message: { kind: "reregister", agentId, info, frameworks: [], tasks: [], executors: [] },
      });
      assert.equal(offered(changed).length, other, tag);
    }
  });

  it("is a FAILURE to frameworks where it does not come back to a new leader in time", () => {
    const master = leadingMaster();
    const info = agentInfo(1, "cpus:1");
    master.happen({ kind: "recovered", registry: { agents: { "OLD-S1": { info } } } });
    master.subscribe("c");
    const [failure] = events(master.pass(600_000), "FAILURE");
    assert.deepEqual(failure?.failure, { agent_id: { value: "OLD-S1" } });
  });
});

describe("ACKNOWLEDGE at a simulated master", () => {
  it("of an agent that is disconnected is lost: the task stays, and its end is told again", () => {
    const { master, agentId } = withRunningTask({ checkpoint: true });
    const end = status("t1", "TASK_FINISHED", "AQEBAQEBAQEBAQEBAQEBAQ==");
    master.update(agentId, "M-0000", end);
    master.happen({ kind: "exited", agentId });
    master.call("M-0000", taskEnded(agentId, end));
    assert.equal(reconcile(master)[0]?.state, "TASK_FINISHED");
  });
});

describe("RECONCILE at a simulated master", () => {
  it("tells the state that the framework was sent last, not one that it will hear of", () => {
    const { master, agentId } = withRunningTask({ failover_timeout: 60 });
    master.happen({ kind: "disconnected", connection: "c" });
    master.update(agentId, "M-0000", status("t1", "TASK_FINISHED", "AQEBAQEBAQEBAQEBAQEBAQ=="));
    master.subscribe("d", { id: { value: "M-0000" } });
    assert.equal(reconcile(master)[0]?.state, "TASK_RUNNING");

    const next = leadingMaster();
    const { info } = master.state.agents.get(agentId)!.tasks.get("M-0000 t1")!;
    const forwarded = status("t1", "TASK_RUNNING");
    const said = [forwarded, status("t1", "TASK_FINISHED", "AQEBAQEBAQEBAQEBAQEBAQ==")];
    comeBack(next, agentId, [{ task: info, statuses: said, forwarded }]);
    next.subscribe("d", { id: { value: "M-0000" } });
    assert.equal(reconcile(next)[0]?.state, "TASK_RUNNING");
  });

  it("names the executor that a task brought, not that of a command", () => {
    const { master, agentId } = withRunningTask();
    const task = master.state.agents.get(agentId)!.tasks.get("M-0000 t1")!;
    task.forwarded = { ...status("t1", "TASK_RUNNING"), executor_id: { value: "t1" } };
    assert.equal(reconcile(master)[0]?.executor_id, undefined);
  });
});
