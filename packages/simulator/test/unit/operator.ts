import assert from "node:assert/strict";
import type { HttpReply } from "../../src/http/message";
import { LoggingLevel } from "../../src/logging-level";
import { operate } from "../../src/master/machine";
import type { Effect } from "../../src/master/step";
import { answerMaster } from "../../src/master/routes";
import type { MasterFacts } from "../../src/master/facts";
import type { Json, JsonObject } from "../../src/wire/json";
import { operatorOf, type Master } from "./fixtures";

/** The JSON at a path of a leading master. */
export function get(master: Master, path: string): JsonObject {
  return JSON.parse(String(ask(master, "GET", path).body)) as JsonObject;
}

/** What a POST is answered with; to `/api/v1` it is a call of the operator API. */
export function post(master: Master, path: string, body: Json): HttpReply {
  return ask(master, "POST", path, body);
}

/** A change that must be taken; answers what the master did then. */
export function posted(master: Master, path: string, body: Json): readonly Effect[] {
  const done: Effect[] = [];
  const { status, body: why } = ask(master, "POST", path, body, {
    operate: (change) => {
      const { said, effects } = operate(master.state, change, master.now);
      done.push(...effects);
      return said;
    },
  });
  assert.equal(status, 200, String(why));
  return done;
}

/** Any request to a master that leads and has recovered, where `more` does not say otherwise. */
export function ask(
  master: Master,
  method: string,
  path: string,
  body?: Json | Buffer,
  { principal, ...more }: Partial<MasterFacts> & { readonly principal?: string } = {},
): HttpReply {
  const facts = {
    state: master.state,
    vitals: { leads: true, timers: {}, now: master.now, ensembleSize: 1, perFramework: true },
    around: { flags: {} },
    ready: true,
    logging: new LoggingLevel(() => undefined),
    operate: operatorOf(master.state),
    ...more,
  } as unknown as MasterFacts;
  const sent = Buffer.isBuffer(body) ? body : Buffer.from(body === undefined ? "" : JSON.stringify(body));
  const headers = { "content-type": "application/json" };
  const query = new URLSearchParams();
  return answerMaster(facts, { method, path, query, headers, body: sent, principal });
}
