// Frameworks that do one thing and disconnect. Each takes the master as `host:port`.
import { randomUUID } from "node:crypto";
import { scalars, TestScheduler } from "./scheduler";
import { until } from "./until";

/** The fields of a status update that tests use. */
export interface TaskUpdate {
  readonly task: string;
  readonly state: string;
  readonly message?: string;
}

/** Without a failover timeout, Mesos removes a framework as soon as it disconnects. */
const brief = { failover_timeout: 0 };

/** Subscribes, disconnects at once, and returns the framework's id. The framework stays for an hour. */
export async function subscribeOnce(master: string, frameworkId?: string): Promise<string> {
  const id = frameworkId === undefined ? undefined : { value: frameworkId };
  const info = { name: `test-${randomUUID()}`, failover_timeout: 3600, id };
  using scheduler = await TestScheduler.subscribe(master, info, { signal: AbortSignal.timeout(20_000) });
  return scheduler.id.value;
}

/**
 * Runs commands as tasks, separately or as one group. Returns all status updates in order, once every task has ended.
 */
export async function runTasks(
  master: string,
  commands: Readonly<Record<string, string>>,
  { group }: { readonly group: boolean },
): Promise<TaskUpdate[]> {
  const info = {
    ...brief,
    name: `test-${randomUUID()}`,
    roles: ["*"],
    capabilities: [{ type: "MULTI_ROLE" }],
  };
  // Acknowledge here, so that the last update is acknowledged before the framework disconnects.
  using scheduler = await TestScheduler.subscribe(master, info, { acknowledges: false });
  const { id, agent_id } = await until("an offer", () => scheduler.offers[0]);
  const resources = scalars({ cpus: 0.1, mem: 32, disk: 8 });
  const tasks = Object.entries(commands).map(([name, value]) => ({
    ...{ name, agent_id, resources },
    ...{ task_id: { value: name }, command: { value } },
  }));
  const executor = {
    type: "DEFAULT",
    executor_id: { value: "group" },
    framework_id: scheduler.id,
    resources,
  };
  const operation = group
    ? { type: "LAUNCH_GROUP", launch_group: { executor, task_group: { tasks } } }
    : { type: "LAUNCH", launch: { task_infos: tasks } };
  await scheduler.call({ type: "ACCEPT", accept: { offer_ids: [id], operations: [operation] } });

  const running = new Set(Object.keys(commands));
  const updates: TaskUpdate[] = [];
  while (running.size > 0) {
    const what = `an update of ${[...running].join(" or ")}`;
    const { task_id, state, message, uuid } = await until(what, () => scheduler.updates.shift());
    if (uuid !== undefined)
      await scheduler.call({ type: "ACKNOWLEDGE", acknowledge: { agent_id, task_id, uuid } });
    updates.push({ task: task_id.value, state, ...(message === undefined ? {} : { message }) });
    if (!["TASK_STARTING", "TASK_RUNNING"].includes(state)) running.delete(task_id.value);
  }
  return updates;
}

/** Declines offers until either limit is reached, and returns how many it declined. */
export async function declineOffers(
  master: string,
  role: string,
  limits: { readonly offers: number; readonly seconds: number },
): Promise<number> {
  using scheduler = await TestScheduler.subscribe(master, { ...brief, name: "picky", role });
  // Count the time from here, so that a slow master cannot use it up before the framework has subscribed.
  const deadline = Date.now() + limits.seconds * 1000;
  let declined = 0;
  const isDone = async (): Promise<true | undefined> => {
    const offer_ids = scheduler.offers.splice(0).map(({ id }) => id);
    if (offer_ids.length > 0) await scheduler.call({ type: "DECLINE", decline: { offer_ids } });
    declined += offer_ids.length;
    return declined >= limits.offers || scheduler.ended || Date.now() > deadline || undefined;
  };
  await until("the last offer", isDone, Infinity);
  return declined;
}
