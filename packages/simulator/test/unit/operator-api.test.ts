import assert from "node:assert/strict";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { knowsCall } from "../../../../core/mesos/api/calls";
import { allVersions } from "../../../../core/mesos/versions";
import { LoggingLevel } from "../../src/logging-level";
import { answerOperator } from "../../src/master/operator/operator-api";
import type { MasterFacts } from "../../src/master/facts";
import type { JsonObject } from "../../src/wire/json";
import { v1Messages } from "../../src/wire/message-set";
import { leadingMaster, NOW, operatorOf } from "./fixtures";
import { withRunningTask } from "./scenes";

describe("the operator API of a simulated master", () => {
  it("knows each call from its own version on", () => {
    const first = (type: string): string | undefined =>
      allVersions().find(({ tag }) => knowsCall("master", tag, type))?.tag;
    assert.deepEqual(["GET_MASTER", "TEARDOWN", "GET_OPERATIONS", "UPDATE_QUOTA", "DRAIN_AGENT"].map(first), [
      ...["1.0.0-rc3", "1.5.0-rc1", "1.6.0-rc1", "1.8.0-rc1", "1.9.0-rc1"],
    ]);
    const teardown = { type: "TEARDOWN", teardown: { framework_id: { value: "F" } } };
    assert.match(ask("1.4.3", teardown), /^400 .*Failed to find enum for 'TEARDOWN'/);
    assert.match(ask("1.5.0", teardown), /^400 No framework found with specified ID/);
    assert.match(ask("1.5.0", { type: "TEARDOWN" }), /^400 .*Expecting 'teardown' to be present/);
  });

  it("keeps weights, and refuses those that are not positive", () => {
    const state = leadingMaster().state;
    const set = (weight: number): string =>
      ask(
        "1.11.0",
        { type: "UPDATE_WEIGHTS", update_weights: { weight_infos: [{ role: "x", weight }] } },
        state,
      );
    assert.match(set(0), /^400 .*Weights must be positive/);
    assert.equal(set(2.5), "200 ");
    assert.match(
      ask("1.11.0", { type: "GET_WEIGHTS" }, state),
      /"weight_infos":\[{"weight":2.5,"role":"x"}\]/,
    );
  });

  it("shows its log, from 1.1 on also what is in it", () => {
    const log = join(mkdtempSync(join(tmpdir(), "master-log-")), "mesos-master.INFO");
    writeFileSync(log, "Elected\n");
    const asked = (tag: string, call: JsonObject) => ask(tag, call, leadingMaster(tag).state, log);
    const read = { type: "READ_FILE", read_file: { path: "/master/log", offset: 0 } };
    try {
      const list = (path: string): string => asked("1.0.4", { type: "LIST_FILES", list_files: { path } });
      assert.match(list("/master/log"), /^200 .*"list_files":{}/, "what is no folder has no files");
      assert.match(list("/etc"), /^404 /);
      assert.match(
        asked("1.1.0", read),
        new RegExp(`^200 .*"size":8,"data":"${Buffer.from("Elected\n").toString("base64")}"`),
      );
      assert.equal(asked("1.0.4", { ...read, read_file: { path: "/master/log", offset: "0" } }), "501 ");
      assert.match(asked("1.1.0", { ...read, read_file: { path: "/etc/passwd", offset: 0 } }), /^404 /);
    } finally {
      rmSync(dirname(log), { recursive: true });
    }
  });

  it("logs more for a while", () => {
    const { state } = leadingMaster();
    const set = { level: 1, duration: { nanoseconds: 1e9 } };
    assert.equal(ask("1.11.0", { type: "SET_LOGGING_LEVEL", set_logging_level: set }, state), "200 ");
    assert.match(ask("1.11.0", { type: "GET_LOGGING_LEVEL" }, state), /"level":1/);
  });

  it("shows tasks with the status that was sent last, in JSON and in protobuf", () => {
    const { master } = withRunningTask();
    const shown = ask("1.11.0", { type: "GET_TASKS" }, master.state);
    assert.match(shown, /"status_update_state":"TASK_RUNNING"/);
    const headers = { "content-type": "application/json", accept: "application/x-protobuf" };
    const { body } = answer({ type: "GET_TASKS" }, master.state, headers);
    assert.ok(Buffer.isBuffer(body));
    const read = v1Messages("1.11.0").fromProtobuf("master.Response", body);
    const { tasks } = read.get_tasks as unknown as { tasks: { state: string }[] };
    assert.deepEqual(
      tasks.map(({ state }) => state),
      ["TASK_RUNNING"],
    );
  });
});

const logging = new LoggingLevel(() => undefined);

function ask(tag: string, call: JsonObject, state = leadingMaster(tag).state, logFile?: string): string {
  const { status, body = "" } = answer(call, state, { "content-type": "application/json" }, logFile);
  return `${status} ${body.toString()}`;
}

function answer(
  call: JsonObject,
  state: MasterFacts["state"],
  headers: Readonly<Record<string, string>>,
  logFile?: string,
) {
  const facts = {
    state,
    around: { leader: undefined, flags: {}, cluster: undefined, logDir: undefined, logFile },
    vitals: {
      ...{ leads: true, logRecovered: true, ensembleSize: 1, subscribers: 0, timers: {} },
      ...{ perFramework: true, now: NOW },
    },
    logging,
    operate: operatorOf(state),
  } as unknown as MasterFacts;
  const body = Buffer.from(JSON.stringify(call));
  return answerOperator(facts, { method: "POST", path: "/", query: new URLSearchParams(), headers, body });
}
