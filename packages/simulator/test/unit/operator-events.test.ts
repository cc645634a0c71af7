import assert from "node:assert/strict";
import type { Effect } from "../../src/master/step";
import { subscribeOperator } from "../../src/master/operator/subscribers";
import { operate } from "../../src/master/machine";
import type { JsonObject } from "../../src/wire/json";
import { v1Messages } from "../../src/wire/message-set";
import {
  accept,
  agentInfo,
  framework,
  leadingMaster,
  offered,
  status,
  task,
  taskInfo,
  type Master,
} from "./fixtures";

describe("the event stream of a simulated master's operator API", () => {
  it("begins with the whole state, and a heartbeat from 1.5 on", () => {
    const begun = (tag: string): JsonObject[] => heard(watch(leadingMaster(tag)));
    const [old, ...none] = begun("1.4.3");
    assert.deepEqual(none, []);
    assert.deepEqual(old, {
      type: "SUBSCRIBED",
      subscribed: { get_state: { get_tasks: {}, get_executors: {}, get_frameworks: {}, get_agents: {} } },
    });
    const [subscribed, beat] = begun("1.11.0");
    assert.deepEqual(beat, { type: "HEARTBEAT" });
    const { get_state, heartbeat_interval_seconds } = subscribed!.subscribed as JsonObject;
    assert.equal(heartbeat_interval_seconds, 15);
    assert.deepEqual((get_state as JsonObject).get_frameworks, { frameworks: [], completed_frameworks: [] });
  });

  it("tells a framework's whole life in the events that the version has", () => {
    const tasks = ["TASK_ADDED t1", "TASK_UPDATED TASK_RUNNING", "TASK_UPDATED TASK_KILLED"];
    assert.deepEqual(life("1.0.4"), tasks);
    assert.deepEqual(life("1.1.0"), ["AGENT_ADDED", ...tasks, "AGENT_REMOVED"]);
    assert.deepEqual(life("1.4.0"), [
      ...["AGENT_ADDED", "FRAMEWORK_ADDED", ...tasks, "FRAMEWORK_REMOVED", "AGENT_REMOVED"],
    ]);
  });

  it("leaves out lists without members, but for those of the state from 1.10 on", () => {
    const empty = (event: JsonObject): number => JSON.stringify(event).split("[]").length - 1;
    assert.deepEqual(everything("1.9.0").map(empty).filter(Boolean), []);
    const [subscribed, ...others] = everything("1.10.0").map(empty);
    assert.deepEqual([subscribed, others.filter(Boolean)], [8, []]);
  });

  it("tells a lost agent's tasks before the agent", () => {
    const { master, agentId } = withTask("1.11.0");
    const lost = heard(master.happen({ kind: "agent", message: { kind: "unregister", agentId } }));
    assert.deepEqual(lost.map(named), ["TASK_UPDATED TASK_LOST", "AGENT_REMOVED"]);
  });

  it("tells a task that cannot be reached, and its end with its framework", () => {
    const master = leadingMaster();
    const [agentId = ""] = master.agents("cpus:1;mem:512");
    const [offer] = offered(
      master.subscribe("c", { checkpoint: true, capabilities: [{ type: "PARTITION_AWARE" }] }),
    );
    master.call("M-0000", accept([offer?.id ?? ""], [task("t1", agentId)]));
    watch(master);
    master.happen({ kind: "exited", agentId });
    const lost = Array.from({ length: 6 }, () => heard(master.pass(15_000))).flat();
    const ended = heard(master.call("M-0000", { type: "TEARDOWN" }));
    const said = [...lost, ...ended].map(named).filter((name) => name !== "HEARTBEAT");
    assert.deepEqual(said, [
      ...["TASK_UPDATED TASK_UNREACHABLE", "AGENT_REMOVED", "TASK_UPDATED TASK_KILLED", "FRAMEWORK_REMOVED"],
    ]);
    const [framework] = master.state.completed;
    assert.deepEqual([framework?.completedTasks.length, framework?.unreachableTasks.length], [1, 0]);
    assert.equal(master.state.counters.get("master/tasks_killed"), undefined);
  });

  it("tells each state of a task from 1.7 on, and before only what changed the newest one", () => {
    const told = (tag: string): string[] => {
      const { master, agentId } = withTask(tag);
      const update = (state: "TASK_RUNNING" | "TASK_FINISHED", uuid: string): string[] => {
        const message = {
          ...({ kind: "update", agentId, frameworkId: "M-0000" } as const),
          ...{ status: status("t1", state, uuid), latest: status("t1", "TASK_FINISHED", "latest") },
        };
        return heard(master.happen({ kind: "agent", message })).map((event) => {
          const { status: sent } = event.task_updated as { status: { state: string } };
          return `${sent.state}, now ${named(event)}`;
        });
      };
      return [
        ...update("TASK_RUNNING", "a"),
        ...update("TASK_FINISHED", "b"),
        ...update("TASK_FINISHED", "b"),
      ];
    };
    const first = "TASK_RUNNING, now TASK_UPDATED TASK_FINISHED";
    assert.deepEqual(told("1.6.2"), [first]);
    assert.deepEqual(told("1.7.0"), [first, "TASK_FINISHED, now TASK_UPDATED TASK_FINISHED"]);
  });

  it("tells results of health checks where the version does", () => {
    const told = (tag: string): string[] => {
      const { master, agentId } = withTask(tag);
      master.update(agentId, "M-0000", status("t1", "TASK_RUNNING", "a"));
      const healthy = { healthy: true, reason: "REASON_TASK_HEALTH_CHECK_STATUS_UPDATED" };
      return heard(
        master.update(agentId, "M-0000", { ...status("t1", "TASK_RUNNING", "b"), ...healthy }),
      ).map(named);
    };
    const once = ["TASK_UPDATED TASK_RUNNING"];
    const versions = ["1.4.1", "1.4.2", "1.5.1", "1.5.2", "1.6.0", "1.6.1", "1.7.0"];
    assert.deepEqual(versions.map(told), [[], once, [], once, [], once, once]);
  });

  it("tells each check and each new state once, with its data, though the master keeps one status of a state", () => {
    type Said = Record<"uuid" | "data", string>;
    const { master, agentId } = withTask("1.11.0");
    const reason = "REASON_TASK_HEALTH_CHECK_STATUS_UPDATED";
    const told = [
      status("t1", "TASK_STARTING", "s"),
      status("t1", "TASK_RUNNING", "a"),
      { ...status("t1", "TASK_RUNNING", "b"), reason },
      { ...status("t1", "TASK_RUNNING", "c"), reason },
      status("t1", "TASK_RUNNING", "d"),
      status("t1", "TASK_FINISHED", "e"),
    ].map((one) =>
      heard(master.update(agentId, "M-0000", { ...one, data: "eA==" })).map((event) => {
        const { status: sent } = event.task_updated as { status: Said };
        return [sent.uuid, sent.data];
      }),
    );
    const all = ["s", "a", "b", "c", undefined, "e"];
    assert.deepEqual(
      told,
      all.map((uuid) => (uuid === undefined ? [] : [[uuid, "eA=="]])),
    );
    const [{ subscribed } = {}] = heard(watch(master));
    const { get_state } = subscribed as { get_state: { get_tasks: { tasks: { statuses: Said[] }[] } } };
    assert.deepEqual(
      get_state.get_tasks.tasks[0]?.statuses.map(({ uuid, data }) => [uuid, data]),
      [
        ["s", undefined],
        ["d", undefined],
        ["e", undefined],
      ],
    );
  });

  it("tells a framework that subscribes again as updated; one of an older leader's days is first added", () => {
    const back = (tag: string): string[] => {
      const master = leadingMaster(tag);
      watch(master);
      master.subscribe("c");
      const again = heard(master.subscribe("d", { id: { value: "M-0000" } }));
      const old = heard(master.subscribe("e", { id: { value: "OLD-0000" } }));
      return [...again, ...old].map(named);
    };
    assert.deepEqual(back("1.7.2"), ["FRAMEWORK_UPDATED", "FRAMEWORK_UPDATED"]);
    assert.deepEqual(back("1.7.3"), ["FRAMEWORK_UPDATED", "FRAMEWORK_ADDED", "FRAMEWORK_UPDATED"]);
    assert.deepEqual(back("1.8.1"), ["FRAMEWORK_UPDATED", "FRAMEWORK_UPDATED"]);
  });

  it("tells an agent that comes back to a new leader with its tasks", () => {
    const returned = (tag: string): string[] => {
      const master = leadingMaster(tag);
      watch(master);
      const message = {
        ...({ kind: "reregister", agentId: "OLD-S0", executors: [] } as const),
        info: agentInfo(1, "cpus:1;mem:512", tag),
        frameworks: [framework({ id: { value: "OLD-0000" } })],
        tasks: [{ frameworkId: "OLD-0000", task: taskInfo("t1"), statuses: [] }],
      };
      return heard(master.happen({ kind: "agent", message })).map(named);
    };
    assert.deepEqual(returned("1.5.0"), ["TASK_ADDED t1", "AGENT_ADDED"]);
    assert.deepEqual(returned("1.5.1"), ["AGENT_ADDED", "TASK_ADDED t1"]);
    assert.deepEqual(returned("1.11.0"), ["AGENT_ADDED", "FRAMEWORK_ADDED", "TASK_ADDED t1"]);
  });

  it("can be written as protobuf, whatever the version", () => {
    for (const tag of ["1.0.4", "1.1.0", "1.4.0", "1.11.0"]) {
      for (const event of everything(tag)) {
        const bytes = v1Messages(tag).toProtobuf("master.Event", event);
        assert.equal(v1Messages(tag).fromProtobuf("master.Event", bytes).type, event.type);
      }
    }
  });

  it("beats every 15 s while somebody listens", () => {
    const master = leadingMaster();
    watch(master);
    assert.deepEqual(heard(master.pass(14_999)), []);
    assert.deepEqual(heard(master.pass(1)), [{ type: "HEARTBEAT" }]);
    master.happen({ kind: "disconnected", connection: "w" });
    assert.deepEqual(heard(master.pass(15_000)), []);
  });

  it("ends for the oldest subscriber when there is one too many, from 1.8 on", () => {
    const master = leadingMaster();
    watch(master, "first");
    watch(master, "second");
    const effects = watch(master, "third");
    assert.deepEqual(
      effects.filter(({ kind }) => kind === "close"),
      [{ kind: "close", connection: "first" }],
    );
    const connections = master.agents("cpus:1").flatMap(() => [...master.state.subscribers.streams.keys()]);
    assert.deepEqual(connections, ["second", "third"]);
  });
});

function watch(master: Master, connection = "w"): readonly Effect[] {
  return operate(master.state, (step) => subscribeOperator(step, connection), master.now).effects;
}

/** What subscriber `w` is sent. */
function heard(effects: readonly Effect[]): JsonObject[] {
  return effects.flatMap((effect) =>
    effect.kind === "event" && effect.connection === "w" ? [effect.event] : [],
  );
}

function named(event: JsonObject): string {
  const added = event.task_added as { task: { task_id: { value: string } } } | undefined;
  const updated = event.task_updated as { state: string } | undefined;
  const what = added?.task.task_id.value ?? updated?.state;
  const type = event.type as string;
  return what === undefined ? type : `${type} ${what}`;
}

function withTask(tag: string): { master: Master; agentId: string } {
  const master = leadingMaster(tag);
  const [agentId = ""] = master.agents("cpus:1;mem:512");
  const [offer] = offered(master.subscribe("c"));
  watch(master);
  master.call("M-0000", accept([offer?.id ?? ""], [task("t1", agentId)]));
  return { master, agentId };
}

/** Everything that is said while a task runs, its framework is removed, and then its agent. */
function everything(tag: string): JsonObject[] {
  const master = leadingMaster(tag);
  const info = agentInfo(1, "cpus:1;mem:512", tag);
  const begun = [...watch(master), ...master.happen({ kind: "agent", message: { kind: "register", info } })];
  const [agentId = ""] = master.state.agents.keys();
  const subscribed = master.subscribe("c");
  return heard([
    ...begun,
    ...subscribed,
    ...master.call("M-0000", accept([offered(subscribed)[0]?.id ?? ""], [task("t1", agentId)])),
    ...master.update(agentId, "M-0000", status("t1", "TASK_RUNNING")),
    ...master.call("M-0000", { type: "TEARDOWN" }),
    ...master.happen({ kind: "agent", message: { kind: "unregister", agentId } }),
  ]);
}

function life(tag: string): string[] {
  return everything(tag)
    .filter(({ type }) => type !== "SUBSCRIBED" && type !== "HEARTBEAT")
    .map(named);
}
