import assert from "node:assert/strict";
import { nextDue } from "../../src/master/machine";
import { newMasterState } from "../../src/master/model";
import type { Effect } from "../../src/master/step";
import { registryOf, type Registry } from "../../src/master/registry-form";
import type { Json, JsonObject } from "../../src/wire/json";
import { agentInfo, events, leadingMaster, Master, NOW, offered, statuses, told } from "./fixtures";
import { ask, get, post, posted } from "./operator";
import { withRunningTask } from "./scenes";

const HOUR = { start: { nanoseconds: (NOW + 3_600_000) * 1e6 }, duration: { nanoseconds: 3_600e9 } };
const machine1 = { hostname: "AGENT1", ip: "10.0.1.1" };

const schedule = (...ids: readonly JsonObject[]): JsonObject => ({
  windows: [{ machine_ids: ids, unavailability: HOUR }],
});

describe("maintenance on a simulated master", () => {
  it("refuses schedules and machines in the words of Mesos", () => {
    const master = leadingMaster();
    master.agents("cpus:1");
    const refused = (path: string, body: Json): string => {
      const reply = post(master, path, body);
      assert.equal(reply.status, 400);
      return String(reply.body);
    };
    const window = (change: JsonObject): JsonObject => ({
      windows: [{ machine_ids: [machine1], unavailability: HOUR, ...change }],
    });
    const set = "/maintenance/schedule";
    assert.match(refused(set, []), /Unexpected JSON type parsed/);
    assert.match(refused(set, { windows: [{}] }), /Missing required fields: windows\[0\].unavailability/);
    assert.equal(
      refused(set, window({ machine_ids: [] })),
      "List of machines in the maintenance window is empty",
    );
    assert.match(refused(set, window({ machine_ids: [{}] })), /Both 'hostname' and 'ip' for a machine are/);
    assert.equal(refused(set, schedule({ ip: "300.1.1.1" })), "Failed to parse IPv4: 300.1.1.1");
    assert.equal(
      refused(set, schedule({ hostname: "a" }, { hostname: "A" })),
      `Machine '{"hostname":"A"}' appears more than once in the schedule`,
    );
    const backwards = { ...HOUR, duration: { nanoseconds: -1 } };
    assert.equal(
      refused(set, window({ unavailability: backwards })),
      "Unavailability 'duration' is negative",
    );
    assert.equal(refused("/machine/down", []), "List of machines is empty");
    assert.equal(
      refused("/machine/down", [{ hostname: "agent1" }]),
      `Machine '{"hostname":"agent1"}' is not part of a maintenance schedule`,
    );
    assert.match(refused("/machine/down", [machine1]), /is not in DRAINING mode and cannot be brought down$/);
    assert.match(refused("/machine/up", [machine1]), /is not in DOWN mode and cannot be brought up$/);
  });

  it("takes other methods than its own for errors, by 405 from 0.27 on", () => {
    const answer = (tag: string, method: string, path: string): string => {
      const { status, body = "" } = ask(leadingMaster(tag), method, path);
      return `${status} ${String(body)}`;
    };
    assert.equal(answer("0.26.2", "PUT", "/maintenance/schedule"), "400 Expecting GET or POST, got 'PUT'");
    assert.equal(answer("0.26.2", "GET", "/machine/up"), "400 Expecting POST, got 'GET'");
    assert.match(answer("1.11.0", "PUT", "/maintenance/schedule"), /^405 .*{ 'GET', 'POST' }.*'PUT'/);
    assert.equal(answer("0.24.2", "GET", "/maintenance/schedule"), "404 ");
  });

  it("offers agents of scheduled machines with their unavailability, and rescinds what was offered without", () => {
    const master = leadingMaster();
    const [first = "", second = ""] = master.agents("cpus:1", "cpus:1");
    const before = offered(master.subscribe("c"));
    assert.equal(before.length, 2);
    assert.equal(before[0]?.raw.unavailability, undefined);
    const effects = posted(master, "/maintenance/schedule", schedule(machine1));
    assert.equal(events(effects, "RESCIND").length, 2, "of every agent");
    const after = new Map(offered(effects).map((offer) => [offer.agentId, offer.raw.unavailability]));
    assert.deepEqual([...after], [[first, HOUR], [second, undefined]]); // prettier-ignore
    assert.deepEqual(get(master, "/maintenance/schedule"), schedule(machine1));
  });

  it("does not take a machine that is scheduled by its hostname alone for the one of an agent", () => {
    const master = leadingMaster();
    master.agents("cpus:1");
    master.subscribe("c");
    const effects = posted(master, "/maintenance/schedule", schedule({ hostname: "agent1" }));
    assert.equal(offered(effects)[0]?.raw.unavailability, undefined);
    assert.deepEqual(get(master, "/maintenance/status"), {
      draining_machines: [{ id: { hostname: "agent1" } }],
    });
  });

  for (const tag of ["0.28.3", "1.0.0"]) {
    it(`asks frameworks on the machine to leave, and shows what they say (${tag})`, () => {
      const own = tag === "1.0.0";
      const { master, agentId } = withRunningTask({}, tag);
      const asked = (effects: readonly Effect[]): JsonObject[] =>
        own
          ? events(effects, "INVERSE_OFFERS").flatMap((event) => listIn(event.inverse_offers))
          : events(effects, "OFFERS").flatMap((event) => listIn(event.offers));
      const [offer] = asked(posted(master, "/maintenance/schedule", schedule(machine1)));
      assert.deepEqual([offer?.agent_id, offer?.unavailability], [{ value: agentId }, HOUR]);
      assert.equal(asked(master.pass(5_000)).length, 0, "asked once");
      const ids = [offer?.id ?? ""];
      const filters = { refuse_seconds: 60 };
      master.call(
        "M-0000",
        own
          ? { type: "DECLINE_INVERSE_OFFERS", decline_inverse_offers: { inverse_offer_ids: ids, filters } }
          : { type: "DECLINE", decline: { offer_ids: ids, filters } },
      );
      const answers = (): JsonObject[] =>
        (get(master, "/maintenance/status") as { draining_machines: { statuses: JsonObject[] }[] })
          .draining_machines[0]!.statuses;
      const timestamp = { nanoseconds: master.now * 1e6 };
      assert.deepEqual(answers(), [{ status: "DECLINE", framework_id: { value: "M-0000" }, timestamp }]);
      assert.equal(asked(master.pass(50_000)).length, 0, "filtered");
      const [again] = asked(master.pass(11_000));
      master.call(
        "M-0000",
        own
          ? { type: "ACCEPT_INVERSE_OFFERS", accept_inverse_offers: { inverse_offer_ids: [again?.id ?? ""] } }
          : { type: "ACCEPT", accept: { offer_ids: [again?.id ?? ""] } },
      );
      assert.deepEqual(answers().map(({ status }) => status), ["ACCEPT"]); // prettier-ignore
    });
  }

  it("takes inverse offers back after --offer_timeout, however seldom it makes offers", () => {
    const more = { offerTimeoutMs: 5_000, allocationIntervalMs: 3_600_000 };
    const master = leadingMaster("1.11.0", {}, more);
    master.agents("cpus:1");
    master.subscribe("c");
    posted(master, "/maintenance/schedule", schedule({ hostname: "agent1", ip: "10.0.1.1" }));
    assert.equal(master.state.operator.inverse.offers.size, 1);
    master.state.offers.clear();
    assert.equal(nextDue(master.state), NOW + 5_000);
    assert.equal(events(master.pass(5_000), "RESCIND_INVERSE_OFFER").length, 1);
  });

  it("rescinds inverse offers when the schedule changes, and asks again", () => {
    const { master } = withRunningTask();
    posted(master, "/maintenance/schedule", schedule(machine1));
    const effects = posted(master, "/maintenance/schedule", schedule(machine1, { hostname: "b" }));
    assert.equal(events(effects, "RESCIND_INVERSE_OFFER").length, 1);
    assert.equal(events(effects, "INVERSE_OFFERS").length, 1);
    const none = posted(master, "/maintenance/schedule", { windows: [] });
    assert.equal(events(none, "RESCIND_INVERSE_OFFER").length, 1);
    assert.equal(events(none, "INVERSE_OFFERS").length, 0);
    assert.deepEqual(get(master, "/maintenance/schedule"), {});
  });

  it("removes the agents of a machine that goes down, and lets them in once it is up", () => {
    const { master, agentId } = withRunningTask({
      capabilities: [{ type: "PARTITION_AWARE" }],
    });
    posted(master, "/maintenance/schedule", schedule(machine1));
    const effects = posted(master, "/machine/down", [machine1]);
    const why = "Operator initiated 'Machine DOWN'";
    assert.deepEqual(told(effects), [{ kind: "shutdown", why }]);
    const [lost] = statuses(effects);
    assert.deepEqual(
      [lost?.state, lost?.reason, lost?.message],
      ["TASK_LOST", "REASON_AGENT_REMOVED", `Agent agent1 removed: ${why}`],
    );
    assert.deepEqual(get(master, "/maintenance/status"), { down_machines: [machine1] });
    const left = post(master, "/maintenance/schedule", { windows: [] });
    assert.equal(
      left.body,
      `Machine '${JSON.stringify(machine1)}' is deactivated and cannot be removed from the schedule`,
    );
    const info = agentInfo(1, "cpus:1");
    const refused = [
      { kind: "register", info } as const,
      { kind: "reregister", agentId, info, frameworks: [], tasks: [], executors: [] } as const,
    ];
    for (const message of refused) {
      const sent = master.happen({ kind: "agent", message });
      assert.deepEqual(told(sent), [{ kind: "shutdown", why: "Machine is `DOWN`" }]);
      assert.equal(master.state.agents.size, 0);
    }
    posted(master, "/machine/up", [machine1]);
    assert.deepEqual(get(master, "/maintenance/schedule"), {});
    master.happen({ kind: "agent", message: { kind: "register", info } });
    assert.equal(master.state.agents.size, 1);
  });

  it("keeps a machine down when a new schedule names it, from 0.28 on", () => {
    for (const [tag, mode] of [
      ["0.27.3", "draining_machines"],
      ["0.28.0", "down_machines"],
    ] as const) {
      const master = leadingMaster(tag);
      posted(master, "/maintenance/schedule", schedule(machine1));
      posted(master, "/machine/down", [machine1]);
      posted(master, "/maintenance/schedule", schedule(machine1));
      assert.deepEqual(Object.keys(get(master, "/maintenance/status")), [mode], tag);
    }
  });

  it("refuses numbers that are too large for JSON, which nobody could read back", () => {
    const sent = `{"windows":[{"machine_ids":[{"hostname":"a"}],"unavailability":{"start":{"nanoseconds":1e999}}}]}`;
    const { status, body } = ask(leadingMaster(), "POST", "/maintenance/schedule", Buffer.from(sent));
    assert.deepEqual([status, body], [400, "Value out of range"]);
  });

  it("is the same by the calls of the operator API", () => {
    const master = leadingMaster();
    const call = (type: string, member: JsonObject = {}): JsonObject => {
      const reply = post(master, "/api/v1", { type, [type.toLowerCase()]: member });
      assert.equal(reply.status, 200, String(reply.body));
      return reply.body === undefined ? {} : (JSON.parse(String(reply.body)) as JsonObject);
    };
    call("UPDATE_MAINTENANCE_SCHEDULE", { schedule: schedule(machine1) });
    assert.deepEqual(call("GET_MAINTENANCE_SCHEDULE").get_maintenance_schedule, {
      schedule: schedule(machine1),
    });
    call("START_MAINTENANCE", { machines: [machine1] });
    assert.deepEqual(call("GET_MAINTENANCE_STATUS").get_maintenance_status, {
      status: { down_machines: [machine1] },
    });
    call("STOP_MAINTENANCE", { machines: [machine1] });
    assert.deepEqual(call("GET_MAINTENANCE_SCHEDULE").get_maintenance_schedule, { schedule: {} });
  });

  it("outlives the leader", () => {
    const master = leadingMaster();
    posted(master, "/maintenance/schedule", schedule(machine1, { hostname: "b" }));
    posted(master, "/machine/down", [machine1]);
    const next = new Master(newMasterState(master.state.config, NOW));
    const registry = JSON.parse(JSON.stringify(registryOf(master.state))) as Registry;
    next.happen({ kind: "recovered", registry });
    assert.deepEqual(get(next, "/maintenance/status"), get(master, "/maintenance/status"));
    assert.deepEqual(get(next, "/maintenance/schedule"), schedule(machine1, { hostname: "b" }));
    posted(next, "/machine/up", [machine1]);
  });

  it("is changed by a leader only once it knows the registry", () => {
    const { status, body } = ask(leadingMaster(), "POST", "/maintenance/schedule", schedule(machine1), {
      ready: false,
    });
    assert.deepEqual([status, body], [500, "Attempted to apply the operation before recovering"]);
  });
});

function listIn(member: Json | undefined): JsonObject[] {
  return (member as unknown as { inverse_offers?: JsonObject[] } | undefined)?.inverse_offers ?? [];
}
