import { randomUUID } from "node:crypto";

/** The fields of a status update that tests use. */
export interface TaskUpdate {
  readonly task: string;
  readonly state: string;
  readonly message?: string;
}

interface Event {
  readonly type: string;
  readonly subscribed?: { readonly framework_id: object };
  readonly offers?: { readonly offers: readonly { readonly id: object; readonly agent_id: object }[] };
  readonly update?: {
    readonly status: {
      readonly task_id: { readonly value: string };
      readonly state: string;
      readonly message?: string;
      readonly uuid?: string;
      readonly agent_id: object;
    };
  };
}

const scalar = (name: string, value: number): object => ({ name, type: "SCALAR", scalar: { value } });
const resources = [scalar("cpus", 0.1), scalar("mem", 32), scalar("disk", 8)];

/**
 * Runs commands as tasks of a v1 API framework, separately or as one group. Returns all status updates in
 * order, once every task has ended.
 */
export async function runTasks(
  master: string,
  commands: Readonly<Record<string, string>>,
  { group }: { readonly group: boolean },
): Promise<TaskUpdate[]> {
  const cancel = AbortSignal.timeout(60_000);
  let stream = "";
  let framework: object | undefined;
  const call = async (body: object): Promise<Response> => {
    const response = await fetch(`http://${master}/api/v1/scheduler`, {
      method: "POST",
      headers: {
        "Content-Type": "application/json",
        Accept: "application/json",
        ...(stream === "" ? {} : { "Mesos-Stream-Id": stream }),
      },
      body: JSON.stringify({ ...body, ...(framework === undefined ? {} : { framework_id: framework }) }),
      signal: cancel,
    });
    if (!response.ok) throw new Error(`the master answered ${response.status}: ${await response.text()}`);
    return response;
  };
  const info = {
    user: "root",
    name: `test-${randomUUID()}`,
    roles: ["*"],
    capabilities: [{ type: "MULTI_ROLE" }],
  };
  const answer = await call({ type: "SUBSCRIBE", subscribe: { framework_info: info } });
  stream = answer.headers.get("Mesos-Stream-Id") ?? "";
  const running = new Set(Object.keys(commands));
  const updates: TaskUpdate[] = [];
  let launched = false;
  for await (const event of events(answer)) {
    framework ??= event.subscribed?.framework_id;
    const offer = event.offers?.offers[0];
    if (offer !== undefined && !launched) {
      launched = true;
      const tasks = Object.entries(commands).map(([value, command]) => ({
        name: value,
        task_id: { value },
        agent_id: offer.agent_id,
        resources,
        command: { value: command },
      }));
      const executor = {
        type: "DEFAULT",
        executor_id: { value: "group" },
        framework_id: framework,
        resources,
      };
      const operation = group
        ? { type: "LAUNCH_GROUP", launch_group: { executor, task_group: { tasks } } }
        : { type: "LAUNCH", launch: { task_infos: tasks } };
      await call({ type: "ACCEPT", accept: { offer_ids: [offer.id], operations: [operation] } });
    }
    if (event.update === undefined) continue;
    const { task_id, state, message, uuid, agent_id } = event.update.status;
    if (uuid !== undefined) await call({ type: "ACKNOWLEDGE", acknowledge: { agent_id, task_id, uuid } });
    updates.push({ task: task_id.value, state, ...(message === undefined ? {} : { message }) });
    if (!["TASK_STARTING", "TASK_RUNNING"].includes(state)) running.delete(task_id.value);
    if (running.size === 0) break;
  }
  // Closing the event stream removes the framework, because it has no failover timeout.
  return updates;
}

/** Parses an event stream in which each event is preceded by its length in bytes and a newline. */
async function* events({ body }: Response): AsyncGenerator<Event> {
  let waiting = Buffer.alloc(0);
  for await (const chunk of body ?? []) {
    waiting = Buffer.concat([waiting, chunk as Uint8Array]);
    for (;;) {
      const start = waiting.indexOf("\n") + 1;
      const end = start + Number(waiting.subarray(0, start).toString());
      if (start === 0 || waiting.length < end) break;
      yield JSON.parse(waiting.subarray(start, end).toString()) as Event;
      waiting = waiting.subarray(end);
    }
  }
}
