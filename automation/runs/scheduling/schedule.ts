import { addAbortListener } from "node:events";
import type { TestSpec } from "../../../core/config/spec";
import { afterRetries, combineAttempts, mayRunAgain, mayPassOnRetry } from "../results/verdicts";
import { unstarted, type CellBasics } from "../results/cell-basics";
import type { CellResult } from "../../report/run-report";
import type { Judged } from "../../worker/protocol";
import type { ShownVerdict } from "../events";
import { nextStep, type ScheduledCell, type Load, type CellStage, type SchedulerStep } from "./next-step";
import type { Capacity } from "../../../core/checks/capacity";
import type { Clock } from "../results/timeline";

/** A cell that is waiting to run. */
export interface QueuedCell extends Pick<ScheduledCell, "memory" | "engineMemory" | "overlap"> {
  readonly about: CellBasics;
  /**
   * Set if the verdict is known without running the cell, because a rule refuses it or its images are
   * unavailable.
   */
  readonly decided: Judged | undefined;
  /** Whether its images have been found. */
  readonly isPrepared: boolean;
}

/** A run's retry and cancellation settings. */
export interface RunPolicy {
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

/** An attempt's link to the scheduler. */
export interface Turn {
  /** Whether the attempt starts before its turn. It must not end before `given` or `skipped` has aborted. */
  readonly isAhead: boolean;
  /** Aborts when the test may start. */
  readonly given: AbortSignal;
  /** Aborts if the turn will never come. The reason is the cell's `Judged`. */
  readonly skipped: AbortSignal;
  readonly enter: (stage: CellStage) => void;
  /** Counts the cells that have yet to start. */
  readonly queued: () => number;
  /** Call this as soon as the attempt has its verdict. */
  readonly announce: (verdict: ShownVerdict) => void;
  /** Call this when only the cluster's removal remains, so that the next cell can have its turn. */
  readonly end: (judged: Judged) => void;
}

/**
 * Runs one attempt at a cell, from creation to removal. `attempt` counts from 1. Rejects only on an internal
 * error.
 */
export type RunAttempt<Cell extends QueuedCell> = (
  cell: Cell,
  attempt: number,
  turn: Turn,
) => Promise<CellResult>;

/** The work that the scheduler starts, and what it observes. */
export interface SchedulerWork<Cell extends QueuedCell> {
  /** Finds a cell's images, and returns its verdict if they are unavailable. A skipped cell's call is not awaited. */
  readonly prepare: (cell: Cell) => Promise<Judged | undefined>;
  readonly attempt: RunAttempt<Cell>;
  /** Receives a verdict that no retry follows, before the cluster is removed. */
  readonly onVerdict?: (verdict: ShownVerdict) => void;
  readonly onResult: (result: CellResult, cell: Cell) => void;
  /** Names a cell that has a result, and that the evidence of a later cell has failed since. */
  readonly failedSince?: () => string | undefined;
  /** Returns the position of the cell that should start next. Default: the first. */
  readonly choose?: ((waiting: readonly Cell[]) => number) | undefined;
  /** Reports this machine's load, by the same clock, until it is disposed of. */
  readonly watchLoad: (onLoad: (load: Load) => void) => Disposable;
  readonly clock: Clock;
}

/** How many cells the test itself allows at once. */
export function testSlots({ parallel }: TestSpec): number {
  return parallel === false ? 1 : Infinity;
}

/**
 * Runs cells in order, unless `choose` prefers another, and reports each result as it arrives. It ends when every
 * attempt has, and then rejects with the first internal error, if there was one.
 */
export function scheduleCells<Cell extends QueuedCell>(
  cells: readonly Cell[],
  policy: RunPolicy,
  work: SchedulerWork<Cell>,
): Promise<void> {
  return new Scheduler(policy, work).run(cells);
}

interface Entry<Cell> extends ScheduledCell {
  stage: CellStage;
  since: number;
  turn: ScheduledCell["turn"];
  readonly cell: Cell;
  /** The results of its attempts so far. */
  readonly results: CellResult[];
  readonly given: AbortController;
  readonly skipped: AbortController;
}

class Scheduler<Cell extends QueuedCell> {
  #queue: Entry<Cell>[] = [];
  #started: Entry<Cell>[] = [];
  readonly #errors: unknown[] = [];
  /** The first cell that did not pass. */
  #failed: string | undefined;
  #load: Load | undefined;
  #wake = (): void => undefined;

  constructor(
    private readonly policy: RunPolicy,
    private readonly work: SchedulerWork<Cell>,
  ) {}

  async run(cells: readonly Cell[]): Promise<void> {
    for (const cell of cells) {
      if (cell.decided === undefined) this.#queue.push(this.#entryOf(cell, []));
      else this.#settle(cell, unstarted(cell.about, cell.decided));
    }
    const { signal, superseded = signal } = this.policy;
    using _interrupted = addAbortListener(signal, () => this.#wake());
    using _superseded = addAbortListener(superseded, () => this.#wake());
    using _load = this.work.watchLoad((load) => {
      this.#load = load;
      this.#wake();
    });
    while (this.#queue.length + this.#started.length > 0) {
      try {
        if (this.#advance()) continue;
      } catch (error) {
        this.#errors.push(error);
        continue;
      }
      await new Promise<void>((resolve) => (this.#wake = resolve));
    }
    if (this.#errors.length > 0) throw this.#errors[0];
  }

  /** Takes the next step, and returns whether there was one. */
  #advance(): boolean {
    const stop = this.#reasonToStop();
    const queue = stop === undefined ? this.#inOrder() : this.#queue;
    const situation = { started: this.#started, queue, isStopping: stop !== undefined, load: this.#load };
    const step = nextStep(situation, this.policy.room);
    if (step !== undefined) this.#take(step, stop);
    return step !== undefined;
  }

  #take({ kind, job }: SchedulerStep<Entry<Cell>>, stop: Judged | undefined): void {
    if (stop !== undefined) this.#skip(job, stop);
    else if (kind === "prepare") this.#inBackground(this.#prepare(job));
    else {
      if (kind !== "start-ahead") {
        job.turn = "held";
        job.given.abort();
      }
      if (kind !== "give-turn") this.#inBackground(this.#attempts(job));
    }
  }

  #inOrder(): readonly Entry<Cell>[] {
    const position = this.work.choose?.(this.#queue.map(({ cell }) => cell)) ?? 0;
    const chosen = this.#queue[position];
    return chosen === undefined ? this.#queue : [chosen, ...this.#queue.toSpliced(position, 1)];
  }

  #reasonToStop(): Judged | undefined {
    const { signal, superseded, failFast } = this.policy;
    const skipped = (why: string, exitCode: number): Judged => ({
      verdict: "skipped",
      reason: `not started: ${why}`,
      exitCode,
    });
    if (signal.aborted) return skipped("interrupted", 130);
    if (superseded?.aborted === true) return skipped("a newer run replaced this one", 130);
    if (this.#errors.length > 0) return skipped("the run ended with an internal error", 1);
    if (failFast) this.#failed ??= this.work.failedSince?.();
    return failFast && this.#failed !== undefined
      ? skipped(`${this.#failed} did not pass, and --fail-fast stops the run at the first such cell`, 0)
      : undefined;
  }

  #skip(entry: Entry<Cell>, judged: Judged): void {
    entry.turn = "over";
    entry.skipped.abort(judged);
    if (!this.#dequeue(entry)) return;
    const { cell, results } = entry;
    this.#settle(
      cell,
      results.length === 0 ? unstarted(cell.about, judged) : combineAttempts(results, this.policy.strict),
    );
  }

  async #prepare(entry: Entry<Cell>): Promise<void> {
    this.#enter(entry, "preparing");
    const decided = await this.work.prepare(entry.cell);
    if (decided === undefined) this.#enter(entry, "queued");
    else if (this.#dequeue(entry)) this.#settle(entry.cell, unstarted(entry.cell.about, decided));
  }

  /** A cell keeps its turn for a retry. */
  async #attempts(entry: Entry<Cell>): Promise<void> {
    const { cell, results } = entry;
    this.#dequeue(entry);
    this.#started.push(entry);
    try {
      let result: CellResult;
      do {
        this.#enter(entry, "starting");
        result = await this.work.attempt(cell, results.length + 1, this.#turnOf(entry));
        results.push(result);
      } while (entry.turn === "held" && this.#isRetried(result, results.length));
      // A removal that fails spoils a pass after the turn is over, so that retry needs another.
      if (this.#isRetried(result, results.length)) this.#queue.unshift(this.#entryOf(cell, results));
      else this.#settle(cell, combineAttempts(results, this.policy.strict));
    } catch (error) {
      // Record it before the slot is free.
      this.#errors.push(error);
    }
    this.#started = this.#started.filter((one) => one !== entry);
  }

  #turnOf(entry: Entry<Cell>): Turn {
    return {
      isAhead: entry.turn === "pending",
      given: entry.given.signal,
      skipped: entry.skipped.signal,
      enter: (stage) => this.#enter(entry, stage),
      queued: () => this.#queue.length,
      announce: (verdict) => {
        if (this.#isRetried(verdict, entry.results.length + 1)) return;
        this.work.onVerdict?.(afterRetries(verdict, entry.results, this.policy.strict));
      },
      end: (judged) => {
        if (this.#isRetried(judged, entry.results.length + 1)) return;
        if (mayRunAgain(judged)) this.#failed ??= entry.cell.about.displayName;
        if (entry.overlap !== "none") entry.turn = "over";
        this.#wake();
      },
    };
  }

  #isRetried(judged: Judged, attempt: number): boolean {
    const { retries, signal, superseded } = this.policy;
    return attempt <= retries && !signal.aborted && superseded?.aborted !== true && mayPassOnRetry(judged);
  }

  #entryOf(cell: Cell, results: CellResult[]): Entry<Cell> {
    const { memory, engineMemory = 0, overlap } = cell;
    const isRetry = results.length > 0;
    return {
      ...{
        cell,
        results,
        memory,
        engineMemory,
        given: new AbortController(),
        skipped: new AbortController(),
      },
      // A retry that was skipped after it had started ahead would replace the cell's verdict.
      overlap: isRetry && overlap === "ahead" ? "removal" : overlap,
      stage: isRetry || cell.isPrepared ? "queued" : "unprepared",
      since: this.work.clock(),
      turn: "pending",
    };
  }

  #enter(entry: Entry<Cell>, stage: CellStage): void {
    if (entry.stage === stage) return;
    entry.stage = stage;
    entry.since = this.work.clock();
    this.#wake();
  }

  /** Returns whether the cell was in the queue. */
  #dequeue(entry: Entry<Cell>): boolean {
    const { length } = this.#queue;
    this.#queue = this.#queue.filter((one) => one !== entry);
    return this.#queue.length < length;
  }

  #settle(cell: Cell, result: CellResult): void {
    if (mayRunAgain(result)) this.#failed ??= result.displayName;
    this.work.onResult(result, cell);
  }

  #inBackground(work: Promise<void>): void {
    void work.catch((error: unknown) => this.#errors.push(error)).finally(() => this.#wake());
  }
}
