import { availableParallelism } from "node:os";
import type { ClusterSpec, MatrixSpec, TestSpec } from "../../core/config/spec";
import { runNotes } from "../../core/plan/notes";
import { requireOpenssl } from "../../core/security/authority";
import { reviewCellsForLocalEngine } from "../../core/checks/engine-review";
import { subnetCapacity } from "../../core/checks/subnet";
import { installPlugins } from "../../core/pulumi/plugins";
import { inspectCertificates } from "../../core/system/certificates";
import { type Capacity, machineCapacity, runCapacity } from "../../core/checks/capacity";
import { machinePools } from "../../core/plan/hosts/pools";
import { CloudPools, hostsProgram, type Pool } from "./machines";
import { longestFirst } from "./scheduling/order";
import { overlapOf } from "./scheduling/overlap";
import { prepareCells, type Preparation } from "./preparation";
import type { Run } from "./run-context";
import { testSlots } from "./scheduling/schedule";
import type { ChosenCell } from "./selection";
import { buildTest } from "./test/test-build";
import { WarmClusters } from "../clusters/warm/warm-clusters";
import { SharedClusters, type Family } from "../clusters/warm/shared-clusters";
import { removeInWorker } from "./attempt/removal";
import { TargetHosts } from "./attempt/target-hosts";
import { sharingFamilies } from "./scheduling/sharing";

/** A run whose first cell can start. Its `cells` have been read again after the build, and checked against the engine. */
export interface PreparedRun extends Run {
  readonly test: TestSpec;
  /** The images and libraries of the cells, by their index in `cells`. */
  readonly images: Preparation;
  readonly warm: WarmClusters | undefined;
  /** The families of the cells that take turns on the `shared` clusters, by their index in `cells`. */
  readonly families: ReadonlyMap<number, Family>;
  readonly shared: SharedClusters;
  readonly cloud: CloudPools;
  /** The cloud machines that the cells share. */
  readonly pools: readonly Pool[];
  /** The hosts over which `cluster.target` spreads the cells. */
  readonly targetHosts: TargetHosts;
  readonly room: Room;
}

interface Room extends Capacity {
  /** How many clusters fit into `target.subnet`. */
  readonly clusters: number;
  /** How many tests could run at once if only the machine limited them. */
  readonly machineSlots: number;
  /** How many processors the engine has, if that is known. */
  readonly processors?: number | undefined;
}

/**
 * Builds the test, checks the prerequisites, and prepares what the first cell needs. It creates no cluster. Disposing of
 * the result starts the resets of the warm clusters, which must not happen beside a drill.
 */
export async function prepareRun(run: Run): Promise<PreparedRun & Disposable> {
  const { id, matrix, options, record, filter, note } = run;
  const { signal, giveUp } = options;
  const say = (text: string): void => run.emit({ kind: "images", text });
  const how = { say, signal, refresh: options.refreshImages };
  for (const text of matrix.notes ?? []) note(text);
  if (options.reuse) run.workers.startAhead(firstCells(run));
  await requireOpenssl(clustersOf(run.cells));
  await buildTest(matrix.test, record.out, { ...how, filter });
  if (matrix.test.build !== undefined) await options.onBuilt?.();
  const { test, chosen } = afterBuild(matrix, run.cells);
  const cells = await reviewCellsForLocalEngine(chosen);
  for (const text of runNotes(cells.map(({ cell }) => cell))) note(text);
  for (const text of inspectCertificates(clustersOf(cells)).warnings) note(text);

  // Take the target from the first cell that will run, because all cells have the same target.
  const target = clustersOf(cells)[0]?.target;
  const warm = await openWarmClusters(run, test, target);
  const clusters = await subnetCapacity(target, warm?.idleSubnets());
  const named = cells.map((one) => ({ ...one, displayName: one.cell.displayName }));
  const inOrder = longestFirst(named, options.timings, options.first);
  // A build cannot be paused, so it must be over before a cell starts that allows no work ahead of time.
  const onlyFirst = cells.every(({ cell }) => overlapOf(cell, options.lookAhead) === "ahead");
  const images = await prepareCells({ run: id, test, cells: inOrder, onlyFirst }, how);
  // Another program for the machines does not need Google's plugins.
  if (target !== undefined)
    await installPlugins(options.hostsProgram === undefined ? [target.kind] : [], how);
  record.imagesReady();

  const startable = inOrder.flatMap(({ cell, index }) =>
    cell.refused.length > 0 || typeof images.images.get(index) === "string" ? [] : cell,
  );
  const machine = await runCapacity(options.concurrency, startable[0]?.cluster.target);
  const slots = Math.min(machine.slots, clusters, testSlots(test));
  const memory = warm?.memory ?? machine.memory;
  const room = { ...machine, memory, slots, clusters, machineSlots: machine.slots };
  const program = options.hostsProgram ?? hostsProgram;
  const cloud = options.cloudPools ?? new CloudPools();
  const forPools = { matrix: matrix.name, run: id, program, say, signal, giveUp };
  const pools = await Promise.all(machinePools(startable).map((pool) => cloud.ensure(pool, forPools)));
  const families = sharingFamilies(cells, options);
  const recorder = images.recorder && "image" in images.recorder ? images.recorder.image.id : undefined;
  if (warm !== undefined) warm.recorder = recorder;
  const shared = new SharedClusters({
    recorder,
    run: id,
    matrix: matrix.name,
    testSeconds: test.timeout,
    // The error of a failed reset quotes a container's log.
    onNote: (text) => note(filter.sentence(text)),
    remove: (name) => removeInWorker(run, name),
  });
  return {
    ...run,
    cells,
    test,
    images,
    warm,
    families,
    shared,
    cloud,
    pools,
    targetHosts: new TargetHosts(),
    room,
    [Symbol.dispose]: () => warm?.close(),
  };
}

async function openWarmClusters(
  { matrix, cells, options, note }: Run,
  test: TestSpec,
  target: ClusterSpec["target"] | undefined,
): Promise<WarmClusters | undefined> {
  if (!options.reuse || target === undefined) return undefined;
  if (target.kind !== "local") {
    note("only clusters on this machine can be reused; every cell gets a new one");
    return undefined;
  }
  return WarmClusters.open({
    matrix: matrix.name,
    test,
    idleTimeout: options.idleTimeout,
    freeMemory: machineCapacity("auto").memory,
    onNote: note,
    defersResets: cells.some(({ cell }) => cell.drill !== undefined),
  });
}

/** Estimates how many cells will start at once, before the engine has been queried. */
function firstCells({ matrix, cells, options }: Run): number {
  return Math.min(
    machineCapacity(options.concurrency).slots,
    testSlots(matrix.test),
    clustersOf(cells).length,
    availableParallelism(),
  );
}

function clustersOf(cells: readonly ChosenCell[]): ClusterSpec[] {
  return cells.flatMap(({ cell }) => (cell.refused.length === 0 ? [cell.cluster] : []));
}

/** Reads the files of the test and the chosen cells again, because the build may have created or changed them. */
function afterBuild(
  matrix: MatrixSpec,
  cells: readonly ChosenCell[],
): { readonly test: TestSpec; readonly chosen: readonly ChosenCell[] } {
  const before = { ...matrix, cells: cells.map(({ cell }) => cell) };
  const built = matrix.afterBuild?.(before) ?? before;
  return {
    test: built.test,
    chosen: cells.map(({ cell, index }, i) => ({ cell: built.cells[i] ?? cell, index })),
  };
}
