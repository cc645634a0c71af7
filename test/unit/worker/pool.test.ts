import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { once } from "node:events";
import { readFileSync } from "node:fs";
import * as path from "node:path";
import { endLeftoverProcesses, leftoverProcessesOf, workerOf } from "../../../core/system/leftover-processes";
import { livenessOf, processName } from "../../../core/system/process-name";
import { WorkerPool } from "../../../automation/worker/pool";
import type { DownJob } from "../../../automation/worker/protocol";
import type { Worker, WorkerOverrides } from "../../../automation/worker/spawn";
import { runProgram } from "../../../core/system/program";
import { Scratch, uniqueName } from "../../helpers/harness";
import { eventually } from "../../helpers/mesos";
import { needsLinux } from "../../helpers/needs";

const program = path.join(__dirname, "scripted-main.js");
const ours = (file: string): string => `require(${JSON.stringify(path.join(__dirname, "../../..", file))})`;

/** Reports progress, and then waits until the job is aborted. */
const untilAborted = `context.progress("test", "");
  if (!context.signal.aborted) await require("events").once(context.signal, "abort");`;

interface Started extends Worker<DownJob> {
  readonly name: string;
  readonly log: string;
  /** Resolves at the job's first progress message. */
  readonly begun: Promise<void>;
}

class Workers {
  readonly scratch = new Scratch();
  readonly pool: WorkerPool;

  constructor(overrides: WorkerOverrides = {}) {
    this.pool = new WorkerPool({ program, ...overrides });
  }

  start(script: string): Started {
    // The longest name that a cluster can have.
    const name = uniqueName("pool").padEnd(40, "x");
    const log = path.join(this.scratch.path, `${name}.log`);
    let onProgress = (): void => undefined;
    const begun = new Promise<void>((resolve) => (onProgress = resolve));
    return {
      ...this.pool.start({ kind: "down", name, forget: [script] }, log, onProgress),
      name,
      log,
      begun,
    };
  }

  run(script = ""): ReturnType<typeof answerOf> {
    return answerOf(this.start(script));
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.pool.close();
    this.scratch[Symbol.dispose]();
  }
}

async function answerOf({
  ended,
}: Worker<DownJob>): Promise<{ readonly pid: number; readonly value: string }> {
  const end = await ended;
  assert.ok("answer" in end, JSON.stringify(end));
  const [pid, value = ""] = end.answer.left;
  return { pid: Number(pid), value };
}

const untilDead = (name: string): Promise<true> =>
  eventually("the worker's exit", 60, () => Promise.resolve(livenessOf(name) === "dead" || undefined));

describe("a pool of workers", function () {
  it("runs consecutive jobs in one process, each with its own log and cluster, and ends it when closed", async () => {
    await using workers = new Workers();
    const script = `console.log("out"); console.error("err");
      require("child_process").execSync("printenv MESOS_MATRIX_WORKER", { stdio: "inherit" });`;
    const pids = new Set<number>();
    const jobs: Started[] = [];
    for (let n = 0; n < 3; n++) {
      const job = workers.start(script);
      jobs.push(job);
      pids.add((await answerOf(job)).pid);
    }
    assert.equal(pids.size, 1);
    for (const { name, log } of jobs) assert.equal(readFileSync(log, "utf8"), `out\nerr\n${name}\n`);
    const name = processName([...pids][0] ?? 0);
    await workers.pool.close();
    assert.equal(livenessOf(name), "dead");
  });

  needsLinux.it(
    "counts a worker among a cluster's processes only while it works on that cluster",
    async () => {
      await using workers = new Workers();
      const first = workers.start("");
      const { pid } = await answerOf(first);
      assert.deepEqual(leftoverProcessesOf(first.name), []);
      const second = workers.start(untilAborted);
      await second.begun;
      assert.equal(workerOf(second.name), pid);
      // None of these may reach the second job.
      endLeftoverProcesses(first.name);
      first.kill();
      second.abort();
      assert.equal((await answerOf(second)).pid, pid);
      assert.notEqual((await workers.run()).pid, pid, "an aborted worker is retired");
    },
  );

  const leaks = {
    "an unusual end": 'return "unusual"',
    "a changed variable": 'process.env.LEAK = "secret"',
    "a changed folder": 'process.chdir("/")',
    "a listener": 'process.on("uncaughtException", () => undefined)',
    "a lock": `${ours("core/system/lock-file")}.takeLock(SCRATCH + "/lock", "")`,
    "a child process": `const { child } = ${ours("core/system/program")}.startProgram("cat", [], { stdio: ["pipe", "ignore", "ignore"] });
      child.unref(); child.stdin.unref()`,
    "an error that a library swallowed": `await new Promise((resolve) => {
      process.once("uncaughtException", resolve); setImmediate(() => { throw new Error("lost"); }); })`,
    "much memory": "globalThis.kept = Buffer.alloc(300 * 1024 * 1024, 1)",
  };
  for (const [leak, script] of Object.entries(leaks))
    it(`retires a worker after ${leak}`, async () => {
      await using workers = new Workers();
      const { pid } = await workers.run(script.replace("SCRATCH", JSON.stringify(workers.scratch.path)));
      assert.notEqual((await workers.run()).pid, pid);
    });

  it("ends a job only when its timers have fired, so that a late error cannot hit the next job", async () => {
    await using workers = new Workers();
    const late = workers.start('setTimeout(() => { throw new Error("late"); }, 200)');
    const { pid } = await answerOf(late);
    assert.match(readFileSync(late.log, "utf8"), /Error: late/);
    assert.notEqual((await workers.run()).pid, pid);
  });

  it("kills a worker that never becomes idle, but keeps its result", async () => {
    await using workers = new Workers({ exitSeconds: 0.2 });
    const { pid, value } = await workers.run('setInterval(() => undefined, 1000); return "done"');
    assert.equal(value, "done");
    assert.notEqual((await workers.run()).pid, pid);
  });

  it("retires a worker after 20 jobs", async () => {
    await using workers = new Workers();
    const pids: number[] = [];
    for (let n = 0; n <= 20; n++) pids.push((await workers.run()).pid);
    assert.equal(pids.lastIndexOf(pids[0] ?? 0), 19);
  });

  it("lets a crash or a hang end only its own job, and never repeats that job", async () => {
    await using workers = new Workers();
    const bystander = workers.start(untilAborted);
    await workers.run();
    const crash = workers.start('console.log("ran"); process.kill(process.pid, "SIGKILL")');
    assert.deepEqual(await crash.ended, { died: "SIGKILL", killed: false });
    assert.equal(readFileSync(crash.log, "utf8"), "ran\n");
    const hang = workers.start('context.progress("test", ""); for (;;);');
    await hang.begun;
    assert.equal((await workers.run('return "fine"')).value, "fine");
    hang.kill();
    assert.deepEqual(await hang.ended, { died: "SIGKILL", killed: true });
    bystander.abort();
    await answerOf(bystander);
  });

  it("prepares a spare worker only for a waiting cell, and at most one per busy worker", async () => {
    await using workers = new Workers();
    const script = `${untilAborted} console.log("seen"); return globalThis.preloaded`;
    const jobs = [workers.start(script)];
    workers.pool.addSpare(0, 9);
    jobs.push(workers.start(script));
    workers.pool.addSpare(9, 1);
    jobs.push(workers.start(script));
    for (let n = 0; n < 4; n++) workers.pool.addSpare(9, 9);
    for (let n = 0; n < 4; n++) jobs.push(workers.start(script));
    for (const job of jobs) job.abort();
    const preloaded = (await Promise.all(jobs.map(answerOf))).map(({ value }) => value === "true");
    assert.deepEqual(preloaded, [false, false, false, true, true, true, false]);
    for (const { log } of jobs) assert.equal(readFileSync(log, "utf8"), "seen\n");
  });

  it("passes a turn to its job and the verdict back, but not to the worker's next job", async () => {
    await using workers = new Workers();
    const turn = new AbortController();
    const verdicts = [] as string[];
    const script = `const before = context.turn.aborted;
      context.progress("turn", "");
      await require("events").once(context.turn, "abort");
      context.announce({ verdict: "failed" });
      context.endTurn({ judged: { verdict: "error" } });
      return before;`;
    const job = { kind: "down" as const, name: uniqueName("pool"), forget: [script] };
    const first = await answerOf(
      workers.pool.start(job, workers.scratch.file("log", ""), () => turn.abort(), {
        turn: turn.signal,
        frameworkSeen: new AbortController(),
        onLearned: () => undefined,
        onJudged: ({ verdict }) => verdicts.push(verdict),
        onTurnEnd: ({ judged }) => verdicts.push(judged.verdict),
      }),
    );
    assert.deepEqual([first.value, verdicts], ["false", ["failed", "error"]]);
    assert.deepEqual(await workers.run("return context.turn.aborted"), first);
  });

  it("tells a waiting cell that another has had a framework", async () => {
    await using workers = new Workers();
    const link = {
      ...{ turn: new AbortController().signal, frameworkSeen: new AbortController() },
      ...{ onLearned: () => undefined, onJudged: () => undefined, onTurnEnd: () => undefined },
    };
    const start = (script: string, onProgress: () => void) => {
      const job = { kind: "down" as const, name: uniqueName("pool"), forget: [script] };
      return answerOf(workers.pool.start(job, workers.scratch.file("log", ""), onProgress, link));
    };
    const waits = `const before = context.frameworkSeen.signal.aborted;
      context.progress("turn", "");
      await require("events").once(context.frameworkSeen.signal, "abort");
      return before;`;
    let other: Promise<unknown> | undefined;
    const { value } = await start(waits, () => {
      other = start("context.frameworkSeen.abort()", () => undefined);
    });
    await other;
    assert.equal(value, "false");
    assert.equal((await workers.run("return context.frameworkSeen.signal.aborted")).value, "false");
  });

  it("gives a job to a new worker if the idle one has just died", async () => {
    await using workers = new Workers();
    const { pid } = await workers.run();
    process.kill(pid, "SIGKILL");
    assert.notEqual((await workers.run()).pid, pid);
  });

  it("lets its process exit if an error skips closing it, despite idle and spare workers", async () => {
    using scratch = new Scratch();
    const script = `const pool = new (${ours("automation/worker/pool")}.WorkerPool)(${JSON.stringify({ program })});
      const job = { kind: "down", name: "${uniqueName("pool")}", forget: [] };
      const first = pool.start(job, ${JSON.stringify(scratch.file("log", ""))}, () => undefined).ended;
      pool.addSpare(1, 1);
      first.then(({ answer }) =>
        console.log(${ours("core/system/process-name")}.processName(Number(answer.left[0]))));`;
    const { stdout, code } = await runProgram(process.execPath, ["-e", script], { timeout: 60 });
    assert.equal(code, 0);
    assert.match(stdout, /^\d+\./);
    await untilDead(stdout.trim());
  });

  it("leaves no worker, busy or idle, if its process is killed", async () => {
    using scratch = new Scratch();
    const log = scratch.file("log", "");
    const busy = `${untilAborted} console.log(context.signal.reason);`;
    const script = `const pool = new (${ours("automation/worker/pool")}.WorkerPool)(${JSON.stringify({ program })});
      const start = (script, onProgress) =>
        pool.start({ kind: "down", name: "${uniqueName("pool")}", forget: [script] }, ${JSON.stringify(log)}, onProgress);
      const busy = new Promise((resolve) =>
        start(${JSON.stringify(`context.progress("test", String(process.pid)); ${busy}`)}, ({ text }) => resolve(text)));
      Promise.all([busy, start("").ended.then(({ answer }) => answer.left[0])]).then((pids) => console.log(pids.join()));`;
    const parent = spawn(process.execPath, ["-e", script], { stdio: ["ignore", "pipe", "inherit"] });
    const [pids] = (await once(parent.stdout, "data")) as [Buffer];
    const names = String(pids).split(",").map(Number).map(processName);
    assert.deepEqual(names.map(livenessOf), ["lives", "lives"]);
    parent.kill("SIGKILL");
    await Promise.all(names.map(untilDead));
    assert.equal(readFileSync(log, "utf8"), "the runner is gone\n");
  });
});
