import assert from "node:assert/strict";
import { atLeast } from "../../../../core/mesos/versions";
import { answerMaster } from "../../src/master/routes";
import type { MasterFacts } from "../../src/master/facts";
import { scalar } from "../../src/resources/resources";
import type { JsonObject } from "../../src/wire/json";
import { v1Messages } from "../../src/wire/message-set";
import { accept, events, leadingMaster, NOW, offered, operatorOf, task, type Master } from "./fixtures";

const AGENTS = ["cpus:4;mem:4096", "cpus(prod):2;mem(prod):512"] as const;

/** Promises cpus to a role, in the form before 1.9. */
const promise = (role: string, cpus: number, more: JsonObject = {}): JsonObject => ({
  role,
  guarantee: [{ name: "cpus", type: "SCALAR", scalar: { value: cpus } }],
  ...more,
});
const set = (request: JsonObject): JsonObject => ({
  type: "SET_QUOTA",
  set_quota: { quota_request: request },
});
const update = (quota_configs: JsonObject[], force = false): JsonObject => ({
  type: "UPDATE_QUOTA",
  update_quota: { force, quota_configs },
});
const config = (role: string, guarantees: number | undefined, limits?: number): JsonObject => ({
  role,
  ...(guarantees === undefined ? {} : { guarantees: { cpus: { value: guarantees } } }),
  ...(limits === undefined ? {} : { limits: { cpus: { value: limits } } }),
});

describe("quotas of a simulated master", () => {
  it("are set, shown and removed at /quota from 0.27 on", () => {
    const old = withAgents("0.26.2");
    assert.match(http(old, "POST", "/quota", promise("web", 1)), /^404/);
    for (const tag of ["0.27.0", "0.28.3", "1.2.0", "1.8.1", "1.11.0"]) {
      const master = withAgents(tag);
      assert.equal(http(master, "GET", "/quota"), "200 {}", tag);
      assert.equal(http(master, "POST", "/master/quota", promise("web", 1.5)), "200 ", tag);
      const shown = JSON.parse(http(master, "GET", "/quota").slice(4)) as { infos: JsonObject[] };
      const of = atLeast(tag, "1.4.0") ? {} : { role: "*" };
      const guarantee = [{ name: "cpus", type: "SCALAR", scalar: { value: 1.5 }, ...of }];
      assert.deepEqual(shown.infos, [{ role: "web", guarantee }], tag);
      assert.match(http(master, "DELETE", "/quota/other"), /^400 .*'other' has no quota set/);
      assert.equal(http(master, "DELETE", "/quota/web"), "200 ", tag);
      assert.equal(http(master, "GET", "/quota"), "200 {}", tag);
    }
  });

  it("refuse other methods, paths without a role and bodies that are no request", () => {
    const master = withAgents("1.11.0");
    assert.match(http(master, "PUT", "/quota"), /^405 .*'GET', 'POST', 'DELETE'/);
    assert.match(http(master, "DELETE", "/quota"), /^400 .*expected 3 tokens, found 2 tokens/);
    assert.match(http(withAgents("1.2.0"), "DELETE", "/quota/a/b"), /^400 .*required, found 4 token/);
    assert.match(http(master, "POST", "/quota", "{"), /^400 Failed to parse set quota request JSON '{'/);
    const wrong = http(master, "POST", "/quota", { role: "web", guarantee: [{ name: "cpus" }] });
    assert.match(wrong, /^400 Failed to validate set quota request JSON .*Missing required fields/);
  });

  it("are refused for the default role before 1.10, twice for a role, and below another role", () => {
    assert.match(call(withAgents("1.9.0"), set(promise("*", 1))), /^400 .*default '\*' role/);
    assert.equal(call(withAgents("1.10.0"), set(promise("*", 1))), "200 ");
    const master = withAgents("1.11.0");
    assert.equal(call(master, set(promise("web", 1))), "200 ");
    assert.match(call(master, set(promise("web", 2))), /^400 .*'web' which already has quota/);
    assert.match(
      call(master, set(promise("web/a", 2))),
      /^400 .*Parent role 'web' with guarantees \(cpus:1\)/,
    );
    assert.match(call(master, set(promise("web/a", 1))), /^400 .*nested role 'web\/a' is not supported yet/);
    assert.match(call(master, update([config("web/a", 1)])), /^400 .*'web\/a' is not supported yet/);
  });

  it("are refused where a guarantee is reserved, no scalar, named twice or absent", () => {
    const master = withAgents("1.11.0");
    const cpus = { name: "cpus", type: "SCALAR", scalar: { value: 1 } };
    const ports = { name: "ports", type: "RANGES", ranges: { range: [{ begin: 1, end: 2 }] } };
    for (const [guarantee, why] of [
      [[], /empty 'guarantee'/],
      [[{ ...cpus, role: "prod" }], /must not contain any ReservationInfo/],
      [[ports], /non-scalar/],
      [[cpus, cpus], /duplicate resource name 'cpus'/],
      [[{ ...cpus, scalar: { value: -1 } }], /invalid resource: .*value < 0/],
      [[{ ...cpus, revocable: {} }], /RevocableInfo/],
    ] as const) {
      assert.match(call(master, set({ role: "web", guarantee })), why);
    }
    assert.match(
      http(withAgents("0.28.3"), "POST", "/quota", { role: "web", guarantee: [ports] }),
      /^400 Failed to validate set quota request JSON '{.*QuotaInfo may not include non-scalar resources/,
    );
    assert.equal(master.state.operator.quotas.size, 0);
  });

  it("above what the cluster has need force; reserved resources count from 1.8 on", () => {
    for (const [tag, most, why] of [
      ["1.7.3", 4, /^409 Heuristic capacity check .*reasonably satisfy/],
      [
        "1.8.0",
        6,
        /^409 Quota guarantees overcommit .*'cpus:6.5' exceed cluster capacity 'cpus:6; mem:4608'/,
      ],
    ] as const) {
      assert.match(call(withAgents(tag), set(promise("web", most + 0.5))), why);
      assert.equal(call(withAgents(tag), set(promise("web", most + 0.5, { force: true }))), "200 ", tag);
      const master = withAgents(tag);
      assert.equal(call(master, set(promise("web", 1))), "200 ");
      assert.match(call(master, set(promise("db", most))), /^409/);
      assert.equal(call(master, set(promise("db", most - 1))), "200 ");
    }
  });

  it("have limits from 1.9 on, not below guarantees nor below what the role has", () => {
    const configs = [config("web", 1, 2), config("db", undefined, 1)];
    assert.match(call(withAgents("1.7.3"), update(configs)), /^400 .*'type'/);
    assert.match(call(withAgents("1.8.1"), update(configs)), /^501/);
    const master = withAgents("1.11.0");
    assert.equal(call(master, update(configs)), "200 ");
    assert.match(
      call(master, { type: "GET_QUOTA" }),
      /"configs":\[{"role":"db","limits":{"cpus":{"value":1.0}}},{"role":"web","guarantees":{"cpus":{"value":1.0}},"limits":{"cpus":{"value":2.0}}}\]/,
    );
    assert.match(call(master, update([config("web", 3, 2)])), /^400 .*{ cpus: 3 } is not contained/);
    assert.match(call(master, update([config("web", 1e13)])), /^400 .*greater than 1 trillion/);
    assert.match(call(master, update([config("x", -1)])), /^400 .*Negative values not supported/);
    assert.match(call(master, update([config("x", 9)])), /^400 .*'cpus:10' exceed cluster capacity/);
    const below = update([config("prod", undefined, 1)]);
    assert.match(call(master, below), /^400 .*'prod' is already consuming 'cpus:2; mem:512'/);
    assert.equal(call(master, update([config("prod", undefined, 1)], true)), "200 ");
  });

  it("take offers back that the role may need, or may have no more", () => {
    const master = withAgents("1.11.0");
    assert.equal(events(master.subscribe("c", { role: "dev" }), "OFFERS").length, 1);
    assert.equal(call(master, update([config("web", 4)])), "200 ");
    assert.equal(master.state.offers.size, 0);
    const cpus = (): number =>
      [...master.state.offers.values()].reduce((n, { resources }) => n + scalar(resources, "cpus"), 0);
    master.pass(1_000);
    assert.equal(cpus(), 0, "all cpus are held back for web");
    assert.equal(call(master, update([config("web", undefined)])), "200 ");
    master.pass(1_000);
    assert.equal(cpus(), 4);
    assert.equal(call(master, update([config("dev", undefined, 0)])), "200 ");
    assert.equal(master.state.offers.size, 0);
  });

  it("are understood in protobuf as in JSON", () => {
    const master = withAgents("1.11.0");
    const body = v1Messages("1.11.0").toProtobuf("master.Call", update([config("web", 1, 2)]));
    const type = "application/x-protobuf";
    const headers = { "content-type": type, accept: type };
    const ask = (sent: Buffer) =>
      answerMaster(factsOf(master), { ...request("POST", "/api/v1"), headers, body: sent });
    assert.equal(ask(body).status, 200);
    const asked = ask(v1Messages("1.11.0").toProtobuf("master.Call", { type: "GET_QUOTA" }));
    const read = v1Messages("1.11.0").fromProtobuf("master.Response", asked.body as Buffer);
    assert.deepEqual(read.get_quota, {
      status: {
        infos: [{ role: "web", guarantee: [{ name: "cpus", type: "SCALAR", scalar: { value: 1 } }] }],
        configs: [{ role: "web", guarantees: { cpus: { value: 1 } }, limits: { cpus: { value: 2 } } }],
      },
    });
  });

  it("are counted in /metrics/snapshot, with limits from 1.9 and what roles consume from 1.10 on", () => {
    const metrics = (tag: string) => {
      const master = withAgents(tag);
      call(master, set(promise("web", 1)));
      const all = JSON.parse(http(master, "GET", "/metrics/snapshot").slice(4)) as Record<string, number>;
      const prefix = "allocator/mesos/quota/roles/";
      return Object.fromEntries(
        Object.entries(all).flatMap(([key, value]) =>
          key.startsWith(prefix) ? [[key.slice(prefix.length), value]] : [],
        ),
      );
    };
    const old = { "web/resources/cpus/guarantee": 1, "web/resources/cpus/offered_or_allocated": 0 };
    assert.deepEqual(metrics("0.28.3"), {});
    assert.deepEqual(metrics("1.8.1"), old);
    assert.deepEqual(metrics("1.9.0"), { ...old, "web/resources/cpus/limit": 1 });
    assert.deepEqual(metrics("1.11.0"), {
      ...old,
      "web/resources/cpus/limit": 1,
      "prod/resources/cpus/consumed": 2,
      "prod/resources/mem/consumed": 512,
    });
  });

  it("count what a framework with several roles has for the role of its offers", () => {
    const master = withAgents("1.11.0");
    const capabilities = [{ type: "MULTI_ROLE" }];
    const [offer] = offered(master.subscribe("c", { roles: ["a", "b"], capabilities }));
    const { role } = [...master.state.offers.values()][0] ?? assert.fail("no offer was made");
    master.call("M-0000", accept([offer?.id ?? ""], [task("t1", offer?.agentId ?? "", { cpus: 2 })], 3600));
    const { roles } = JSON.parse(http(master, "GET", "/roles").slice(4)) as { roles: JsonObject[] };
    const allocated = roles.map((one) => [one.name, (one.allocated as { cpus?: number }).cpus ?? 0]);
    assert.deepEqual(
      allocated.filter(([, cpus]) => cpus !== 0),
      [[role, 2]],
    );
  });

  it("stand in /roles in the form of the version", () => {
    const role = (tag: string) => {
      const master = withAgents(tag);
      call(master, set(promise("web", 1)));
      const { roles } = JSON.parse(http(master, "GET", "/roles").slice(4)) as { roles: JsonObject[] };
      return roles.find(({ name }) => name === "web")?.quota;
    };
    assert.equal(role("1.2.0"), undefined);
    assert.deepEqual(role("1.8.0"), { role: "web", guarantee: { cpus: 1, disk: 0, gpus: 0, mem: 0 } });
    assert.deepEqual(role("1.11.0"), {
      role: "web",
      guarantee: { cpus: 1 },
      limit: { cpus: 1 },
      consumed: {},
    });
  });
});

describe("weights of a simulated master", () => {
  it("are set and shown at /weights from 1.0 on", () => {
    assert.match(http(withAgents("0.28.3"), "GET", "/weights"), /^404/);
    const master = withAgents("1.0.0");
    assert.equal(http(master, "GET", "/weights"), "200 []");
    assert.equal(http(master, "PUT", "/weights", [{ role: " web ", weight: 2.5 }]), "200 ");
    assert.equal(http(master, "GET", "/weights"), '200 [{"weight":2.5,"role":"web"}]');
    assert.match(http(master, "PUT", "/weights", { role: "web" }), /^400 Failed to parse update weights/);
    assert.match(http(master, "PUT", "/weights", [{ role: "web" }]), /^400 Failed to convert weights JSON/);
    assert.match(http(master, "PUT", "/weights", [{ role: "a b", weight: 1 }]), /^400 .*Invalid role 'a b'/);
    assert.match(http(master, "POST", "/weights"), /^405/);
  });

  it("take all offers back where a framework has the role", () => {
    const master = withAgents("1.11.0");
    master.subscribe("c", { role: "dev" });
    http(master, "PUT", "/weights", [{ role: "other", weight: 2 }]);
    assert.equal(master.state.offers.size, 1);
    http(master, "PUT", "/weights", [{ role: "dev", weight: 2 }]);
    assert.equal(master.state.offers.size, 0);
  });

  it("begin with those of --weights, and roles with those of --roles", () => {
    const master = leadingMaster("0.24.2", { roles: "web,db", weights: "web=3" });
    const { roles } = JSON.parse(http(master, "GET", "/roles.json").slice(4)) as { roles: JsonObject[] };
    assert.deepEqual(
      roles.map(({ name, weight }) => [name, weight]),
      [
        ["*", 1],
        ["db", 1],
        ["web", 3],
      ],
    );
    const refused = events(master.subscribe("c", { role: "other" }), "ERROR");
    assert.match(JSON.stringify(refused), /'other' is not present in the master's --roles/);
    assert.throws(() => leadingMaster("1.0.0", { weights: "web=0" }), /Weights must be positive/);
    assert.throws(() => leadingMaster("0.22.1", { weights: "web=2" }), /web is not a valid role/);
  });
});

function withAgents(tag: string): Master {
  const master = leadingMaster(tag);
  master.agents(...AGENTS);
  return master;
}

function call(master: Master, sent: JsonObject): string {
  return http(master, "POST", "/api/v1", sent);
}

function http(master: Master, method: string, path: string, sent?: unknown): string {
  const text = typeof sent === "string" ? sent : sent === undefined ? "" : JSON.stringify(sent);
  const headers = { "content-type": "application/json" };
  const reply = answerMaster(factsOf(master), {
    ...request(method, path),
    headers,
    body: Buffer.from(text),
  });
  return `${reply.status} ${String(reply.body ?? "")}`;
}

function request(method: string, path: string) {
  return { method, path, query: new URLSearchParams(), headers: {}, body: Buffer.alloc(0) };
}

function factsOf({ state }: Master): MasterFacts {
  const vitals = { leads: true, now: NOW };
  return { state, around: {}, vitals, ready: true, operate: operatorOf(state) } as unknown as MasterFacts;
}
