import assert from "node:assert/strict";
import { everyEndpoint, servesEndpoint } from "../../../../core/mesos/api/endpoints";
import type { MesosRole } from "../../../../core/mesos/flags/flags";
import { everyCall } from "../../../../core/mesos/api/calls";
import { answersOperatorCall } from "../../src/releases/operator-calls";
import { parseRange, versionsIn } from "../../../../core/mesos/ranges";
import { answerContainerCall } from "../../src/agent/containers/container-api";
import { ContainerCalls } from "../../src/agent/containers/container-calls";
import { answerAgent } from "../../src/agent/routes";
import type { AgentFacts } from "../../src/agent/facts";
import type { HttpReply } from "../../src/http/message";
import { LoggingLevel } from "../../src/logging-level";
import type { JsonObject } from "../../src/wire/json";
import { ask } from "./operator";
import { withRunningTask } from "./scenes";
import { TestAgent } from "./test-agent";
import { needsLinux } from "../../../../test/helpers/needs";

const range = parseRange(">=0.20 latest-patch");
assert.ok("bounds" in range);
/** The newest of each line, and what comes after all of them. */
const versions = [...versionsIn(range, { candidates: false }), "master"];

const logging = new LoggingLevel(() => undefined);
const scalar = { name: "disk", type: "SCALAR", scalar: { value: 1 } };

/** The member of each call that needs one, of things that are there. */
function memberOf(role: MesosRole, type: string, agentId: string): JsonObject {
  const log = role === "master" ? "/master/log" : "/slave/log";
  const agent_id = { value: agentId };
  const container_id = { value: "c", parent: { value: "nobody" } };
  const members: Readonly<Record<string, JsonObject>> = {
    SET_LOGGING_LEVEL: { level: 0, duration: { nanoseconds: 1 } },
    LIST_FILES: { path: log },
    READ_FILE: { path: log, offset: 0 },
    UPDATE_WEIGHTS: { weight_infos: [{ role: "r", weight: 2 }] },
    GROW_VOLUME: { agent_id, volume: scalar, addition: scalar },
    SHRINK_VOLUME: { agent_id, volume: scalar, subtract: { value: 1 } },
    UPDATE_MAINTENANCE_SCHEDULE: { schedule: { windows: [] } },
    SET_QUOTA: { quota_request: { role: "r", guarantee: [scalar] } },
    REMOVE_QUOTA: { role: "r" },
    TEARDOWN: { framework_id: { value: "M-0000" } },
    REMOVE_RESOURCE_PROVIDER_CONFIG: { type: "t", name: "n" },
    MARK_RESOURCE_PROVIDER_GONE: { resource_provider_id: { value: "p" } },
  };
  const provider = type.endsWith("_RESOURCE_PROVIDER_CONFIG") ? { info: { type: "t", name: "n" } } : {};
  return members[type] ?? { ...provider, agent_id, container_id };
}

describe("every simulated program", () => {
  for (const role of ["master", "agent"] as const) {
    needsLinux.it(`answers at each endpoint that the version's ${role} has`, async () => {
      const silent = new Set<string>();
      for (const tag of versions) {
        const paths = everyEndpoint.filter((row) => row.role === role || row.role === "both");
        for (const { path } of paths.filter((row) => servesEndpoint(role, tag, row.path))) {
          const { status } = await answerOf(role, tag, "GET", path);
          if (status === 404 || status === 501) silent.add(path);
        }
      }
      assert.deepEqual([...silent], []);
    });

    needsLinux.it(`carries out each call of the operator API that the version's ${role} knows`, async () => {
      const silent = new Set<string>();
      const calls = everyCall.filter(({ api }) => api === role);
      for (const tag of versions) {
        for (const { type } of calls.filter((row) => answersOperatorCall(role, tag, row.type))) {
          const { status, body = "" } = await answerOf(role, tag, "POST", "/api/v1", type);
          const text = body.toString();
          assert.doesNotMatch(text, /to be present|Failed to (parse|convert)/, `${type} at ${tag}`);
          // Of a container that is not there the real ones say so, too.
          if (status === 501 || (status === 404 && !text.includes("Container"))) silent.add(type);
        }
      }
      assert.deepEqual([...silent], []);
    });
  }
});

function answerOf(
  role: MesosRole,
  tag: string,
  method: string,
  path: string,
  type?: string,
): Promise<HttpReply> | HttpReply {
  const body = (agentId: string): JsonObject | undefined =>
    type === undefined ? undefined : { type, [type.toLowerCase()]: memberOf(role, type, agentId) };
  if (role === "agent") return answerOfAgent(tag, method, path, body("S0"));
  const { master, agentId } = withRunningTask({}, tag);
  const more = {
    ...{ logging, around: { flags: {}, logFile: __filename } },
    ...{ schedule: () => ({ status: 202 }), watch: () => ({ status: 200 }) },
  };
  return ask(master, method, path, body(agentId), more as unknown as Parameters<typeof ask>[4]);
}

async function answerOfAgent(
  tag: string,
  method: string,
  path: string,
  body?: JsonObject,
): Promise<HttpReply> {
  const { state } = new TestAgent({ tag }).registered();
  const containers = new ContainerCalls(state, "/nowhere", { taskEnv: () => ({}), signal: () => undefined });
  const facts: AgentFacts = {
    ...{ state, logging, nested: containers.nested, now: Date.now() },
    around: { flags: {}, logDir: undefined, logFile: __filename, workDir: "/nowhere" },
    ...{ execute: () => ({ status: 202 }), fromPeer: () => undefined },
  };
  const headers = { "content-type": "application/json" };
  const sent = Buffer.from(body === undefined ? "" : JSON.stringify(body));
  const request = { method, path, query: new URLSearchParams(), headers, body: sent };
  return (await answerContainerCall(containers, tag, request, undefined)) ?? answerAgent(facts, request);
}
