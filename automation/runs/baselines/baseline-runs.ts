// The I/O of a run's baselines. Their decisions are in learn.ts and cells.ts.
import * as path from "node:path";
import { removeCluster } from "../../clusters/removal/remove-cluster";
import { runReportSchema, type CellResult } from "../../report/run-report";
import type { RunEvent } from "../events";
import type { PreparedRun } from "../prepare/prepare-run";
import { baselineName } from "../results/cell-basics";
import { baselineFolder, copyCell } from "../results/run-folder";
import { RunRecord } from "../results/run-record";
import { isoTime, secondsBetween } from "../results/timeline";
import type { Obstacle, PlannedCells, RunCell } from "../selection/planned-cells";
import { familyOf, type Baselines } from "./cells";
import { baselineOf, type Baseline } from "../../drills/baselines/learn";
import { onMachineOf } from "../../../core/hosts/machines/of-cluster";

/** Returns the context in which a run's baselines run. They have a report of their own, and all of them must finish. */
export function forBaselines(run: PreparedRun): PreparedRun {
  const { about, out, clock } = run.record;
  const own = { out: path.join(out, baselineFolder, run.id), cells: [], total: 0, strict: false };
  const record = new RunRecord({ ...about, ...own }, clock);
  run.records.push(record);
  const keep = run.options.keep === "never" ? "never" : "on-failure";
  return {
    ...run,
    record,
    options: { ...run.options, keep, failFast: false, strict: false },
    emit: (event) => {
      const shown = asBaselineEvent(event);
      if (shown !== undefined) run.emit(shown);
    },
  };
}

/** @param strict whether a baseline that passed only on a retry counts as failed */
export async function readBaselines(
  { record, baselineFacts }: PreparedRun,
  { cells }: PlannedCells,
  strict: boolean,
): Promise<Baselines> {
  const families = cells.map(({ cell }) => familyOf(cell));
  const baselines = new Map<string, Baseline>();
  for (const family of new Set(families)) {
    const results = record.results().filter(({ index }) => families[index] === family);
    const runs = results.map((cell) => ({ cell, out: record.out, facts: baselineFacts.get(cell.name) }));
    const baseline = baselineOf(runs, strict);
    baselines.set(family, baseline);
    // The run's report names only the cluster of the result that it shows.
    for (const result of results.filter((one) => one.kept && one !== baseline.evidence.cell)) {
      const name = result.cluster ?? result.name;
      const left = await onMachineOf(name, () => removeCluster(name)).catch(() => [name]);
      if (left.length === 0) record.add({ ...result, kept: false });
    }
  }
  return baselines;
}

/** Adds what the reports show of a cell's baseline to the cell's result. */
export function withBaseline(
  result: CellResult,
  cell: RunCell,
  { record, records }: Pick<PreparedRun, "record" | "records">,
): CellResult {
  if (result.drill === undefined) return withBaselineEvidence(result, cell.obstacle, record.out);
  const runs = records
    .flatMap((one) => (one === record ? [] : one.results()))
    .filter(({ coordinates }) => familyOf({ ...cell, coordinates }) === familyOf(cell));
  const phases = runs.flatMap((run) => run.phases);
  if (cell.expected === undefined || runs[0] === undefined || phases.length === 0) return result;
  const from = Math.min(...phases.map(({ started }) => Date.parse(started)));
  const to = Math.max(...phases.map(({ started, seconds }) => Date.parse(started) + seconds * 1000));
  const folder = path.posix.join(baselineFolder, record.about.run, runs[0].name);
  const baseline = { folder, started: isoTime(from), seconds: secondsBetween(from, to) };
  return { ...result, drill: { ...result.drill, baseline } };
}

/**
 * Gives a cell that its baseline kept from starting that baseline's logs, cause and test cases.
 * @param out the folder of the cell's run
 */
function withBaselineEvidence(result: CellResult, obstacle: Obstacle | undefined, out: string): CellResult {
  if (obstacle?.evidence === undefined) return result;
  const { cell, out: from } = obstacle.evidence;
  if (cell.started === null) return result;
  const { index, name, displayName, coordinates, fingerprint, sweep } = result;
  const copied = (file: string): string => name + file.slice(cell.name.length);
  const whole = {
    ...{ ...cell, index, name, displayName, coordinates, fingerprint, ...obstacle.judged },
    evidence: cell.evidence.map(copied),
    logs: cell.logs.map((log) => ({ ...log, file: copied(log.file) })),
    ...(sweep && { sweep }),
    ...(cell.kept && { cluster: cell.cluster ?? cell.name }),
  };
  try {
    copyCell(path.join(from, cell.name), path.join(out, name));
  } catch {
    // The verdict matters more, and the files are still in the baselines' folder.
    whole.evidence = [];
  }
  // Parsing restores the schema's field order.
  return runReportSchema.shape.cells.element.parse(whole);
}

function asBaselineEvent(event: RunEvent): RunEvent | undefined {
  if (event.kind === "started") return { kind: "baseline", text: "running the test twice without a fault" };
  if (event.kind === "phase") {
    const { phase, text } = event;
    const cell = baselineName(event.cell);
    return text === "" ? { kind: "baseline", text: `${cell}: ${phase}`, cell, isOver: false } : undefined;
  }
  if (event.kind === "note") return { ...event, text: baselineName(event.text) };
  if (event.kind === "lost") return { ...event, cell: baselineName(event.cell) };
  if (event.kind !== "finished") return undefined;
  const { displayName: cell, verdict } = event.result;
  return { kind: "baseline", text: `${cell}: ${verdict}`, cell, isOver: true };
}
