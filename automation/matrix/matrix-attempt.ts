import { addAbortListener } from "node:events";
import * as path from "node:path";
import type { Keep, Phase, Progress } from "../worker/protocol";
import { attemptCell, type AttemptOptions } from "./cell/attempt";
import type { Stage } from "./next-step";
import type { QueuedMatrixCell } from "./queued-cells";
import type { RunOptions } from "./run-options";
import type { Setup } from "./run-setup";
import type { Attempt } from "./schedule";

interface RunContext extends Setup, Pick<AttemptOptions, "workers" | "filter" | "key" | "signal" | "giveUp"> {
  readonly run: string;
  readonly out: string;
  readonly slots: number;
  /** Called before a cell ends its turn early, which it does only if its cluster is about to be removed. */
  readonly onTested: (cluster: string) => void;
}

const stages: Readonly<Record<Phase, Stage>> = {
  images: "starting",
  create: "starting",
  ready: "starting",
  turn: "waiting",
  test: "testing",
  destroy: "removing",
};

/** Returns the function that runs an attempt at a cell of this run, and reports its progress. */
export function matrixAttempt(
  cells: readonly QueuedMatrixCell[],
  options: RunOptions,
  context: RunContext,
): Attempt<QueuedMatrixCell> {
  const { retries = 0, strict = false, keep = "never", superseded, onEvent = () => undefined } = options;
  const { run, out, test, prepared, warm, slots, workers, filter, key, signal, giveUp } = context;
  let unstarted = cells.filter(({ decided }) => decided === undefined).length;
  return async ({ cell, about, overlap }, n, turn) => {
    if (n > 1) onEvent({ kind: "retry", cell: about.displayName, attempt: n });
    else unstarted--;
    const stop = new AbortController();
    const listeners = new Map<AbortSignal, Disposable>();
    const stopOn = (cause: AbortSignal): void => {
      if (listeners.has(cause)) return;
      listeners.set(
        cause,
        addAbortListener(cause, () => stop.abort()),
      );
    };
    let isTesting = false;
    const onProgress = (news: Progress): void => {
      turn.enter(stages[news.phase]);
      if (news.phase === "turn") stopOn(turn.skipped);
      if (news.phase === "test" && !isTesting) {
        isTesting = true;
        if (superseded !== undefined) stopOn(superseded);
        // Otherwise, the next cell may well find this worker idle.
        const needsSpare = overlap !== "none" && warm === undefined && keep !== "always";
        if (needsSpare && !signal.aborted) workers.addSpare(unstarted, slots);
      }
      if (news.warning === true) onEvent({ kind: "note", text: `${about.displayName}: ${news.text}` });
      else onEvent({ ...news, kind: "phase", cell: about.displayName });
    };
    // Let a warm cluster finish starting, because the next run needs it.
    if (warm === undefined) stopOn(turn.skipped);
    const images = prepared.images.get(about.index);
    const end: typeof turn.end = (judged) => {
      if (warm === undefined) context.onTested(about.name);
      turn.end(judged);
    };
    try {
      return await attemptCell(
        {
          cell,
          about,
          images: typeof images === "string" ? undefined : images,
          run,
          test,
          testImage: prepared.testImage,
          libmesos: prepared.libmesos.get(about.index),
          recorder: prepared.recorder,
          folder: path.join(out, about.name),
          attempt: n,
          policy: { ...test, strict },
          keep: keepForAttempt(keep, n > retries),
          warm,
          turn: { ...turn, end },
          // The cells before it may need all of their attempts.
          longestWait: (retries + 1) * (cell.cluster.readyTimeout + test.timeout),
        },
        { signal: AbortSignal.any([signal, stop.signal]), giveUp, onProgress, workers, filter, key },
      );
    } finally {
      for (const listener of listeners.values()) listener[Symbol.dispose]();
    }
  };
}

/**
 * Decides whether to keep a cluster after an attempt. The cluster is never kept if a retry follows, because the
 * retry needs the same resources.
 */
function keepForAttempt(keep: NonNullable<RunOptions["keep"]>, lastAttempt: boolean): Keep {
  return { passed: keep === "always", failed: keep !== "never" && lastAttempt };
}
