import { count } from "../../../core/base/text";
import { isOwnFramework, isOwnTask } from "../../../core/drills/earlier";
import { executorRemedy } from "../../../core/mesos/agent-recovery";
import { isExecutorFailure, isLost } from "../../../core/observation/operator-state";
import { shownId } from "../../report/text";
import {
  agentOf,
  clusterFailed,
  type Facts,
  failed,
  type ClaimResult,
  isSubscribed,
  notChecked,
  passed,
  skipped,
  worstOf,
} from "./facts";
import { type FrameworkHistory, type TaskHistory, taskKey } from "./history";
import { timedOut } from "./subscription";

/** Checks that no task was lost, except for losses that are expected from the injected fault. */
export function tasksClaim(facts: Facts): ClaimResult {
  const { before, history, earlier } = facts;
  const tasks = [...history.tasks].flatMap(([key, task]) => {
    const framework = history.frameworks.get(task.framework);
    // Only consider tasks that were running before the fault, because Mesos may drop a launch that is still
    // in progress.
    const running = before.tasks.get(key)?.changes.at(-1)?.state === "TASK_RUNNING";
    const counts = running && isOwnTask(task, earlier) && isSubscribed(before.frameworks.get(task.framework));
    if (framework === undefined || !counts) return [];
    return [
      { loss: lossOf(key, task, framework, facts), excuse: expectedLossReason(task, framework, facts) },
    ];
  });
  if (tasks.length === 0) return skipped("no task of the test was running when the fault began");
  const lost = tasks.filter(({ loss }) => loss !== undefined);
  const summary = `${lost.length} of ${count(tasks.length, "running task")} lost`;
  return worstOf(
    lost.flatMap(({ loss, excuse }) => (excuse === undefined ? (loss ?? []) : [])),
    passed(lost[0] === undefined ? summary : `${summary}, as expected: ${lost[0].excuse ?? ""}`),
  );
}

/**
 * Explains why this task's loss is expected in this drill, or returns undefined if the loss is unexpected.
 * Source: apache/mesos docs/agent-recovery.md.
 */
function expectedLossReason(
  task: TaskHistory,
  framework: FrameworkHistory,
  facts: Facts,
): string | undefined {
  const { name, targets } = facts.drill;
  const agent = agentOf(task, facts);
  if (agent === undefined || !targets.includes(agent)) return undefined;
  if (name === "agent-lost") return `${agent} was lost for good`;
  if (name === "agent-partitioned" && !framework.partitionAware)
    return `${shownId(framework.name)} is not PARTITION_AWARE`;
  if (!framework.checkpoint) return `${shownId(framework.name)} does not checkpoint`;
  return undefined;
}

/**
 * Describes how the task was lost, or returns undefined if it was not lost. The framework is to blame only if its
 * failover timeout expired, or if its own executor ended.
 */
function lossOf(
  key: string,
  task: TaskHistory,
  framework: FrameworkHistory,
  facts: Facts,
): ClaimResult | undefined {
  const subject = `task ${shownId(task.id)}`;
  const last = task.changes.at(-1);
  if (timedOut(framework) && last?.reason === "REASON_FRAMEWORK_REMOVED") {
    const killed = `Mesos killed ${subject} when it removed ${shownId(framework.name)}`;
    return isOwnFramework(framework.id, facts.earlier)
      ? failed(`${killed}; set a failover_timeout longer than ${framework.failoverSeconds} s`)
      : clusterFailed(`${killed}; see the log of the leading master`);
  }
  const agent = agentOf(task, facts) ?? "its agent";
  const unexpected = (what: string): ClaimResult =>
    clusterFailed(`${subject} ${what}; see the log of ${agent} and the task's sandbox`);
  const became = (state: string, reason: string | undefined): ClaimResult => {
    const what = `became ${state}${reason === undefined ? "" : ` (${reason})`}`;
    if (
      task.customExecutor === undefined ||
      !isExecutorFailure(reason) ||
      !isOwnFramework(framework.id, facts.earlier)
    )
      return unexpected(what);
    return failed(
      `${subject} ${what}, because its executor ${shownId(task.customExecutor)} did not survive; ${executorRemedy}`,
    );
  };
  // Do not count an unreachable task as lost if it later came back.
  const loss = task.changes.find(
    (change) => change.lost && (change === last || change.state !== "TASK_UNREACHABLE"),
  );
  if (loss !== undefined) return became(loss.state, loss.reason);
  // Mesos is expected to forget the tasks of a removed framework.
  if (last?.state !== "unknown" || framework.changes.at(-1)?.state === "removed") return undefined;
  // Check the agent's task list too. A new leader does not know about a task that ended just before the
  // election, but the task's agent still lists it.
  const listed = facts.after.agentTasks.get(agent);
  if (listed === undefined)
    return notChecked(`the master does not list ${subject}, and ${agent} did not answer GET_STATE`);
  const remembered = listed.find((one) => taskKey(one) === key);
  if (remembered === undefined) return unexpected("vanished from the master and from its agent");
  return isLost(remembered) ? became(remembered.state, remembered.statuses?.at(-1)?.reason) : undefined;
}
