import { noteLine, refusedCell } from "../../core/config/compatibility/review";
import type { MatrixSpec } from "../../core/config/spec";
import { plural, printableLines } from "../../core/base/text";
import type { RunnerOptions } from "./run-options";
import { longestFirst } from "./scheduling/order";
import { candidates } from "../../core/plan/subnet-choice";
import { cellMemory, machineCapacity } from "../../core/checks/capacity";
import { testSlots } from "./scheduling/schedule";
import { chooseCells } from "./selection";

/** The result of `run --dry-run`. */
export interface PlannedRun {
  readonly matrix: string;
  /** The number of cells across all shards. */
  readonly total: number;
  /** How many cells can run at once with the memory that is free now. */
  readonly slots: number;
  /** The free memory in bytes. */
  readonly memory: number;
  /** Notes about the file, such as the versions that a range skips. */
  readonly notes: readonly string[];
  /** The cells, in the order in which they would start. */
  readonly cells: readonly {
    readonly index: number;
    readonly displayName: string;
    readonly coordinates: Readonly<Record<string, string>>;
    /** The reasons why the cell is refused. Empty if it would start. */
    readonly refused: readonly string[];
    /** The cell's estimated peak memory in bytes. */
    readonly memory: number;
    /** How many seconds the cell took in the last run, or null if unknown. */
    readonly seconds: number | null;
    /** Set if the cell stands for the steps of a sweep, which are known only once its test has run. */
    readonly sweep?: true;
  }[];
}

/** Works out what a run with these options would do, without contacting Docker or writing anything. */
export function plannedRun(matrix: MatrixSpec, options: RunnerOptions): PlannedRun {
  const { cells, total } = chooseCells(matrix, options.select ?? {});
  const timings = options.timings ?? new Map<string, number>();
  const machine = machineCapacity(options.concurrency ?? "auto");
  const target = cells[0]?.cell.cluster.target;
  const subnet = target?.kind === "local" ? target.subnet : undefined;
  const subnets = subnet === undefined ? Infinity : candidates([subnet], [], "").length;
  const room = { ...machine, slots: Math.min(machine.slots, subnets, testSlots(matrix.test)) };
  const all = cells.map(({ cell, index }) => ({
    index,
    displayName: cell.displayName,
    coordinates: cell.coordinates,
    refused: cell.refused.map(noteLine),
    memory: cellMemory(cell.cluster),
    seconds: timings.get(cell.displayName) ?? null,
    ...(cell.drill?.when === "every" ? { sweep: true as const } : {}),
  }));
  const { name, notes = [] } = matrix;
  return { matrix: name, total, ...room, notes, cells: longestFirst(all, timings) };
}

/** Formats a planned run as text. */
export function plannedRunText({ matrix, total, slots, memory, notes, cells }: PlannedRun): string {
  const starting = cells.filter(({ refused }) => refused.length === 0);
  const largest = Math.max(1, ...starting.map((cell) => cell.memory));
  const fitting = Math.max(1, Math.min(slots, starting.length, Math.floor(memory / largest)));
  const of = cells.length < total ? ` of ${total}` : "";
  return [
    `${matrix}: ${cells.length}${of} ${plural(total, "cell")}, ${fitting} at once; nothing is started`,
    ...cells.map(({ displayName, refused, seconds, sweep }) => {
      const last = seconds === null ? "" : `  ${seconds.toFixed(0)} s the last time`;
      const before = sweep === true ? "  becomes one cell per step, which shards then divide" : last;
      return refused.length > 0 ? refusedCell(displayName, refused) : `  ${displayName}${before}`;
    }),
    ...notes,
    "",
  ]
    .map(printableLines)
    .join("\n");
}
