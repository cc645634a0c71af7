import assert from "node:assert/strict";
import { operate } from "../../src/master/machine";
import type { Effect } from "../../src/master/step";
import { answerMaster } from "../../src/master/routes";
import type { MasterFacts } from "../../src/master/facts";
import type { HttpReply } from "../../src/http/message";
import type { JsonObject } from "../../src/wire/json";
import { v1Messages } from "../../src/wire/message-set";
import { accept, events, leadingMaster, offered, task, type Master } from "./fixtures";

const RESOURCES = "cpus:2;mem:1024;disk:2048";

const cpus = (value: number, more: JsonObject = { role: "r", reservation: {} }): JsonObject => ({
  name: "cpus",
  type: "SCALAR",
  scalar: { value },
  ...more,
});
const disk = (value: number): JsonObject => ({ ...cpus(value), name: "disk" });
const volume = (id: string, value = 512): JsonObject => ({
  ...disk(value),
  disk: { persistence: { id }, volume: { container_path: "data", mode: "RW" } },
});

interface ShownAgent {
  readonly reserved_resources: Readonly<Record<string, JsonObject>>;
  readonly reserved_resources_full: Readonly<Record<string, readonly JsonObject[]>>;
}

/** A master with one agent, and an operator who asks it. */
class Scene {
  readonly master: Master;
  readonly agentId: string;
  effects: readonly Effect[] = [];
  /** As which the operator has proven himself. */
  principal: string | undefined;

  constructor(
    readonly tag: string,
    private readonly leads = true,
  ) {
    this.master = leadingMaster(tag);
    [this.agentId = ""] = this.master.agents(RESOURCES);
  }

  /** POSTs a form to an endpoint; answers status and body. */
  post(path: string, form: Readonly<Record<string, string | readonly JsonObject[]>>): string {
    const pairs = Object.entries(form).map(([name, value]): [string, string] => [
      name,
      typeof value === "string" ? value : JSON.stringify(value),
    ]);
    return told(this.ask("POST", path, Buffer.from(new URLSearchParams(pairs).toString()), {}));
  }

  on(path: string, parameter: string, ...resources: JsonObject[]): string {
    return this.post(path, { slaveId: this.agentId, [parameter]: resources });
  }

  ask(
    method: string,
    path: string,
    body: Buffer = Buffer.from(""),
    headers: Record<string, string> = {},
  ): HttpReply {
    const { state, now } = this.master;
    const leader = { id: "L", ip: "10.0.0.9", port: 5050, hostname: "leader" };
    const facts = {
      ...{ state, ready: this.leads, vitals: { leads: this.leads, now } },
      around: { leader, flags: {} },
      operate: (change: Parameters<typeof operate>[1]) => {
        const { said, effects } = operate(state, change, now);
        this.effects = effects;
        return said;
      },
    } as unknown as MasterFacts;
    const { principal } = this;
    return answerMaster(facts, { method, path, query: new URLSearchParams(), headers, body, principal });
  }

  /** The agent in `/slaves`. */
  shown(): ShownAgent {
    const { slaves } = JSON.parse(String(this.ask("GET", "/slaves").body)) as { slaves: [ShownAgent] };
    return slaves[0];
  }
}

const told = ({ status, body = "" }: HttpReply): string => `${status} ${body.toString()}`.trim();

describe("operators who change an agent's resources", () => {
  for (const [tag, done] of [
    ["0.28.3", "200"],
    ["1.0.4", "202"],
    ["1.4.3", "202"],
    ["1.11.0", "202"],
  ] as const) {
    it(`reserve, create, destroy and unreserve at ${tag}, answered with ${done}`, () => {
      const scene = new Scene(tag);
      assert.equal(scene.on("/reserve", "resources", cpus(1), disk(1024)), done);
      assert.equal(scene.on("/master/create-volumes", "volumes", volume("v")), done);
      const { reserved_resources: sums, reserved_resources_full: full } = scene.shown();
      assert.deepEqual([sums.r?.cpus, sums.r?.disk], [1, 1024]);
      const refined = tag === "1.4.3" || tag === "1.11.0";
      const [shown] = full.r!.filter(({ name }) => name === "cpus");
      const list = { reservations: [{ type: "DYNAMIC", role: "r" }] };
      assert.deepEqual(shown, { ...cpus(1), ...(refined ? list : {}) });
      assert.equal(scene.on("/destroy-volumes", "volumes", volume("v")), done);
      assert.equal(scene.on("/unreserve", "resources", cpus(1), disk(1024)), done);
      assert.deepEqual(scene.shown().reserved_resources, {});
      assert.deepEqual(scene.master.state.agents.get(scene.agentId)!.made, []);
    });
  }

  it("have offers taken back that hold what they need, and no others", () => {
    const scene = new Scene("1.11.0");
    const { master } = scene;
    master.agents(RESOURCES, "cpus:4;mem:4096");
    master.subscribe("c", { role: "r" });
    assert.equal(master.state.offers.size, 2);
    assert.equal(scene.on("/reserve", "resources", cpus(1)), "202");
    assert.equal(events(scene.effects, "RESCIND").length, 1);
    assert.equal(master.state.offers.size, 1);
    const next = offered(master.pass(1_000)).flatMap(({ raw }) => raw.resources as JsonObject[]);
    assert.ok(next.some(({ name, reservation }) => name === "cpus" && reservation !== undefined));
  });

  it("are told 409 where a task holds what they need", () => {
    for (const [tag, words] of [
      ["1.4.3", "409 Invalid RESERVE Operation: disk:2048 does not contain cpus:2"],
      ["1.5.0", "409 disk:2048 does not contain cpus:2"],
    ] as const) {
      const scene = new Scene(tag);
      const { master } = scene;
      const offers = offered(master.subscribe("c")).map(({ id }) => id);
      master.call("M-0000", accept(offers, [task("t", scene.agentId, { cpus: 2, mem: 1024 })]));
      assert.equal(scene.on("/reserve", "resources", cpus(2)), words);
    }
  });

  for (const [tag, path, form, expected] of [
    ["0.28.3", "/reserve", {}, "400 Missing 'slaveId' query parameter"],
    ["1.11.0", "/reserve", {}, "400 Missing 'slaveId' query parameter in the request body"],
    ["0.28.3", "/reserve", { slaveId: "x" }, "400 No slave found with specified ID"],
    ["1.11.0", "/reserve", { slaveId: "x" }, "400 Missing 'resources' query parameter in the request body"],
    ["1.11.0", "/create-volumes", { slaveId: "x", volumes: [] }, "400 No agent found with specified ID"],
    [
      "1.11.0",
      "/unreserve",
      { slaveId: "x", resources: "{}" },
      "400 Error in parsing 'resources' query parameter in the request body: Unexpected JSON type parsed",
    ],
    [
      "1.11.0",
      "/reserve",
      { slaveId: "x", resources: [{}] },
      "400 Error parsing 'resources' query parameter in the request body: Missing required fields: name, type",
    ],
  ] as const) {
    it(`who ask ${path} of ${tag} with ${JSON.stringify(form)} are told ${expected}`, () => {
      assert.equal(new Scene(tag).post(path, { ...form }), expected);
    });
  }

  const agent = "on agent M-S0 at slave(1)@10.0.1.1:5051 (agent1)";
  for (const [tag, path, resource, expected] of [
    [
      "0.26.2",
      "/reserve",
      cpus(1, { role: "r", reservation: { principal: "p" } }),
      "400 Invalid RESERVE operation: Cannot reserve resources without a principal.",
    ],
    [
      "0.28.3",
      "/reserve",
      cpus(1, { role: "r", reservation: { principal: "p" } }),
      "400 Invalid RESERVE operation: A reserve operation was attempted with no principal, but there is a reserved resource in the request with principal 'p' set in `ReservationInfo`",
    ],
    ["1.0.4", "/reserve", cpus(1, { role: "r", reservation: { principal: "p" } }), "202"],
    [
      "1.3.0",
      "/reserve",
      cpus(1, { role: "r" }),
      "400 Invalid RESERVE operation: Resource cpus(r):1 is not dynamically reserved",
    ],
    [
      "1.11.0",
      "/reserve",
      cpus(1, { role: "r" }),
      `400 Invalid RESERVE operation ${agent}: Resource cpus(reservations: [(STATIC,r)]):1 is not dynamically reserved`,
    ],
    [
      "1.3.0",
      "/reserve",
      cpus(1, { role: "*", reservation: {} }),
      '400 Invalid reservation: role "*" cannot be dynamically reserved',
    ],
    [
      "1.11.0",
      "/unreserve",
      cpus(-1),
      "400 Resource 'cpus:-1' is invalid: Invalid scalar resource: value <= 0",
    ],
    [
      "1.11.0",
      "/reserve",
      cpus(1, { role: "r", reservation: {}, allocation_info: { role: "r" } }),
      `400 Invalid RESERVE operation ${agent}: A reserve operation was attempted with an allocated resource, but the operator API only allows reservations to be made to unallocated resources`,
    ],
    [
      "1.11.0",
      "/create-volumes",
      disk(1),
      `400 Invalid CREATE operation ${agent}: Not a persistent volume: Resource disk(reservations: [(DYNAMIC,r)]):1 does not have DiskInfo`,
    ],
    ["1.3.0", "/create-volumes", volume("v"), "409 Invalid CREATE Operation: Insufficient disk resources"],
    [
      "1.11.0",
      "/destroy-volumes",
      volume("v"),
      "400 Invalid DESTROY operation: Persistent volumes not found",
    ],
  ] as const) {
    it(`who ask ${path} of ${tag} for ${JSON.stringify(resource)} are told ${expected}`, () => {
      const parameter = path.endsWith("volumes") ? "volumes" : "resources";
      assert.equal(new Scene(tag).on(path, parameter, resource), expected);
    });
  }

  it("reserve in their own name only, once they have proven it", () => {
    for (const [tag, done, words] of [
      ["0.26.2", "200", "The reserved resource's principal 'q' does not match the principal 'p'"],
      [
        "1.0.4",
        "202",
        "but there is a reserved resource in the request with principal 'q' set in `ReservationInfo`",
      ],
      ["1.11.0", "202", "which does not match a reserved resource in the request with principal 'q'"],
    ] as const) {
      const scene = new Scene(tag);
      scene.principal = "p";
      const named = (principal: string) => cpus(1, { role: "r", reservation: { principal } });
      assert.ok(scene.on("/reserve", "resources", named("q")).endsWith(words), tag);
      assert.equal(scene.on("/reserve", "resources", named("p")), done);
    }
  });

  it("are sent to the leader by a standby from 1.0 on; before, it knows no agents", () => {
    const reply = new Scene("1.0.4", false).ask("POST", "/reserve");
    assert.deepEqual([reply.status, reply.headers?.Location], [307, "//leader:5050/master/reserve"]);
    assert.equal(new Scene("1.11.0").ask("GET", "/reserve").status, 405);
    assert.equal(new Scene("0.26.2").ask("GET", "/reserve").status, 400);
    assert.equal(new Scene("0.26.2").ask("POST", "/create-volumes").status, 404);
  });

  it("do the same by calls of the operator API, in JSON and in protobuf", () => {
    for (const type of ["application/json", "application/x-protobuf"]) {
      const scene = new Scene("1.11.0");
      const agent_id = { value: scene.agentId };
      const call = (name: string, asked: JsonObject): string => {
        const message = { type: name, [name.toLowerCase()]: { agent_id, ...asked } };
        const body = type.endsWith("json")
          ? Buffer.from(JSON.stringify(message))
          : v1Messages("1.11.0").toProtobuf("master.Call", message);
        return told(scene.ask("POST", "/api/v1", body, { "content-type": type }));
      };
      assert.equal(call("RESERVE_RESOURCES", { resources: [disk(1024)] }), "202");
      assert.equal(call("CREATE_VOLUMES", { volumes: [volume("v")] }), "202");
      assert.equal(call("GROW_VOLUME", { volume: volume("v"), addition: disk(256) }), "202");
      assert.equal(call("SHRINK_VOLUME", { volume: volume("v", 768), subtract: { value: 700 } }), "202");
      assert.match(call("DESTROY_VOLUMES", { volumes: [volume("v")] }), /^400 .*not found$/);
      assert.equal(call("DESTROY_VOLUMES", { volumes: [volume("v", 68)] }), "202");
      assert.equal(call("UNRESERVE_RESOURCES", { resources: [disk(1024)] }), "202");
      assert.deepEqual(scene.master.state.agents.get(scene.agentId)!.made, []);
      assert.match(call("RESERVE_RESOURCES", { resources: [] }), /^400 .*multiple resource providers/);
    }
  });
});
