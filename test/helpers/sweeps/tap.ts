// record.ts preloads this file into a run's processes. A run's own files lack the masters' states, and its record of the
// exchange hides some values, so the judge's input has to be copied from the calls that receive it.
import { writeFileSync } from "node:fs";
import { createRequire } from "node:module";
import * as path from "node:path";
import { serialize } from "node:v8";
import type * as History from "../../../automation/drills/claims/history";
import type * as Monitor from "../../../automation/drills/claims/monitor";
import type * as Footprint from "../../../automation/drills/claims/outcome/footprint";
import type * as Observer from "../../../automation/drills/claims/outcome/observer";
import type * as Result from "../../../automation/drills/claims/result";
import type { Facts } from "../../../automation/drills/claims/facts";
import type { StepFault } from "../../../automation/drills/claims/outcome/fault";
import type { Gap, Message } from "../../../automation/observation/exchange/message";
import type * as Cells from "../../../automation/runs/baselines/cells";
import type { PlannedCells } from "../../../automation/runs/selection/planned-cells";
import type * as Run from "../../../automation/runs/cell/run";
import { packageRoot } from "../../../core/system/paths";
import type { CellJob, CellOutcome } from "../../../automation/worker/protocol";
import type { Checkpoint, Poll } from "./recording";

/** Everything that was copied from one cell. */
export interface TappedCell extends Pick<CellJob, "isBaseline"> {
  readonly lines: (Message | Gap)[];
  readonly checkpoints: Checkpoint[];
  readonly polls: Poll[];
  /** The number of polls in each `History`, and of lines in each `Testimony`. */
  readonly counts: Map<object, number>;
  fault?: StepFault | undefined;
  monitored?: Pick<Parameters<typeof Monitor.monitorCluster>[2], "earlier" | "unsaved">;
  facts?: Facts;
  outcome?: CellOutcome;
}

const folder = process.env.MM_TAP_FOLDER;
const main = process.argv[1] ?? "";
if (folder !== undefined && path.basename(main) === "worker-main.js") tapWorker(createRequire(main), folder);
else if (folder !== undefined && process.argv[2] === "run") shareWarmCluster();

/** With `--reuse` alone, each step would get a cluster of its own, which takes longer to create than the step to run. */
function shareWarmCluster(): void {
  const load = createRequire(path.join(packageRoot, "dist/automation/"));
  const cells = load("./runs/baselines/cells") as typeof Cells;
  const real = { ...cells };
  const inOneFamily = (planned: PlannedCells): PlannedCells => ({
    ...planned,
    cells: planned.cells.map((one) => ({ ...one, cell: { ...one.cell, family: real.familyOf(one.cell) } })),
  });
  cells.baselineCells = (...args) => inOneFamily(real.baselineCells(...args));
  cells.planCells = (...args) => inOneFamily(real.planCells(...args));
}

/** Wraps exported functions, which works because compiled modules look them up at each call. */
function tapWorker(load: NodeJS.Require, out: string): void {
  load("../core/system/patches");
  const run = load("./runs/cell/run") as typeof Run;
  const observer = load("./drills/claims/outcome/observer") as typeof Observer;
  const footprint = load("./drills/claims/outcome/footprint") as typeof Footprint;
  const history = load("./drills/claims/history") as typeof History;
  const monitor = load("./drills/claims/monitor") as typeof Monitor;
  const result = load("./drills/claims/result") as typeof Result;
  const real = { ...run, ...observer, ...footprint, ...history, ...monitor, ...result };
  let cell: TappedCell;
  const counted = <T extends object>(value: T, count: number): T => {
    cell.counts.set(value, count);
    return value;
  };

  run.runCell = async (job, worker) => {
    const { isBaseline } = job;
    cell = { isBaseline, lines: [], checkpoints: [], polls: [], counts: new Map() };
    cell.outcome = await real.runCell(job, worker);
    writeFileSync(path.join(out, `${Date.now()}.tap`), serialize(cell));
    return cell.outcome;
  };
  observer.observerOf = (recording, ...rest) => {
    recording.listen((line) => void cell.lines.push(line));
    return real.observerOf(recording, ...rest);
  };
  footprint.footprintOf = (messages, state, taken, drilled, fault) => {
    cell.checkpoints.push({ taken, lineCount: cell.lines.length, state });
    cell.fault = fault;
    return real.footprintOf(messages, state, taken, drilled, fault);
  };
  history.withObservation = (known, poll) =>
    counted(real.withObservation(known, poll), cell.polls.push(poll));
  history.withNoResponse = (known, master, at) =>
    counted(real.withNoResponse(known, master, at), cell.polls.push({ at, master }));
  monitor.monitorCluster = (plan, links, options, signal) => {
    const { earlier, unsaved, witness } = options;
    cell.monitored = { earlier, unsaved };
    const testify: typeof witness.testify = async () => counted(await witness.testify(), cell.lines.length);
    return real.monitorCluster(plan, links, { ...options, witness: { ...witness, testify } }, signal);
  };
  result.drillResult = (facts) => {
    cell.facts = facts;
    return real.drillResult(facts);
  };
}
