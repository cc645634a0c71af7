import assert from "node:assert/strict";
import { CommandWatch } from "../../../core/apps/command-watch";
import { appState, type ShownApp } from "../../../core/apps/health";
import { explanations, lastLineOf, type ObservedApp } from "../../../core/apps/observe";
import type { AppClient } from "../../../core/apps/requests";
import { WaitProgress } from "../../../core/base/wait-progress";
import { commandFault } from "../../../core/observation/command-fault";
import { type ExitStreak, withExit } from "../../../core/observation/judge-user";

const failed = (taskId: string, status = 127, more: ShownApp = {}): ObservedApp => ({
  id: "/w",
  ...appState(
    "/w",
    {
      cmd: "pyhton3 w.py",
      instances: 1,
      lastTaskFailure: { taskId, state: "TASK_FAILED", message: `Command exited with status ${status}` },
      ...more,
    },
    { delay: { overdue: true } },
  ),
});

/** A stand-in for Marathon that answers every request with `status`, and whose tasks have written `stderr`. */
const marathon = (status: number, stderr = "", asked: string[] = []): AppClient => ({
  ask: (method, path) => Promise.resolve({ status, body: asked.push(`${method} ${path}`) }),
  stderrOf: () => Promise.resolve(stderr),
});

describe("a command that cannot run", () => {
  it("is told from other failures by its exit code, or by what exec said", () => {
    const table = [
      [127, "", "missing"],
      [126, "", "not-executable"],
      [1, "Failed to execute command: No such file or directory", "missing"],
      [13, "[mesos-executor] Failed to execute './w.sh': Permission denied", "not-executable"],
      [255, "exec /entry.sh: no such file or directory", "missing"],
      [1, 'standard_init_linux.go:211: exec user process caused "exec format error"', "not-executable"],
      [1, "open /shared/ready: no such file or directory", undefined],
      [1, "connection refused", undefined],
    ] as const;
    for (const [code, line, fault] of table) assert.equal(commandFault(code, [line]), fault, line);
  });

  /** Each poll is its second, the last failed task, and a live task. A failed task named `x` had another cause. */
  const certainAt = async (...polls: readonly (readonly [number, string, string?])[]): Promise<unknown> => {
    const watch = new CommandWatch(marathon(200), false);
    await watch.judge([{ ...failed(""), failure: undefined }], 0);
    for (const [second, taskId, live] of polls) {
      const state = failed(taskId, taskId === "x" ? 1 : 127, {
        tasks: live === undefined ? [] : [{ id: live }],
      });
      if ((await watch.judge([state], second * 1000))[0]?.cannotRun !== undefined) return second;
    }
    return undefined;
  };

  it("is certain for an app after ten seconds of such failures, however long Marathon pauses", async () => {
    assert.equal(await certainAt([0, "a"], [5, "b"], [9, "c"], [11, "d", "e"]), 11);
    assert.equal(await certainAt([0, "a"], [9, "a"], [10, "a"]), 10);
  });

  it("is not certain for an app that also fails otherwise, or has a task that stays up", async () => {
    assert.equal(await certainAt([0, "a"], [5, "x"], [11, "b"], [20, "c"]), undefined);
    assert.equal(await certainAt([0, "a"], [11, "a", "b"], [60, "a", "b"]), undefined);
    assert.equal(await certainAt([0, "a", "good"], [11, "b", "good"]), undefined);
  });

  it("does not count an app's failure from before the wait, but lets Marathon try again at once", async () => {
    const asked: string[] = [];
    await new CommandWatch(marathon(204, "", asked), false).judge([failed("old")], 0);
    assert.deepEqual(asked, []);
    const watch = new CommandWatch(marathon(204, "", asked), true);
    const at = async (second: number, taskId: string): Promise<string | undefined> =>
      (await watch.judge([failed(taskId)], second * 1000))[0]?.cannotRun;
    assert.deepEqual(
      [await at(0, "old"), await at(60, "old"), await at(61, "a"), await at(71, "b")],
      [
        undefined,
        undefined,
        undefined,
        "/w keeps exiting, because a program in its command is missing: pyhton3 w.py",
      ],
    );
    assert.deepEqual(asked, ["DELETE /v2/queue/w/delay"]);
  });

  it("is not blamed on offers, and its output comes once, before the remedy", async () => {
    const client = marathon(204, "sh: 1: pyhton3: not found\n".repeat(3));
    const watch = new CommandWatch(client, true);
    await watch.judge([failed("old")], 0);
    await watch.judge([failed("a")], 0);
    const states = await watch.judge([failed("b")], 10_000);
    assert.doesNotMatch(`${failed("a").text} ${failed("a").remedy ?? ""}`, /offer|ask for less/);
    assert.match(
      (await explanations(client, states)).join("\n"),
      /ends with:\n {2}\| sh: 1: pyhton3: not found \(3 times\)\ncorrect the command/,
    );
  });

  it("is certain for a container after ten seconds of such exits", () => {
    const isCertain = (...exits: readonly (readonly [number, number])[]): boolean | undefined => {
      let streak: ExitStreak | undefined;
      for (const [second, code] of exits)
        streak = withExit(streak, second, commandFault(code), second * 1000);
      return streak?.isCertain;
    };
    assert.equal(isCertain([0, 127], [10, 127]), true);
    assert.equal(isCertain([0, 127], [9, 127]), false);
    assert.equal(isCertain([0, 127], [5, 1], [12, 127]), false);
    assert.equal(isCertain([0, 1], [100, 1]), false);
  });
});

describe("the progress of a long wait", () => {
  it("has each line once, and samples a program's output less and less often", () => {
    const lines: string[] = [];
    const progress = new WaitProgress((line) => lines.push(line), 0);
    for (const line of ["a", "b", "a", "", "b"]) progress.report(line);
    assert.deepEqual(lines, ["a", "b"]);
    const samples = Array.from({ length: 301 }, (_, i) => i).filter((i) => progress.takeSample(i * 1000));
    assert.deepEqual([samples[0], samples.length < 16], [5, true]);
  });

  it("shows what a running task last wrote, also to stdout, without its secrets", async () => {
    const state = failed("a", 1, { tasks: [{ id: "b" }], env: { TOKEN: "hunter2-token" } });
    const client = { ...marathon(200), stdoutOf: () => Promise.resolve("up\nno db for hunter2-token\n") };
    assert.equal(await lastLineOf(client, state, ["TOKEN"]), "no db for [secret]");
  });
});
