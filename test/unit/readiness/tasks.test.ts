import assert from "node:assert/strict";
import { quotasIn, withheldBy } from "../../../core/mesos/allocation";
import {
  areLostByOwnExecutors,
  hasStagingTask,
  keptTasks,
  lostTasks,
} from "../../../core/readiness/rollout/kept-tasks";
import type { OperatorState, OperatorTask } from "../../../core/observation/operator-state";
import { capabilitiesFor, isFull, roleFor, taskInfo } from "../../../core/readiness/ready-task/tasks";

const task = (id: string, state: string, status = {}, framework = "f1"): OperatorTask => ({
  task_id: { value: id },
  framework_id: { value: framework },
  state,
  statuses: [status],
});

describe("lost task detection after an upgrade", () => {
  const before: OperatorState = {
    get_frameworks: {
      frameworks: [
        { framework_info: { id: { value: "f1" }, name: "db", checkpoint: true } },
        { framework_info: { id: { value: "f2" }, name: "hasty" } },
      ],
    },
    get_tasks: {
      tasks: [task("a", "TASK_RUNNING"), task("b", "TASK_STAGING"), task("c", "TASK_RUNNING", {}, "f2")],
    },
  };

  it("waits only for the staging tasks that this agent could keep", () => {
    const agents = [1, 2].map((n) => ({
      agent_info: { id: { value: `S${n}` } },
      pid: `slave(1)@10.0.0.${n}:5051`,
    }));
    const isBusy = (one: OperatorTask): boolean => {
      const tasks = [{ ...one, agent_id: { value: "S1" } }];
      return (
        [1, 2]
          .map((n) =>
            hasStagingTask(
              { ...before, get_agents: { agents }, get_tasks: { tasks } },
              { address: `10.0.0.${n}`, port: 5051 },
            ),
          )
          .join() === "true,false"
      );
    };
    const tasks = [task("a", "TASK_STAGING"), task("a", "TASK_RUNNING"), task("a", "TASK_STAGING", {}, "f2")];
    assert.deepEqual(tasks.map(isBusy), [true, false, false]);
  });

  const lost = (...completed_tasks: OperatorTask[]): string[] =>
    lostTasks(keptTasks(before), { get_tasks: { completed_tasks } });
  const byAgent = {
    source: "SOURCE_AGENT",
    reason: "REASON_EXECUTOR_TERMINATED",
    message: "Executor terminated",
  };

  it("reports a task that was terminated by Mesos", () => {
    assert.deepEqual(lost(task("a", "TASK_FAILED", byAgent)), [
      "a of db is TASK_FAILED: Executor terminated",
    ]);
    assert.deepEqual(lost(task("a", "TASK_GONE")), ["a of db is TASK_GONE"]);
  });

  it("blames the framework only if every lost task ended with its own executor", () => {
    const executor_id = { value: "own" };
    const executors = [{ executor_info: { executor_id, framework_id: { value: "f1" } } }];
    const running = {
      ...before,
      get_tasks: { tasks: ["a", "b"].map((id) => task(id, "TASK_RUNNING")) },
      get_executors: { executors },
    };
    const isOwn = (...completed_tasks: OperatorTask[]): boolean =>
      areLostByOwnExecutors(keptTasks(running), running, { get_tasks: { completed_tasks } });
    const own = { ...task("a", "TASK_FAILED", byAgent), executor_id };
    assert.equal(isOwn(own), true);
    assert.equal(isOwn(own, task("b", "TASK_FAILED", byAgent)), false);
    assert.equal(isOwn({ ...task("a", "TASK_LOST"), executor_id }), false);
  });

  it("ignores tasks that finished, failed on their own, ran out of memory or were killed on request", () => {
    const ends = [
      task("a", "TASK_FINISHED"),
      task("a", "TASK_FAILED", { source: "SOURCE_EXECUTOR" }),
      task("a", "TASK_FAILED", { ...byAgent, reason: "REASON_CONTAINER_LIMITATION_MEMORY" }),
      task("a", "TASK_KILLED", { source: "SOURCE_MASTER" }),
    ];
    for (const end of ends) assert.deepEqual(lost(end), []);
  });

  it("ignores tasks that were not running or whose framework does not checkpoint", () => {
    assert.deepEqual(lost(task("b", "TASK_LOST"), task("c", "TASK_LOST", {}, "f2")), []);
  });

  it("does not confuse a running task with an older task that had the same id", () => {
    const get_tasks = { completed_tasks: [task("a", "TASK_LOST")], tasks: [task("a", "TASK_RUNNING")] };
    assert.deepEqual(lostTasks(keptTasks(before), { get_tasks }), []);
  });
});

describe("the readiness check that runs a task on each agent", () => {
  const resources = { cpus: 1, mem: 128 };
  const agent = { id: "a", pid: "slave(1)@10.0.0.1:5051", resources };

  it("picks a role for which the agent has both CPU and memory", () => {
    const reserved_resources = { web: { cpus: 1 }, db: { mem: 128 } };
    assert.equal(roleFor({ ...agent, unreserved_resources: resources, reserved_resources }), "*");
    assert.equal(roleFor({ ...agent, unreserved_resources: { cpus: 1 }, reserved_resources }), "db");
  });

  it("takes the role of a quota that leaves too little for others", () => {
    const free = { ...agent, unreserved_resources: resources };
    const roleBeside = (cpus: number): string => {
      const quotas = quotasIn({ "allocator/mesos/quota/roles/db/resources/cpus/guarantee": cpus });
      return roleFor(free, withheldBy(quotas, [free, free]));
    };
    assert.deepEqual([1, 1.5].map(roleBeside), ["*", "db"]);
  });

  it("has the capabilities that the agents need, if the master knows them", () => {
    const refined = { "db/a": [{ name: "cpus", reservations: [{}, {}] }] };
    const slaves = [{ resources: { gpus: 1 } }, { reserved_resources_full: refined }];
    const on = (version: string): string[] => capabilitiesFor({ slaves }, version).map(({ type }) => type);
    assert.deepEqual(["1.11.0", "1.0.0", "0.28.2"].map(on), [
      ["GPU_RESOURCES", "RESERVATION_REFINEMENT"],
      ["GPU_RESOURCES"],
      [],
    ]);
    assert.deepEqual(capabilitiesFor({ slaves: [agent] }, "1.11.0"), []);
  });

  it("distinguishes an agent whose resources are in use from one that is too small", () => {
    assert.equal(isFull({ ...agent, used_resources: { cpus: 0.5, mem: 100 } }), true);
    assert.equal(isFull({ ...agent, used_resources: { cpus: 0.5, mem: 64 } }), false);
    assert.equal(isFull({ ...agent, resources: { cpus: 1, mem: 16 } }), false);
  });

  it("requests only resources that the offer contains, keeping their reserved role", () => {
    const cpus = { name: "cpus", scalar: { value: 0.05 }, role: "db" };
    const offer = { id: { value: "o" }, agent_id: { value: "a" }, resources: [cpus] };
    const ready = { id: "t", agent: "agent-1", agentId: "a", image: undefined };
    assert.equal(taskInfo(ready, offer), undefined);
    const info = taskInfo(ready, { ...offer, resources: [cpus, { name: "mem", scalar: { value: 512 } }] });
    assert.deepEqual((info as { resources: unknown }).resources, [
      cpus,
      { name: "mem", scalar: { value: 64 } },
    ]);
  });
});
