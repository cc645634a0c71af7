// Quotes why Mesos ended tasks. These are facts and no cause, because a test may make a task fail on purpose.
import type { SecretFilter } from "../../../core/redaction/filter";
import type { FailedTask } from "../../report/run-report";
import { oneLine } from "../../report/text";
import { groupBy } from "../../../core/base/collections";
import { statusIn } from "../exchange/fields";
import { jsonAt, type Message } from "../exchange/message";
import { longestId, withoutIds } from "../exchange/mask";
import type { Evidence, TaskOutput } from "./evidence";
import { closingMessage, lastOwnLine, linesOf } from "./task-output";

interface TaskEnd {
  readonly task: string;
  readonly state: string;
  readonly reason: string;
  readonly message: string;
}

const badState = /^TASK_(?:FAILED|ERROR|LOST|DROPPED|GONE)/;
const mostKinds = 10;

/** Lists the ways in which tasks failed, the latest first. */
export function failedTasksIn(
  evidence: Evidence,
  messages: readonly Message[],
  filter: SecretFilter,
): FailedTask[] {
  const ends = new Map<string, TaskEnd>();
  // The first update has the reason. Later ones are repeats, or answers to a reconciliation.
  for (const end of messages.flatMap(recordedEnd)) if (!ends.has(end.task)) ends.set(end.task, end);
  const outputs = new Map(evidence.tasks.map((one) => [one.shownId ?? one.id, one]));
  for (const [task, output] of outputs)
    if (badState.test(output.state) && !ends.has(task))
      ends.set(task, { task, state: output.state, reason: "", message: loggedReason(output, evidence) });
  for (const task of evidence.test?.killedTasks ?? []) ends.delete(task);
  const kinds = groupBy([...ends.values()].reverse(), ({ task, state, reason, message }) =>
    withoutIds(`${state} ${reason} ${message.replaceAll(`'${task}'`, "")}`),
  );
  const shown = (text: string, longest: number): string => oneLine(filter.quote(text), longest);
  return [...kinds.values()].slice(0, mostKinds).map((same) => {
    const { task, state, reason, message } = same.find((one) => outputs.has(one.task)) ?? same[0];
    const output = outputs.get(task);
    return {
      task: shown(task, longestId),
      state: oneLine(state, 40),
      reason: oneLine(reason, 60),
      message: shown(message, 400),
      lastLine: shown((output && tellingLine(output)) ?? "", 300),
      count: same.length,
    };
  });
}

function recordedEnd(message: Message): TaskEnd[] {
  const status = statusIn(message);
  if (status === undefined || status.reason === "REASON_RECONCILIATION") return [];
  if (status.state === "TASK_KILLED" && jsonAt(message.body, "update", "status", "healthy") === false)
    return [{ ...status, reason: status.reason || "unhealthy" }];
  return badState.test(status.state) ? [status] : [];
}

/** An update is not in the record with `record: false`, or if the scheduler did not acknowledge the one before it. */
function loggedReason(task: TaskOutput, { nodes }: Evidence): string {
  const log = nodes.find(({ plan }) => plan.key === task.agent)?.log ?? [];
  const refusals = log.flatMap(({ text }) =>
    text.includes(`executor '${task.id}'`) ? (/ failed to start: (.*)/.exec(text)?.[1] ?? []) : [],
  );
  return refusals.at(-1) ?? closingMessage(task) ?? "";
}

/** Mesos' message does not say which URI could not be fetched. Only the fetcher does. */
function tellingLine(task: TaskOutput): string | undefined {
  const unfetched = linesOf(task.stderr).flatMap((line) => /Failed to fetch '.*/.exec(line)?.[0] ?? []);
  return unfetched.at(-1) ?? lastOwnLine(task);
}
