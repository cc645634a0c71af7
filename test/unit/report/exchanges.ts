import { createHash } from "node:crypto";
import type { Exchange, Json, Message, Records } from "../../../automation/observation/exchange/message";
import type { RunReport } from "../../../automation/report/run-report";
import { cellResult, runReport } from "./fixtures";

/** The number of messages that one task adds to a record. */
export const messagesPerTask = 9;

/** Builds the record of a framework that runs tasks one by one. The task called `failing` ends as TASK_FAILED. */
export function exchangeOf(seed: string, tasks: readonly string[], failing?: string): Exchange {
  const messages: Message[] = [];
  const random = (salt: string): Buffer =>
    createHash("sha256").update(`${seed} ${salt} ${messages.length}`).digest().subarray(0, 16);
  const uuid = (salt: string): string =>
    random(salt)
      .toString("hex")
      .replace(/(.{8})(.{4})(.{4})(.{4})/, "$1-$2-$3-$4-");
  const add = (message: Pick<Message, "kind" | "type"> & Partial<Message>): number => {
    const at = new Date(Date.UTC(2026, 0, 31, 12) + messages.length * 37).toISOString();
    return messages.push({
      id: messages.length + 1,
      at,
      master: "master-1",
      connection: 1,
      protocol: "json",
      ...message,
    });
  };
  const event = (type: string, content: Json): number =>
    add({ kind: "event", type, inReplyTo: 1, body: { type, [type.toLowerCase()]: content } });
  const call = (type: string, content: Json, status = 202): void => {
    const headers = { "content-type": "application/json", host: "10.0.0.21:5050" };
    const body = { type, [type.toLowerCase()]: content };
    const inReplyTo = add({ kind: "call", type, url: "/api/v1/scheduler", headers, body });
    add({ kind: "response", type, inReplyTo, status, headers: { "content-length": "0" } });
  };
  const agent_id = { value: `${uuid("master")}-S0` };
  const resources = ["cpus", "mem", "disk"].map((name) => ({
    name,
    type: "SCALAR",
    scalar: { value: 32 },
    role: "*",
  }));

  call("SUBSCRIBE", { framework_info: { name: "shop", user: "root" } }, 200);
  event("SUBSCRIBED", { framework_id: { value: `${uuid("master")}-0000` } });
  for (const name of tasks) {
    const id = { value: `${uuid("offer")}-O1` };
    const task_id = { value: `${name}.${uuid("task")}` };
    event("OFFERS", { offers: [{ id, agent_id, hostname: "10.0.1.1", resources }] });
    const task_infos = [{ name, task_id, agent_id, resources, command: { value: "./serve" } }];
    call("ACCEPT", { offer_ids: [id], operations: [{ type: "LAUNCH", launch: { task_infos } }] });
    const end =
      name === failing
        ? { state: "TASK_FAILED", message: `${name} exited with status 1` }
        : { state: "TASK_FINISHED" };
    for (const status of [{ state: "TASK_RUNNING" }, end]) {
      const ids = { task_id, agent_id, uuid: random("update").toString("base64") };
      const container_status = {
        container_id: { value: uuid("container") },
        executor_pid: random("pid").readUInt8(),
      };
      event("UPDATE", { status: { ...ids, ...status, source: "SOURCE_EXECUTOR", container_status } });
      call("ACKNOWLEDGE", ids);
    }
  }
  call("TEARDOWN", {});
  return { messages, gaps: [] };
}

/** Builds a run of a passed cell, `old`, and a cell `new` whose lead is that a task failed. */
export function comparedRun(
  tasks: readonly string[],
  failing: string,
): { readonly report: RunReport; readonly records: Records; readonly failed: Exchange } {
  const passed = exchangeOf("old", tasks);
  const failed = exchangeOf("new", tasks, failing);
  const message = 3 + tasks.indexOf(failing) * messagesPerTask + 7;
  const text = `Mesos sent TASK_FAILED for "${failing}" instead of TASK_FINISHED`;
  const against = { name: "old", displayName: "mesos=1.4.3" };
  const findings = [{ text, message, counterpart: message, reaction: failed.messages.length - 1 }];
  const report = runReport([
    cellResult(against),
    cellResult({
      ...{
        name: "new",
        displayName: "mesos=1.11.0",
        verdict: "failed",
        reason: "the test ended with exit code 1",
      },
      difference: { against, outcome: "found", findings, notes: [] },
    }),
  ]);
  return { report, records: (cell) => ({ old: passed, new: failed })[cell], failed };
}

export function taskNames(count: number): string[] {
  return Array.from({ length: count }, (_, i) => `task-${i + 1}`);
}
