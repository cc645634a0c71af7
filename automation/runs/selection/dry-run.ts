import type { MatrixSpec, RunOnSpec } from "../../../core/model/spec/spec";
import { count, joinRemedy, plural, printableLines } from "../../../core/base/text";
import type { RunnerOptions } from "../run-options";
import { longestFirst } from "../scheduling/order";
import { candidates } from "../../../core/model/subnet-choice";
import {
  capacityOfMachines,
  cellMemory,
  cellProcesses,
  clusterMemory,
  machineCapacity,
} from "../../../core/checks/capacity";
import { folderSlots, foldersTakenInTurn, turnsNote } from "../scheduling/shared-folders";
import { testSlots } from "../scheduling/schedule";
import { chooseCells, clustersOf } from "./selection";
import { sum } from "../../../core/base/collections";
import { machinesOf, runOnNotes } from "../../../core/config/targets/run-on";
import { listMachines } from "../../../core/hosts/machines/connect";
import { billingNote } from "../../../core/placement/gcp";
import { type MachineSize, sizeOfMachineType } from "../machines/machine-types";
import { machinePools } from "../../../core/placement/needs";
import {
  cloudHosts,
  type Demand,
  measureHost,
  mostAtOnce,
  poolFor,
  spanningCapacity,
} from "../machines/capacity";
import { sameEngineNote } from "../machines/machine";
import { noteLine, refusedCell } from "../../../core/model/spec/rule";

/** The result of `run --dry-run`. */
export interface PlannedRun {
  readonly matrix: string;
  /** The number of cells across all shards. */
  readonly total: number;
  /** How many cells can run at once with the memory that is free now. */
  readonly slots: number;
  /** The free memory in bytes. */
  readonly memory: number;
  /** Set if the run has `runOn`. */
  readonly machines?: readonly PlannedMachines[];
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

/** One of the machines of `runOn`, or all those that Google Cloud would create. */
interface PlannedMachines {
  readonly name: string;
  readonly count: number;
  /** The processors of each, its memory in MiB, and how many cells it takes. Absent if it does not answer. */
  readonly each?: MachineSize & { readonly slots: number };
  /** Why it does not answer. */
  readonly problem?: string;
  /** The most seconds for which it can bill. */
  readonly ttl?: number;
}

type Place = Pick<PlannedRun, "slots" | "memory" | "machines" | "notes">;

/** Works out what a run with these options would do. It writes nothing, and contacts only the ssh hosts of `runOn`. */
export async function plannedRun(matrix: MatrixSpec, options: RunnerOptions): Promise<PlannedRun> {
  const { cells, total } = chooseCells(matrix, options.select ?? {});
  const timings = options.timings ?? new Map<string, number>();
  const runOn = machinesOf({ ...matrix, cells: cells.map(({ cell }) => cell) }, options.runOn);
  const { concurrency = "auto", signal = new AbortController().signal } = options;
  const demand = { cells, test: matrix.test, concurrency, memory: machineCapacity(concurrency).memory };
  const isRemote = runOn !== undefined && clustersOf(cells).length > 0;
  const place = isRemote ? await onMachines(runOn, demand, signal) : onTarget(demand);
  const all = cells.map(({ cell, index }) => ({
    index,
    displayName: cell.displayName,
    coordinates: cell.coordinates,
    refused: cell.refused.map(noteLine),
    memory: isRemote ? cellProcesses : cellMemory(cell.cluster),
    seconds: timings.get(cell.displayName) ?? null,
    ...(cell.drill?.when === "every" ? { sweep: true as const } : {}),
  }));
  const { name, notes = [] } = matrix;
  const shared = foldersTakenInTurn({ cells, test: matrix.test, hasCopies: isRemote });
  return {
    matrix: name,
    total,
    ...place,
    slots: Math.min(place.slots, folderSlots(shared)),
    notes: [...notes, ...place.notes, ...(folderSlots(shared) < place.slots ? [turnsNote(shared)] : [])],
    cells: longestFirst(all, timings),
  };
}

function onTarget({ cells, test, concurrency }: Demand): Place {
  const clusters = clustersOf(cells);
  const target = clusters[0]?.target;
  const {
    slots,
    memory,
    engineMemory = Infinity,
  } = spanningCapacity(concurrency, clusters, cloudHosts(clusters));
  const fitting = Math.max(1, Math.floor(engineMemory / Math.max(1, ...clusters.map(clusterMemory))));
  const subnet = target?.kind === "local" ? target.subnet : undefined;
  const subnets = subnet === undefined ? Infinity : candidates([subnet], [], "").length;
  const notes = machinePools(clusters.map((cluster) => ({ cluster }))).map((pool) =>
    billingNote(pool.target),
  );
  if (target?.kind === "ssh" && concurrency === "auto")
    notes.push("the hosts were not contacted; the run takes a cell for each of their processors instead");
  return { slots: Math.min(slots, fitting, subnets, testSlots(test)), memory, notes };
}

async function onMachines(runOn: RunOnSpec, demand: Demand, signal: AbortSignal): Promise<Place> {
  const clusters = clustersOf(demand.cells);
  const withSlots = (size: MachineSize): NonNullable<PlannedMachines["each"]> => ({
    ...size,
    slots: capacityOfMachines([size], clusters).slots,
  });
  const notes = runOnNotes({ cells: demand.cells.map(({ cell }) => cell), test: demand.test });
  const machines: PlannedMachines[] = [];
  if (runOn.kind === "gcp") {
    const { target } = poolFor(runOn, demand);
    const { machineType: name, ttl } = target;
    machines.push({ name, count: target.count, each: withSlots(sizeOfMachineType(name)), ttl });
    notes.push(billingNote(target));
  } else {
    const measuring = (await listMachines(runOn)).map(async ({ name, host }) => ({
      name,
      facts: await measureHost({ ...host, name }, clusters, signal),
    }));
    const engines = new Map<string, string>();
    for (const { name, facts } of await Promise.all(measuring)) {
      if (typeof facts === "string") {
        machines.push({ name, count: 1, problem: facts });
        continue;
      }
      const { identity = name, ...size } = facts;
      const first = engines.getOrInsert(identity, name);
      if (first === name) machines.push({ name, count: 1, each: withSlots(size) });
      else notes.push(sameEngineNote(name, first));
    }
  }
  const slots = sum(machines.map((one) => one.count * (one.each?.slots ?? 0)));
  return { slots: Math.min(slots, mostAtOnce(demand)), memory: demand.memory, machines, notes };
}

function machinesLine({ name, count: machines, each, problem }: PlannedMachines): string {
  if (each === undefined) return `  ${name}  cannot be used: ${joinRemedy(problem ?? "")}`;
  const size = `${count(each.cpus, "processor")} and ${Math.round(each.memory / 1024)} GB`;
  const takes = `${size}, for ${count(each.slots, "cell")} at once`;
  return machines === 1 ? `  ${name}  ${takes}` : `  ${machines} × ${name}  each with ${takes}`;
}

/** Formats a planned run as text. */
export function plannedRunText({ matrix, total, slots, memory, machines, notes, cells }: PlannedRun): string {
  const starting = cells.filter(({ refused }) => refused.length === 0);
  const largest = Math.max(1, ...starting.map((cell) => cell.memory));
  const most = starting.some(({ sweep }) => sweep) && machines !== undefined ? Infinity : starting.length;
  const fitting = Math.min(slots, Math.max(1, Math.min(most, Math.floor(memory / largest))));
  const of = cells.length < total ? ` of ${total}` : "";
  return [
    `${matrix}: ${cells.length}${of} ${plural(total, "cell")}, ${fitting} at once; nothing is started`,
    ...cells.map(({ displayName, refused, seconds, sweep }) => {
      const last = seconds === null ? "" : `  ${seconds.toFixed(0)} s the last time`;
      const before = sweep === true ? "  becomes one cell per step, which shards then divide" : last;
      return refused.length > 0 ? refusedCell(displayName, refused) : `  ${displayName}${before}`;
    }),
    ...(machines === undefined ? [] : ["machines:", ...machines.map(machinesLine)]),
    ...notes,
    "",
  ]
    .map(printableLines)
    .join("\n");
}
