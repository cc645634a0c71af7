import assert from "node:assert/strict";
import type { Endpoint } from "../../../automation/drills/claims/unlisted";
import { queryState } from "../../../automation/drills/claims/visibility";
import { withHosts } from "../../../core/connection/host-links";
import { observe } from "../../../core/observation/observe";
import { useFakeMachine } from "../fake/machine";
import { prepared } from "../runs/cell-scene";
import { framework, task } from "./scene";

const { readiness } = prepared("").plan;
const master = readiness.nodes.find(({ role }) => role === "master")!;
const agent = readiness.nodes.find(({ role }) => role === "agent")!;
type Metrics = Record<string, number>;

const counted = (frameworks: number, tasks: number, more: Metrics = {}): Metrics => ({
  "master/frameworks_active": frameworks,
  "master/tasks_running": tasks,
  ...more,
});
const running = { state: "TASK_RUNNING" };
const state = (...frameworks: (readonly object[])[]) => ({
  frameworks: frameworks.map((tasks) => ({ tasks })),
});

describe("the check of what a node shows to a drill", () => {
  const machine = useFakeMachine();

  /** Queries a node whose n-th snapshot is `metrics(n)`. */
  async function query(
    metrics: (n: number) => Metrics,
    list: () => object,
    endpoint: Endpoint,
    node = master,
  ) {
    let snapshots = 0;
    await machine.serve(node, (url) =>
      url === "/metrics/snapshot" ? metrics(snapshots++) : ["/state", "/api/v1"].includes(url) ? list() : {},
    );
    return withHosts(readiness.hosts, async (links) => {
      const [seen] = await observe({ ...readiness, nodes: [node] }, links);
      return queryState(seen!, endpoint, links);
    });
  }

  async function hidden(
    metrics: (n: number) => Metrics,
    body: object,
    endpoint: Endpoint = "/state",
    node = master,
  ) {
    const answer = await query(metrics, () => body, endpoint, node);
    assert.deepEqual(answer.state, body);
    return answer.hidden ?? "nothing";
  }

  it("accepts an empty list if the metrics count nothing", async () => {
    assert.equal(await hidden(() => counted(0, 0), state()), "nothing");
  });

  it("accepts a list that has all that the metrics count", async () => {
    assert.equal(await hidden(() => counted(2, 2), state([running], [running])), "nothing");
  });

  it("names the entries that would show a hidden framework", async () => {
    assert.equal(
      await hidden(() => counted(1, 0), state()),
      'the ACLs of master-1 hide 1 framework from /state\nin its acls, put {"principals": {"type": "ANY"}, "users": {"type": "ANY"}} first in view_frameworks and view_tasks',
    );
  });

  it("notices disconnected frameworks that are hidden next to a visible one", async () => {
    const metrics = counted(1, 0, { "master/frameworks_inactive": 2 });
    assert.match(await hidden(() => metrics, state([])), /hide 2 frameworks /);
  });

  it("names only view_tasks if a visible framework has a hidden task", async () => {
    const tasks = [running, { state: "TASK_STAGING" }];
    assert.match(
      await hidden(() => counted(1, 2), state(tasks)),
      /hide 1 running task [^]* first in view_tasks$/,
    );
  });

  it("reads a master's GET_STATE", async () => {
    const body = {
      get_state: { get_frameworks: { frameworks: [framework()] }, get_tasks: { tasks: [task("a")] } },
    };
    assert.equal(await hidden(() => counted(1, 1), body, "GET_STATE"), "nothing");
    assert.match(await hidden(() => counted(1, 2), body, "GET_STATE"), /1 running task from GET_STATE/);
  });

  it("names view_executors too if an agent hides a task", async () => {
    const get_tasks = { launched_tasks: [task("a")] };
    const body = { get_state: { get_frameworks: { frameworks: [framework()] }, get_tasks } };
    const on = (tasks: number) =>
      hidden(
        () => ({ "slave/frameworks_active": 1, "slave/tasks_running": tasks }),
        body,
        "GET_STATE",
        agent,
      );
    assert.equal(await on(1), "nothing");
    assert.match(await on(2), /of agent-1 hide 1 running task [^]* first in view_executors and view_tasks$/);
  });

  it("does not let a dead task of a removed framework make up for a hidden one", async () => {
    const dead = task("a", "RUNNING", 1, { framework_id: { value: "removed" } });
    const get_state = {
      get_frameworks: { frameworks: [framework()] },
      get_tasks: { launched_tasks: [dead] },
    };
    const metrics = { "slave/frameworks_active": 1, "slave/tasks_running": 1 };
    assert.match(await hidden(() => metrics, { get_state }, "GET_STATE", agent), /hide 1 running task/);
  });

  it("does not take the orphaned tasks of an old master for hidden ones", async () => {
    assert.equal(await hidden(() => counted(0, 1), { orphan_tasks: [running] }), "nothing");
  });

  it("does not take a framework that ends between the requests for a hidden one", async () => {
    assert.equal(await hidden((n) => (n === 0 ? counted(1, 1) : counted(0, 0)), state()), "nothing");
  });

  it("does not take tasks that keep replacing each other for hidden ones", async () => {
    const busy = (tasks: number) => (n: number) =>
      counted(1, tasks, { "master/messages_status_update": 2 * n });
    assert.equal(await hidden(busy(2), state([])), "nothing");
    assert.match(await hidden(busy(9), state([])), /hide 7 running tasks/);
  });

  it("notices a hidden task although another task ends during the check", async () => {
    let lists = 0;
    const list = () => state(lists++ === 0 ? [running] : []);
    const answer = await query((n) => counted(1, n === 0 ? 2 : 1), list, "/state");
    assert.match(answer.hidden ?? "", /hide 1 running task/);
  });

  it("ignores a shortfall that does not last", async () => {
    assert.equal(await hidden((n) => counted(n < 2 ? 1 : 0, 0), state()), "nothing");
  });

  it("names the flag with the login if a node answers 401 or 403", async () => {
    for (const [node, status, flag] of [
      [master, 401, "credentials"],
      [agent, 403, "http_credentials"],
    ] as const) {
      const refusal = () => new Response("", { status });
      const answer = await query(() => counted(0, 0), refusal, "GET_STATE", node);
      assert.match(
        answer.hidden ?? "",
        new RegExp(`^${node.key} answers GET_STATE with ${status}.*\n.* ${flag}$`),
      );
    }
  });

  it("does not blame the ACLs for a master that is still recovering", async () => {
    const recovering = () => new Response("", { status: 503 });
    assert.deepEqual(await query(() => counted(1, 1), recovering, "/state"), { status: 503 });
  });
});
