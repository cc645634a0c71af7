import type { TestSpec } from "../../../core/model/spec/spec";
import { machineCapacity } from "../../../core/checks/capacity";
import { subnetCapacity } from "../../../core/checks/subnet";
import type { WorkOptions } from "../../../core/engine/docker";
import { selectedMachine } from "../../../core/system/machine-selection";
import { SharedClusters } from "../../clusters/warm/shared-clusters";
import { WarmClusters } from "../../clusters/warm/warm-clusters";
import { prepareCells, type Preparation } from "./prepare-cells";
import type { Run } from "../run-context";
import { longestFirst } from "../scheduling/order";
import { overlapOf } from "../scheduling/overlap";
import { type ChosenCell, clustersOf } from "../selection/selection";

/** The part of a run that each Docker engine has for itself. */
export interface PreparedEngine {
  /** The run's cells, checked against this engine. */
  readonly cells: readonly ChosenCell[];
  /** The images and libraries of the cells, by their index in `cells`. */
  readonly images: Preparation;
  readonly warm: WarmClusters | undefined;
  readonly shared: SharedClusters;
  /** How many clusters fit into `target.subnet`. */
  readonly clusters: number;
}

interface EngineOptions extends WorkOptions {
  readonly test: TestSpec;
  readonly reuse: boolean;
  /** Removes one of the shared clusters, and describes what is left of it. */
  readonly remove: (name: string) => Promise<readonly string[]>;
}

/** Prepares the selected engine for the run's first cell. It creates no cluster. */
export async function prepareEngine(
  run: Run,
  cells: readonly ChosenCell[],
  { test, reuse, remove, ...work }: EngineOptions,
): Promise<PreparedEngine> {
  const { id, matrix, options, filter, note, sources } = run;
  // Take the target from the first cell that will run, because all cells have the same target.
  const target = clustersOf(cells)[0]?.target;
  const warm = reuse && target !== undefined ? await openWarmClusters(run, test) : undefined;
  const clusters = await subnetCapacity(target, warm?.idleSubnets());
  const named = cells.map((one) => ({ ...one, displayName: one.cell.displayName }));
  const inOrder = longestFirst(named, options.timings, options.first);
  // A build cannot be paused, so it must be over before a cell starts that allows no work ahead of time.
  const onlyFirst = cells.every(({ cell }) => overlapOf(cell, options.lookAhead) === "ahead");
  const how = { ...work, refresh: options.refreshImages };
  const images = await prepareCells({ run: id, test, cells: inOrder, onlyFirst, sources, note }, how);
  const recorder = images.recorder && "image" in images.recorder ? images.recorder.image.id : undefined;
  if (warm !== undefined) warm.recorder = recorder;
  const shared = new SharedClusters({
    recorder,
    run: id,
    matrix: matrix.name,
    engine: selectedMachine()?.folder,
    testSeconds: test.timeout,
    // The error of a failed reset quotes a container's log.
    onNote: (text) => note(filter.sentence(text)),
    remove,
  });
  return { cells, images, warm, shared, clusters };
}

function openWarmClusters({ matrix, cells, options, note }: Run, test: TestSpec): Promise<WarmClusters> {
  return WarmClusters.open({
    matrix: matrix.name,
    test,
    idleTimeout: options.idleTimeout,
    // Idle clusters on another machine take none of this one's memory.
    freeMemory: selectedMachine() === undefined ? machineCapacity("auto").memory : Infinity,
    onNote: note,
    defersResets: cells.some(({ cell }) => cell.drill !== undefined),
  });
}
