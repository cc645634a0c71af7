import * as path from "node:path";
import { loadMatrixFile } from "../../../core/config/files/load";
import type { RunnerOptions } from "../../runs/run-options";
import { timingsOf } from "../../runs/scheduling/order";
import { previousReport, readResults } from "../../runs/results/previous-runs";
import { plannedRun, plannedRunText } from "../../runs/selection/dry-run";
import { chooseCells, type Shard } from "../../runs/selection/selection";
import { leftoverLines } from "../../terminal/summary";
import type { ViewOptions } from "../../terminal/view";
import type { Interruption } from "../../terminal/interruption";
import { answer, info, warn } from "../messages";
import { unsetVariableAdvice } from "../info/master-variable";
import { confirmCommand, missedCluster, suggestedCommand, warmNote } from "./next-steps";
import { printReport } from "./report";
import { runWithProgress } from "../../terminal/run-with-progress";
import { parseOnOption } from "../../../core/config/targets/run-on";
import { optionError } from "../../../core/validation/problem";

export interface RunCommandOptions extends ViewOptions {
  readonly concurrency: number | "auto";
  readonly lookAhead: RunnerOptions["lookAhead"];
  readonly on?: string;
  readonly only?: readonly string[];
  readonly rerun?: "failed";
  readonly previous?: string;
  readonly shard?: Shard;
  readonly timings?: string;
  readonly retry: number;
  readonly keep: "never" | "on-failure" | "always";
  readonly reuse?: boolean;
  readonly idleTimeout?: number;
  readonly watch?: boolean;
  readonly failFast?: boolean;
  readonly strict?: boolean;
  readonly dryRun?: boolean;
  readonly refreshImages?: boolean;
  readonly out: string;
  readonly json?: boolean;
}

/** `mesos-matrix run FILE`: prints verdicts on standard output, and progress on standard error. */
export async function runCommand(
  file: string,
  options: RunCommandOptions,
  interruption: Interruption,
): Promise<number> {
  const matrix = loadMatrixFile(file);
  const out = path.resolve(options.out);
  const work: RunnerOptions = {
    select: {
      ...(options.only === undefined ? {} : { only: options.only }),
      ...(options.rerun === undefined
        ? {}
        : { failedIn: previousReport({ out, matrix: matrix.name, folder: options.previous }) }),
      ...(options.shard === undefined ? {} : { shard: options.shard }),
    },
    ...(options.timings === undefined ? {} : { timings: timingsOf(readResults(options.timings)) }),
    runOn: parseOnOption(options.on),
    concurrency: options.concurrency,
    lookAhead: options.lookAhead,
    retries: options.retry,
    confirm: confirmCommand(),
    keep: options.keep,
    reuse: options.reuse === true,
    idleTimeout: options.idleTimeout,
    failFast: options.failFast === true,
    strict: options.strict === true,
    refreshImages: options.refreshImages === true,
    out,
  };
  if (options.dryRun === true) {
    const scheme = await plannedRun(matrix, { ...work, signal: interruption.signal });
    answer(options, scheme, plannedRunText(scheme));
    return 0;
  }
  const view = { ...options, summaryFollows: process.stdout.isTTY && options.json !== true };
  if (options.watch === true) {
    // Validate the cell selection before watching starts, because saving a file cannot fix a mistake on the
    // command line.
    chooseCells(matrix, work.select ?? {});
    if ((work.runOn ?? matrix.runOn)?.kind === "gcp") {
      const remedy = "pass --on local, or name a lasting pool with hostsFrom";
      throw optionError("--watch", "every round would create the machines of runOn again", remedy);
    }
    return (await import("./watch.js")).watchCommand(
      { file, work: { ...work, out }, options: view },
      interruption,
    );
  }
  const report = await runWithProgress(matrix, work, view, interruption);
  // Print a blank line to separate the results table from the progress lines, which look similar.
  if (options.logFormat !== "json") info("");
  printReport(report, options);
  if (interruption.giveUp.aborted) (await leftoverLines(report)).forEach(warn);
  if (report.cells.every(missedCluster) && matrix.test.service === undefined)
    unsetVariableAdvice(process.cwd(), { ...process.env, ...matrix.test.env }).forEach(warn);
  const earlier = matrix.test.record === false ? [] : (work.select?.failedIn?.cells ?? []);
  warmNote(report.cells).forEach(info);
  suggestedCommand(report.cells, { ...options, file, earlier }).forEach(info);
  return report.exitCode;
}
