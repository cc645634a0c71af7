// Clusters and recorded messages for the tests of a cell.
import type { Gap, Json, Message } from "../../../automation/observation/exchange/message";
import type { Recording } from "../../../automation/observation/exchange/recording";
import { cluster, clusterFile } from "../config/problems";
import { samplePlan } from "../fixtures";

export function prepared(settings: string) {
  const spec = cluster(clusterFile(`mesos: "1.11.0"\n${settings}`));
  return { spec, plan: samplePlan(spec), ownership: { run: "r", cell: "c" } };
}

export const bare = prepared("masters: { count: 3 }\nagents: [{ count: 2 }]");
export const withContainer = prepared("containers: { db: { image: x } }");

const since = "2026-01-31T12:00:00.000Z";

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
