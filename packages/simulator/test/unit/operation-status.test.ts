import assert from "node:assert/strict";
import type { AgentEffect } from "../../src/agent/model";
import { agentStateView } from "../../src/agent/views/views";
import { operationMessage } from "../../src/info-messages";
import type { Effect } from "../../src/master/step";
import { operationsResponse } from "../../src/master/operations/operation-records";
import type { AgentMessage } from "../../src/protocol";
import { SEES_ALL } from "../../src/security/sight";
import type { JsonObject } from "../../src/wire/json";
import { v1Messages } from "../../src/wire/message-set";
import { events, leadingMaster, masterInfo, statuses, task, told } from "./fixtures";
import { reserved, RESERVE, scene, operate } from "./operation-scenes";
import { posted } from "./operator";
import { posts, TestAgent } from "./test-agent";

describe("operations with an id", () => {
  interface Status {
    readonly state: string;
    readonly message?: string;
    readonly uuid?: { readonly value: string };
  }
  const statusesOf = (effects: readonly Effect[]): Status[] =>
    events(effects, "UPDATE_OPERATION_STATUS").map(
      (event) => (event.update_operation_status as unknown as { status: Status }).status,
    );

  /** A master whose agent has a state machine of its own: what the one tells goes to the other. */
  function cluster(tag = "1.11.0") {
    const { master, agentId } = scene(tag);
    const agent = new TestAgent({ tag, agentId });
    agent.happen({ kind: "detected", leader: masterInfo(tag) });
    agent.hear({ kind: "registered", agentId, pingTimeoutMs: 75_000 });
    const toMaster = (effects: readonly AgentEffect[]): Status[] =>
      posts(effects).flatMap((message) =>
        message.kind === "pong"
          ? []
          : statusesOf(master.happen({ kind: "agent", message: { ...message, agentId } as AgentMessage })),
      );
    const toAgent = (effects: readonly Effect[]): Status[] =>
      told(effects)
        .filter(({ kind }) => kind !== "registered")
        .flatMap((message) => toMaster(agent.hear(message)));
    const ask = (): Status | undefined => {
      const operations = [{ operation_id: { value: "op" }, agent_id: { value: agentId } }];
      const call = { type: "RECONCILE_OPERATIONS", reconcile_operations: { operations } };
      return statusesOf(master.call("M-0000", call))[0];
    };
    const acknowledge = ({ uuid }: Status): readonly Effect[] =>
      master.call("M-0000", {
        type: "ACKNOWLEDGE_OPERATION_STATUS",
        acknowledge_operation_status: {
          agent_id: { value: agentId },
          uuid: uuid!.value,
          operation_id: { value: "op" },
        },
      });
    return { master, agentId, agent, toMaster, toAgent, ask, acknowledge };
  }

  const reserveCpu = { ...RESERVE(reserved("cpus", 1)), id: { value: "op" } };

  it("are told by their agent until they are acknowledged, and can be asked for", () => {
    const { master, agent, toMaster, toAgent, ask, acknowledge } = cluster();
    const { effects } = operate(master, reserveCpu);
    assert.deepEqual(statusesOf(effects), [], "the agent has not said anything");
    assert.equal(ask()?.state, "OPERATION_PENDING");
    const [first] = toAgent(effects);
    assert.equal(first?.state, "OPERATION_FINISHED");
    assert.match(JSON.stringify(operationsResponse(master.state, SEES_ALL)), /"state":"OPERATION_FINISHED"/);
    agent.now += 10_000;
    assert.deepEqual(toMaster(agent.happen({ kind: "tick" })), [first]);
    assert.equal(ask()?.uuid, undefined);
    toAgent(acknowledge(first));
    assert.equal(agent.state.operations.size, 0);
    assert.equal(ask()?.state, "OPERATION_UNKNOWN");
    assert.deepEqual(operationsResponse(master.state, SEES_ALL), {});
  });

  it("are known to a new leader once their agent is back", () => {
    const old = cluster();
    old.toAgent(operate(old.master, reserveCpu).effects);
    const next = leadingMaster();
    next.subscribe("d", { role: "r", principal: "p", id: { value: "M-0000" }, failover_timeout: 60 });
    old.agent.happen({ kind: "detected", leader: masterInfo("1.11.0") });
    const [back] = posts(old.agent.skip());
    assert.equal(back?.kind, "reregister");
    next.happen({ kind: "agent", message: back });
    assert.equal(next.state.operations.size, 1);
    old.agent.hear({ kind: "registered", agentId: old.agentId, pingTimeoutMs: 75_000 });
    assert.equal(next.state.agents.get(old.agentId)?.made.length, 1);
  });

  it("show in the agent's own /state and GET_OPERATIONS, too", () => {
    const { master, agent } = cluster();
    const [operation] = told(operate(master, reserveCpu).effects).filter(({ kind }) => kind === "operation");
    agent.hear(operation!);
    const around = { flags: {}, logDir: undefined, logFile: undefined, workDir: "/" };
    const state = agentStateView(agent.state, around, SEES_ALL);
    const { r } = state.reserved_resources_full as Readonly<Record<string, JsonObject[]>>;
    const reservations = [{ type: "DYNAMIC", role: "r", principal: "p" }];
    assert.deepEqual(r, [{ ...reserved("cpus", 1), reservations }]);
    const [shown] = [...agent.state.operations.values()].map(({ held }) => operationMessage(held));
    assert.equal((shown!.latest_status as JsonObject).state, "OPERATION_FINISHED");
  });

  it("are told again where their agent did not hear of them", () => {
    const { master, agent, toAgent, agentId } = cluster();
    operate(master, reserveCpu);
    master.happen({ kind: "exited", agentId });
    agent.happen({ kind: "link-broken" });
    const [back] = posts(agent.skip());
    assert.equal(back?.kind, "reregister");
    const [status] = toAgent(master.happen({ kind: "agent", message: back }));
    assert.equal(status?.state, "OPERATION_FINISHED");
  });

  it("are lost with an agent that does not answer, from 1.8 on", () => {
    const { master } = cluster();
    operate(master, reserveCpu);
    const lost = Array.from({ length: 6 }).flatMap(() => statusesOf(master.pass(15_000)));
    assert.deepEqual(
      lost.map(({ state, message }) => [state, message]),
      [["OPERATION_UNREACHABLE", "Agent was marked unreachable"]],
    );
  });

  it("are acknowledged by the master where nobody else does", () => {
    const { master, agent, toAgent } = cluster();
    const { effects } = operate(master, RESERVE(reserved("cpus", 1)));
    const [operation] = told(effects).filter(({ kind }) => kind === "operation");
    const [status] = posts(agent.hear(operation!));
    assert.equal(agent.state.operations.size, 1);
    assert.deepEqual(toAgent(master.happen({ kind: "agent", message: status! })), []);
    assert.deepEqual([agent.state.operations.size, master.state.operations.size], [0, 0]);
  });

  it("are told to be gone with their agent, and no more after that", () => {
    const { master, agentId } = scene();
    operate(master, { ...RESERVE(reserved("cpus", 1)), id: { value: "op" } });
    const call = { type: "MARK_AGENT_GONE", mark_agent_gone: { agent_id: { value: agentId } } };
    const told = statusesOf(posted(master, "/api/v1", call));
    assert.deepEqual(told, [
      {
        operation_id: { value: "op" },
        state: "OPERATION_GONE_BY_OPERATOR",
        agent_id: { value: agentId },
        message: "Agent has been marked gone",
      },
    ]);
    assert.deepEqual(events(master.pass(600_000), "UPDATE_OPERATION_STATUS"), []);
  });

  it("stand in GET_OPERATIONS until they are acknowledged", () => {
    const { master, agentId, toAgent } = cluster();
    assert.deepEqual(operationsResponse(master.state, SEES_ALL), {});
    toAgent(operate(master, reserveCpu).effects);
    toAgent(operate(master, RESERVE(reserved("mem", 1))).effects);
    const messages = v1Messages("1.11.0");
    const response = { type: "GET_OPERATIONS", get_operations: operationsResponse(master.state, SEES_ALL) };
    const read = messages.fromProtobuf("master.Response", messages.toProtobuf("master.Response", response));
    const { operations } = read.get_operations as { operations: JsonObject[] };
    const [{ info, latest_status: status, agent_id } = {}, ...others] = operations;
    assert.deepEqual(others, []);
    assert.deepEqual([(info as JsonObject).type, (info as JsonObject).id], ["RESERVE", { value: "op" }]);
    assert.deepEqual([(status as JsonObject).state, agent_id], ["OPERATION_FINISHED", { value: agentId }]);
  });

  it("are OPERATION_ERROR where they are refused, and on agents before 1.8", () => {
    const refused = operate(scene().master, { ...RESERVE(reserved("cpus", 9)), id: { value: "op" } });
    assert.equal(statusesOf(refused.effects)[0]?.state, "OPERATION_ERROR");
    const { master, agentId } = scene("1.7.2");
    const old = operate(master, reserveCpu);
    assert.equal(statusesOf(old.effects)[0]?.state, "OPERATION_ERROR");
    assert.deepEqual(master.state.agents.get(agentId)?.made, []);
  });

  it("end tasks in TASK_ERROR where they launch", () => {
    const { master, agentId } = scene();
    const launch = { type: "LAUNCH", id: { value: "op" }, launch: { task_infos: [task("t", agentId)] } };
    assert.match(
      statuses(operate(master, launch).effects)[0]?.message ?? "",
      /cannot be set on LAUNCH operations/,
    );
  });
});
