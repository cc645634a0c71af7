import { closeSync, openSync } from "node:fs";
import type { Job, Preload, Progress } from "./protocol";
import { type CellLink, type Worker, type WorkerEnd, type WorkerOverrides, WorkerProcess } from "./spawn";

const beforeRun: WorkerProcess[] = [];

/** Starts a worker for the next pool, so that it loads its modules while this process loads its own. */
export function startFirstWorker(cluster: Preload["cluster"]): void {
  beforeRun.push(spareWorker({}, cluster));
}

/**
 * The workers of one run. A cell gets an idle worker if there is one, which has already loaded our modules and Pulumi's
 * SDK, and a new one otherwise. Each worker decides for itself whether it is fit for another cell (serve.ts).
 */
export class WorkerPool {
  #idle = beforeRun.splice(0);
  #busy = 0;

  constructor(private readonly overrides: WorkerOverrides = {}) {}

  /** @param log the file for the output of the worker and of Pulumi */
  start<J extends Job>(
    job: J,
    log: string,
    onProgress: (progress: Progress) => void,
    link?: CellLink,
  ): Worker<J> {
    const used = this.#takeIdle();
    let process = used ?? this.#newWorker(log);
    let worker = process.run(job, log, onProgress, link);
    let stopped = false;
    this.#busy++;
    const finish = async (): Promise<WorkerEnd<J>> => {
      let end = await worker.ended;
      // A worker that died while it was idle has not touched this cell, so the cell must not fail.
      if (used?.isOffered === true && !("killed" in end && end.killed)) {
        process = this.#newWorker(log);
        worker = process.run(job, log, onProgress, link);
        if (stopped) worker.abort();
        end = await worker.ended;
      }
      if (process.isIdle) this.#idle.push(process);
      return end;
    };
    return {
      ended: finish().finally(() => this.#busy--),
      abort: () => {
        stopped = true;
        worker.abort();
      },
      kill: () => worker.kill(),
    };
  }

  /**
   * Starts a worker ahead of its cell, unless there are enough. A cell starts while the last one's worker is still
   * testing or removing its cluster, so a run needs up to two workers per slot.
   * @param waiting how many cells have yet to start
   */
  addSpare(waiting: number, slots: number): void {
    const idle = this.#idle.length;
    if (idle >= Math.min(waiting, this.#busy) || idle + this.#busy >= 2 * slots) return;
    this.#idle.push(spareWorker(this.overrides, "new"));
  }

  /** Starts workers for a run's first cells on warm clusters, which would otherwise wait for them. */
  startAhead(cells: number): void {
    while (this.#idle.length < cells) this.#idle.push(spareWorker(this.overrides, "warm"));
  }

  /** Ends the workers. Call this once every job has ended. */
  async close(): Promise<void> {
    await Promise.all(this.#idle.splice(0).map((worker) => worker.dismiss()));
  }

  #newWorker(log: string): WorkerProcess {
    const output = openSync(log, "a");
    try {
      return new WorkerProcess({ ...this.overrides, output });
    } finally {
      closeSync(output);
    }
  }

  #takeIdle(): WorkerProcess | undefined {
    this.#idle = this.#idle.filter(({ isIdle }) => isIdle);
    return this.#idle.shift();
  }
}

function spareWorker(overrides: WorkerOverrides, cluster: Preload["cluster"]): WorkerProcess {
  const spare = new WorkerProcess({ ...overrides, output: "ignore" });
  spare.preload(cluster);
  return spare;
}
