import { taskFile, type TaskOutput } from "../evidence";
import { complaintOf, type Cause } from "./cause";

const bad = ["TASK_FAILED", "TASK_LOST", "TASK_GONE"];

/** What an executor writes beside the task: ours, and that of Mesos. */
const ofExecutor =
  /^\[mesos-[\w-]+\] |^[IWEF]\d{4} \d\d:\d\d:\d\d|^(?:Received|Starting|Registered|Subscribed|Forked|Executing|Marked) /;

/** What a test says where a task's end surprised it. Others may be meant to fail. */
const surprised = /\bTASK_(?:FAILED|LOST|GONE|ERROR)\b|\btask\b.*\b(?:failed|lost)\b/i;

/** The end that a test waited for in vain. In "expected A to be B" the first one is what came. */
const wanted = /\b(?:expected|want|wanted)\W+TASK_[A-Z_]+\b(?!.* to )/gi;

/** A task that failed is what most tests of frameworks stumble over, and the reason stands in its sandbox. */
export const failedTask: Cause = {
  id: "failed-task",
  title: "a task of the framework that failed",
  source: "apache/mesos docs/task-state-reasons.md, docs/sandbox.md",
  find: ({ tasks, test }) => {
    const failed = tasks.filter(({ state }) => bad.includes(state));
    // What else a test prints may be the end that it wanted.
    const lines = complaintOf(test)?.split("\n") ?? (test?.lines ?? []).map(({ text }) => text);
    const isNamed = (task: TaskOutput): boolean =>
      [task.id, endOf(task)].some((text) => text !== undefined && lines.some((line) => hasWords(line, text)));
    const named = failed.filter(isNamed);
    const surprising = lines.some((line) => surprised.test(line.replace(wanted, "")));
    // One that was to fail mostly does so without a word.
    const [first, ...others] = (named.length > 0 ? named : surprising ? failed : []).toSorted(
      (a, b) => Number(lastWords(a) === undefined) - Number(lastWords(b) === undefined),
    );
    if (first === undefined) return undefined;
    const { id, agent, state, stdout, stderr } = first;
    const more = others.length === 0 ? "" : `; so did ${others.map((task) => task.id).join(", ")}`;
    const kept = `${stdout}${stderr}` === "" ? "" : `; its output is kept as ${taskFile(first, tasks, "*")}`;
    return `the task ${id} on ${agent} ended as ${state}: ${saidBy(first)}${kept}${more}`;
  },
};

const linesOf = (text: string): string[] => text.split("\n").filter((line) => line.trim() !== "");

/** `Command exited with status 3` */
function endOf({ stdout, stderr }: TaskOutput): string | undefined {
  return linesOf(`${stderr}\n${stdout}`)
    .flatMap((line) => /Command (?:exited|terminated) with .*?(?= \(pid|$)/.exec(line)?.[0] ?? [])
    .at(-1);
}

/** The last line that is the task's own, and not its executor's. */
function lastWords({ stderr, stdout }: TaskOutput): string | undefined {
  const isOwn = (line: string): boolean =>
    !ofExecutor.test(line) && !/^Command (?:exited|terminated) with /.test(line);
  return linesOf(stderr).findLast(isOwn) ?? linesOf(stdout).findLast(isOwn);
}

/** Whether a line has the text as words of their own: a task may be called `a`. */
function hasWords(line: string, text: string): boolean {
  const at = line.indexOf(text);
  const around = `${line[at - 1] ?? " "}${line[at + text.length] ?? " "}`;
  return at >= 0 && !/[\w-]/.test(around);
}

/** How its process ended, and its own last words. */
function saidBy(task: TaskOutput): string {
  const last = lastWords(task);
  const said = last === undefined ? "it wrote nothing" : `its last line: ${last.trim()}`;
  return [endOf(task), said].filter((part) => part !== undefined).join("; ");
}
