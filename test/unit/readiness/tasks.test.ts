import assert from "node:assert/strict";
import { quotasIn, withheldBy } from "../../../core/mesos/allocation";
import * as wait from "../../../core/base/wait";
import { rollOut } from "../../../core/readiness/rollout/rollout";
import type { OperatorState, OperatorTask } from "../../../core/observation/operator-state";
import { capabilitiesFor, isFull, roleFor, taskInfo } from "../../../core/readiness/ready-task/tasks";
import { replace } from "../../helpers/replace";
import { useFakeMachine } from "../fake/machine";
import { planOf } from "../state/fixtures";

const task = (id: string, state: string, status = {}, framework = "f1"): OperatorTask => ({
  task_id: { value: id },
  framework_id: { value: framework },
  agent_id: { value: "S1" },
  state,
  statuses: [status],
});

describe("the tasks of an agent that an upgrade restarts", () => {
  const machine = useFakeMachine();
  const { waitFor } = wait;
  const { readiness } = planOf();
  const [master, agent] = ["master", "agent"].map((role) =>
    readiness.nodes.find((one) => one.role === role)!,
  );
  const executor_id = { value: "own" };
  const usual: OperatorState = {
    get_frameworks: {
      frameworks: [
        { framework_info: { id: { value: "f1" }, name: "db", checkpoint: true } },
        { framework_info: { id: { value: "f2" }, name: "hasty" } },
      ],
    },
    get_agents: { agents: [{ agent_info: { id: { value: "S1" } }, pid: `slave(1)@${agent!.address}:5051` }] },
    get_executors: { executors: [{ executor_info: { executor_id, framework_id: { value: "f1" } } }] },
  };
  const running = ["a", "b"].map((id) => task(id, "TASK_RUNNING"));
  /** The master's answers to its next queries. The last one repeats. */
  let lists: OperatorState["get_tasks"][] = [];

  beforeEach(async () => {
    replace(wait, "waitFor", (look, options) => waitFor(look, { ...options, timeoutSeconds: 0 }));
    const metrics = ["master/elected", "master/slaves_active", "registrar/log/recovered", "slave/registered"];
    for (const node of [master!, agent!])
      await machine.serve(node, (url) =>
        url === "/api/v1"
          ? { get_state: { ...usual, get_tasks: lists.length > 1 ? lists.shift() : lists[0] } }
          : { version: node.version, ...Object.fromEntries(metrics.map((name) => [name, 1])) },
      );
  });

  function upgrade(onProgress: (line: string) => unknown = () => undefined): ReturnType<typeof rollOut> {
    const program = { image: "mesos:1", words: ["mesos-agent"], folder: "/work" };
    return rollOut({ ...readiness, nodes: [master!, { ...agent!, program }] }, { onProgress });
  }

  const ending = (...completed_tasks: OperatorTask[]): ReturnType<typeof rollOut> => {
    lists = [
      { tasks: [...running, task("c", "TASK_STAGING"), task("d", "TASK_RUNNING", {}, "f2")] },
      { completed_tasks },
    ];
    return upgrade();
  };
  const byAgent = {
    source: "SOURCE_AGENT",
    reason: "REASON_EXECUTOR_TERMINATED",
    message: "Executor terminated",
  };

  it("delay the restart only if they are staging there, and could survive it", async () => {
    const staging = task("a", "TASK_STAGING");
    const others = [
      task("b", "TASK_RUNNING"),
      task("c", "TASK_STAGING", {}, "f2"),
      { ...staging, agent_id: { value: "S2" } },
    ];
    for (const tasks of [[staging], others]) {
      const said: string[] = [];
      lists = [{ tasks }];
      await upgrade((line) => said.push(line));
      assert.equal(said.includes("waiting for a task on agent-1 to start"), tasks !== others);
    }
  });

  it("fail the upgrade if Mesos has ended them", async () => {
    assert.deepEqual((await ending(task("a", "TASK_FAILED", byAgent), task("b", "TASK_GONE")))?.missing, [
      "a of db is TASK_FAILED: Executor terminated",
      "b of db is TASK_GONE",
    ]);
  });

  it("are blamed on the framework only if every lost one ended with its own executor", async () => {
    const own = { ...task("a", "TASK_FAILED", byAgent), executor_id };
    assert.equal((await ending(own))!.byOwnExecutors, true);
    assert.equal((await ending(own, task("b", "TASK_FAILED", byAgent)))!.byOwnExecutors, undefined);
    assert.equal((await ending({ ...task("a", "TASK_LOST"), executor_id }))!.byOwnExecutors, undefined);
  });

  it("may finish, fail on their own, run out of memory or be killed on request", async () => {
    const failed = task("b", "TASK_FAILED", { source: "SOURCE_EXECUTOR" });
    assert.equal(await ending(task("a", "TASK_FINISHED"), failed), undefined);
    const tooBig = task("a", "TASK_FAILED", { ...byAgent, reason: "REASON_CONTAINER_LIMITATION_MEMORY" });
    assert.equal(await ending(tooBig, task("b", "TASK_KILLED", { source: "SOURCE_MASTER" })), undefined);
  });

  it("may be lost if they were not running, or their framework does not checkpoint", async () => {
    assert.equal(await ending(task("c", "TASK_LOST"), task("d", "TASK_LOST", {}, "f2")), undefined);
  });

  it("are not confused with older tasks that had the same id", async () => {
    lists = [{ tasks: running, completed_tasks: [task("a", "TASK_LOST")] }];
    assert.equal(await upgrade(), undefined);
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
