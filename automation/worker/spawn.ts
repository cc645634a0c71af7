import { addAbortListener } from "node:events";
import * as path from "node:path";
import { startProgram, type StartedProgram } from "../../core/system/program";
import type { Learned } from "../../core/redaction/filter";
import {
  endLeftoverPlugins,
  roomForTitle,
  workerProgram,
  workerVariable,
} from "../../core/system/leftover-processes";
import { ownProcess } from "../../core/system/process-name";
import {
  type Answers,
  type FromWorker,
  type Job,
  type JudgedAttempt,
  type Preload,
  type Progress,
  stackNameOf,
  type ToWorker,
} from "./protocol";
import { stateDir } from "../../core/system/paths";
import { stateVariable } from "../../core/system/child-process";
import { onThisMachine, selectedMachine } from "../../core/system/machine-selection";
import type { Judged } from "../report/judged-cell";

/** How long a worker may take to exit, or to become idle, after sending its result. */
const exitSeconds = 10;
/** How long a worker may take to clean up after being asked to stop. */
const cleanUpSeconds = 300;

/** How a worker ended: either its result, or a description of how it died. */
export type WorkerEnd<J extends Job> =
  | { readonly answer: Answers[J["kind"]] }
  | { readonly died: string; readonly killed: boolean };

export interface Worker<J extends Job> {
  readonly ended: Promise<WorkerEnd<J>>;
  /** Asks the worker to stop and clean up. */
  abort(): void;
  /** Kills the worker and all its descendants. The resources that it created are not removed. */
  kill(): void;
}

/** Connects a cell's worker to the rest of its run. */
export interface CellLink {
  readonly onLearned: (learned: Learned) => void;
  /** Aborts once the test has had a framework. The worker may be the one that aborts it. */
  readonly frameworkSeen: AbortController;
  /** Aborts when the cell's turn has come. */
  readonly turn: AbortSignal;
  readonly onJudged: (judged: Judged) => void;
  readonly onTurnEnd: (attempt: JudgedAttempt) => void;
}

/** Starts a worker for one job. Its output, and Pulumi's, goes to standard error. */
export function startWorker<J extends Job>(job: J, onProgress: (progress: Progress) => void): Worker<J> {
  return new WorkerProcess({ cluster: stackNameOf(job), output: 2 }).run(job, undefined, onProgress);
}

/** The settings of a worker that tests may override. */
export interface WorkerOverrides {
  /** Its entry point. */
  readonly program?: string;
  readonly exitSeconds?: number;
}

export interface WorkerOptions extends WorkerOverrides {
  /** The only cluster that the worker serves. Undefined for a worker of a pool. */
  readonly cluster?: string;
  /** The descriptor for its output, until a job names a log. */
  readonly output: number | "ignore";
}

/** A worker's process, as its parent sees it. */
export class WorkerProcess {
  readonly #child: StartedProgram["child"];
  /** Resolves to how the process ended, such as `SIGKILL`. */
  readonly exited: Promise<string>;
  #state: "idle" | "offered" | "accepted" = "idle";

  constructor(private readonly options: WorkerOptions) {
    const { cluster, output, program = path.join(__dirname, "..", workerProgram) } = options;
    // Limit the size of V8's young generation. By default it stays at the 64 MiB reached while loading modules,
    // which wastes memory when many workers are waiting for their tests. A heap this small is collected with less
    // CPU time by one thread than by several. V8 would also guess that decoded messages live long, and allocate them
    // in the old generation, which costs about a third more CPU time when a busy framework is recorded.
    const args = [
      "--max-semi-space-size=2",
      "--single-threaded-gc",
      "--no-allocation-site-pretenuring",
      program,
      ...(cluster === undefined ? [roomForTitle] : []),
    ];
    const start = (): StartedProgram =>
      startProgram(process.execPath, args, {
        // Use a separate process group, so that Ctrl-C in the terminal reaches only this process. Otherwise
        // Pulumi would be interrupted twice.
        detached: true,
        stdio: ["ignore", output, output, "ipc"],
        env: { [workerVariable]: cluster, [stateVariable]: stateDir() },
      });
    // Each job names its own machine.
    const { child } = onThisMachine(start);
    this.#child = child;
    this.exited = new Promise((resolve) => {
      child.on("error", (error) => resolve(error.message));
      child.once("exit", (code, signal) => {
        const how = signal ?? `exit code ${code ?? "?"}`;
        // The last messages may still be unread. They show whether the worker accepted its job, and answered.
        if (child.connected) child.once("disconnect", () => setImmediate(resolve, how));
        else setImmediate(resolve, how);
      });
    });
  }

  /** Whether it can take a job. */
  get isIdle(): boolean {
    return this.#state === "idle" && this.#child.connected;
  }

  /** Whether it has not begun the job that it was given. */
  get isOffered(): boolean {
    return this.#state === "offered";
  }

  /** Asks it to load the modules that a cell needs. */
  preload(cluster: Preload["cluster"]): void {
    this.#send({ kind: "preload", cluster });
    this.#keepParentAlive(false);
  }

  /** Runs a job, which ends when the worker is idle again or has exited. */
  run<J extends Job>(
    job: J,
    log: string | undefined,
    onProgress: (progress: Progress) => void,
    link?: CellLink,
  ): Worker<J> {
    let aborted = false;
    let killed = false;
    let over = false;
    let end: WorkerEnd<J> | undefined;
    let timer: NodeJS.Timeout | undefined;
    let onIdle = (): void => undefined;
    const idle = new Promise<string>((resolve) => (onIdle = () => resolve("no answer")));
    const onMessage = (message: FromWorker): void => {
      if (message.kind === "progress") onProgress(message);
      else if (message.kind === "learned") link?.onLearned(message.learned);
      else if (message.kind === "framework-seen") link?.frameworkSeen.abort();
      else if (message.kind === "judged") link?.onJudged(message.judged);
      else if (message.kind === "turn-end") link?.onTurnEnd(message.attempt);
      else if (message.kind === "answer" || message.kind === "failure") {
        end =
          message.kind === "answer"
            ? { answer: message.value as Answers[J["kind"]] }
            : { died: message.message, killed };
        // The worker has sent its result, so kill it if it does not finish in time.
        timer = this.#killLater();
      } else if (message.kind === "accepted") this.#state = "accepted";
      else if (aborted || killed) void this.dismiss();
      else {
        this.#state = "idle";
        this.#keepParentAlive(false);
        onIdle();
      }
    };
    this.#state = "offered";
    this.#keepParentAlive(true);
    this.#child.on("message", onMessage);
    const machine = selectedMachine();
    this.#send({ kind: "job", job, parent: ownProcess(), machine, ...(log === undefined ? {} : { log }) });
    const onFramework =
      link && addAbortListener(link.frameworkSeen.signal, () => this.#send({ kind: "framework-seen" }));
    const onTurn = link && addAbortListener(link.turn, () => this.#send({ kind: "turn" }));
    const ended = Promise.race([idle, this.exited]).then((died) => {
      over = true;
      if (killed) endLeftoverPlugins(stackNameOf(job));
      onFramework?.[Symbol.dispose]();
      onTurn?.[Symbol.dispose]();
      clearTimeout(timer);
      this.#child.off("message", onMessage);
      return end ?? { died, killed };
    });
    // Once the job is over, the process may be working on another one.
    return {
      ended,
      abort: () => {
        aborted = true;
        if (!over) this.#send({ kind: "abort" });
      },
      kill: () => {
        killed = true;
        if (!over) this.#kill();
      },
    };
  }

  /** Ends a worker that has no job. */
  async dismiss(): Promise<void> {
    this.#keepParentAlive(true);
    if (this.#child.connected) this.#child.disconnect();
    const timer = this.#killLater();
    await this.exited;
    clearTimeout(timer);
  }

  /** An idle worker must not keep this process alive, or an error that skips `dismiss` would hang the command. */
  #keepParentAlive(keep: boolean): void {
    for (const handle of [this.#child, this.#child.channel]) handle?.[keep ? "ref" : "unref"]();
  }

  #send(message: ToWorker): void {
    // Ignore a failure to send. It means that the worker has died, which `exited` reports.
    if (this.#child.connected) this.#child.send(message, () => undefined);
  }

  #killLater(): NodeJS.Timeout {
    return setTimeout(() => this.#kill(), (this.options.exitSeconds ?? exitSeconds) * 1000);
  }

  #kill(): void {
    const child = this.#child;
    if (child.pid !== undefined && child.exitCode === null && child.signalCode === null) {
      process.kill(-child.pid, "SIGKILL");
    }
  }
}

/** Forwards the user's signals to a worker while it runs. */
export async function withSignalForwarding<J extends Job>(
  worker: Worker<J>,
  signals: { readonly signal: AbortSignal; readonly giveUp: AbortSignal },
): Promise<WorkerEnd<J>> {
  let timer: NodeJS.Timeout | undefined;
  const abort = (): void => {
    worker.abort();
    timer = setTimeout(kill, cleanUpSeconds * 1000);
  };
  const kill = (): void => {
    worker.kill();
  };
  signals.signal.addEventListener("abort", abort);
  signals.giveUp.addEventListener("abort", kill);
  if (signals.signal.aborted) abort();
  try {
    return await worker.ended;
  } finally {
    clearTimeout(timer);
    signals.signal.removeEventListener("abort", abort);
    signals.giveUp.removeEventListener("abort", kill);
  }
}
