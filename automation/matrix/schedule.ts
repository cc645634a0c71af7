import type { TestSpec } from "../../config/spec";
import { combineAttempts, mayRunAgain, mayPassOnRetry } from "./results/verdicts";
import { unstarted, type CellBasics } from "./results/cell-basics";
import type { CellResult } from "../report/run-report";
import type { Judged } from "../worker/protocol";
import { runQueued, type Needs, type Capacity, type Choice } from "./work-queue";

/** A cell that is waiting to run. */
export interface QueuedCell extends Needs {
  readonly about: CellBasics;
  /**
   * Set if the verdict is known without running the cell, because a rule refuses it or its images are
   * unavailable.
   */
  readonly decided: Judged | undefined;
}

/** A run's retry and cancellation settings. */
export interface Policy {
  readonly room: Capacity;
  /** How many times a cell that did not pass is retried. */
  readonly retries: number;
  /** Whether to stop starting new cells after a cell does not pass. */
  readonly failFast: boolean;
  readonly strict: boolean;
  readonly signal: AbortSignal;
  /** When this signal aborts, cells that have not started are skipped. */
  readonly superseded?: AbortSignal | undefined;
}

/**
 * Runs one attempt at a cell, from creation to removal. `attempt` counts from 1. Rejects only on an internal
 * error.
 * @param onCleanup call this when only the cluster's cleanup remains, so that the next cell can start
 */
export type Attempt<Cell extends QueuedCell> = (
  cell: Cell,
  attempt: number,
  onCleanup: () => void,
) => Promise<CellResult>;

/** How many cells the test itself allows at once. */
export function testSlots({ parallel }: TestSpec): number {
  return parallel === false ? 1 : Infinity;
}

/** Runs cells in order, unless `choose` prefers another, and reports each result as it arrives. */
export async function runCells<Cell extends QueuedCell>(
  turns: readonly Cell[],
  policy: Policy,
  attempt: Attempt<Cell>,
  onResult: (result: CellResult) => void,
  choose?: Choice<Cell>,
): Promise<void> {
  let failed: string | undefined;
  const settle = (result: CellResult): void => {
    if (mayRunAgain(result)) failed ??= result.displayName;
    onResult(result);
  };
  for (const { about, decided } of turns) {
    if (decided !== undefined) settle(unstarted(about, decided));
  }
  const rest = turns.filter(({ decided }) => decided === undefined);
  const run = async (turn: Cell, freeSlot: () => void): Promise<void> => {
    const { about } = turn;
    if (policy.signal.aborted) {
      settle(unstarted(about, { verdict: "skipped", reason: "not started: interrupted", exitCode: 130 }));
    } else if (policy.superseded?.aborted === true) {
      settle(
        unstarted(about, {
          verdict: "skipped",
          reason: "not started: a newer run replaced this one",
          exitCode: 130,
        }),
      );
    } else if (policy.failFast && failed !== undefined) {
      const reason = `not started: ${failed} did not pass, and --fail-fast stops the run at the first such cell`;
      settle(unstarted(about, { verdict: "skipped", reason, exitCode: 0 }));
    } else settle(await attempts(turn, policy, attempt, freeSlot));
  };
  await runQueued(rest, policy.room, run, choose);
}

async function attempts<Cell extends QueuedCell>(
  turn: Cell,
  policy: Policy,
  attempt: Attempt<Cell>,
  freeSlot: () => void,
): Promise<CellResult> {
  const results: CellResult[] = [];
  for (let n = 1; ; n++) {
    const isLast = n > policy.retries;
    // The result arrives only after the cleanup. If a retry or `--fail-fast` depends on it, hold
    // the cell's concurrency slot until the cleanup ends.
    const result = await attempt(turn, n, isLast && !policy.failFast ? freeSlot : () => undefined);
    results.push(result);
    const stopped = policy.signal.aborted || policy.superseded?.aborted === true;
    if (isLast || stopped || !mayPassOnRetry(result)) return combineAttempts(results, policy.strict);
  }
}
