import { addAbortListener } from "node:events";
import type { Phase, Progress } from "../../worker/protocol";
import { redactProgress } from "../results/redact-results";
import type { CellStage } from "../scheduling/next-step";
import type { RunOnEngine } from "./context";
import type { Lease } from "./lease";
import type { QueuedMatrixCell } from "../scheduling/queued-cells";
import type { Turn } from "../scheduling/schedule";

export interface AttemptProgress extends Disposable {
  /** Aborts if the run is interrupted, or no longer needs this cell. */
  readonly signal: AbortSignal;
  readonly onProgress: (progress: Progress) => void;
}

const stages: Readonly<Record<Phase, CellStage>> = {
  images: "starting",
  create: "starting",
  ready: "starting",
  turn: "waiting",
  test: "testing",
  destroy: "removing",
};

/** Passes an attempt's progress on to the scheduler and the run's observers. Its phase decides what may stop it. */
export function followAttempt(
  run: RunOnEngine,
  { displayName, overlap, source }: QueuedMatrixCell,
  turn: Turn,
  lease: Lease,
): AttemptProgress {
  const { warm, options } = run;
  const stop = new AbortController();
  const listeners = new Map<AbortSignal, Disposable>();
  const stopOn = (cause: AbortSignal): void => {
    if (listeners.has(cause)) return;
    listeners.set(
      cause,
      addAbortListener(cause, () => stop.abort()),
    );
  };
  // Let a warm cluster finish starting, because the next run needs it.
  if (warm === undefined) stopOn(turn.skipped);
  let isTesting = false;
  return {
    signal: AbortSignal.any([options.signal, stop.signal]),
    onProgress: (news) => {
      turn.enter(stages[news.phase]);
      lease.enter(news.phase);
      if (news.phase === "turn") stopOn(turn.skipped);
      if (news.phase === "test" && !isTesting) {
        isTesting = true;
        stopOn(options.superseded);
        // Otherwise, the next cell may well find this worker idle.
        const removesCluster = warm === undefined && !run.families.has(source) && options.keep !== "always";
        const needsSpare = overlap !== "none" && removesCluster;
        if (needsSpare && !options.signal.aborted) run.workers.addSpare(turn.queued(), run.room.slots);
      }
      const shown = redactProgress(news, run.filter);
      const machine = lease.name;
      if (shown.warning === true) run.note(`${displayName}: ${shown.text}`);
      else
        run.emit({
          ...shown,
          kind: "phase",
          cell: displayName,
          ...(machine !== undefined && { machine }),
        });
    },
    [Symbol.dispose]: () => listeners.forEach((listener) => listener[Symbol.dispose]()),
  };
}
