import assert from "node:assert/strict";
import { spawn, type ChildProcess } from "node:child_process";
import { once } from "node:events";
import { createServer } from "node:net";
import * as path from "node:path";
import {
  endLeftoverProcesses,
  endSparedProcesses,
  workerProgram,
} from "../../../core/system/leftover-processes";
import { listen } from "../../helpers/free-port";
import { Scratch, uniqueName } from "../../helpers/harness";
import { needsLinux } from "../../helpers/needs";

/** Answers each line, and exits when its input closes. */
const echo = 'process.stdin.pipe(process.stdout); console.log("ready");';

/** Real processes that stand in for the workers, tests and daemons of a run: they have the same variables. */
class Run {
  readonly #scratch = new Scratch();
  readonly #children: ChildProcess[] = [];

  constructor(readonly master = "127.0.0.1:1") {}

  #variables(cluster: string): Record<string, string> {
    return {
      MESOS_MATRIX_WORKER: cluster,
      MESOS_MATRIX_CLUSTER: cluster,
      MESOS_MATRIX_MASTERS: this.master,
      MESOS_MATRIX_OUT: path.join(this.#scratch.path, cluster),
    };
  }

  async #start(args: readonly string[], env: Record<string, string>): Promise<ChildProcess> {
    const child = spawn(process.execPath, args, { env, stdio: ["pipe", "pipe", "inherit"] });
    child.stdin.on("error", () => undefined);
    this.#children.push(child);
    await once(child.stdout, "data");
    return child;
  }

  /** A process that a finished test left behind. */
  leftover(cluster: string, { script = echo, args = [] as string[], env = {} } = {}): Promise<ChildProcess> {
    return this.#start(["-e", script, ...args], { ...this.#variables(cluster), ...env });
  }

  /** The worker of another cell, with its running test. Both exit when the input closes. */
  runningTest(): Promise<ChildProcess> {
    const cluster = uniqueName("other");
    const options = JSON.stringify({ env: this.#variables(cluster), stdio: "inherit" });
    const script = `require("child_process").spawnSync(process.execPath, ["-e", ${JSON.stringify(echo)}], ${options})`;
    return this.#start([this.#scratch.file(workerProgram, script)], { MESOS_MATRIX_WORKER: cluster });
  }

  [Symbol.dispose](): void {
    for (const child of this.#children) child.stdin?.end();
    this.#scratch[Symbol.dispose]();
  }
}

async function answers(child: ChildProcess): Promise<boolean> {
  if (child.signalCode !== null || child.stdout === null) return false;
  child.stdin?.write("\n");
  return Promise.race([once(child.stdout, "data").then(() => true), once(child, "exit").then(() => false)]);
}

needsLinux.describe("the processes that a test leaves behind", () => {
  it("are spared while another test of the run is running, and killed after it", async () => {
    using run = new Run();
    const cluster = uniqueName("cell");
    const kept = uniqueName("kept");
    const [daemon, ofKept, other] = await Promise.all([
      run.leftover(cluster),
      run.leftover(kept),
      run.runningTest(),
    ]);
    endLeftoverProcesses(cluster);
    endSparedProcesses([cluster]);
    assert.equal(await answers(daemon), true);
    other.stdin?.end();
    await once(other, "exit");
    endSparedProcesses([cluster]);
    assert.deepEqual([await answers(daemon), await answers(ofKept)], [false, true]);
  });

  it("are killed at once if only another run has a running test", async () => {
    using run = new Run();
    using otherRun = new Run();
    const cluster = uniqueName("cell");
    const [daemon] = await Promise.all([
      run.leftover(cluster),
      run.leftover(uniqueName("idle")),
      otherRun.runningTest(),
    ]);
    endLeftoverProcesses(cluster);
    assert.equal(await answers(daemon), false);
  });

  it("are killed at once if they are connected to their master, or are our own", async () => {
    await using master = createServer((socket) => socket.on("error", () => undefined).unref());
    const port = await listen(master);
    using run = new Run(`127.0.0.1:${port}`);
    const cluster = uniqueName("cell");
    const script = `require("net").connect(${port}, "127.0.0.1", function () { this.unref(); ${echo} })`;
    const [framework, ours, daemon] = await Promise.all([
      run.leftover(cluster, { script }),
      run.leftover(cluster, { env: { MESOS_MATRIX_OWN_ENV: "" } }),
      run.leftover(cluster),
      run.runningTest(),
    ]);
    endLeftoverProcesses(cluster);
    assert.deepEqual(await Promise.all([framework, ours, daemon].map(answers)), [false, false, true]);
  });

  it("survive the run if they are Gradle's daemons, but not if they run Gradle's tests", async () => {
    using run = new Run();
    const cluster = uniqueName("cell");
    const names = [
      "org.gradle.launcher.daemon.bootstrap.GradleDaemon",
      "'Gradle Worker Daemon 2'",
      "'Gradle Test Executor 3'",
    ];
    const all = await Promise.all(names.map((name) => run.leftover(cluster, { args: [name] })));
    endLeftoverProcesses(cluster);
    endSparedProcesses([cluster]);
    assert.deepEqual(await Promise.all(all.map(answers)), [true, true, false]);
  });
});
