import assert from "node:assert/strict";
import { newMasterState } from "../../src/master/model";
import type { Effect } from "../../src/master/step";
import { capabilityError, registryOf, type Registry } from "../../src/master/registry-form";
import type { JsonObject } from "../../src/wire/json";
import type { FrameworkInfo } from "../../src/wire/messages";
import { agentInfo, events, leadingMaster, Master, NOW, offered } from "./fixtures";
import { status, statuses, taskInfo, told } from "./fixtures";
import { get, post, posted } from "./operator";
import { taskEnded, withRunningTask } from "./scenes";
import { acknowledge, FRAMEWORK, posts, signals, TestAgent, updates } from "./test-agent";

const AWARE: Partial<FrameworkInfo> = { capabilities: [{ type: "PARTITION_AWARE" }] };

const about = (type: string, agentId: string, more: JsonObject = {}): JsonObject => ({
  type,
  [type.toLowerCase()]: { agent_id: { value: agentId }, ...more },
});

const change = (master: Master, type: string, agentId: string, more?: JsonObject): readonly Effect[] =>
  posted(master, "/api/v1", about(type, agentId, more));

const answer = (master: Master, type: string, agentId: string): string => {
  const { status: code, body = "" } = post(master, "/api/v1", about(type, agentId));
  return `${code} ${String(body)}`;
};

const slave = (master: Master): JsonObject =>
  (get(master, "/slaves") as unknown as { slaves: JsonObject[] }).slaves[0] ?? {};

function nextLeader({ state }: Master, tag = state.config.tag): Master {
  const next = new Master(newMasterState({ ...state.config, tag }, NOW));
  next.happen({ kind: "recovered", registry: stored(state) });
  return next;
}

function stored(state: Master["state"]): Registry {
  return JSON.parse(JSON.stringify(registryOf(state))) as Registry;
}

describe("an agent that an operator drains", () => {
  it("is offered no more and told to end its tasks, and is drained once their ends are acknowledged", () => {
    const { master, agentId } = withRunningTask();
    master.subscribe("other", { name: "other" });
    const effects = change(master, "DRAIN_AGENT", agentId, { max_grace_period: { seconds: 10 } });
    const config = { max_grace_period: { nanoseconds: 10e9 }, mark_gone: false };
    assert.deepEqual(told(effects), [{ kind: "drain", config }]);
    assert.equal(events(effects, "RESCIND").length, 1);
    assert.equal(offered(master.pass(10_000)).length, 0);
    const { active, deactivated, drain_info: info, ...shown } = slave(master);
    assert.deepEqual([active, deactivated, info], [false, true, { state: "DRAINING", config }]);
    assert.equal(shown.estimated_drain_start_time_seconds, NOW / 1000);
    assert.match(answer(master, "REACTIVATE_AGENT", agentId), /^400 Agent is still in the DRAINING state/);
    const killed = status("t1", "TASK_KILLED", "BBBBBBBBBBBBBBBBBBBBBB==");
    master.update(agentId, "M-0000", killed);
    assert.equal((slave(master).drain_info as JsonObject).state, "DRAINING");
    master.call("M-0000", taskEnded(agentId, killed));
    assert.equal((slave(master).drain_info as JsonObject).state, "DRAINED");
    assert.notEqual(offered(change(master, "REACTIVATE_AGENT", agentId)).length, 0);
    assert.equal(slave(master).drain_info, undefined);
  });

  it("stays so for the next leader, which tells it again", () => {
    const { master, agentId } = withRunningTask();
    change(master, "DRAIN_AGENT", agentId);
    const next = nextLeader(master);
    const info = agentInfo(1, "cpus:1;mem:512");
    const back = { kind: "reregister", agentId, info, frameworks: [], executors: [] } as const;
    const task = { frameworkId: "M-0000", task: taskInfo("t1"), statuses: [] };
    const effects = next.happen({ kind: "agent", message: { ...back, tasks: [task] } });
    assert.deepEqual(told(effects).at(-1), { kind: "drain", config: { mark_gone: false } });
    assert.equal(slave(next).deactivated, true);
    next.happen({ kind: "agent", message: { ...back, tasks: [] } });
    assert.equal((slave(next).drain_info as JsonObject).state, "DRAINED");
  });

  it("has the registry ask for masters that can drain, until the last one is reactivated", () => {
    const master = leadingMaster();
    const [first = "", second = ""] = master.agents("cpus:1", "cpus:1");
    const asks = (): unknown => get(master, "/registrar(1)/registry").minimum_capabilities;
    change(master, "DEACTIVATE_AGENT", first);
    change(master, "DEACTIVATE_AGENT", second);
    assert.deepEqual(asks(), [{ capability: "AGENT_DRAINING" }]);
    assert.match(capabilityError("1.8.1", stored(master.state)) ?? "", /capabilities: AGENT_DRAINING\. See/);
    assert.equal(capabilityError("1.9.0", stored(master.state)), undefined);
    change(master, "REACTIVATE_AGENT", first);
    assert.deepEqual(asks(), [{ capability: "AGENT_DRAINING" }]);
    change(master, "REACTIVATE_AGENT", second);
    assert.equal(asks(), undefined);
    master.state.operator.quotas.set("web", { guarantees: { cpus: 1 }, limits: {} });
    assert.match(capabilityError("1.8.1", stored(master.state)) ?? "", /capabilities: QUOTA_V2\. See/);
    master.state.operator.quotas.delete("web");
    assert.equal(capabilityError("1.8.1", stored(nextLeader(master).state)), undefined);
  });

  it("asks no longer for masters that can drain where it is gone before it came back", () => {
    const master = leadingMaster();
    const [first = "", second = ""] = master.agents("cpus:1", "cpus:1");
    change(master, "DEACTIVATE_AGENT", first);
    change(master, "DEACTIVATE_AGENT", second);
    const next = nextLeader(master);
    change(next, "MARK_AGENT_GONE", first);
    answer(next, "REACTIVATE_AGENT", second);
    assert.equal(capabilityError("1.8.1", stored(next.state)), undefined);
  });

  it("leaves nothing behind where it was gone already before it came back", () => {
    const master = leadingMaster("1.10.0");
    master.agents("cpus:1");
    const next = nextLeader(master);
    change(next, "MARK_AGENT_GONE", "M-S0");
    assert.equal(answer(next, "DEACTIVATE_AGENT", "M-S0"), "200 ");
    next.pass(700_000);
    assert.equal(next.state.operator.deactivated.size, 0);
    assert.equal(stored(next.state).minimum_capabilities, undefined);
  });

  it("is refused where it is unknown, scheduled for maintenance or too old", () => {
    const master = leadingMaster();
    const [agentId = ""] = master.agents("cpus:1");
    master.happen({
      kind: "agent",
      message: { kind: "register", info: agentInfo(2, "cpus:1", "1.8.1") },
    });
    assert.equal(answer(master, "DRAIN_AGENT", "S9"), "400 Unknown agent");
    assert.equal(answer(master, "DEACTIVATE_AGENT", "S9"), "400 Unknown agent");
    assert.equal(answer(master, "REACTIVATE_AGENT", agentId), "400 Agent is not deactivated");
    assert.match(answer(master, "DRAIN_AGENT", "M-S1"), /^400 Agent M-S1 is not capable of draining$/);
    const machine_ids = [{ hostname: "agent1", ip: "10.0.1.1" }];
    const unavailability = { start: { nanoseconds: 1 } };
    posted(master, "/maintenance/schedule", { windows: [{ machine_ids, unavailability }] });
    assert.match(
      answer(master, "DRAIN_AGENT", agentId),
      /is part of a maintenance schedule under Machine agent1 \(10\.0\.1\.1\)$/,
    );
  });

  it("can be reactivated at any time in 1.9", () => {
    const { master, agentId } = withRunningTask({}, "1.9.0");
    change(master, "DRAIN_AGENT", agentId);
    change(master, "REACTIVATE_AGENT", agentId);
    assert.equal(slave(master).active, true);
  });
});

describe("an agent that an operator marks gone", () => {
  for (const [title, framework, state, reason] of [
    ["a framework", {}, "TASK_LOST", "REASON_AGENT_REMOVED"],
    ["a framework with PARTITION_AWARE", AWARE, "TASK_GONE_BY_OPERATOR", "REASON_AGENT_REMOVED_BY_OPERATOR"],
  ] as const) {
    it(`is ended, and its tasks are ${state} to ${title}`, () => {
      const { master, agentId } = withRunningTask(framework);
      const effects = change(master, "MARK_AGENT_GONE", agentId);
      const why = "Agent has been marked gone";
      assert.deepEqual(told(effects), [{ kind: "shutdown", why }]);
      const [lost] = statuses(effects);
      assert.deepEqual([lost?.state, lost?.reason, lost?.message], [state, reason, why]);
      const metrics = get(master, "/metrics/snapshot");
      const end = state.toLowerCase();
      const cause = reason.toLowerCase().replace("agent", "slave");
      assert.equal(metrics[`master/${end.replace("task", "tasks")}`], 1);
      assert.equal(metrics[`master/${end}/source_master/${cause}`], 1);
      assert.equal(answer(master, "MARK_AGENT_GONE", agentId), "200 ");
    });
  }

  it("leaves tasks that are lost with it among the unreachable ones, from 1.5 on", () => {
    const { master, agentId } = withRunningTask();
    change(master, "MARK_AGENT_GONE", agentId);
    const [framework] = (get(master, "/frameworks") as unknown as { frameworks: JsonObject[] }).frameworks;
    const states = (framework!.unreachable_tasks as unknown as JsonObject[]).map(({ state }) => state);
    assert.deepEqual(states, ["TASK_LOST"]);
    assert.equal(get(master, "/metrics/snapshot")["master/tasks_unreachable"], 0);
  });

  it("is ended again whenever it comes back, by the next leader too", () => {
    const { master, agentId } = withRunningTask();
    change(master, "MARK_AGENT_GONE", agentId);
    const info = agentInfo(1, "cpus:1");
    const back = { kind: "reregister", agentId, info, frameworks: [], tasks: [], executors: [] } as const;
    for (const leader of [master, nextLeader(master)]) {
      const effects = leader.happen({ kind: "agent", message: back });
      assert.deepEqual(told(effects), [{ kind: "shutdown", why: "Agent has been marked gone" }]);
      assert.equal(leader.state.agents.size, 0);
    }
  });

  it("ends tasks that were unreachable; before 1.7.3 and in 1.8 only the next leader knows", () => {
    for (const [tag, ended, again] of [
      ["1.11.0", ["TASK_GONE_BY_OPERATOR"], /^200/],
      ["1.8.1", [], /^503 .*is already being transitioned to gone/],
      ["1.7.3", ["TASK_GONE_BY_OPERATOR"], /^200/],
      ["1.5.0", [], /^503 .*is already being transitioned to gone/],
    ] as const) {
      const { master, agentId } = withRunningTask(AWARE, tag);
      for (let i = 0; i < 6; i += 1) master.pass(15_000);
      assert.equal(master.state.unreachable.size, 1);
      const told = statuses(change(master, "MARK_AGENT_GONE", agentId)).map(({ state }) => state);
      assert.deepEqual(told, ended, tag);
      assert.match(answer(master, "MARK_AGENT_GONE", agentId), again, tag);
      const { gone, unreachable } = nextLeader(master).state;
      assert.deepEqual([gone.size, unreachable.size], [1, 0], tag);
    }
    assert.match(answer(leadingMaster(), "MARK_AGENT_GONE", "S9"), /^404 Agent 'S9' not found/);
  });

  it("is so after it was drained, where the operator asked for it", () => {
    const { master, agentId } = withRunningTask();
    change(master, "DRAIN_AGENT", agentId, { mark_gone: true });
    const killed = status("t1", "TASK_KILLED", "BBBBBBBBBBBBBBBBBBBBBB==");
    master.update(agentId, "M-0000", killed);
    assert.equal(master.state.gone.size, 0);
    master.call("M-0000", taskEnded(agentId, killed));
    assert.deepEqual([...master.state.gone.keys()], [agentId]);
    assert.equal(master.state.agents.size, 0);
  });
});

describe("a simulated agent that is told to drain", () => {
  const config = { mark_gone: false };
  const aware = { ...FRAMEWORK, ...AWARE };

  it("kills its tasks within the grace period given, or their own where that is shorter", () => {
    for (const [own, given, waits] of [
      [undefined, 20_000, 20_000],
      [5_000, 20_000, 5_000],
      [60_000, 20_000, 20_000],
      [60_000, undefined, 60_000],
    ] as const) {
      const agent = new TestAgent().registered();
      const policy = own === undefined ? {} : { kill_policy: { grace_period: { nanoseconds: own * 1e6 } } };
      agent.run({ ...taskInfo("t1"), ...policy });
      agent.happen({ kind: "started", key: "F t1", pid: 1 });
      const period = given === undefined ? {} : { max_grace_period: { nanoseconds: given * 1e6 } };
      const effects = agent.hear({ kind: "drain", config: { ...config, ...period } });
      assert.deepEqual(signals(effects), ["SIGTERM"]);
      assert.equal(agent.state.runs.get("F t1")?.killBy, NOW + waits);
    }
  });

  it("says why they were killed, refuses new ones, and is done when all ends are acknowledged", () => {
    const agent = new TestAgent().registered();
    agent.run();
    const [started] = updates(agent.happen({ kind: "started", key: "F t1", pid: 1 }));
    agent.hear({ kind: "drain", config });
    const [refused] = updates(agent.run(taskInfo("t2"), aware));
    assert.deepEqual([refused?.state, refused?.reason], ["TASK_DROPPED", "REASON_AGENT_DRAINING"]);
    acknowledge(agent, refused!);
    agent.happen({ kind: "exited", key: "F t1", code: null, signal: "SIGTERM" });
    const [running] = updates(acknowledge(agent, started!));
    const [killed] = updates(acknowledge(agent, running!));
    assert.deepEqual([killed?.state, killed?.reason], ["TASK_KILLED", "REASON_AGENT_DRAINING"]);
    assert.notEqual(agent.state.drain, undefined);
    const effects = acknowledge(agent, killed!);
    assert.ok(effects.some((effect) => effect.kind === "keep-drain" && effect.config === undefined));
    assert.equal(agent.state.drain, undefined);
  });

  it("tells them gone where it will be gone: to all frameworks in 1.9, later to those that understand", () => {
    for (const [tag, framework, state] of [
      ["1.11.0", aware, "TASK_GONE_BY_OPERATOR"],
      ["1.11.0", FRAMEWORK, "TASK_KILLED"],
      ["1.9.0", FRAMEWORK, "TASK_GONE_BY_OPERATOR"],
    ] as const) {
      const agent = new TestAgent({ tag }).registered();
      agent.run(taskInfo("t1"), framework);
      agent.happen({ kind: "started", key: "F t1", pid: 1 });
      agent.hear({ kind: "drain", config: { mark_gone: true } });
      agent.happen({ kind: "exited", key: "F t1", code: null, signal: "SIGTERM" });
      assert.equal(agent.state.runs.get("F t1")?.state, state, tag);
    }
  });

  it("has nothing to do where it is idle, but refuses the next task in 1.9", () => {
    for (const [tag, isDraining] of [
      ["1.11.0", false],
      ["1.9.0", true],
    ] as const) {
      const agent = new TestAgent({ tag }).registered();
      agent.hear({ kind: "drain", config });
      assert.equal(agent.state.drain !== undefined, isDraining, tag);
      const [lost] = updates(agent.run());
      assert.equal(lost?.state, isDraining ? "TASK_LOST" : undefined, tag);
      if (lost !== undefined) acknowledge(agent, lost);
      assert.equal(posts(agent.run(taskInfo("t2"))).length, 0, tag);
    }
  });
});
