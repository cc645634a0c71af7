import { recoveryChanges } from "../../mesos/changes/recovery";
import type { OperatorTask } from "../../readiness/operator-state";
import { everyMaster, type Facts, type Finding, firstFailure, passed, shown, skipped } from "./facts";
import { type History, type TaskHistory, taskKey } from "./history";

/** Checks the claim that every task running on an agent is still owned by a framework. */
export function straysClaim(facts: Facts): Finding {
  const running = [...facts.after.agentTasks].flatMap(([agent, tasks]) =>
    tasks.filter(({ state }) => state === "TASK_RUNNING").map((task) => ({ agent, task })),
  );
  const strays = running.flatMap(({ agent, task }) => {
    const why = strayReason(task, facts);
    return why === undefined ? [] : [`task ${shown(task.task_id.value)} still runs on ${agent}, but ${why}`];
  });
  const silent = facts.nodes.find(({ role, key }) => role === "agent" && !facts.after.agentTasks.has(key));
  return firstFailure(
    strays,
    silent === undefined
      ? passed(
          `the agents run ${running.length} ${running.length === 1 ? "task" : "tasks"}, and the drill orphaned none`,
        )
      : skipped(`${silent.key} did not answer GET_STATE`),
  );
}

function strayReason(running: OperatorTask, { before, history, nodes }: Facts): string | undefined {
  const id = running.framework_id.value;
  const framework = history.frameworks.get(id);
  // Ignore frameworks that an earlier test abandoned, because this drill is not to blame for their tasks.
  const abandoned =
    before.frameworks.has(id) && before.frameworks.get(id)?.changes.at(-1)?.state !== "subscribed";
  if (framework === undefined || abandoned) return undefined;
  if (framework.changes.at(-1)?.state !== "subscribed")
    return "no scheduler is subscribed under its framework id; subscribe with the old id, or tear that framework down";
  const key = taskKey(running);
  const task = history.tasks.get(key);
  const earlier = before.tasks.get(key)?.changes.length ?? 0;
  const loss = task?.changes.slice(earlier).find(({ lost }) => lost);
  if (task === undefined || loss === undefined) return undefined;
  if (framework.partitionAware)
    return isReplaced(task, loss.at, history)
      ? "so does its replacement; kill one of the two when an unreachable task comes back"
      : undefined;
  return everyMaster(nodes, (version) => recoveryChanges.has("keepsReturningTasks", version))
    ? "was reported as TASK_LOST; since Mesos 1.5 the framework itself must kill a lost task that comes back"
    : "was reported as TASK_LOST; this Mesos should have killed it, so see the log of the leading master";
}

/**
 * Whether a lost task was replaced. Mesos has no notion of a replacement, so this looks for a task of the
 * same name that started after the loss.
 */
function isReplaced(task: TaskHistory, lostAt: number, { tasks }: History): boolean {
  return [...tasks.values()].some(
    ({ framework, name, changes }) =>
      framework === task.framework &&
      name === task.name &&
      (changes[0]?.at ?? 0) >= lostAt &&
      changes.at(-1)?.state === "TASK_RUNNING",
  );
}
