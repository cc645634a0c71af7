// A worker's side of the protocol.
import { once } from "node:events";
import { closeSync, openSync } from "node:fs";
import { failureMessage } from "../../core/connection/failure";
import { directAgent } from "../../core/engine/http-get";
import type { Learned } from "../../core/redaction/filter";
import { markWorker } from "../../core/system/leftover-processes";
import { footprint, isWornOut } from "./fitness";
import {
  type Answers,
  type Assignment,
  type FromWorker,
  type Job,
  type JudgedAttempt,
  type Phase,
  type Preload,
  type Progress,
  runnerDiedReason,
  stackNameOf,
  type ToWorker,
} from "./protocol";
import { selectForProcess } from "../../core/system/machine-selection";
import type { Judged } from "../report/judged-cell";

export interface JobContext {
  /** The id of the process that started the worker. */
  readonly parent: string;
  readonly signal: AbortSignal;
  readonly progress: (
    phase: Phase,
    text: string,
    details?: Pick<Progress, "output" | "startsContainers">,
  ) => void;
  readonly warn: (phase: Phase, text: string) => void;
  /** Passes values to hide on to the parent. */
  readonly share: (learned: Learned) => void;
  /** Aborts when a cell's turn has come. */
  readonly turn: AbortSignal;
  /** Aborts once the test has had a framework, in any cell of the run. Aborting it informs the other cells. */
  readonly frameworkSeen: AbortController;
  /** Has the runner show a verdict. */
  readonly announce: (judged: Judged) => void;
  /** Lets the next cell have its turn. The runner keeps the attempt, in case this worker dies during the removal. */
  readonly endTurn: (attempt: JudgedAttempt) => void;
}

type Answer = Answers[keyof Answers];

export interface Service {
  readonly work: (job: Job, context: JobContext) => Promise<Answer>;
  /** Whether nothing unusual happened to a job that has this answer. */
  readonly isRoutine: (job: Job, answer: Answer) => boolean;
  readonly preload: (cluster: Preload["cluster"]) => Promise<unknown>;
}

/**
 * Runs the parent's jobs, one at a time. A worker of a pool takes another job only if the last one left the process as
 * it found it. In any doubt it exits, and the pool starts a new one.
 */
export function serveJobs({ work, isRoutine, preload }: Service): void {
  let cancel: AbortController | undefined;
  let turn = new AbortController();
  let frameworkSeen = new AbortController();
  let phaseNow: Phase | undefined;
  let preloaded: Promise<unknown> | undefined;
  let jobs = 0;
  let sawUncaughtError = false;
  const progress: JobContext["progress"] = (phase, text, details) => {
    phaseNow = phase;
    send({ kind: "progress", phase, text, ...details });
  };
  const warn: JobContext["warn"] = (phase, text) => send({ kind: "progress", phase, text, warning: true });
  const share: JobContext["share"] = (learned) => send({ kind: "learned", learned });
  const announce: JobContext["announce"] = (judged) => send({ kind: "judged", judged });
  const endTurn: JobContext["endTurn"] = (attempt) => send({ kind: "turn-end", attempt });

  /** Returns whether the worker can take another job. */
  const serve = async ({ job, parent, machine, log }: Assignment, signal: AbortSignal): Promise<boolean> => {
    // Nothing may open a file while the output is being redirected.
    await preloaded;
    using _machine = selectForProcess(machine);
    const before = footprint();
    if (log !== undefined) {
      redirectOutput(log);
      markWorker(stackNameOf(job));
    }
    // Wait until the message has left, so that the parent never gives a job that has begun to a second worker.
    await new Promise((resolve) => process.send?.({ kind: "accepted" } satisfies FromWorker, resolve));
    const value = await work(job, {
      parent,
      signal,
      progress,
      warn,
      share,
      turn: turn.signal,
      frameworkSeen,
      announce,
      endTurn,
    });
    send({ kind: "answer", value });
    if (log === undefined || signal.aborted || !isRoutine(job, value)) return false;
    // The next cluster may get the same ports.
    directAgent.destroy();
    await untilQuiet();
    markWorker(undefined);
    return !sawUncaughtError && !isWornOut(++jobs) && footprint() === before;
  };

  process.on("message", (message: ToWorker) => {
    if (message.kind === "preload") {
      // If this fails, so does the job's own import, which reports the error.
      preloaded = preload(message.cluster).catch(() => undefined);
      return;
    }
    if (message.kind === "turn" || message.kind === "framework-seen") {
      (message.kind === "turn" ? turn : frameworkSeen).abort();
      return;
    }
    if (message.kind === "abort") {
      // Ending the test or stopping Pulumi can take seconds, so report progress.
      if (phaseNow !== undefined && phaseNow !== "turn" && phaseNow !== "destroy")
        progress(phaseNow, phaseNow === "test" ? "ending the test" : "waiting until Pulumi has stopped");
      cancel?.abort();
      return;
    }
    // The parent has died since it sent the job, or will give it to another worker.
    if (!process.connected) return;
    turn = new AbortController();
    frameworkSeen = new AbortController();
    frameworkSeen.signal.onabort = () => send({ kind: "framework-seen" });
    const { signal } = (cancel = new AbortController());
    void serve(message, signal)
      .catch((error: unknown) => {
        send({ kind: "failure", message: failureMessage(error) });
        return false;
      })
      .then((isFit) => {
        if (isFit && !signal.aborted) {
          cancel = undefined;
          phaseNow = undefined;
          send({ kind: "idle" });
        } else leave();
      });
  });
  // Ignore unhandled rejections after an abort. Stopping Pulumi makes pending SDK calls fail, and that must not
  // interrupt the cleanup.
  process.on("unhandledRejection", (error) => {
    if (cancel?.signal.aborted !== true) throw error;
  });
  // While a program runs, Pulumi's SDK catches these errors.
  process.on("uncaughtExceptionMonitor", () => (sawUncaughtError = true));
  process.once("disconnect", () => cancel?.abort(runnerDiedReason));
  process.once("SIGTERM", () => {
    if (cancel === undefined) leave();
    else cancel.abort();
  });
}

function send(message: FromWorker): void {
  if (process.connected) process.send?.(message);
}

/** Lets the process exit as soon as it has nothing left to do. */
function leave(): void {
  if (process.connected) process.disconnect?.();
}

/**
 * Waits until the process would exit if it were not for its parent: no timer, socket, request or child process is
 * pending. If that never happens, the parent kills it.
 */
async function untilQuiet(): Promise<void> {
  process.channel?.unref();
  await once(process, "beforeExit");
  process.channel?.ref();
}

/** Reopens stdout and stderr. Unlike a pipe to the parent, a file still takes output after the parent has died. */
function redirectOutput(log: string): void {
  for (const descriptor of [1, 2]) {
    closeSync(descriptor);
    // Node has no dup2, but a new file gets the lowest free descriptor.
    if (openSync(log, "a") !== descriptor) throw new Error(`the output cannot be redirected to ${log}`);
  }
}
