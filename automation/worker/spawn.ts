import { closeSync, openSync } from "node:fs";
import * as path from "node:path";
import { startProgram } from "../../engine/program";
import { workerProgram, workerVariable } from "../system/leftover-processes";
import { ownProcess } from "../system/process-name";
import { stackOf, type Answers, type FromWorker, type Job, type Progress, type ToWorker } from "./protocol";

/** How long a worker may take to exit after sending its result. */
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

/**
 * Starts a worker for one job.
 * @param log the file for the output of the worker and of Pulumi; if undefined, the output goes to standard error
 */
export function startWorker<J extends Job>(
  job: J,
  log: string | undefined,
  onProgress: (progress: Progress) => void,
): Worker<J> {
  const output = log === undefined ? 2 : openSync(log, "a");
  // Limit the size of V8's young generation. By default it stays at the 64 MiB reached while loading modules,
  // which wastes memory when many workers are waiting for their tests.
  const args = ["--max-semi-space-size=2", path.join(__dirname, "..", workerProgram)];
  const { child } = startProgram(process.execPath, args, {
    // Use a separate process group, so that Ctrl-C in the terminal reaches only this process. Otherwise
    // Pulumi would be interrupted twice.
    detached: true,
    stdio: ["ignore", output, output, "ipc"],
    env: { [workerVariable]: stackOf(job) },
  });
  if (log !== undefined) closeSync(output);
  const kill = (): void => {
    if (child.pid !== undefined && child.exitCode === null && child.signalCode === null) {
      process.kill(-child.pid, "SIGKILL");
    }
  };
  let killed = false;
  const ended = new Promise<WorkerEnd<J>>((resolve) => {
    let end: WorkerEnd<J> | undefined;
    child.on("message", (message: FromWorker) => {
      if (message.kind === "progress") {
        onProgress(message);
        return;
      }
      end =
        message.kind === "answer"
          ? { answer: message.value as Answers[J["kind"]] }
          : { died: message.message, killed };
      // The worker has sent its result, so kill it if it does not exit in time.
      setTimeout(kill, exitSeconds * 1000).unref();
    });
    child.once("error", (error) => {
      resolve({ died: error.message, killed });
    });
    child.once("exit", (code, signal) => {
      resolve(end ?? { died: signal ?? `exit code ${code ?? "?"}`, killed });
    });
  });
  child.send({ ...job, parent: ownProcess() } satisfies ToWorker);
  return {
    ended,
    abort: () => {
      if (child.connected) child.send({ kind: "abort" });
    },
    kill: () => {
      killed = true;
      kill();
    },
  };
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
