import assert from "node:assert/strict";
import { readDriverMessage } from "../../src/master/drivers/driver-calls";
import type { Effect } from "../../src/master/step";
import { judgeCall, subscribeOptions } from "../../src/master/scheduler-api";
import type { JsonObject } from "../../src/wire/json";
import { libprocessMessages } from "../../src/wire/libprocess-messages";
import { events, type Master } from "./fixtures";

/** What came of a call. */
export interface Answer {
  readonly effects: readonly Effect[];
  /** Why it was refused, as the scheduler is told. */
  readonly error: string | undefined;
}

/** A scheduler, by its connection and how its calls reach a master. */
export interface Scheduler {
  readonly connection: string;
  readonly call: (master: Master, call: JsonObject) => Answer;
}

const STREAM = "c";
const PID = "scheduler(1)@10.0.0.9:4000";

/** The ways in which schedulers speak to masters, which are to treat them alike. */
export const SCHEDULERS: Readonly<Record<string, Scheduler>> = {
  "of the v1 API": { connection: STREAM, call: callByHttp },
  "with a driver": { connection: PID, call: callByDriver },
};

function callByHttp(master: Master, call: JsonObject): Answer {
  const stream: Record<string, string> = call.type === "SUBSCRIBE" ? {} : { "mesos-stream-id": STREAM };
  const judged = judgeCall(master.state, {
    ...{ method: "POST", path: "/api/v1/scheduler", query: new URLSearchParams() },
    headers: { "content-type": "application/json", ...stream },
    body: Buffer.from(JSON.stringify(call)),
  });
  if (judged.kind === "refused") return { effects: [], error: String(judged.reply.body) };
  if (judged.kind === "call") return answer(master.happen(judged));
  const { framework_info: framework } = judged.call;
  const options = subscribeOptions(master.state.config.tag, judged.call);
  return answer(master.happen({ kind: "subscribe", connection: STREAM, framework, options }));
}

function callByDriver(master: Master, call: JsonObject): Answer {
  const { tag } = master.state.config;
  const body = libprocessMessages(tag).toProtobuf("scheduler.Call", call);
  const message = readDriverMessage(tag, { from: PID, name: "mesos.scheduler.Call", body });
  assert.ok(message);
  return answer(master.happen({ kind: "driver", from: PID, message }));
}

function answer(effects: readonly Effect[]): Answer {
  const [event] = events(effects, "ERROR");
  return { effects, error: (event?.error as { message: string } | undefined)?.message };
}
