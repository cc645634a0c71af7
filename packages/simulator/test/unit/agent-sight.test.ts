import assert from "node:assert/strict";
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { sandboxPath } from "../../src/agent/processes/sandbox";
import { answerAgent } from "../../src/agent/routes";
import type { AgentFacts } from "../../src/agent/facts";
import { NestedContainers } from "../../src/agent/containers/nested";
import type { HttpReply } from "../../src/http/message";
import { LoggingLevel } from "../../src/logging-level";
import { parseResources } from "../../src/resources/parse";
import { readAcls } from "../../src/security/acls";
import type { Json, JsonObject } from "../../src/wire/json";
import { ANY, NONE, onlyWeb } from "./acl-scenes";
import { agentInfo, framework, NOW, taskInfo } from "./fixtures";
import { TestAgent } from "./test-agent";

const onlyOps = (member: string): Json => [
  { principals: { values: ["ops"] }, [member]: ANY },
  { principals: NONE, [member]: ANY },
];

/** An agent that runs t1 and, as the user db, t2 of the framework web, and t3 of db. */
class Scene {
  readonly agent: TestAgent;
  private readonly facts: AgentFacts;

  constructor(tag: string, acls: JsonObject, workDir = "/nowhere") {
    const resources = parseResources("cpus:4;mem:512;disk(web):64;disk(db):32");
    this.agent = new TestAgent({ tag, info: { ...agentInfo(1, "cpus:1", tag), resources } }).registered();
    const [web, db] = ["web", "db"].map((user) => framework({ id: { value: user }, user, name: user }));
    this.agent.run(taskInfo("t1"), web);
    const other = taskInfo("t2");
    this.agent.run({ ...other, command: { ...other.command!, user: "db" } }, web);
    this.agent.run(taskInfo("t3"), db);
    const refuse = (): never => assert.fail("nobody asks for it");
    this.facts = {
      state: this.agent.state,
      around: { flags: { port: "5051" }, logDir: "/var/log", logFile: join(workDir, "log"), workDir },
      now: NOW,
      logging: new LoggingLevel(() => undefined),
      nested: new NestedContainers(this.agent.state),
      acls: readAcls(tag, acls, () => undefined),
      ...{ execute: refuse, fromPeer: refuse },
    };
  }

  ask(principal: string, path: string, call?: JsonObject): HttpReply {
    const headers = { "content-type": "application/json" };
    const body = Buffer.from(call === undefined ? "" : JSON.stringify(call));
    const method = call === undefined ? "GET" : "POST";
    return answerAgent(this.facts, { method, path, query: new URLSearchParams(), headers, body, principal });
  }

  state(principal: string): JsonObject {
    return JSON.parse(String(this.ask(principal, "/state").body)) as JsonObject;
  }

  /** Names of what /state shows: frameworks with their executors' tasks. */
  tasks(principal: string): string[] {
    return objects(this.state(principal).frameworks).map(({ name, executors }) => {
      const ids = objects(executors).map(({ id, tasks }) => `${id as string}(${objects(tasks).length})`);
      return `${name as string}: ${ids.join(" ")}`;
    });
  }

  call(principal: string, type: string): JsonObject {
    const said = JSON.parse(String(this.ask(principal, "/api/v1", { type }).body)) as JsonObject;
    return said[type.toLowerCase()] as JsonObject;
  }
}

const objects = (list: Json | undefined): readonly JsonObject[] => list as readonly JsonObject[];

describe("what simulated agents show", () => {
  it("are frameworks, executors and tasks of the users that the ACLs name", () => {
    const all = ["web: t1(1) t2(1)", "db: t3(1)"];
    for (const [acl, seen, launched] of [
      ["view_frameworks", ["web: t1(1) t2(1)"], 2],
      ["view_executors", ["web: t1(1)", "db: "], 1],
      ["view_tasks", ["web: t1(1) t2(0)", "db: t3(0)"], 1],
    ] as const) {
      const scene = new Scene("1.11.0", { [acl]: onlyWeb("users") });
      assert.deepEqual([scene.tasks("x"), scene.tasks("ops")], [seen, all], acl);
      const count = (principal: string): number =>
        objects(scene.call(principal, "GET_TASKS").launched_tasks).length;
      assert.deepEqual([count("x"), count("ops")], [launched, 3], acl);
    }
  });

  it("are reservations for the roles that view_roles names, from 1.5 on", () => {
    const reserved = (tag: string): unknown[] => {
      const state = new Scene(tag, { view_roles: onlyWeb("roles") }).state("x");
      return ["reserved_resources", "reserved_resources_full"].map((member) =>
        Object.keys(state[member] as JsonObject),
      );
    };
    assert.deepEqual(reserved("1.4.3"), [
      ["web", "db"],
      ["web", "db"],
    ]);
    assert.deepEqual(reserved("1.5.0"), [["web"], ["web"]]);
  });

  it("are sandboxes of the users that access_sandboxes names, and the log to whom access_mesos_logs allows it", () => {
    const folder = mkdtempSync(join(tmpdir(), "sight-"));
    try {
      const acls = { access_sandboxes: onlyWeb("users"), access_mesos_logs: onlyOps("logs") };
      const scene = new Scene("1.11.0", acls, folder);
      writeFileSync(join(folder, "log"), "said");
      const sandboxes = [...scene.agent.state.executors.values()].map((one) =>
        sandboxPath(folder, "S0", one),
      );
      for (const sandbox of sandboxes) mkdirSync(sandbox, { recursive: true });
      const statuses = (principal: string): number[] =>
        [...sandboxes, "/slave/log"].map((path) => {
          const call = path === "/slave/log" ? "READ_FILE" : "LIST_FILES";
          const member = call === "READ_FILE" ? { path, offset: 0 } : { path };
          return scene.ask(principal, "/api/v1", { type: call, [call.toLowerCase()]: member }).status;
        });
      assert.deepEqual(statuses("x"), [200, 403, 403, 403]);
      assert.deepEqual(statuses("ops"), [200, 200, 200, 200]);
    } finally {
      rmSync(folder, { recursive: true });
    }
  });

  it("are flags to whom view_flags allows it; GET_FLAGS tells everybody before 1.2", () => {
    const statuses = (tag: string, principal: string): unknown[] => {
      const scene = new Scene(tag, {
        view_flags: [{ principals: { values: ["ops"] }, flags: ANY }],
        permissive: false,
      });
      const { flags, log_dir } = scene.state(principal);
      return [
        scene.ask(principal, "/flags").status,
        scene.ask(principal, "/api/v1", { type: "GET_FLAGS" }).status,
        flags !== undefined && log_dir !== undefined,
      ];
    };
    assert.deepEqual(statuses("1.11.0", "x"), [403, 403, false]);
    assert.deepEqual(statuses("1.1.3", "x"), [403, 200, false]);
    assert.deepEqual(statuses("1.11.0", "ops"), [200, 200, true]);
  });
});

describe("simulated agents with ACLs", () => {
  it("refuse changes of resource providers, images and the log's level to whom they are not allowed", () => {
    const calls: readonly JsonObject[] = [
      { type: "PRUNE_IMAGES" },
      { type: "SET_LOGGING_LEVEL", set_logging_level: { level: 1, duration: { nanoseconds: 1e9 } } },
      {
        type: "MARK_RESOURCE_PROVIDER_GONE",
        mark_resource_provider_gone: { resource_provider_id: { value: "p" } },
      },
      { type: "REMOVE_RESOURCE_PROVIDER_CONFIG", remove_resource_provider_config: { type: "t", name: "n" } },
    ];
    const acls = {
      ...{ prune_images: onlyOps("images"), set_log_level: onlyOps("level") },
      mark_resource_providers_gone: onlyOps("resource_providers"),
      modify_resource_provider_configs: onlyOps("resource_providers"),
    };
    const scene = new Scene("1.11.0", acls);
    const statuses = (principal: string): number[] =>
      calls.map((call) => scene.ask(principal, "/api/v1", call).status);
    assert.deepEqual(
      [statuses("x"), statuses("ops")],
      [
        [403, 403, 403, 403],
        [200, 200, 200, 500],
      ],
    );
  });
});
