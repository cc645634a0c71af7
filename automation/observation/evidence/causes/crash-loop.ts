import { CrashLoops, loopText } from "../crash-loops";
import { taskFile } from "../evidence";
import { lastOwnLine } from "../task-output";
import { type Cause, failureMessageOf, messagesOf } from "./cause";

/** Matches a failure that a crash loop explains. A test may also make its tasks fail on purpose, and fail otherwise. */
const waitedInVain = /time[d -]?out|deadline|\bwait(?:ed|ing)\b|\bin \d+ ?m?s\b/i;

/** A loop whose last failure is older than this, and than its earlier rounds took, has probably ended. */
const quietMilliseconds = 10_000;

/** Detects a framework that relaunches a failing task until the test gives up, often without printing anything. */
export const crashLoop: Cause = {
  id: "crash-loop",
  title: "a framework that keeps relaunching a task that fails",
  source: "apache/mesos docs/task-state-reasons.md, docs/sandbox.md",
  find: (evidence) => {
    const { test, tasks } = evidence;
    if (test === undefined) return undefined;
    const complaint = failureMessageOf(test) ?? test.lines.at(-1)?.text ?? "";
    if (test.outcome?.timedOut !== true && !waitedInVain.test(complaint)) return undefined;
    const found = new CrashLoops();
    for (const message of messagesOf(evidence)) found.add(message);
    const loop = found
      .loops()
      .find(({ first, last }) => Date.parse(test.ended) - last <= Math.max(quietMilliseconds, last - first));
    if (loop === undefined) return undefined;
    const ids = new Set(loop.tasks);
    const task = tasks.findLast(
      (one) => ids.has(one.id) && one.state === loop.state && lastOwnLine(one) !== undefined,
    );
    return task === undefined
      ? loopText(loop, undefined)
      : `${loopText(loop, lastOwnLine(task))}\n  the output of one is saved as ${taskFile(task, tasks, "*")}`;
  },
};
