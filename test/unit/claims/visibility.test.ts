import assert from "node:assert/strict";
import type { Endpoint } from "../../../automation/drills/claims/unlisted";
import { checkedState } from "../../../automation/drills/claims/visibility";
import { framework, scene, task } from "./scene";

const { nodes } = scene("agent-lost", []);
const master = nodes[0]!;
const agent = nodes[2]!;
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

/** Checks a node whose n-th snapshot is `metrics(n)`, and whose state never changes. */
async function hidden(
  metrics: (n: number) => Metrics,
  body: object,
  endpoint: Endpoint = "/state",
  node = master,
) {
  let snapshots = 0;
  const answer = await checkedState({ node, metrics: metrics(0) }, endpoint, (asked) =>
    Promise.resolve({ status: 200, body: JSON.stringify(asked === endpoint ? body : metrics(++snapshots)) }),
  );
  assert.deepEqual(answer.state, body);
  return answer.hidden ?? "nothing";
}

describe("the check of what a node shows to a drill", () => {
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
    const answer = await checkedState({ node: master, metrics: counted(1, 2) }, "/state", (asked) => {
      const body = asked === "/state" ? state(lists++ === 0 ? [running] : []) : counted(1, 1);
      return Promise.resolve({ status: 200, body: JSON.stringify(body) });
    });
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
      const answer = await checkedState({ node, metrics: {} }, "GET_STATE", () =>
        Promise.resolve({ status, body: "" }),
      );
      assert.match(
        answer.hidden ?? "",
        new RegExp(`^${node.key} answers GET_STATE with ${status}.*\n.* ${flag}$`),
      );
    }
  });

  it("does not blame the ACLs for a master that is still recovering", async () => {
    const seen = { node: master, metrics: counted(1, 1) };
    const answer = await checkedState(seen, "/state", () => Promise.resolve({ status: 503, body: "" }));
    assert.deepEqual(answer, { status: 503 });
  });
});
