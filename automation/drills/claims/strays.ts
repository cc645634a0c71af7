import { count } from "../../../core/base/text";
import { recoveryChanges } from "../../../core/mesos/changes/recovery";
import { isOwnFramework } from "../../../core/drills/earlier";
import { isActive, type OperatorTask } from "../../../core/observation/operator-state";
import { shownId } from "../../report/text";
import {
  agentOf,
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
import { type History, type TaskChange, type TaskHistory, taskKey } from "./history";
import type { Order } from "./ledger";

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
  const { history, nodes } = facts;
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
  const loss = lossSinceFault(key, facts);
  if (task === undefined || loss === undefined) return undefined;
  const mayReturn =
    framework.partitionAware ||
    everyMaster(nodes, (version) => recoveryChanges.has("keepsReturningTasks", version));
  if (!mayReturn)
    return clusterFailed(
      `${runs} after ${loss.state}; Mesos before 1.5 should kill it, so see the log of the leading master`,
    );

  const replacement = surplusAmong(twinsOf(task, history), loss.at);
  if (replacement !== undefined) return duplicated(task, agent, loss, replacement);
  // A later task with another name may equally be new work.
  const siblings = [...history.tasks.values()].filter((other) => other.framework === task.framework);
  const other = surplusAmong(siblings, loss.at);
  return (
    other &&
    notChecked(
      `${besideText(task, agent, loss, other)}, which has another name and may or may not be its replacement`,
    )
  );
}

/**
 * Finds a task that the fault had lost, that came back, and that the framework replaced only after the drill. The two
 * count if they ran together for `grace` milliseconds, or still did at the end, unless a KILL was on its way.
 */
export function laterDuplicate(
  judged: Facts,
  {
    history,
    orders,
    until,
  }: Pick<Facts, "history"> & { readonly orders: readonly Order[]; readonly until: number },
  grace: number,
): ClaimResult | undefined {
  for (const [key, task] of history.tasks) {
    const loss = lossSinceFault(key, judged);
    if (loss === undefined || !isOwnFramework(task.framework, judged.earlier)) continue;
    const twins = twinsOf(task, history);
    const killed = orders.find((order) => twins.some(({ id }) => id === order.task))?.at ?? Infinity;
    const overdue = twins
      .map((twin) => startOf(twin) + grace)
      .filter((time) => time > judged.after.at + grace && time < until);
    // The poll that shows the framework's departure may be the first to show its last launch.
    for (const time of [...overdue, until + 1].filter((one) => one <= killed)) {
      const replacement = stateBefore(task, time) === "TASK_RUNNING" && surplusAmong(twins, loss.at, time);
      if (replacement) return duplicated(task, agentOf(task, judged) ?? "its agent", loss, replacement);
    }
  }
  return undefined;
}

/** Whether an agent that is cut off has a task of the test for which no replacement has been started since the fault. */
export function lacksReplacement(
  agent: string,
  { before, history, earlier }: Pick<Facts, "before" | "history" | "earlier">,
): boolean {
  const isCutOff = ({ agent: own, framework, changes }: TaskHistory): boolean => {
    const { state = "", lost = false } = changes.at(-1) ?? {};
    return own === agent && isOwnFramework(framework, earlier) && (lost || isActive(state));
  };
  const old = new Set([...history.tasks].flatMap(([key, task]) => (before.tasks.has(key) ? task : [])));
  return [...history.tasks.values()].filter(isCutOff).some((task) => {
    const twins = twinsOf(task, history);
    return (
      twins.filter((twin) => twin.agent !== agent && !old.has(twin)).length < twins.filter(isCutOff).length
    );
  });
}

function lossSinceFault(key: string, { before, history }: Facts): TaskChange | undefined {
  const changes = history.tasks.get(key)?.changes ?? [];
  return changes.slice(before.tasks.get(key)?.changes.length ?? 0).find(({ lost }) => lost);
}

/** Mesos has no notion of a replacement, so a task with the same name or id is taken as one. The result includes the task. */
function twinsOf(task: TaskHistory, { tasks }: History): TaskHistory[] {
  return [...tasks.values()].filter(
    ({ framework, name, id }) => framework === task.framework && (name === task.name || id === task.id),
  );
}

function duplicated(
  task: TaskHistory,
  agent: string,
  loss: TaskChange,
  replacement: TaskHistory,
): ClaimResult {
  return failed(
    `${besideText(task, agent, loss, replacement)} of the same ${replacement.name === task.name ? "name" : "id"}; kill one of the two, or waive "strays" if both are wanted`,
  );
}

function besideText(task: TaskHistory, agent: string, loss: TaskChange, later: TaskHistory): string {
  return `task ${shownId(task.id)} still runs on ${agent} after ${loss.state}, next to the later task ${shownId(later.id)}`;
}

/**
 * Returns a task that started after a loss, if more of these tasks are alive `now` than just before the loss. Counting
 * lets a framework choose which of several equal tasks to kill.
 */
function surplusAmong(
  tasks: readonly TaskHistory[],
  lostAt: number,
  now = Infinity,
): TaskHistory | undefined {
  const aliveBefore = (time: number): TaskHistory[] =>
    tasks.filter((task) => /^TASK_(?:STAGING|STARTING|RUNNING)$/.test(stateBefore(task, time)));
  const alive = aliveBefore(now);
  if (alive.length <= aliveBefore(lostAt).length) return undefined;
  return alive.find((task) => startOf(task) >= lostAt);
}

function stateBefore({ changes }: TaskHistory, time: number): string {
  return changes.findLast(({ at }) => at < time)?.state ?? "";
}

function startOf({ changes }: TaskHistory): number {
  return changes[0]?.at ?? 0;
}
