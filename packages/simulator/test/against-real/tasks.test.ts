import assert from "node:assert/strict";
import { once } from "node:events";
import { type AddressInfo, createServer, type Socket } from "node:net";
import type { Json, JsonObject } from "../../src/wire/json";
import { postCall, readRecords, TestScheduler } from "../../../../test/helpers/scheduler";
import { until } from "../../../../test/helpers/until";
import { read } from "../integration/programs";
import { general } from "./conversation";
import { releases, withBoth, type Cluster } from "./clusters";

/**
 * Tasks by id, with the last status of each. They begin with `wait`, which ends once the framework knows that they run. Those that
 * are killed have no shell above them: whether it or its child ends first is chance, and both say so.
 */
const tasksWith = (
  wait: string,
): readonly { readonly id: string; readonly last: string; readonly more: JsonObject }[] => [
  { id: "ends", last: "TASK_FINISHED", more: { command: { value: wait } } },
  { id: "fails", last: "TASK_FAILED", more: { command: { value: `${wait}; exit 3` } } },
  { id: "is-no-program", last: "TASK_FAILED", more: { command: { value: `${wait}; /no/such/program` } } },
  {
    id: "has-arguments",
    last: "TASK_FINISHED",
    more: {
      command: {
        shell: false,
        value: "/bin/sh",
        arguments: ["sh", "-c", `${wait}; test "$A" = b`],
        ...env("A", "b"),
      },
    },
  },
  {
    id: "is-killed",
    last: "TASK_KILLED",
    more: { command: { value: "exec sleep 600" }, labels: labels("a", "b") },
  },
  {
    id: "is-checked",
    last: "TASK_KILLED",
    more: {
      command: { value: "exec sleep 600" },
      health_check: { type: "COMMAND", command: { value: "true" }, delay_seconds: 0, interval_seconds: 60 },
    },
  },
];

function env(name: string, value: string): JsonObject {
  return { environment: { variables: [{ name, value }] } };
}

function labels(key: string, value: string): JsonObject {
  return { labels: [{ key, value }] };
}

describe("tasks on a simulated cluster beside those on a real one", function () {
  this.timeout(300_000);

  for (const tag of releases()) {
    it(`are told of alike to frameworks and operators, and counted alike (${tag})`, async () => {
      await withBoth(tag, ["--allocation_interval=50ms"], async (...clusters) => {
        const [real, simulated] = await Promise.all(clusters.map(live));
        assert.ok(real && simulated);
        for (const part of ["updates", "metrics", "state"] as const)
          assert.deepEqual(simulated[part], real[part], part);
        for (const [i, theirs] of real.events.entries()) {
          const ours: JsonObject[] = simulated.events[i] ?? [];
          const comparable = [...ours, ...theirs].some(ranAtOnce) ? withoutStart : (all: JsonObject[]) => all;
          assert.deepEqual(comparable(ours).map(general), comparable(theirs).map(general), "events");
        }
      });
    });
  }
});

const JSON_BOTH = { "Content-Type": "application/json", Accept: "application/json" };

interface Life {
  readonly updates: Json;
  /** The operator's events for each task. */
  readonly events: JsonObject[][];
  readonly metrics: Json;
  readonly state: Json;
}

/**
 * Beside a status stands the newest state that the agent knows (mesos.proto, TaskUpdated). Whether a task that starts runs already
 * when the agent tells of its start is chance. If it does, the status TASK_RUNNING changes no state, and causes no event.
 */
function ranAtOnce(event: JsonObject): boolean {
  const { state, status } = (event.task_updated ?? {}) as JsonObject;
  return state === "TASK_RUNNING" && (status as JsonObject).state === "TASK_STARTING";
}

/** Leaves out the events that depend on that chance. */
function withoutStart(events: JsonObject[]): JsonObject[] {
  return events.filter((event) => {
    const { state } = (event.task_updated ?? {}) as JsonObject;
    return state !== "TASK_STARTING" && state !== "TASK_RUNNING";
  });
}

/** Runs the tasks one after the other. */
async function live({ master }: Cluster): Promise<Life> {
  const response = await postCall(master, '{"type":"SUBSCRIBE"}', JSON_BOTH, undefined, "/api/v1");
  const events: JsonObject[] = [];
  readRecords(response, (record) => events.push(JSON.parse(record) as JsonObject));
  await until("the operator's SUBSCRIBED", () => events[0]);
  using scheduler = await TestScheduler.subscribe(master, { name: "one" });
  const waiting: Socket[] = [];
  const gate = createServer((task) => waiting.push(task))
    .listen(0, "127.0.0.1")
    .unref();
  await once(gate, "listening");
  const tasks = tasksWith(
    `bash -c 'cat </dev/tcp/127.0.0.1/${(gate.address() as AddressInfo).port}'; sleep 1`,
  );
  for (const { id, last, more } of tasks) {
    const agent_id = { value: await scheduler.launch(id, "", 0.1, more) };
    await scheduler.reached(id, "TASK_RUNNING");
    if (last === "TASK_KILLED") {
      if ("health_check" in more)
        await until("a health", () => scheduler.updates.find(({ healthy }) => healthy !== undefined));
      await scheduler.call({ type: "KILL", kill: { task_id: { value: id }, agent_id } });
    } else (await until(`${id} waits`, () => waiting.shift())).destroy();
    await scheduler.reached(id, last);
  }
  gate.close();
  const metrics = await until("every acknowledgement is counted", async () => {
    const now = (await read(master, "/metrics/snapshot")) ?? {};
    const { length } = scheduler.updates.filter(({ uuid }) => uuid !== undefined);
    return now["master/valid_status_update_acknowledgements"] === length ? now : undefined;
  });
  const state = (await read(master, "/state")) ?? {};
  response.destroy();
  return {
    updates: scheduler.updates.map((status) => general(status as unknown as JsonObject)),
    events: tasks.map(({ id }) => events.filter((event) => JSON.stringify(event).includes(`"${id}"`))),
    metrics: Object.fromEntries(
      Object.entries(metrics).filter(([name]) =>
        /^master\/(tasks?_|valid_|invalid_|messages_status)/.test(name),
      ),
    ) as JsonObject,
    state: (state.frameworks as { completed_tasks: Json[] }[]).map(({ completed_tasks: done }) =>
      done.map(general),
    ),
  };
}
