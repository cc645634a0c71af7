import type { Asked } from "../../engine/authorized-get";
import { type FrameworkInfo, type Offer, type Scheduler, subscribe, type StatusUpdate } from "./scheduler";
import { type ReadyTask, taskInfo } from "./tasks";

export const readyTaskFramework = "mesos-matrix-ready-task";

/** The latest status of each launched task, by id. Undefined until the first update. */
export type Statuses = Map<string, StatusUpdate | undefined>;

const unfinished = /^TASK_(?:STAGING|STARTING|RUNNING|KILLING)$/;

/**
 * Registers a framework with the given role and capabilities, runs the tasks, and then removes the framework.
 * @param statuses updated as the tasks progress, so that the caller has the statuses even if this function throws
 * @throws Error if the master rejects the framework, or the signal aborts
 */
export async function runTasks(
  master: Asked,
  framework: Omit<FrameworkInfo, "name">,
  tasks: readonly ReadyTask[],
  statuses: Statuses,
  signal: AbortSignal,
): Promise<void> {
  const scheduler = await subscribe(master, { name: readyTaskFramework, ...framework }, signal);
  try {
    for await (const { offers, update } of scheduler.events) {
      for (const offer of offers?.offers ?? []) await answer(scheduler, offer, tasks, statuses);
      if (update === undefined) continue;
      const { task_id, agent_id, uuid } = update.status;
      statuses.set(task_id.value, update.status);
      if (uuid !== undefined)
        await scheduler.call("ACKNOWLEDGE", { acknowledge: { task_id, agent_id, uuid } });
      if (tasks.every(({ id }) => hasEnded(statuses.get(id)))) return;
    }
    throw new Error("the master closed the connection");
  } finally {
    await scheduler.remove();
  }
}

export function hasEnded(status: StatusUpdate | undefined): boolean {
  return status !== undefined && !unfinished.test(status.state);
}

async function answer(
  scheduler: Scheduler,
  offer: Offer,
  tasks: readonly ReadyTask[],
  statuses: Statuses,
): Promise<void> {
  const [next, ...others] = tasks.filter(
    ({ id, agentId }) => agentId === offer.agent_id.value && !statuses.has(id),
  );
  const info = next && taskInfo(next, offer);
  if (next !== undefined && info !== undefined) statuses.set(next.id, undefined);
  const wantsMore = next !== undefined && (info === undefined || others.length > 0);
  // An ACCEPT without operations declines the offer.
  await scheduler.call("ACCEPT", {
    accept: {
      offer_ids: [offer.id],
      operations: info === undefined ? [] : [{ type: "LAUNCH", launch: { task_infos: [info] } }],
      filters: { refuse_seconds: wantsMore ? 0 : 3600 },
    },
  });
}
