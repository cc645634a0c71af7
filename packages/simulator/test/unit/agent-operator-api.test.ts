import assert from "node:assert/strict";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { knowsCall } from "../../../../core/mesos/api/calls";
import { allVersions } from "../../../../core/mesos/versions";
import { answerOperator } from "../../src/agent/views/operator-api";
import { NestedContainers } from "../../src/agent/containers/nested";
import type { AgentFacts } from "../../src/agent/facts";
import { agentStateView, type AgentSurroundings } from "../../src/agent/views/views";
import { LoggingLevel } from "../../src/logging-level";
import { SEES_ALL } from "../../src/security/sight";
import { executorResources } from "../../src/agent/views/views";
import { readResource } from "../../src/resources/message";
import { scalar } from "../../src/resources/resources";
import type { JsonObject } from "../../src/wire/json";
import { v1Messages } from "../../src/wire/message-set";
import { framework, NOW, taskInfo } from "./fixtures";
import { acknowledge, TestAgent, updates } from "./test-agent";
import { needsLinux } from "../../../../test/helpers/needs";

const CUSTOM = { executor_id: { value: "e1" }, name: "mine", resources: [] };

/** An agent with a task in each state that GET_TASKS tells apart. */
function busyAgent(tag = "1.11.0"): TestAgent {
  const agent = new TestAgent({ tag }).registered();
  const key = (id: string): string => `F ${id}`;
  for (const id of ["runs", "ended", "done"]) {
    agent.run(taskInfo(id));
    for (const status of updates(agent.happen({ kind: "started", key: key(id), pid: 9 })))
      acknowledge(agent, status);
  }
  agent.run({ ...taskInfo("waits"), executor: CUSTOM });
  for (const id of ["ended", "done"]) {
    const run = agent.state.runs.get(key(id))!;
    while (run.pending[0] !== undefined) acknowledge(agent, run.pending[0]);
    agent.happen({ kind: "exited", key: key(id), code: 0, signal: null });
    if (id === "done") acknowledge(agent, run.pending[0]!);
  }
  return agent;
}

describe("the operator API of a simulated agent", () => {
  it("knows each call from its own version on, and does it from its own version on", () => {
    const first = (type: string): string | undefined =>
      allVersions().find(({ tag }) => knowsCall("agent", tag, type))?.tag;
    assert.deepEqual(["GET_STATE", "GET_TASKS", "GET_AGENT", "PRUNE_IMAGES", "GET_OPERATIONS"].map(first), [
      ...["1.0.0-rc2", "1.1.0-rc1", "1.3.0-rc1", "1.5.0-rc1", "1.6.0-rc1"],
    ]);
    const ask = (tag: string, type: string): string => told(busyAgent(tag), { type });
    assert.equal(ask("1.0.4", "GET_STATE"), "501 ");
    assert.match(ask("1.1.0", "GET_STATE"), /^200 /);
    assert.match(ask("1.0.4", "GET_TASKS"), /^400 .*Failed to find enum for 'GET_TASKS'/);
    assert.equal(ask("1.5.0", "PRUNE_IMAGES"), "200 ");
    assert.match(ask("1.5.0", "GET_METRICS"), /^400 .*Expecting 'get_metrics' to be present/);
    assert.equal(ask("1.6.0", "GET_OPERATIONS"), '200 {"type":"GET_OPERATIONS","get_operations":{}}');
    const providers = '200 {"type":"GET_RESOURCE_PROVIDERS","get_resource_providers":{}}';
    assert.equal(ask("1.11.0", "GET_RESOURCE_PROVIDERS"), providers);
  });

  it("gives the executor of a command a tenth of a cpu and 32 MB beside its task", () => {
    const { executors } = busyAgent("1.11.0").state;
    const busy = [...executors.values()].filter(({ tasks }) =>
      [...tasks.values()].some(({ state }) => state === "TASK_RUNNING"),
    );
    assert.notEqual(busy.length, 0);
    for (const executor of busy) {
      const [run] = [...executor.tasks.values()];
      const own = (name: string): number =>
        scalar(executorResources(executor), name) - scalar(run?.task.resources.map(readResource) ?? [], name);
      assert.deepEqual([own("cpus").toFixed(3), own("mem")], ["0.100", 32]);
    }
  });

  it("keeps no resource providers, and says so in the words of the version", () => {
    const add = (tag: string, type = "org.apache.mesos.rp.local.storage", more: JsonObject = {}): string => {
      const info = { type, name: "disks", ...more };
      return told(busyAgent(tag), {
        type: "ADD_RESOURCE_PROVIDER_CONFIG",
        add_resource_provider_config: { info },
      });
    };
    assert.equal(add("1.5.0"), "500 `--resource_provider_config_dir` must be specified");
    assert.equal(add("1.5.1"), "500 Missing required flag --resource_provider_config_dir");
    assert.equal(add("1.7.0", "x"), "500 Missing required flag --resource_provider_config_dir");
    assert.match(add("1.7.1", "x"), /^400 .*: Unknown local resource provider type 'x'$/);
    assert.match(add("1.5.0", "x", { id: { value: "1" } }), /^400 .*'add_resource_provider_config.info.id'/);
    const gone = { type: "MARK_RESOURCE_PROVIDER_GONE" };
    assert.match(told(busyAgent(), gone), /^400 .*Expecting 'mark_resource_provider_gone' to be present/);
    const member = { mark_resource_provider_gone: { resource_provider_id: { value: "1" } } };
    assert.equal(told(busyAgent(), { ...gone, ...member }), "200 ");
  });

  it("is closed while the agent recovers", () => {
    const agent = busyAgent();
    agent.state.recoverBy = NOW + 1;
    assert.equal(told(agent, { type: "GET_HEALTH" }), "503 Agent has not finished recovery");
  });

  it("tells tasks that wait, run, have ended and are done with apart", () => {
    const { get_tasks } = asked(busyAgent(), { type: "GET_TASKS" });
    const ids = (name: string): string[] =>
      (get_tasks as Record<string, { task_id: { value: string } }[]>)[name]!.map(
        (task) => task.task_id.value,
      );
    assert.deepEqual(ids("pending_tasks"), []);
    assert.deepEqual(ids("queued_tasks"), ["waits"]);
    assert.deepEqual(ids("launched_tasks"), ["runs"]);
    assert.deepEqual(ids("terminated_tasks"), ["ended"]);
    assert.deepEqual(ids("completed_tasks"), ["done"]);
  });

  it("shows executors with the command that runs them, and the framework they are of", () => {
    const agent = busyAgent();
    const { get_executors } = asked(agent, { type: "GET_EXECUTORS" });
    const { executors, completed_executors } = get_executors as unknown as Record<
      string,
      { executor_info: { executor_id: { value: string }; command?: { value: string } } }[]
    >;
    assert.deepEqual(
      executors!.map(({ executor_info }) => [executor_info.executor_id.value, executor_info.command?.value]),
      [
        ["runs", "/opt/mesos/mesos-executor"],
        ["ended", "/opt/mesos/mesos-executor"],
        ["e1", undefined],
      ],
    );
    assert.equal(completed_executors!.length, 1);
    const { get_frameworks } = asked(agent, { type: "GET_FRAMEWORKS" });
    assert.match(JSON.stringify(get_frameworks), /^{"frameworks":\[{"framework_info":{.*"id":{"value":"F"}/);
  });

  it("leaves empty lists out before 1.10", () => {
    const idle = (tag: string): string =>
      told(new TestAgent({ tag }).registered(), { type: "GET_FRAMEWORKS" });
    assert.equal(idle("1.9.0"), '200 {"type":"GET_FRAMEWORKS","get_frameworks":{}}');
    assert.match(idle("1.10.0"), /"frameworks":\[\],"completed_frameworks":\[\]/);
  });

  needsLinux.it("shows itself, its containers and nothing where it has none, in JSON and protobuf", () => {
    const agent = busyAgent();
    const { get_agent } = asked(agent, { type: "GET_AGENT" });
    assert.match(JSON.stringify(get_agent), /"hostname":"agent1".*"id":{"value":"S0"}/);
    const { containers } = asked(agent, { type: "GET_CONTAINERS" }).get_containers as unknown as {
      containers: { executor_id: { value: string }; container_id: { value: string } }[];
    };
    assert.deepEqual(
      containers.map(({ executor_id }) => executor_id.value),
      ["runs"],
    );
    const idle = new TestAgent().registered();
    assert.equal(told(idle, { type: "GET_CONTAINERS" }), '200 {"type":"GET_CONTAINERS"}');
    const accept = { accept: "application/x-protobuf" };
    const { body } = answer(agent, { type: "GET_STATE" }, accept);
    assert.ok(Buffer.isBuffer(body));
    const read = v1Messages("1.11.0").fromProtobuf("agent.Response", body);
    assert.match(JSON.stringify(read.get_state), /"launched_tasks":\[{"name":"runs"/);
  });

  it("shows its frameworks under /state with the members of the version", () => {
    const agent = new TestAgent().registered();
    const capabilities = [{ type: "MULTI_ROLE" }];
    agent.run(
      taskInfo("t"),
      framework({ id: { value: "F" }, roles: ["a", "b"], principal: "p", capabilities }),
    );
    const shown = (tag: string): JsonObject => {
      const state = { ...agent.state, config: { ...agent.state.config, tag } };
      const view = agentStateView(state, around("/nowhere"), SEES_ALL);
      return (view.frameworks as unknown as JsonObject[])[0]!;
    };
    assert.deepEqual([shown("1.11.0").roles, shown("1.11.0").role], [["a", "b"], undefined]);
    assert.deepEqual([shown("1.1.0").roles, shown("1.1.0").role], [undefined, "*"]);
    assert.deepEqual([shown("1.1.0").principal, shown("1.11.0").principal], [undefined, "p"]);
  });

  describe("with a log", () => {
    let folder: string;
    beforeEach(() => {
      folder = mkdtempSync(join(tmpdir(), "agent-operator-"));
      writeFileSync(join(folder, "log"), "first\nsecond\n");
    });
    afterEach(() => rmSync(folder, { recursive: true }));

    it("reads files and lists folders of what is attached, and refuses the rest", () => {
      const agent = busyAgent();
      const ask = (call: JsonObject, tag?: string): string => {
        if (tag !== undefined) return told(busyAgent(tag), call, folder);
        return told(agent, call, folder);
      };
      const read = (path: string, more: JsonObject): JsonObject => ({
        type: "READ_FILE",
        read_file: { path, ...more },
      });
      const data = Buffer.from("second").toString("base64");
      const piece = `"read_file":{"size":13,"data":"${data}"}`;
      assert.ok(ask(read("/slave/log", { offset: 6, length: 6 })).endsWith(`${piece}}`));
      assert.match(ask(read("/slave/log", { offset: 99 })), /"size":13,"data":""/);
      assert.equal(ask(read("/slave/log", { offset: "0" }), "1.0.4"), "501 ");
      assert.equal(ask(read("/etc/passwd", { offset: 0 })), "404 ");
      assert.match(ask(read("/slave/log", {})), /^400 .*Missing required fields: read_file.offset/);
      const list = (path: string): JsonObject => ({ type: "LIST_FILES", list_files: { path } });
      assert.equal(ask(list("/nowhere")), "404 ");
      assert.match(ask(list("/slave/log")), /^200 {"type":"LIST_FILES","list_files":{}}/);
    });
  });
});

function told(agent: TestAgent, call: JsonObject, folder = "/nowhere"): string {
  const { status, body = "" } = answer(agent, call, {}, folder);
  return `${status} ${body.toString()}`;
}

function asked(agent: TestAgent, call: JsonObject): JsonObject {
  const { status, body = "" } = answer(agent, call, {});
  assert.equal(status, 200);
  return JSON.parse(body.toString()) as JsonObject;
}

function answer(agent: TestAgent, call: JsonObject, headers: Record<string, string>, folder = "/nowhere") {
  const facts: AgentFacts = {
    state: agent.state,
    around: around(folder),
    now: NOW,
    logging: new LoggingLevel(() => undefined),
    nested: new NestedContainers(agent.state),
    execute: () => assert.fail("no executor is here"),
    fromPeer: () => assert.fail("no driver is here"),
  };
  const body = Buffer.from(JSON.stringify(call));
  const all = { "content-type": "application/json", ...headers };
  return answerOperator(facts, {
    method: "POST",
    path: "/",
    query: new URLSearchParams(),
    headers: all,
    body,
  });
}

function around(folder: string): AgentSurroundings {
  const flags = { launcher_dir: "/opt/mesos" };
  return { flags, logDir: undefined, logFile: join(folder, "log"), workDir: folder };
}
