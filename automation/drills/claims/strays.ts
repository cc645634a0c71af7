import { count } from "../../../core/base/text";
import { recoveryChanges } from "../../../core/mesos/changes/recovery";
import { isOwnFramework } from "../../../core/drills/earlier";
import type { OperatorTask } from "../../../core/observation/operator-state";
import { shownId } from "../../report/text";
import {
  clusterFailed,
  everyMaster,
  type Facts,
  failed,
  type ClaimResult,
  isSubscribed,
  notChecked,
  passed,
  worstOf,
} from "./facts";
import { type TaskHistory, taskKey } from "./history";

/** Checks the claim that every task running on an agent is still owned by a framework. */
export function straysClaim(facts: Facts): ClaimResult {
  const { before, earlier, after, nodes } = facts;
  // Ignore frameworks that an earlier test abandoned, because this drill is not to blame for their tasks.
  const counts = (id: string): boolean =>
    isOwnFramework(id, earlier) && (!before.frameworks.has(id) || isSubscribed(before.frameworks.get(id)));
  const running = [...after.agentTasks].flatMap(([agent, tasks]) =>
    tasks
      .filter(({ state, framework_id }) => state === "TASK_RUNNING" && counts(framework_id.value))
      .map((task) => ({ agent, task })),
  );
  const silent = nodes.filter(({ role, key }) => role === "agent" && !after.agentTasks.has(key));
  return worstOf(
    [
      ...running.flatMap(({ agent, task }) => doubtAbout(task, agent, facts) ?? []),
      ...silent.map(({ key }) => notChecked(`${key} did not answer GET_STATE`)),
    ],
    passed(
      `the agents run ${count(running.length, "task")} of the test, and none is orphaned or already replaced`,
    ),
  );
}

/** Whether the claim is in doubt while a task that an agent still runs is being killed, which may take its grace period. */
export function awaitsKill(facts: Facts): boolean {
  const { testimony, after, waive } = facts;
  if ("missing" in testimony || waive.includes("strays") || straysClaim(facts).unverified !== true)
    return false;
  return [...after.agentTasks.values()]
    .flat()
    .some(({ state, task_id }) => state === "TASK_RUNNING" && testimony.dying.has(task_id.value));
}

/** Returns a finding if the task has no owner, or may have none. */
function doubtAbout(running: OperatorTask, agent: string, facts: Facts): ClaimResult | undefined {
  const { before, history, nodes } = facts;
  const runs = `task ${shownId(running.task_id.value)} still runs on ${agent}`;
  const framework = history.frameworks.get(running.framework_id.value);
  if (framework === undefined) return undefined;
  if (framework.changes.at(-1)?.state === "removed")
    return clusterFailed(`${runs}, although Mesos removed its framework; see the log of ${agent}`);
  if (!isSubscribed(framework))
    return failed(
      `${runs}, but no scheduler is subscribed under its framework id; subscribe with the old id, or tear that framework down`,
    );
  const key = taskKey(running);
  const task = history.tasks.get(key);
  const loss = task?.changes.slice(before.tasks.get(key)?.changes.length ?? 0).find(({ lost }) => lost);
  if (task === undefined || loss === undefined) return undefined;
  const mayReturn =
    framework.partitionAware ||
    everyMaster(nodes, (version) => recoveryChanges.has("keepsReturningTasks", version));
  if (!mayReturn)
    return clusterFailed(
      `${runs} after ${loss.state}; Mesos before 1.5 should kill it, so see the log of the leading master`,
    );

  // Mesos has no notion of a replacement. A later task with the same name or id is taken as one. A later task with
  // another name may equally be new work.
  const siblings = [...history.tasks.values()].filter((other) => other.framework === task.framework);
  const twins = siblings.filter(({ name, id }) => name === task.name || id === task.id);
  const beside = ({ id }: TaskHistory): string =>
    `${runs} after ${loss.state}, next to the later task ${shownId(id)}`;
  const replacement = surplusAmong(twins, loss.at);
  if (replacement !== undefined)
    return failed(
      `${beside(replacement)} of the same ${replacement.name === task.name ? "name" : "id"}; kill one of the two, or waive "strays" if both are wanted`,
    );
  const other = surplusAmong(siblings, loss.at);
  return (
    other && notChecked(`${beside(other)}, which has another name and may or may not be its replacement`)
  );
}

/**
 * Returns a task that started after a loss, if more of these tasks are alive now than just before the loss. Counting
 * lets a framework choose which of several equal tasks to kill.
 */
function surplusAmong(tasks: readonly TaskHistory[], lostAt: number): TaskHistory | undefined {
  const aliveBefore = (time: number): TaskHistory[] =>
    tasks.filter(({ changes }) =>
      /^TASK_(?:STAGING|STARTING|RUNNING)$/.test(changes.findLast(({ at }) => at < time)?.state ?? ""),
    );
  const alive = aliveBefore(Infinity);
  if (alive.length <= aliveBefore(lostAt).length) return undefined;
  return alive.find(({ changes }) => (changes[0]?.at ?? 0) >= lostAt);
}
