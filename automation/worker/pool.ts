import { closeSync, openSync } from "node:fs";
import type { Job, Progress } from "./protocol";
import { type Worker, type WorkerEnd, type WorkerOverrides, WorkerProcess } from "./spawn";

/** How long a worker waits for another cell. After that, its memory is worth more than its start. */
const idleSeconds = 30;

/**
 * The workers of one run. A cell gets an idle worker if there is one, which has already loaded our modules and Pulumi's
 * SDK, and a new one otherwise. Each worker decides for itself whether it is fit for another cell (serve.ts).
 */
export class WorkerPool {
  readonly #idle = new Map<WorkerProcess, NodeJS.Timeout>();
  readonly #leaving: Promise<void>[] = [];

  constructor(private readonly overrides: WorkerOverrides = {}) {}

  /** @param log the file for the output of the worker and of Pulumi */
  start<J extends Job>(job: J, log: string, onProgress: (progress: Progress) => void): Worker<J> {
    const used = this.#takeIdle();
    let process = used ?? this.#newWorker(log);
    let worker = process.run(job, log, onProgress);
    let stopped = false;
    const finish = async (): Promise<WorkerEnd<J>> => {
      let end = await worker.ended;
      // A worker that died while it was idle has not touched this cell, so the cell must not fail.
      if (used?.isOffered === true && !("killed" in end && end.killed)) {
        process = this.#newWorker(log);
        worker = process.run(job, log, onProgress);
        if (stopped) worker.abort();
        end = await worker.ended;
      }
      if (process.isIdle) this.#keep(process);
      return end;
    };
    return {
      ended: finish(),
      abort: () => {
        stopped = true;
        worker.abort();
      },
      kill: () => worker.kill(),
    };
  }

  /** Ends the workers. Call this once every job has ended. */
  async close(): Promise<void> {
    for (const worker of this.#idle.keys()) this.#dismiss(worker);
    await Promise.all(this.#leaving);
  }

  #newWorker(log: string): WorkerProcess {
    const output = openSync(log, "a");
    try {
      return new WorkerProcess({ ...this.overrides, output });
    } finally {
      closeSync(output);
    }
  }

  /** Takes the most recently used worker, so that surplus ones time out. */
  #takeIdle(): WorkerProcess | undefined {
    const worker = [...this.#idle.keys()].findLast(({ isIdle }) => isIdle);
    if (worker !== undefined) this.#forget(worker);
    return worker;
  }

  #keep(worker: WorkerProcess): void {
    this.#idle.set(
      worker,
      setTimeout(() => this.#dismiss(worker), idleSeconds * 1000),
    );
  }

  #dismiss(worker: WorkerProcess): void {
    this.#forget(worker);
    this.#leaving.push(worker.dismiss());
  }

  #forget(worker: WorkerProcess): void {
    clearTimeout(this.#idle.get(worker));
    this.#idle.delete(worker);
  }
}
