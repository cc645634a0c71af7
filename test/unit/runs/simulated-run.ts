// Runs the real scheduler on a fake clock, with cells that only take time.
import { aborted } from "../../../core/base/wait";
import type { Capacity } from "../../../core/checks/capacity";
import type { Overlap } from "../../../automation/runs/scheduling/next-step";
import {
  scheduleCells,
  type RunPolicy,
  type QueuedCell,
  type Turn,
} from "../../../automation/runs/scheduling/schedule";
import type { CellResult, Verdict } from "../../../automation/report/run-report";
import { cellResult } from "../report/fixtures";
import type { Judged } from "../../../automation/report/judged-cell";

/** How a cell behaves. Times are in seconds. */
export interface Script {
  readonly overlap?: Overlap;
  readonly memory?: number;
  readonly engineMemory?: number;
  /** Default: its images are ready from the start. */
  readonly prepare?: number | undefined;
  readonly lacksImages?: boolean;
  readonly start?: number;
  readonly test?: number;
  readonly remove?: number;
  /** The verdict of each attempt. Default: passed. */
  readonly verdicts?: readonly Verdict[];
  /** Whether its cluster stays after the test, as with `--keep` or `--reuse`. */
  readonly stays?: boolean;
  /** Whether its first removal fails, which turns a pass into an error. */
  readonly leaks?: boolean;
  /** Whether its attempt rejects after the test. */
  readonly throws?: boolean;
  /** The machine that has its warm cluster. */
  readonly home?: number;
  /** The machines whose engine refuses it. */
  readonly refusedOn?: readonly number[];
}

/** A machine of `runOn`. Times are in seconds. */
export interface SimulatedMachine {
  readonly slots: number;
  readonly engineMemory?: number;
  readonly joinsAt?: number | undefined;
  readonly diesAt?: number | undefined;
  /** From then on it takes no more cells, but finishes those that it has. */
  readonly leftOutAt?: number | undefined;
  /** Whether it cannot create a cluster, and is left out once that shows. */
  readonly isFull?: boolean;
}

export interface Settings extends Partial<Pick<RunPolicy, "retries" | "failFast">> {
  readonly room?: Partial<Capacity>;
  readonly machines?: readonly SimulatedMachine[];
  /** Called whenever the scheduler asks for the lost machines. */
  readonly onRecover?: () => void;
  /** How many of two processors are idle at a time. Default: both. */
  readonly idle?: (now: number) => number;
  readonly interruptAt?: number | undefined;
  readonly supersedeAt?: number | undefined;
  readonly choose?: (waiting: readonly number[], now: number) => number;
}

/** `cluster` covers a whole attempt, and `ahead` the part before its turn. */
export interface Span {
  readonly cell: number;
  readonly what: "prepare" | "cluster" | "ahead" | "test";
  readonly machine?: number | undefined;
  readonly from: number;
  to: number;
}

export interface Simulated {
  readonly spans: readonly Span[];
  readonly results: readonly CellResult[];
  readonly seconds: number;
  readonly error: unknown;
}

const exitCodes: Partial<Record<Verdict, number>> = { failed: 5, "not-ready": 4, error: 1, interrupted: 130 };
const judged = (verdict: Verdict): Judged => ({ verdict, reason: "", exitCode: exitCodes[verdict] ?? 0 });

/** A run that takes longer than this hangs. */
const longestRun = 20_000;

export async function simulate(scripts: readonly Script[], settings: Settings = {}): Promise<Simulated> {
  const { retries = 0, failFast = false, idle = () => 2, choose } = settings;
  const timers: { readonly at: number; readonly fire: () => void }[] = [];
  const spans = [] as Span[];
  const results = [] as CellResult[];
  let now = 0;
  const later = (seconds: number, fire: () => void): void => void timers.push({ at: now + seconds, fire });
  const sleep = (seconds: number, signal = new AbortController().signal): Promise<void> =>
    Promise.race([new Promise<void>((resolve) => later(seconds, resolve)), aborted(signal)]);
  const signalAt = (seconds: number | undefined): AbortSignal => {
    const controller = new AbortController();
    if (seconds !== undefined) later(seconds, () => controller.abort());
    return controller.signal;
  };
  const signal = signalAt(settings.interruptAt);
  const superseded = signalAt(settings.supersedeAt);
  const machines = settings.machines?.map(
    ({ joinsAt = 0, diesAt, leftOutAt = Infinity, isFull, ...room }, n) => ({
      ...{ n, room, joinsAt, leftOutAt, isFull, lost: signalAt(diesAt) },
      load: () => ({ since: now - 1, processors: 2, idle: 2, freeMemory: Infinity }),
    }),
  );
  const placed = new Map<number, NonNullable<typeof machines>[number] | undefined>();
  const during = async (cell: number, what: Span["what"], work: () => Promise<unknown>): Promise<void> => {
    const span = { cell, what, ...(machines && { machine: placed.get(cell)?.n }), from: now, to: Infinity };
    spans.push(span);
    await work().finally(() => (span.to = now));
  };

  const live = async (index: number, n: number, turn: Turn): Promise<Judged | undefined> => {
    const { start = 5, test = 30, remove = 2, verdicts = [], ...script } = scripts[index] ?? {};
    const { lost = new AbortController().signal } = placed.get(index) ?? {};
    const decided = (): Promise<void> => aborted(AbortSignal.any([turn.given, turn.skipped, lost]));
    const ahead = turn.isAhead ? during(index, "ahead", decided) : undefined;
    await sleep(start, turn.skipped);
    if (turn.isAhead) turn.enter("waiting");
    await ahead;
    if (lost.aborted) return undefined;
    let outcome = turn.skipped.reason as Judged;
    if (!turn.skipped.aborted) {
      turn.enter("testing");
      const stop = AbortSignal.any([signal, superseded]);
      await during(index, "test", () => sleep(test, AbortSignal.any([stop, lost])));
      if (placed.get(index)?.lost.aborted === true) return undefined;
      if (script.throws === true) throw new Error("broken");
      outcome = judged(stop.aborted ? "interrupted" : (verdicts[n - 1] ?? "passed"));
      if (script.stays === true) return outcome;
      turn.end(outcome);
    }
    turn.enter("removing");
    await sleep(remove);
    return script.leaks === true && n === 1 && outcome.verdict === "passed" ? judged("error") : outcome;
  };

  const cells = scripts.map(
    ({ overlap = "ahead", memory = 1, engineMemory = 0, prepare }, index): QueuedCell => ({
      ...{ overlap, memory, engineMemory, decided: undefined, isPrepared: prepare === undefined },
      about: cellResult({ index, displayName: `cell=${index}` }),
    }),
  );
  const room = { slots: 1, memory: Infinity, ...settings.room };
  let end: { readonly error: unknown } | undefined;
  void scheduleCells<QueuedCell, NonNullable<typeof machines>[number]>(
    cells,
    { room, retries, failFast, strict: false, signal, superseded },
    {
      machines: machines && {
        get available() {
          return machines.filter(
            ({ joinsAt, leftOutAt, lost }) => joinsAt <= now && now < leftOutAt && !lost.aborted,
          );
        },
        get isExpectingMore() {
          return machines.some(({ joinsAt }) => joinsAt > now);
        },
        recover: () => settings.onRecover?.(),
      },
      homeOf: ({ about }) => machines?.[scripts[about.index]?.home ?? -1],
      prepare: async ({ about: { index } }, machine) => {
        placed.set(index, machine);
        await during(index, "prepare", () => sleep(scripts[index]?.prepare ?? 0));
        if (scripts[index]?.refusedOn?.includes(machine?.n ?? -1) === true) return judged("refused");
        return scripts[index]?.lacksImages === true ? { ...judged("error"), exitCode: 3 } : undefined;
      },
      attempt: async ({ about }, n, turn, machine) => {
        placed.set(about.index, machine);
        if (machine?.isFull === true) {
          machine.leftOutAt = now;
          return { lostMachine: `m${machine.n}`, problem: `m${machine.n} is full`, isBlameless: true };
        }
        const outcome = live(about.index, n, turn);
        await during(about.index, "cluster", () => outcome);
        const ended = await outcome;
        const name = `m${machine?.n}`;
        return ended === undefined
          ? { lostMachine: name }
          : cellResult({ ...about, ...ended, ...(machine && { machine: name }) });
      },
      onResult: (result) => results.push(result),
      choose:
        choose &&
        ((waiting) =>
          choose(
            waiting.map(({ about }) => about.index),
            now,
          )),
      watchLoad: (onLoad) => {
        const measure = (): void => {
          onLoad({ since: now - 1, processors: 2, idle: idle(now), freeMemory: Infinity });
          later(1, measure);
        };
        later(1, measure);
        return { [Symbol.dispose]: () => undefined };
      },
      clock: () => now,
    },
  ).then(
    () => (end = { error: undefined }),
    (error: unknown) => (end = { error }),
  );
  for (;;) {
    await new Promise((resolve) => setImmediate(resolve));
    if (end !== undefined) return { spans, results, seconds: now, ...end };
    const next = timers.sort((a, b) => a.at - b.at).shift();
    if (next === undefined || next.at > longestRun) throw new Error("the run hangs");
    now = next.at;
    next.fire();
  }
}

/** The most that spans of one kind amount to at any moment. By default, each counts as one. */
export function peak(
  spans: readonly Span[],
  what: Span["what"],
  amount = (_cell: number): number => 1,
): number {
  const own = spans.filter((span) => span.what === what);
  const at = (moment: number): number =>
    own.reduce((sum, { cell, from, to }) => sum + (from <= moment && moment < to ? amount(cell) : 0), 0);
  return Math.max(0, ...own.map(({ from }) => at(from)));
}

/** Lists the spans of one kind in the order in which they began, such as `0: 5-35`. */
export function times(spans: readonly Span[], what: Span["what"]): string[] {
  return spans.filter((span) => span.what === what).map(({ cell, from, to }) => `${cell}: ${from}-${to}`);
}
