import type { CellSpec, ClusterSpec, MatrixSpec, TestSpec } from "../../config/spec";
import type { SecretFilter } from "../../plan/hidden/filter";
import { cellNotes } from "../../plan/notes";
import { requireOpenssl } from "../cluster/authority";
import { reviewCellsForLocalEngine } from "../cluster/engine-review";
import { subnetCapacity } from "../cluster/subnet";
import { installPlugins } from "../pulumi/plugins";
import type { CellResult } from "../report/run-report";
import { inspectCertificates } from "../system/certificates";
import { cellName } from "../system/names";
import { machineCapacity } from "./capacity";
import { longestFirst } from "./order";
import { overlapOf } from "./overlap";
import { prepareCells, type Preparation } from "./preparation";
import { fingerprint, type CellBasics } from "./results/cell-basics";
import type { RunOptions } from "./run-options";
import type { ChosenCell } from "./selection";
import { buildTest } from "./test-build";
import { defaultIdleTimeout } from "./warm/policy";
import { WarmClusters } from "./warm/warm-clusters";

/** The id of a run, and the commit of the project that it tests. */
export interface Origin {
  readonly run: string;
  readonly project: CellResult["project"];
}

export interface ReadyCell extends ChosenCell {
  readonly about: CellBasics;
}

/** Everything that a run prepares before its first cell starts. */
export interface Setup {
  readonly test: TestSpec;
  /** In the order in which they should start. */
  readonly cells: readonly ReadyCell[];
  readonly prepared: Preparation;
  readonly warm: WarmClusters | undefined;
  /** How many clusters fit into `target.subnet`. */
  readonly subnets: number;
}

interface SetupContext {
  readonly origin: Origin;
  readonly out: string;
  readonly filter: SecretFilter;
  readonly signal: AbortSignal;
}

/** Builds the test, checks the prerequisites, and prepares what the first cell needs. It creates no cluster. */
export async function setUpRun(
  matrix: MatrixSpec,
  selected: readonly ChosenCell[],
  options: RunOptions,
  { origin, out, filter, signal }: SetupContext,
): Promise<Setup> {
  const { onEvent = () => undefined, lookAhead = "auto", timings = new Map<string, number>() } = options;
  const onNote = (text: string): void => onEvent({ kind: "note", text });
  const say = (text: string): void => onEvent({ kind: "images", text });
  for (const text of matrix.notes ?? []) onNote(text);
  const how = { say, signal, refresh: options.refreshImages === true };
  await requireOpenssl(clustersOf(selected));
  await buildTest(matrix.test, out, { ...how, filter });
  if (matrix.test.build !== undefined) await options.onBuilt?.();
  const { test, chosen } = afterBuild(matrix, selected, origin);
  const here = await reviewCellsForLocalEngine(chosen);
  for (const text of cellNotes(here.map(({ cell }) => cell))) onNote(text);
  for (const text of inspectCertificates(clustersOf(here)).warnings) onNote(text);
  // Take the target from the first cell that will run, because all cells have the same target.
  const target = clustersOf(here)[0]?.target;
  let warm: WarmClusters | undefined;
  if (options.reuse === true && target?.kind === "local") {
    const { idleTimeout = defaultIdleTimeout } = options;
    const freeMemory = machineCapacity("auto").memory;
    const defersResets = here.some(({ cell }) => cell.drill !== undefined);
    warm = await WarmClusters.open({
      matrix: matrix.name,
      test,
      idleTimeout,
      freeMemory,
      onNote,
      defersResets,
    });
  } else if (options.reuse === true && target !== undefined)
    onNote("only clusters on this machine can be reused; every cell gets a new one");
  const subnets = await subnetCapacity(target, warm?.idleSubnets());
  const named = here.map((one) => ({ ...one, displayName: one.cell.displayName }));
  const cells = longestFirst(named, timings, options.first);
  // A build cannot be paused, so it must be over before a cell starts that allows no work ahead of time.
  const onlyFirst = cells.every(({ cell }) => overlapOf(cell, lookAhead) === "ahead");
  const prepared = await prepareCells({ run: origin.run, test, cells, onlyFirst }, how);
  // Another program for the machines does not need Google's plugins.
  if (target !== undefined)
    await installPlugins(options.hostsProgram === undefined ? [target.kind] : [], how);
  return { test, cells, prepared, warm, subnets };
}

export function basicsOf(
  cell: CellSpec,
  index: number,
  matrix: MatrixSpec,
  { run, project }: Origin,
): CellBasics {
  const { displayName, coordinates, cluster } = cell;
  return {
    index,
    name: cellName(matrix.name, displayName, run),
    displayName,
    coordinates,
    fingerprint: fingerprint(cell, matrix.test),
    simulated: [cluster.masters, ...cluster.agents].some((node) => node.image.kind === "simulator"),
    images: [],
    ...(project === undefined ? {} : { project }),
  };
}

function clustersOf(cells: readonly ChosenCell[]): ClusterSpec[] {
  return cells.flatMap(({ cell }) => (cell.refused.length === 0 ? [cell.cluster] : []));
}

/** Reads the files of the test and the chosen cells again, because the build may have created or changed them. */
function afterBuild(
  matrix: MatrixSpec,
  cells: readonly ChosenCell[],
  origin: Origin,
): { readonly test: TestSpec; readonly chosen: readonly ReadyCell[] } {
  const before = { ...matrix, cells: cells.map(({ cell }) => cell) };
  const built = matrix.afterBuild?.(before) ?? before;
  const chosen = cells.map(({ cell: unbuilt, index }, i) => {
    const cell = built.cells[i] ?? unbuilt;
    return { cell, index, about: basicsOf(cell, index, built, origin) };
  });
  return { test: built.test, chosen };
}
