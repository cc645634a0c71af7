import { addAbortListener } from "node:events";
import { availableParallelism } from "node:os";
import type { TestSpec } from "../../../core/model/spec/spec";
import {
  afterRetries,
  combineAttempts,
  mayRunAgain,
  mayPassOnRetry,
  judgeMissing,
} from "../results/verdicts";
import { unstarted, type CellBasics } from "../results/cell-basics";
import type { CellResult } from "../../report/run-report";
import type { ShownVerdict } from "../events";
import { nextStep, type ScheduledCell, type Load, type CellStage, type SchedulerStep } from "./next-step";
import type { Capacity, EngineCapacity } from "../../../core/checks/capacity";
import type { Clock } from "../results/timeline";
import { nextMove, nextPlacement, type WaitingCell } from "./placement";
import type { Judged } from "../../report/judged-cell";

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

/** The end of an attempt whose machine has failed. It does not count, and the cell starts again. */
export interface LostAttempt {
  /** The machine's name. */
  readonly lostMachine: string;
  /** Describes the machine's fault, unless it is simply gone. */
  readonly problem?: string;
  /** Set if the cell cannot be the reason, and so may move any number of times. */
  readonly isBlameless?: boolean;
}

/**
 * Runs one attempt at a cell, from creation to removal. `attempt` counts from 1. Rejects only on an internal
 * error.
 * @param machine undefined unless the run has `machines`
 */
export type RunAttempt<Cell extends QueuedCell, M = never> = (
  cell: Cell,
  attempt: number,
  turn: Turn,
  machine: M | undefined,
) => Promise<CellResult | LostAttempt>;

/** Another machine, which runs whole cells. */
export interface SchedulableMachine {
  readonly room: EngineCapacity;
  /** Its latest measurement. */
  readonly load: () => Load | undefined;
}

/** The machines of a run. The scheduler looks at them again with each measurement of the load. */
export interface Machines<M> {
  /** The machines that can take cells now. */
  readonly available: readonly M[];
  /** Whether another one may become available. */
  readonly isExpectingMore: boolean;
  /** Called while cells wait, so that it is worth getting the lost machines back. */
  recover(): void;
}

/** How many clusters may be starting at once. Each keeps a processor of this machine busy for about half of its time. */
const starts = 4 * availableParallelism();

/** A cell that loses this many machines may be the reason. */
const maxLosses = 3;

const noMachine = "no machine is left to run it";

/** The work that the scheduler starts, and what it observes. */
export interface SchedulerWork<Cell extends QueuedCell, M extends SchedulableMachine = never> {
  /** Absent if the cells run on this machine, or span hosts. */
  readonly machines?: Machines<M> | undefined;
  /** Finds the machine that has a warm cluster for a cell. */
  readonly homeOf?: (cell: Cell) => M | undefined;
  /** Finds a cell's images, and returns its verdict if it cannot run there. A skipped cell's call is not awaited. */
  readonly prepare: (cell: Cell, machine: M | undefined) => Promise<Judged | undefined>;
  readonly attempt: RunAttempt<Cell, M>;
  /** Called if a cell is queued again, because its machine has failed. */
  readonly onLost?: (cell: Cell, end: LostAttempt) => void;
  /** Receives a verdict that no retry follows, before the cluster is removed. */
  readonly onVerdict?: (verdict: ShownVerdict) => void;
  readonly onResult: (result: CellResult, cell: Cell) => void;
  /** Names a cell that has a result, and that the evidence of a later cell has failed since. */
  readonly failedSince?: () => string | undefined;
  /** Returns the position of the cell that should start next. Default: the first. */
  readonly choose?: ((waiting: readonly Cell[], machine: M | undefined) => number) | undefined;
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
export function scheduleCells<Cell extends QueuedCell, M extends SchedulableMachine = never>(
  cells: readonly Cell[],
  policy: RunPolicy,
  work: SchedulerWork<Cell, M>,
): Promise<void> {
  return new Scheduler(policy, work).run(cells);
}

interface Entry<Cell, M> extends ScheduledCell, WaitingCell<M> {
  stage: CellStage;
  since: number;
  turn: ScheduledCell["turn"];
  machine: M | undefined;
  readonly unfit: Set<M>;
  /** Why the last of those machines cannot run it. */
  refusal?: Judged;
  /** The names of the machines that were lost under it. */
  readonly losses: readonly string[];
  readonly cell: Cell;
  /** The results of its attempts so far. */
  readonly results: CellResult[];
  readonly given: AbortController;
  readonly skipped: AbortController;
}

class Scheduler<Cell extends QueuedCell, M extends SchedulableMachine> {
  #queue: Entry<Cell, M>[] = [];
  #started: Entry<Cell, M>[] = [];
  readonly #errors: unknown[] = [];
  /** The first cell that did not pass. */
  #failed: string | undefined;
  #load: Load | undefined;
  #wake = (): void => undefined;

  constructor(
    private readonly policy: RunPolicy,
    private readonly work: SchedulerWork<Cell, M>,
  ) {}

  async run(cells: readonly Cell[]): Promise<void> {
    for (const cell of cells) {
      if (cell.decided === undefined) this.#queue.push(this.#entryOf(cell));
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
    if (stop === undefined && this.work.machines !== undefined) return this.#advanceOn(this.work.machines);
    const queue = stop === undefined ? this.#inOrder(this.#queue, undefined) : this.#queue;
    const situation = { started: this.#started, queue, isStopping: stop !== undefined, load: this.#load };
    const step = nextStep(situation, this.policy.room);
    if (step !== undefined) this.#take(step, stop);
    return step !== undefined;
  }

  /** Like `#advance`, for a run on other machines. */
  #advanceOn(machines: Machines<M>): boolean {
    const { available } = machines;
    for (const entry of this.#queue)
      if (entry.machine !== undefined && !available.includes(entry.machine)) this.#place(entry, undefined);
    const states = available.map((machine) => ({
      machine,
      slots: machine.room.slots,
      cells: [...this.#started, ...this.#queue].filter(
        (one) => one.machine === machine && one.turn !== "over",
      ).length,
    }));
    const placement = nextPlacement(
      states,
      this.#queue,
      (cells, machine) => this.#inOrder(cells, machine)[0],
    );
    const step = placement === undefined ? this.#mostUrgentStep(machines) : undefined;
    if (step !== undefined) {
      this.#take(step, undefined);
      return true;
    }
    const move = placement ?? nextMove(states, this.#queue);
    if (move !== undefined) {
      this.#place(move.cell, move.machine);
      return true;
    }
    if (this.#queue.some(({ stage }) => stage !== "preparing")) machines.recover();
    const stranded = this.#queue.find(({ unfit }) => available.every((machine) => unfit.has(machine)));
    if (stranded === undefined || machines.isExpectingMore) return false;
    this.#skip(stranded, stranded.refusal ?? judgeMissing(noMachine));
    return true;
  }

  /** The machines share `--concurrency`, so a cell that waits for its turn must go before a new one on another machine. */
  #mostUrgentStep({ available }: Machines<M>): SchedulerStep<Entry<Cell, M>> | undefined {
    const { slots, memory } = this.policy.room;
    // A cluster that has started ahead still gets its turn on a machine that takes no more cells.
    const inUse = new Set([...available, ...this.#started.flatMap(({ machine }) => machine ?? [])]);
    const steps = [...inUse].flatMap((machine) => {
      const isHere = (entry: Entry<Cell, M>): boolean => entry.machine === machine;
      const remote = {
        load: machine.load(),
        elsewhere: this.#started.filter((one) => !isHere(one)),
        slots,
        starts,
      };
      const queue = this.#inOrder(this.#queue.filter(isHere), machine);
      const situation = {
        started: this.#started.filter(isHere),
        queue,
        isStopping: false,
        load: this.#load,
        remote,
      };
      return nextStep(situation, { ...machine.room, memory }) ?? [];
    });
    const urgency = ["give-turn", "start", "prepare", "start-ahead"];
    const order = [...this.#started, ...this.#queue];
    return steps.sort(
      (a, b) =>
        urgency.indexOf(a.kind) - urgency.indexOf(b.kind) || order.indexOf(a.job) - order.indexOf(b.job),
    )[0];
  }

  /** Each machine has its own images. */
  #place(entry: Entry<Cell, M>, machine: M | undefined): void {
    entry.machine = machine;
    this.#enter(entry, "unprepared");
  }

  #take({ kind, job }: SchedulerStep<Entry<Cell, M>>, stop: Judged | undefined): void {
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

  #inOrder(queue: readonly Entry<Cell, M>[], machine: M | undefined): readonly Entry<Cell, M>[] {
    if (queue.length < 2) return queue;
    const position =
      this.work.choose?.(
        queue.map(({ cell }) => cell),
        machine,
      ) ?? 0;
    const chosen = queue[position];
    return chosen === undefined ? queue : [chosen, ...queue.toSpliced(position, 1)];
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

  #skip(entry: Entry<Cell, M>, judged: Judged): void {
    entry.turn = "over";
    entry.skipped.abort(judged);
    if (!this.#dequeue(entry)) return;
    const { cell, results } = entry;
    this.#settle(
      cell,
      results.length === 0 ? unstarted(cell.about, judged) : combineAttempts(results, this.policy.strict),
    );
  }

  async #prepare(entry: Entry<Cell, M>): Promise<void> {
    this.#enter(entry, "preparing");
    const { machine } = entry;
    const decided = await this.work.prepare(entry.cell, machine);
    // The cell may have moved meanwhile, or have moved back and started.
    if (entry.machine !== machine || entry.stage !== "preparing") return;
    if (decided === undefined) this.#enter(entry, "queued");
    else if (machine === undefined) this.#skip(entry, decided);
    else {
      entry.unfit.add(machine);
      if (this.work.machines?.available.includes(machine) === true) entry.refusal = decided;
      this.#place(entry, undefined);
    }
  }

  /** A cell keeps its turn for a retry, unless another machine can take it. */
  async #attempts(entry: Entry<Cell, M>): Promise<void> {
    const { cell, results } = entry;
    this.#dequeue(entry);
    this.#started.push(entry);
    try {
      let end: CellResult | LostAttempt;
      const mayStay = (): boolean =>
        entry.turn === "held" &&
        (this.work.machines?.available.every((one) => one === entry.machine) ?? true);
      do {
        this.#enter(entry, "starting");
        end = await this.work.attempt(cell, results.length + 1, this.#turnOf(entry), entry.machine);
        if ("verdict" in end) results.push(end);
      } while ("verdict" in end && mayStay() && this.#isRetried(end, results.length));
      if ("lostMachine" in end) this.#afterLoss(entry, end);
      // A removal that fails spoils a pass after the turn is over, so that retry needs another.
      else if (this.#isRetried(end, results.length)) this.#queue.unshift(this.#entryOf(cell, entry));
      else this.#settle(cell, combineAttempts(results, this.policy.strict));
    } catch (error) {
      // Record it before the slot is free.
      this.#errors.push(error);
    }
    this.#started = this.#started.filter((one) => one !== entry);
  }

  #afterLoss(entry: Entry<Cell, M>, end: LostAttempt): void {
    const { lostMachine, problem, isBlameless = false } = end;
    const losses = isBlameless ? entry.losses : [...entry.losses, lostMachine];
    const again = this.#entryOf(entry.cell, { ...entry, losses });
    if (problem !== undefined) again.refusal = judgeMissing(`${noMachine}\n${problem}`);
    this.#queue.unshift(again);
    if (losses.length < maxLosses) {
      this.work.onLost?.(entry.cell, end);
      return;
    }
    const lines = [
      `it lost its machine ${maxLosses} times (${losses.join(", ")})`,
      ...(problem === undefined ? [] : [`the last time, ${problem}`]),
      "check the network, and whether its test uses up a machine's memory or disk",
    ];
    this.#skip(again, judgeMissing(lines.join("\n")));
  }

  #turnOf(entry: Entry<Cell, M>): Turn {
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

  /** @param earlier the cell's last entry, if it has run before */
  #entryOf(cell: Cell, earlier?: Entry<Cell, M>): Entry<Cell, M> {
    const { memory, engineMemory = 0, overlap } = cell;
    const { results = [], losses = [], unfit = new Set<M>(), tried = [], machine } = earlier ?? {};
    const isRetry = earlier !== undefined;
    return {
      machine: undefined,
      home: this.work.homeOf?.(cell),
      tried: isRetry ? [...tried, ...(machine === undefined ? [] : [machine])] : undefined,
      unfit,
      losses,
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

  #enter(entry: Entry<Cell, M>, stage: CellStage): void {
    if (entry.stage === stage) return;
    entry.stage = stage;
    entry.since = this.work.clock();
    this.#wake();
  }

  /** Returns whether the cell was in the queue. */
  #dequeue(entry: Entry<Cell, M>): boolean {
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
