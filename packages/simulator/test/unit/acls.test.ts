import assert from "node:assert/strict";
import { admit } from "../../src/security/http-access";
import { forbidden, mayTearDown, operationRefusal } from "../../src/master/security/authorization";
import { removeQuota, updateQuotas } from "../../src/master/quota/quota";
import { updateWeights } from "../../src/master/quota/weights";
import { operateAsOperator } from "../../src/master/operations/operator-operations";
import type { MasterFacts } from "../../src/master/facts";
import { Flags } from "../../src/flags/flags";
import { aclsOf } from "../../src/security/acl-flag";
import { isAllowed, readAcls, type Acls } from "../../src/security/acls";
import type { Json, JsonObject } from "../../src/wire/json";
import { schedulerCall, type Operation } from "../../src/wire/messages";
import {
  accept,
  agentInfo,
  events,
  framework,
  leadingMaster,
  offered,
  operatorOf,
  statuses,
  task,
  type Master,
} from "./fixtures";
import { ask } from "./operator";
import { SCHEDULERS } from "./schedulers";

const ANY = { type: "ANY" };
const NONE = { type: "NONE" };
const some = (...values: string[]): JsonObject => ({ values });
const silent = (): void => undefined;

const master = (tag: string, acls: JsonObject): Master =>
  leadingMaster(tag, {}, { acls: readAcls(tag, acls, silent) });

describe("ACLs of simulated masters", () => {
  it("are asked in their order: the first one that fits allows, or refuses where it names NONE", () => {
    const rules = [
      { principals: some("ops"), roles: ANY },
      { principals: some("web", "db"), roles: some("web") },
      { principals: NONE, roles: some("web") },
      { principals: ANY, roles: some("free") },
    ];
    const read = (permissive?: boolean): Acls =>
      readAcls(
        "1.2.3",
        { ...(permissive === undefined ? {} : { permissive }), register_frameworks: rules },
        silent,
      );
    const asked = (acls: Acls): boolean[] =>
      [
        ["ops", "web"],
        ["web", "web"],
        ["other", "web"],
        [undefined, "web"],
        [undefined, "free"],
        ["web", "db"],
      ].map(([principal, role]) => isAllowed(acls, "register_frameworks", principal, role));
    assert.deepEqual(asked(read()), [true, true, false, false, true, true]);
    assert.deepEqual(asked(read(false)), [true, true, false, false, true, false]);
    assert.equal(isAllowed(read(false), "run_tasks", "ops", "root"), false);
  });

  it("reach roles below a role from 1.3 on", () => {
    const acls = { permissive: false, register_frameworks: [{ principals: ANY, roles: some("a/%") }] };
    const allowed = (tag: string, role: string): boolean =>
      isAllowed(readAcls(tag, acls, silent), "register_frameworks", "x", role);
    assert.deepEqual(
      ["a/b", "a/b/c", "a", "ab/c"].map((role) => allowed("1.3.0", role)),
      [true, true, false, false],
    );
    assert.equal(allowed("1.2.3", "a/b"), false);
  });

  it("are read from JSON that is checked; what is not enforced is named in the log", () => {
    const refused = (acls: Json, why: RegExp): void =>
      assert.throws(() => readAcls("1.11.0", acls, silent), why, JSON.stringify(acls));
    refused([], /Expecting a JSON object/);
    refused({ permissive: "no" }, /'permissive'/);
    refused({ run_tasks: {} }, /'run_tasks'/);
    refused({ run_tasks: [{ users: ANY }] }, /'run_tasks\.principals'/);
    refused({ run_tasks: [{ principals: ANY, users: { type: "ALL" } }] }, /'ALL'/);
    refused({ run_tasks: [{ principals: ANY, users: { values: [1] } }] }, /'run_tasks\.users\.values'/);
    const logged: string[] = [];
    readAcls("1.11.0", { create_block_disks: [], run_tasks: [], shutdown_frameworks: [] }, (line) =>
      logged.push(line),
    );
    assert.deepEqual(logged, [
      "ACL 'create_block_disks' is accepted but not enforced",
      "ACL 'shutdown_frameworks' is accepted but not enforced",
    ]);
  });

  it("keep a master from starting that cannot be, in the words of the version", () => {
    const error = (tag: string, acls: JsonObject): string => {
      const flags = new Flags("master", tag, new Map([["acls", JSON.stringify(acls)]]));
      try {
        aclsOf(flags, silent);
        return "";
      } catch (cause) {
        return cause instanceof Error ? cause.message : "";
      }
    };
    const why = "Could not create 'local' authorizer: ";
    const flags = { view_flags: [{ principals: ANY, flags: some("port") }] };
    const machines = { start_maintenances: [{ principals: ANY, machines: some("a") }] };
    assert.equal(error("1.4.3", flags), `${why}acls.view_flags type must be either NONE or ANY`);
    assert.equal(error("1.4.3", machines), `${why}acls.start_maintenance type must be either NONE or ANY`);
    assert.equal(error("1.5.0", machines), `${why}ACL.StartMaintenance type must be either NONE or ANY`);
    const paths = { get_endpoints: [{ principals: ANY, paths: some("/state") }] };
    assert.equal(error("1.11.0", paths), `${why}Path: '/state' is not an authorizable path`);
    const [set, update] = [["set_quotas"], ["update_quotas"]].map(([name = ""]) => ({
      [name]: [{ principals: ANY, roles: ANY }],
    }));
    assert.match(error("1.2.3", { ...set, ...update }), /update_quotas cannot be used together with/);
    assert.deepEqual([error("1.3.0", { ...set, ...update }), error("1.2.3", { ...set })], ["", ""]);
  });

  it("refuse frameworks their roles, in the words of the version", () => {
    const acls = { register_frameworks: [{ principals: NONE, roles: some("web") }] };
    for (const [tag, why] of [
      ["0.28.3", "Not authorized to use role 'web'"],
      ["1.4.3", "Not authorized to use roles '{ web }'"],
      ["1.11.0", "Not authorized to register framework  with roles { web }"],
    ] as const) {
      const effects = master(tag, acls).subscribe("c", { role: "web", principal: "x" });
      assert.deepEqual(events(effects, "ERROR"), [{ type: "ERROR", error: { message: why } }], tag);
    }
    assert.deepEqual(events(master("1.11.0", acls).subscribe("c", { role: "db" }), "ERROR"), []);
  });

  for (const [which, { call }] of Object.entries(SCHEDULERS)) {
    it(`refuse a scheduler ${which} a change to roles that it may not have`, () => {
      const judge = master("1.11.0", { register_frameworks: [{ principals: NONE, roles: some("web") }] });
      const framework_info = { ...framework({ role: "db" }) };
      call(judge, { type: "SUBSCRIBE", subscribe: { framework_info } });
      const framework_id = { value: "M-0000" };
      const update_framework = { framework_info: { ...framework_info, id: framework_id, role: "web" } };
      assert.equal(
        call(judge, { type: "UPDATE_FRAMEWORK", framework_id, update_framework }).error,
        "Not authorized to register framework M-0000 with roles { web }",
      );
      assert.equal(judge.state.frameworks.get("M-0000")?.info.role, "db");
    });
  }

  it("end tasks of users that their framework may not run tasks as", () => {
    const acls = {
      run_tasks: [
        { principals: ANY, users: some("web") },
        { principals: NONE, users: some("root") },
      ],
    };
    for (const [tag, state, message] of [
      ["0.21.2", "TASK_LOST", "Not authorized to launch as user 'root'"],
      ["1.4.3", "TASK_ERROR", "Not authorized to launch as user 'root'"],
      [
        "1.11.0",
        "TASK_ERROR",
        "Principal 'x' no authorized to launch task t1 of framework M-0000 under user 'root'",
      ],
    ] as const) {
      const leader = master(tag, acls);
      const [agentId = ""] = leader.agents("cpus:1;mem:512");
      const [offer] = offered(leader.subscribe("c", { user: "root", principal: "x" }));
      const other = { ...task("t2", agentId), command: { value: "true", user: "web" } };
      const effects = leader.call("M-0000", accept([offer?.id ?? ""], [task("t1", agentId), other]));
      const [refused, ...more] = statuses(effects);
      assert.deepEqual(
        [refused?.state, refused?.message, refused?.reason],
        [state, message, "REASON_TASK_UNAUTHORIZED"],
        tag,
      );
      assert.deepEqual(more, []);
      assert.deepEqual([...leader.state.frameworks.get("M-0000")!.tasks.keys()], ["t2"]);
    }
  });

  it("allow who may end whose frameworks; shutdown_frameworks counts until 1.2, as the version reads it", () => {
    const allow = [{ principals: some("ops"), framework_principals: ANY }];
    const refuse = [{ principals: NONE, framework_principals: ANY }];
    const may = (tag: string, acls: JsonObject): boolean => {
      const leader = master(tag, acls);
      leader.subscribe("c", { principal: "x" });
      return mayTearDown(leader.state, "ops", "M-0000");
    };
    const both = { teardown_frameworks: refuse, shutdown_frameworks: allow };
    const tags = ["0.26.2", "0.28.3", "1.2.3", "1.3.0"];
    assert.deepEqual(
      tags.map((tag) => may(tag, both)),
      [true, true, false, false],
    );
    assert.deepEqual(
      tags.map((tag) => may(tag, { shutdown_frameworks: refuse })),
      [false, false, false, true],
    );
    assert.deepEqual([forbidden("0.26.2").status, forbidden("0.28.3").status], [401, 403]);
  });

  it("refuse reservations and volumes to operators and frameworks", () => {
    const scalar = { name: "disk", type: "SCALAR", scalar: { value: 64 } };
    const reserved = { ...scalar, role: "web", reservation: { principal: "ops" } };
    const volume = {
      ...reserved,
      disk: { persistence: { id: "v", principal: "ops" }, volume: { container_path: "v", mode: "RW" } },
    };
    const read = (operation: JsonObject): Operation =>
      schedulerCall({ type: "ACCEPT", accept: { offer_ids: [], operations: [operation] } }, "call").accept!
        .operations[0]!;
    const operations = [
      read({ type: "RESERVE", reserve: { resources: [reserved] } }),
      read({ type: "UNRESERVE", unreserve: { resources: [reserved] } }),
      read({ type: "CREATE", create: { volumes: [volume] } }),
      read({ type: "DESTROY", destroy: { volumes: [volume] } }),
      read({ type: "GROW_VOLUME", grow_volume: { volume, addition: reserved } }),
      read({ type: "SHRINK_VOLUME", shrink_volume: { volume, subtract: { value: 1 } } }),
    ];
    const acls = {
      reserve_resources: [{ principals: NONE, roles: some("web") }],
      unreserve_resources: [{ principals: NONE, reserver_principals: some("ops") }],
      create_volumes: [{ principals: NONE, roles: some("web") }],
      destroy_volumes: [{ principals: NONE, creator_principals: some("ops") }],
      resize_volumes: [{ principals: NONE, roles: some("web") }],
    };
    const leader = master("1.9.0", acls);
    assert.deepEqual(
      operations.map((operation) => operationRefusal(leader.state, "x", operation)),
      [
        "Not authorized to reserve resources as 'x'",
        "Not authorized to unreserve resources as 'x'",
        "Not authorized to create persistent volumes as 'x'",
        "Not authorized to destroy persistent volumes as 'x'",
        "Not authorized to grow a volume as 'x'",
        "Not authorized to shrink a volume as 'x'",
      ],
    );
    assert.equal(operationRefusal(leadingMaster("1.4.3").state, "x", operations[0]!), undefined);
    const [agentId = ""] = leader.agents("disk:64");
    const [reserve] = operations;
    const reply = operatorOf(leader.state)((step) => operateAsOperator(step, agentId, reserve!, "ops"));
    assert.equal(reply.status, 403);
    const [offer] = offered(leader.subscribe("c", { principal: "ops", role: "web" }));
    leader.call("M-0000", {
      type: "ACCEPT",
      accept: {
        offer_ids: [{ value: offer?.id ?? "" }],
        operations: [{ type: "RESERVE", reserve: { resources: [reserved] } }],
      },
    });
    assert.deepEqual(leader.state.agents.get(agentId)?.made, []);
  });

  it("refuse quotas and weights of roles to operators, and leave them as they are", () => {
    const closed = [{ principals: NONE, roles: some("web") }];
    const leader = master("1.11.0", { update_quotas: closed, update_weights: closed });
    const operate = operatorOf(leader.state);
    const config = (role: string) => ({ role, guarantees: {}, limits: { cpus: 1 } });
    const weigh = (role: string): number =>
      operate((step) => updateWeights(step, [{ role, weight: 2 }], "ops")).status;
    const set = (role: string): number =>
      operate((step) => updateQuotas(step, [config(role)], false, "ops")).status;
    assert.deepEqual([set("web"), set("db"), weigh("web"), weigh("db")], [403, 200, 403, 200]);
    assert.equal(operate((step) => removeQuota(step, "web", "ops")).status, 403);
    const { quotas, weights } = leader.state.operator;
    assert.deepEqual([[...quotas.keys()], [...weights.keys()]], [["db"], ["db"]]);
  });

  it("let quotas of 0.27 to 1.2 be set for some roles, and removed by those who may remove what somebody set", () => {
    const acls = {
      set_quotas: [
        { principals: ANY, roles: some("web", "db") },
        { principals: NONE, roles: ANY },
      ],
      remove_quotas: [
        { principals: some("ops"), quota_principals: ANY },
        { principals: some("web"), quota_principals: some("web") },
        { principals: NONE, quota_principals: ANY },
      ],
    };
    const cpus = { name: "cpus", type: "SCALAR", scalar: { value: 1 } };
    for (const tag of ["0.28.3", "1.2.3"]) {
      const leader = master(tag, acls);
      const set = (role: string, principal: string): number => {
        const quota = { role, force: true, guarantee: [cpus] };
        return ask(leader, "POST", "/quota", quota, { principal }).status;
      };
      assert.deepEqual([set("web", "web"), set("db", "ops"), set("other", "ops")], [200, 200, 403], tag);
      const remove = (role: string, principal: string): number =>
        ask(leader, "DELETE", `/quota/${role}`, undefined, { principal }).status;
      assert.deepEqual(
        [remove("db", "web"), remove("web", "web"), remove("db", "ops")],
        [403, 200, 200],
        tag,
      );
    }
  });

  it("show quotas and weights of some roles only", () => {
    const closed = [{ principals: NONE, roles: some("db") }];
    const leader = master("1.11.0", { get_quotas: closed, view_roles: closed });
    for (const role of ["web", "db"]) {
      leader.state.operator.quotas.set(role, { guarantees: {}, limits: { cpus: 1 } });
      leader.state.operator.weights.set(role, 2);
    }
    const told = ["/quota", "/weights"].map((path) => String(ask(leader, "GET", path).body));
    assert.deepEqual(
      told.map((text) => [text.includes('"web"'), text.includes('"db"')]),
      [
        [true, false],
        [true, false],
      ],
    );
  });

  it("refuse maintenance, drained agents and those that are gone to whom they do not allow it", () => {
    const only = (member: string) => [{ principals: some("ops"), [member]: ANY }];
    const leader = master("1.11.0", {
      permissive: false,
      register_agents: [{ principals: ANY, agents: ANY }],
      ...Object.fromEntries(
        ["get", "update"].map((verb) => [`${verb}_maintenance_schedules`, only("machines")]),
      ),
      ...Object.fromEntries(
        ["start_maintenances", "stop_maintenances", "get_maintenance_statuses"].map((name) => [
          name,
          only("machines"),
        ]),
      ),
      drain_agents: [{ principals: ANY, agents: ANY }],
      ...{ deactivate_agents: only("agents"), reactivate_agents: only("agents") },
      mark_agents_gone: only("agents"),
    });
    const [first = "", second = ""] = leader.agents("cpus:1", "cpus:1");
    const agent_id = { value: first };
    const machines = [{ hostname: "agent2", ip: "10.0.1.2" }];
    const windows = [{ machine_ids: machines, unavailability: { start: { nanoseconds: 1 } } }];
    const calls: readonly JsonObject[] = [
      { type: "DRAIN_AGENT", drain_agent: { agent_id, mark_gone: true } },
      { type: "DEACTIVATE_AGENT", deactivate_agent: { agent_id } },
      { type: "REACTIVATE_AGENT", reactivate_agent: { agent_id } },
      { type: "UPDATE_MAINTENANCE_SCHEDULE", update_maintenance_schedule: { schedule: { windows } } },
      { type: "START_MAINTENANCE", start_maintenance: { machines } },
      { type: "STOP_MAINTENANCE", stop_maintenance: { machines } },
      { type: "MARK_AGENT_GONE", mark_agent_gone: { agent_id } },
    ];
    const shown = (principal: string): boolean[] =>
      ["/maintenance/schedule", "/maintenance/status"].map((path) =>
        String(ask(leader, "GET", path, undefined, { principal }).body).includes("agent2"),
      );
    for (const call of calls) {
      const [refused, done] = ["x", "ops"].map(
        (principal) => () => ask(leader, "POST", "/api/v1", call, { principal }).status,
      );
      assert.equal(refused!(), 403, JSON.stringify(call));
      if (call.type === "DRAIN_AGENT") continue;
      assert.equal(done!(), 200, JSON.stringify(call));
      if (call.type === "START_MAINTENANCE") {
        assert.deepEqual(
          [shown("x"), shown("ops")],
          [
            [false, false],
            [true, true],
          ],
        );
      }
    }
    const plain = { type: "DRAIN_AGENT", drain_agent: { agent_id: { value: second } } };
    assert.equal(ask(leader, "POST", "/api/v1", plain, { principal: "x" }).status, 400, "unknown by now");
  });

  it("close logs and their level, from 1.4 on by the master's call too", () => {
    const acls = {
      set_log_level: [{ principals: NONE, level: ANY }],
      access_mesos_logs: [{ principals: NONE, logs: ANY }],
    };
    const level = { level: 1, duration: { nanoseconds: 1e9 } };
    const around = { flags: {}, logFile: __filename } as unknown as MasterFacts["around"];
    const answers = (tag: string): number[] =>
      [
        { type: "SET_LOGGING_LEVEL", set_logging_level: level },
        { type: "READ_FILE", read_file: { path: "/master/log", offset: 0 } },
      ].map((call) => ask(master(tag, acls), "POST", "/api/v1", call, { around }).status);
    assert.deepEqual(
      [answers("1.3.2"), answers("1.4.0")],
      [
        [200, 403],
        [403, 403],
      ],
    );
  });

  it("keep agents out from 1.3 on, where nobody is allowed to register them", () => {
    const count = (tag: string): number => {
      const leader = master(tag, { permissive: false });
      leader.happen({ kind: "agent", message: { kind: "register", info: agentInfo(1, "cpus:1", tag) } });
      return leader.state.agents.size;
    };
    assert.deepEqual(["1.2.3", "1.3.0"].map(count), [1, 0]);
  });

  it("close some endpoints to principals, on masters and agents", () => {
    const acls = readAcls(
      "1.4.3",
      { get_endpoints: [{ principals: NONE, paths: some("/metrics/snapshot") }] },
      silent,
    );
    const ask = (path: string): unknown => {
      const access = {
        role: "agent",
        tag: "1.4.3",
        closing: new Map(),
        known: { secrets: undefined },
        acls,
      } as const;
      const admission = admit(access, { method: "GET", path, headers: {} }, Date.now());
      return "refused" in admission ? admission.refused.status : "open";
    };
    assert.deepEqual(["/metrics/snapshot", "/containers", "/state"].map(ask), [403, "open", "open"]);
  });
});
