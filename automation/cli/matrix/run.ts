import * as path from "node:path";
import { loadMatrixFile } from "../../../config/load";
import { allVersions, findVersion } from "../../../mesos/versions";
import { leftoversOf } from "../../inventory/engine-labels";
import type { RunOptions } from "../../matrix/run";
import type { CellResult, RunReport, Verdict } from "../../report/run-report";
import { timingsOf } from "../../matrix/order";
import { previousReport, readResults } from "../../matrix/results/previous-runs";
import { plannedRun, plannedRunText } from "../../matrix/dry-run";
import type { Shard } from "../../matrix/shard";
import { defaultOut } from "../../system/paths";
import type { ViewOptions } from "../progress/choose";
import type { Interruption } from "../interruption";
import { answer, say, warn } from "../messages";
import { givenCommand } from "../typed";
import { printReport } from "./report";
import { watchedRun } from "./watched-run";

export interface RunCommandOptions extends ViewOptions {
  readonly concurrency: number | "auto";
  readonly only?: readonly string[];
  readonly rerun?: "failed";
  readonly previous?: string;
  readonly shard?: Shard;
  readonly timings?: string;
  readonly retry: number;
  readonly keep: "never" | "on-failure" | "always";
  readonly failFast?: boolean;
  readonly strict?: boolean;
  readonly dryRun?: boolean;
  readonly refreshImages?: boolean;
  readonly out: string;
  readonly json?: boolean;
}

/** `mesos-matrix run FILE`: the verdicts on standard output, progress on standard error. */
export async function runCommand(
  file: string,
  options: RunCommandOptions,
  interruption: Interruption,
): Promise<number> {
  const matrix = loadMatrixFile(file);
  const out = path.resolve(options.out);
  const work: RunOptions = {
    select: {
      ...(options.only === undefined ? {} : { only: options.only }),
      ...(options.rerun === undefined
        ? {}
        : { failedIn: previousReport({ out, matrix: matrix.name, folder: options.previous }) }),
      ...(options.shard === undefined ? {} : { shard: options.shard }),
    },
    ...(options.timings === undefined ? {} : { timings: timingsOf(readResults(options.timings)) }),
    concurrency: options.concurrency,
    retries: options.retry,
    keep: options.keep,
    failFast: options.failFast === true,
    strict: options.strict === true,
    refreshImages: options.refreshImages === true,
    out,
  };
  if (options.dryRun === true) {
    const scheme = plannedRun(matrix, work);
    answer(options, scheme, plannedRunText(scheme));
    return 0;
  }
  const report = await watchedRun(matrix, work, options, interruption);
  // The last lines of the progress look much like the table.
  if (options.logFormat !== "json") say("");
  printReport(report, options);
  if (interruption.giveUp.aborted) await listLeft(report);
  const verdicts = report.cells.map(({ verdict }) => verdict);
  for (const step of [...nextSteps(verdicts, options), ...bisectStep(file, report.cells, options.out)])
    say(step);
  return report.exitCode;
}

/** What to do after a run in which cells failed, as commands that can be pasted. */
export function nextSteps(
  verdicts: readonly Verdict[],
  { rerun, keep, shard }: Pick<RunCommandOptions, "rerun" | "keep" | "shard">,
  given = process.argv.slice(2),
): string[] {
  if (!verdicts.includes("failed") && !verdicts.includes("not-ready")) return [];
  // The failed cells would be shared out anew, and this shard might get none.
  const onlyFailed =
    verdicts.includes("passed") && rerun === undefined && shard === undefined ? ["--rerun=failed"] : [];
  const again = (...more: string[]): string => givenCommand("run", [...onlyFailed, ...more], given);
  return [
    ...(onlyFailed.length > 0 ? [`to run only what failed: ${again()}`] : []),
    ...(keep === "never" ? [`to keep a failed cluster for a look: ${again("--keep=on-failure")}`] : []),
  ];
}

/** Where cells differ in their version alone, and the verdict changes between two of them: the search for the version. */
export function bisectStep(
  file: string,
  cells: readonly Pick<CellResult, "coordinates" | "verdict">[],
  out = defaultOut,
): string[] {
  if (cells.some(({ coordinates }) => Object.keys(coordinates).join() !== "mesos")) return [];
  const judged = allVersions().flatMap(({ tag }) =>
    cells.filter(
      ({ coordinates, verdict }) => coordinates.mesos === tag && ["passed", "failed"].includes(verdict),
    ),
  );
  const change = judged.findIndex(({ verdict }) => verdict !== judged[0]?.verdict);
  if (change < 0) return [];
  const pair = judged
    .slice(change - 1, change + 1)
    .map(({ verdict, coordinates: { mesos = "" } }) => ({ verdict, mesos }));
  if (new Set(pair.map(({ mesos }) => findVersion(mesos)?.commit)).size === 1) return [];
  const ends = pair.flatMap(({ verdict, mesos }) => [verdict === "passed" ? "--good" : "--bad", mesos]);
  const words = [...ends, ...(out === defaultOut ? [] : ["--out", out])];
  return [`to find the version with the change: ${givenCommand("bisect", words, ["bisect", file])}`];
}

async function listLeft(report: RunReport): Promise<void> {
  for (const cell of report.cells) {
    const left = await leftoversOf(cell.name);
    if (left.length === 0) continue;
    warn(`left: ${left.map(({ kind, name }) => `${kind} ${name}`).join(", ")}`);
    warn(`  remove it with: mesos-matrix down ${cell.name}`);
  }
}
