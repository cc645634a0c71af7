import { availableParallelism } from "node:os";
import type { ClusterSpec, MatrixSpec, RunOnSpec, TestSpec } from "../../../core/model/spec/spec";
import { runOnNotes } from "../../../core/config/targets/run-on";
import { runNotes } from "../../../core/change/notes";
import { reviewCellsForLocalEngine } from "../../../core/checks/engine-review";
import { installPlugins } from "../../../core/pulumi/plugins";
import { inspectCertificates } from "../../../core/security/certificates";
import { type Capacity, localCapacity, machineCapacity } from "../../../core/checks/capacity";
import type { WorkOptions } from "../../../core/engine/docker";
import { machinePools } from "../../../core/placement/needs";
import { hostsProgram, type Pool, type PoolOptions } from "../machines/cloud-pools";
import { prepareEngine, type PreparedEngine } from "./prepare-engine";
import type { Run } from "../run-context";
import type { LeasePool } from "../machines/lease-pool";
import type { PreparedMachine } from "../machines/prepare-machine";
import { testSlots } from "../scheduling/schedule";
import { type ChosenCell, clustersOf } from "../selection/selection";
import { buildTest } from "../test/test-build";
import type { Family } from "../../clusters/warm/shared-clusters";
import { removeInWorker } from "../attempt/removal";
import { folderSlots, foldersTakenInTurn } from "../scheduling/shared-folders";
import { sharingFamilies } from "../scheduling/sharing";
import type { TargetHost } from "../machines/target-hosts";

/** A run whose first cell can start. Its `cells` have been read again after the build. */
export interface PreparedRun extends Run {
  readonly test: TestSpec;
  /** The families of the cells that take turns on shared clusters, by their index in `cells`. */
  readonly families: ReadonlyMap<number, Family>;
  /** This machine's engine, which also has the images for the hosts of a `target`. Undefined with `runOn`. */
  readonly local: PreparedEngine | undefined;
  /** The machines of `runOn`. */
  readonly remote: LeasePool<PreparedMachine> | undefined;
  /** The cloud machines that the cells span. */
  readonly pools: readonly Pool[];
  /** The hosts of `cluster.target`, which the cells span. */
  readonly hosts: LeasePool<TargetHost> | undefined;
  readonly room: Room;
  /** The folders that several cells can write to, so that they take turns. */
  readonly sharedFolders: readonly string[];
}

interface Room extends Capacity {
  /** How many tests could run at once if only the machines limited them. */
  readonly machineSlots: number;
  /** How many processors the local engine has, if that is known. */
  readonly processors?: number | undefined;
}

type Place = Pick<PreparedRun, "cells" | "local" | "remote" | "pools" | "hosts" | "room">;

/** Builds the test, checks the prerequisites, and prepares what the first cell needs. It creates no cluster. */
export async function prepareRun(run: Run): Promise<PreparedRun> {
  const { matrix, options, record, filter, note, runOn } = run;
  for (const text of matrix.notes ?? []) note(text);
  if (options.reuse) run.workers.startAhead(firstCells(run));
  await buildTest(matrix.test, record.out, { ...workOf(run), filter });
  if (matrix.test.build !== undefined) await options.onBuilt?.();
  const { test, chosen } = afterBuild(matrix, run.cells);
  const cells = runOn === undefined ? await reviewCellsForLocalEngine(chosen) : chosen;
  for (const text of runNotes(cells.map(({ cell }) => cell))) note(text);
  for (const text of inspectCertificates(clustersOf(cells)).warnings) note(text);
  const place =
    runOn === undefined || clustersOf(cells).length === 0
      ? await prepareHere({ ...run, cells }, test)
      : await prepareMachines({ ...run, cells }, test, runOn);
  const sharedFolders = foldersTakenInTurn({ cells, test, hasCopies: runOn !== undefined });
  return {
    ...run,
    ...place,
    room: { ...place.room, slots: Math.min(place.room.slots, folderSlots(sharedFolders)) },
    sharedFolders,
    test,
    families: sharingFamilies(cells, options),
  };
}

/** The engines that a run has prepared, including those that it has lost. */
export function preparedEngines({
  local,
  remote,
}: Pick<PreparedRun, "local" | "remote">): readonly PreparedEngine[] {
  return local === undefined ? (remote?.all ?? []) : [local];
}

/** Prepares for cells that run on this machine's engine, or span the hosts of their `target`. */
async function prepareHere(run: Run, test: TestSpec): Promise<Place> {
  const { cells, options, record, note } = run;
  const target = clustersOf(cells)[0]?.target;
  const spansHosts = target !== undefined && target.kind !== "local";
  if (options.reuse && spansHosts)
    note("a cluster that spans hosts cannot be reused; every cell gets a new one");
  const remove = (name: string): Promise<readonly string[]> => removeInWorker(run, name);
  const local = await prepareEngine(run, cells, {
    ...workOf(run),
    test,
    reuse: options.reuse && !spansHosts,
    remove,
  });
  if (target !== undefined) await installPluginsFor(run, target.kind);
  record.imagesReady();

  const startable = cells.filter(
    ({ cell, index }) => cell.refused.length === 0 && typeof local.images.images.get(index) !== "string",
  );
  const wanted = machinePools(startable.map(({ cell }) => cell));
  const pools = await Promise.all(wanted.map((pool) => run.cloud.ensure(pool, poolOptions(run))));
  const { hosts, machine } = await capacityFor(run, clustersOf(startable), pools);
  const { clusters } = local;
  const slots = Math.min(machine.slots, clusters, testSlots(test));
  const room = {
    ...machine,
    memory: local.warm?.memory ?? machine.memory,
    slots,
    clusters,
    machineSlots: machine.slots,
  };
  return { cells, local, remote: undefined, pools, hosts, room };
}

/** Logs in to the hosts that the clusters span, if any. */
async function capacityFor(
  run: Run,
  clusters: readonly ClusterSpec[],
  pools: readonly Pool[],
): Promise<{ readonly hosts?: PreparedRun["hosts"]; readonly machine: Omit<Room, "machineSlots"> }> {
  const { concurrency } = run.options;
  if (clusters[0] === undefined) return { machine: machineCapacity(concurrency) };
  if (clusters[0].target.kind === "local") return { machine: await localCapacity(concurrency) };
  const { cloudHosts, spanningCapacity } = await import("../machines/capacity.js");
  const { openHosts } = await import("../machines/target-hosts.js");
  const hosts = await openHosts(run, clusters[0], pools, poolOptions(run));
  const sizes = pools.length > 0 ? cloudHosts(clusters) : hosts.available.map(({ facts }) => facts);
  return { hosts, machine: spanningCapacity(concurrency, clusters, sizes) };
}

/** Prepares for cells of which each runs on one of the machines of `runOn`. */
async function prepareMachines(run: Run, test: TestSpec, runOn: RunOnSpec): Promise<Place> {
  const { cells, options, record, note } = run;
  for (const text of runOnNotes({ cells: cells.map(({ cell }) => cell), test })) note(text);
  await installPluginsFor(run, runOn.kind === "gcp" ? "gcp" : "local");
  const { openMachines } = await import("../machines/run-on.js");
  const remote = await openMachines(run, test, runOn, poolOptions(run));
  record.imagesReady();
  const { concurrency } = options;
  const machineSlots = concurrency === "auto" ? Infinity : concurrency;
  const room = {
    memory: machineCapacity(concurrency).memory,
    slots: Math.min(machineSlots, testSlots(test)),
    machineSlots,
  };
  return { cells, local: undefined, remote, pools: [], hosts: undefined, room };
}

function installPluginsFor(run: Run, kind: "local" | "ssh" | "gcp"): Promise<void> {
  // Another program for the machines does not need Google's plugins.
  return installPlugins(run.options.hostsProgram === undefined ? [kind] : [], workOf(run));
}

function workOf({ emit, options }: Run): WorkOptions & { readonly signal: AbortSignal } {
  return { onProgress: (text) => emit({ kind: "images", text }), signal: options.signal };
}

/** The options with which a run creates or replaces cloud machines. */
function poolOptions(run: Run): PoolOptions {
  const { hostsProgram: program = hostsProgram, giveUp } = run.options;
  return { ...workOf(run), matrix: run.matrix.name, run: run.id, program, giveUp };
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
