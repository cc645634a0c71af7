// A cell without a cluster. Its tests replace the functions that would reach one, with `mock.method`,
// once in each test: restoring a function that was replaced twice would bring back the first replacement.
import { mkdtempSync, rmSync } from "node:fs";
import * as os from "node:os";
import * as path from "node:path";
import { mock } from "node:test";
import type { Gap, Json, Message } from "../../../automation/observation/exchange/message";
import type { Recording } from "../../../automation/observation/exchange/recording";
import type { Cell } from "../../../automation/runs/cell/cell";
import type { CellJob } from "../../../automation/worker/protocol";
import { keyedFilter } from "../../../core/redaction/redact";
import { cluster, clusterFile } from "../config/problems";
import { plain } from "./attempt-facts";
import { samplePlan } from "../fixtures";

export function prepared(settings: string) {
  const spec = cluster(clusterFile(`mesos: "1.11.0"\n${settings}`));
  return { spec, plan: samplePlan(spec), ownership: { run: "r", cell: "c" } };
}

export const bare = prepared("masters: { count: 3 }\nagents: [{ count: 2 }]");
export const withContainer = prepared("containers: { db: { image: x } }");

export const since = "2026-01-31T12:00:00.000Z";

let out = "";

/** Call this in a `describe`. Each of its tests gets a new folder for the cell, and the real functions back. */
export function useCells(): void {
  beforeEach(() => (out = mkdtempSync(path.join(os.tmpdir(), "mesos-matrix-cell-"))));
  afterEach(() => {
    mock.reset();
    rmSync(out, { recursive: true, force: true });
  });
}

export function jobWith(job: object = {}, after = bare): CellJob {
  const test = { command: ["true"], env: {}, timeout: 60 };
  const keep = { passed: false, failed: false };
  const change = { after };
  return {
    kind: "cell",
    change,
    test,
    out,
    key: "k",
    names: [],
    policy: plain,
    keep,
    ...job,
  } as unknown as CellJob;
}

/** A cell whose cluster is ready for its test. */
export function cellWith(cell: object = {}, job: object = {}, after = bare): Cell {
  const ignore = (): void => undefined;
  return {
    parent: "",
    signal: new AbortController().signal,
    turn: new AbortController().signal,
    frameworkSeen: new AbortController(),
    progress: ignore,
    warn: ignore,
    share: ignore,
    announce: ignore,
    endTurn: ignore,
    job: jobWith(job, after),
    plan: after.plan,
    secrets: keyedFilter("k"),
    up: { kind: "ready" },
    isTestable: true,
    isUnused: false,
    recording: undefined,
    since,
    ...cell,
  };
}

export const interrupted = { signal: AbortSignal.abort() };

/** A recording whose messages the test sends itself. */
export function recordingWith(gaps: readonly Partial<Gap>[] = []) {
  const listeners = new Set<(line: Message | Gap) => void>();
  return {
    gaps,
    listeners,
    listen(listener: (line: Message | Gap) => void): ReturnType<Recording["listen"]> {
      listeners.add(listener);
      return { [Symbol.dispose]: () => listeners.delete(listener) };
    },
    send: (line: Message | Gap) => listeners.forEach((listener) => listener(line)),
  };
}

export const gap = { kind: "gap", text: "lost packets" } as Gap;

export function event(type: string, body: Json): Message {
  const origin = { master: "master-1", connection: 1, protocol: "json", framework: "f" } as const;
  return { kind: "event", id: 1, at: since, ...origin, type, body };
}

export function update(state: string, status: object = {}): Message {
  const task = { task_id: { value: "t" }, agent_id: { value: "a" }, source: "SOURCE_EXECUTOR" };
  return event("UPDATE", { update: { status: { ...task, state, ...status } } });
}

/** Returns the arguments of each call of a mock. */
export function callsOf(fake: { mock: { calls: readonly { arguments: unknown[] }[] } }): unknown[][] {
  return fake.mock.calls.map((call) => call.arguments);
}
