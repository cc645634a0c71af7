import { isLost } from "../../readiness/operator-state";
import {
  agentOf,
  drilledFrameworks,
  type Facts,
  type Finding,
  firstFailure,
  passed,
  shown,
  skipped,
} from "./facts";
import { type FrameworkHistory, type TaskHistory, taskKey } from "./history";
import { timedOut } from "./subscription";

/**
 * An unacknowledged update is tolerated for this long, because its acknowledgement may still be in transit.
 */
export const acknowledgeMilliseconds = 2000;

/** Checks that no task was lost, except for losses that are expected from the injected fault. */
export function tasksClaim(facts: Facts): Finding {
  const frameworks = new Map(drilledFrameworks(facts).map((framework) => [framework.id, framework]));
  const tasks = [...facts.history.tasks].flatMap(([key, task]) => {
    const framework = frameworks.get(task.framework);
    // Only consider tasks that were running before the fault, because Mesos may drop a launch that is still
    // in progress.
    const running = facts.before.tasks.get(key)?.changes.at(-1)?.state === "TASK_RUNNING";
    if (framework === undefined || !running) return [];
    return [
      { loss: lossOf(key, task, framework, facts), excuse: expectedLossReason(task, framework, facts) },
    ];
  });
  if (tasks.length === 0) return skipped("no task was running when the fault began");
  const lost = tasks.filter(({ loss }) => loss !== undefined);
  const count = `${lost.length} of ${tasks.length} running ${tasks.length === 1 ? "task" : "tasks"} lost`;
  return firstFailure(
    lost.flatMap(({ loss = "", excuse }) => (excuse === undefined ? [loss] : [])),
    passed(lost[0] === undefined ? count : `${count}, as expected: ${lost[0].excuse ?? ""}`),
  );
}

/** Checks the claim that every status update was acknowledged. */
export function updatesClaim({ history, after }: Facts): Finding {
  const frameworks = [...history.frameworks.values()];
  const subscribed = frameworks.filter(({ changes }) => changes.at(-1)?.state === "subscribed");
  if (subscribed.length === 0) return skipped("no framework is subscribed, so none receives updates");
  const open = [...history.tasks.values()].flatMap(({ id, framework, pending }) => {
    const owner = subscribed.find((one) => one.id === framework);
    if (owner === undefined || pending === undefined || after.at - pending.since < acknowledgeMilliseconds)
      return [];
    return [
      `${shown(owner.name)} has not acknowledged ${pending.state} of task ${shown(id)}; send ACKNOWLEDGE for every update that has a uuid`,
    ];
  });
  return firstFailure(open, passed("no missing acknowledgement holds up a task"));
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
    return `${shown(framework.name)} is not PARTITION_AWARE`;
  if (!framework.checkpoint) return `${shown(framework.name)} does not checkpoint`;
  return undefined;
}

/** Describes how the task was lost, or returns undefined if it was not lost. */
function lossOf(
  key: string,
  task: TaskHistory,
  framework: FrameworkHistory,
  facts: Facts,
): string | undefined {
  const subject = `task ${shown(task.id)}`;
  const last = task.changes.at(-1);
  if (timedOut(framework) && last?.reason === "REASON_FRAMEWORK_REMOVED")
    return `Mesos killed ${subject} when it removed ${shown(framework.name)}; set a failover_timeout longer than ${framework.failoverSeconds} s`;
  const agent = agentOf(task, facts) ?? "its agent";
  const remedy = `the framework could not prevent that, so see the log of ${agent}`;
  // Do not count an unreachable task as lost if it later came back.
  const loss = task.changes.find(
    (change) => change.lost && (change === last || change.state !== "TASK_UNREACHABLE"),
  );
  if (loss !== undefined)
    return `${subject} became ${loss.state}${loss.reason === undefined ? "" : ` (${loss.reason})`}; ${remedy}`;
  if (last?.state !== "unknown") return undefined;
  // Check the agent's task list too. A new leader does not know about a task that ended just before the
  // election, but the task's agent still lists it.
  const listed = facts.after.agentTasks.get(agent);
  if (listed === undefined) return undefined;
  const remembered = listed.find((one) => taskKey(one) === key);
  return remembered !== undefined && !isLost(remembered)
    ? undefined
    : `${subject} vanished from the master and from its agent; ${remedy}`;
}
