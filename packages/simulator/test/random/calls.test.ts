import assert from "node:assert/strict";
import fc from "fast-check";
import { everyEndpoint, servesEndpoint } from "../../../../core/mesos/api/endpoints";
import { everyCall, knowsCall } from "../../../../core/mesos/api/calls";
import { offersOn, totalOf, usedOn } from "../../src/master/model";
import { judgeCall } from "../../src/master/scheduler-api";
import { contains, sum } from "../../src/resources/resources";
import type { JsonObject } from "../../src/wire/json";
import { v1Messages } from "../../src/wire/message-set";
import { anyMessage, type Known } from "./any-message";
import { leadingMaster, type Master } from "../unit/fixtures";
import { ask, post } from "../unit/operator";

const scalar = (name: string, value: number, more: JsonObject = {}): JsonObject => ({
  ...{ name, type: "SCALAR", scalar: { value } },
  ...more,
});
const reserved = { reservations: [{ type: "DYNAMIC", role: "a", principal: "p" }] };
const volume = { persistence: { id: "v", principal: "p" }, volume: { container_path: "data", mode: "RW" } };

const known: Known = {
  texts: {
    agent_id: ["M-S0", "M-S1"],
    framework_id: ["M-0000", "M-0001"],
    offer_ids: ["M-O0", "M-O1", "M-O2", "M-O3"],
    role: ["*", "a", "a/b"],
    roles: ["a", "a/b"],
    path: ["data"],
    task_id: ["t1", "t2"],
  },
  messages: {
    Resource: [
      scalar("cpus", 1),
      scalar("mem", 64),
      scalar("cpus", 1, reserved),
      scalar("disk", 50, reserved),
      scalar("disk", 50, { ...reserved, disk: volume }),
      scalar("disk", 50, { ...reserved, disk: volume, shared: {} }),
      scalar("cpus", 1, { role: "a", reservation: { principal: "p" } }),
    ],
    "Value.Scalar": [{ value: 1 }, { value: 64 }],
    MachineID: [1, 2].map((host) => ({ hostname: `agent${host}`, ip: `10.0.1.${host}` })),
    CommandInfo: [{ value: "true" }],
  },
};

const RUNS = Number(process.env.CALL_RUNS ?? 150);

/** Types of calls, each with the member that its name says and nothing else. */
function calls(tag: string, api: "master" | "scheduler", types: readonly string[]) {
  const message = `${api}.Call`;
  return fc.constantFrom(...types).chain((type) => {
    const member = type.toLowerCase();
    return anyMessage(tag, message, known).map((all): JsonObject => {
      const { [member]: own } = all;
      return { type, ...(own === undefined ? {} : { [member]: own }) };
    });
  });
}

describe("a simulated master that is sent any call that its messages allow", function () {
  this.timeout(300_000);

  for (const tag of ["1.0.4", "1.4.3", "1.8.0", "1.11.0"]) {
    it(`answers it, promises nothing twice and can still say what it knows (${tag})`, async () => {
      const types = everyCall
        .filter(({ api, type }) => api === "master" && knowsCall("master", tag, type))
        .map(({ type }) => type)
        // Streams are answered by the process.
        .filter((type) => type !== "SUBSCRIBE");
      const scheduling = "ACCEPT DECLINE KILL RECONCILE REVIVE SUPPRESS ACKNOWLEDGE SHUTDOWN".split(" ");
      const any = fc.oneof(
        calls(tag, "master", types).map((call) => ({ to: "operator" as const, call })),
        calls(tag, "scheduler", scheduling).map((call) => ({ to: "scheduler" as const, call })),
      );
      await fc.assert(
        fc.property(fc.array(any, { minLength: 1, maxLength: 12 }), (all) => {
          const master = leadingMaster(tag);
          master.agents("cpus:4;mem:1024;disk:1000", "cpus(a):2;mem(a):512;cpus:1;mem:256;disk:100");
          master.subscribe("c0", { role: "a" });
          master.subscribe("c1", {});
          for (const { to, call } of all) {
            if (to === "operator") assert.notEqual(post(master, "/api/v1", call).status, 500);
            else schedule(master, call);
            master.pass(1_100);
            assertSound(master);
          }
          for (const { path, role } of everyEndpoint) {
            if (role !== "agent" && path !== "/api/v1/scheduler" && servesEndpoint("master", tag, path))
              ask(master, "GET", path);
          }
        }),
        { numRuns: RUNS },
      );
    });
  }
});

/** From the first framework, if it is still there. */
function schedule(master: Master, call: JsonObject): void {
  const [framework] = master.state.frameworks.values();
  if (framework?.connection === undefined) return;
  const sent = { ...call, framework_id: { value: framework.id } };
  const judged = judgeCall(master.state, {
    ...{ method: "POST", path: "/api/v1/scheduler", query: new URLSearchParams() },
    headers: { "content-type": "application/json", "mesos-stream-id": framework.connection },
    body: Buffer.from(JSON.stringify(sent)),
  });
  if (judged.kind === "call")
    master.happen({ kind: "call", frameworkId: judged.frameworkId, call: judged.call });
}

function assertSound(master: Master): void {
  const { state } = master;
  for (const agent of state.agents.values()) {
    const offered = offersOn(state, agent.id).map(({ resources }) => resources);
    const given = sum([usedOn(agent), ...offered]);
    assert.ok(contains(totalOf(agent), given), `${agent.id} gave more than it has`);
  }
  const shown = JSON.parse(String(post(master, "/api/v1", { type: "GET_STATE" }).body)) as JsonObject;
  v1Messages(state.config.tag).toProtobuf("master.Response", shown);
}
