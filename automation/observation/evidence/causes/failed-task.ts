import { taskFile, type TaskOutput } from "../evidence";
import { lastOwnLine, closingMessage } from "../task-output";
import { failureMessageOf, type Cause } from "./cause";
import { taskLabel } from "../../../report/reason-labels";

const bad = ["TASK_FAILED", "TASK_LOST", "TASK_GONE"];

/**
 * Matches test output that reports an unexpected task failure. Such output is required as evidence, because a test
 * may also make a task fail on purpose.
 */
const unexpectedFailure = /\bTASK_(?:FAILED|LOST|GONE|ERROR)\b|\btask\b.*\b(?:failed|lost)\b/i;

/**
 * Matches the task state that a test expected but did not get. It does not match "expected A to be B", because in
 * that phrase A is the actual state.
 */
const wanted = /\b(?:expected|want|wanted)\W+TASK_[A-Z_]+\b(?!.* to )/gi;

/**
 * Detects the most common cause of a test failure: one of the test's tasks failed. The explanation comes from the
 * output in the task's sandbox.
 */
export const failedTask: Cause = {
  id: "failed-task",
  title: "a task of the framework that failed",
  source: "apache/mesos docs/task-state-reasons.md, docs/sandbox.md",
  find: ({ tasks, test }) => {
    const failed = tasks.filter(
      ({ id, state }) => bad.includes(state) && test?.killedTasks?.includes(id) !== true,
    );
    // Search the test's failure message if there is one, because the rest of its output may mention task states
    // that the test expected.
    const lines = failureMessageOf(test)?.split("\n") ?? (test?.lines ?? []).map(({ text }) => text);
    const isNamed = (task: TaskOutput): boolean =>
      [task.id, closingMessage(task)].some(
        (text) => text !== undefined && lines.some((line) => containsWholeWords(line, text)),
      );
    const named = failed.filter(isNamed);
    const surprising = lines.some((line) => unexpectedFailure.test(line.replace(wanted, "")));
    // List the tasks that printed output first, because tasks that fail on purpose usually print nothing.
    const [first, ...others] = (named.length > 0 ? named : surprising ? failed : []).toSorted(
      (a, b) => Number(lastOwnLine(a) === undefined) - Number(lastOwnLine(b) === undefined),
    );
    if (first === undefined) return undefined;
    const { id, agent, state, stdout, stderr } = first;
    const more = others.length === 0 ? "" : `; so did ${others.map((task) => task.id).join(", ")}`;
    const kept =
      `${stdout}${stderr}` === "" ? "" : `\n  its output is saved as ${taskFile(first, tasks, "*")}`;
    return `${taskLabel(id)} on ${agent} ended as ${state}: ${describeEnd(first)}${more}${kept}`;
  },
};

/**
 * Whether the line contains the text as whole words. A substring match is not enough, because a task's id may
 * be as short as `a`.
 */
function containsWholeWords(line: string, text: string): boolean {
  for (let at = line.indexOf(text); at >= 0 && at < line.length; at = line.indexOf(text, at + 1)) {
    if (!/[\w-]/.test(`${line[at - 1] ?? ""}${line[at + text.length] ?? ""}`)) return true;
  }
  return false;
}

/** The task's exit status and last line of output. */
function describeEnd(task: TaskOutput): string {
  const last = lastOwnLine(task);
  const lastOutput = last === undefined ? "it wrote nothing" : `its last line: ${last.trim()}`;
  return [closingMessage(task), lastOutput].filter((part) => part !== undefined).join("; ");
}
