import { advise } from "../../../core/base/advice";
import { amongKnownVersions } from "../../../core/model/spec/version-order";
import { findVersion } from "../../../core/mesos/versions";
import { seriesBetween } from "../../runs/bisect/series";
import { nearestPassing } from "../../runs/results/differences";
import { runFolderOf } from "../../runs/results/previous-runs";
import { isMoot } from "../../runs/results/verdicts";
import type { RunnerOptions } from "../../runs/run-options";
import { readWarm } from "../../../core/records/warm-record";
import { answerLines, hasLead, tiedFindings } from "../../report/explanation";
import type { CellResult } from "../../report/run-report";
import { defaultOut } from "../../../core/system/paths";
import { currentCommandLine } from "../typed";
import { plural } from "../../../core/base/text";
import type { Shard } from "../../runs/selection/selection";

interface FinishedRun extends Pick<RunnerOptions, "keep"> {
  readonly on?: string;
  readonly file: string;
  /** The cells of the run that `--rerun` selected from. */
  readonly earlier?: readonly CellResult[];
  readonly rerun?: "failed";
  readonly shard?: Shard;
  readonly out?: string;
  readonly previous?: string;
}

/** Suggests at most one command to run next if some cells failed. */
export function suggestedCommand(
  cells: readonly CellResult[],
  run: FinishedRun,
  given = process.argv.slice(2),
): string[] {
  const { file, earlier = [], rerun, keep, shard, out, on } = run;
  const failed = cells.filter(({ verdict }) => verdict === "failed" || verdict === "not-ready");
  // The summary already ends with the command that confirms a lead.
  if (failed.length === 0 || cells.some(hasLead)) return [];
  // Do not suggest `--rerun=failed` for a shard: the failed cells would be redistributed, and this shard
  // might get none of them.
  const onlyFailed =
    cells.some(({ verdict }) => verdict === "passed") && rerun === undefined && shard === undefined
      ? ["--rerun=failed"]
      : [];
  const again = (...more: string[]): string => currentCommandLine("run", [...onlyFailed, ...more], given);
  const repeat = onlyFailed.length > 0 ? [`to run only what failed: ${again()}`] : [];
  const inspect =
    keep === "never" ? [`to keep a failed cluster for inspection: ${again("--keep=on-failure")}`] : [];
  const isExplained = failed.every((cell) => answerLines(cell).length > 0);
  const isConfounded = failed.some(({ confounders }) => confounders !== undefined);
  return [
    ...compareStep(cells, earlier, run),
    ...(failed.every(namesRelease) || isConfounded ? [] : bisectStep(file, cells, out, on)),
    ...(isExplained ? [...repeat, ...inspect] : [...inspect, ...repeat]),
  ].slice(0, 1);
}

/** Whether a cell's test may have failed for lack of the master's address, and its cause names no variable. */
export function missedCluster({ verdict, cause, contact }: CellResult): boolean {
  return verdict === "failed" && contact === "none" && cause?.id !== "unset-variable";
}

/** Whether a cell's cause already names the release that `bisect` would find. */
function namesRelease({ difference }: CellResult): boolean {
  return difference !== undefined && tiedFindings(difference).some(({ change }) => change !== undefined);
}

/** Returns this run's command with a retry, and without the options that could leave out the passing cell. */
export function confirmCommand(given = process.argv.slice(2)): string {
  const withValue = /^--(?:retry|shard|rerun|previous)$/;
  const isDropped = (word: string, i: number): boolean =>
    [word.split("=")[0] ?? "", given[i - 1] ?? ""].some((one) => withValue.test(one)) ||
    /^--(?:watch|fail-fast)$/.test(word);
  return currentCommandLine(
    "run",
    ["--retry", "1"],
    given.filter((word, i) => !isDropped(word, i)),
  );
}

/** Suggests running `bisect` if the verdict changes between two Mesos versions that have others between them. */
function bisectStep(
  file: string,
  cells: readonly Pick<CellResult, "coordinates" | "verdict" | "untested" | "unverified">[],
  out = defaultOut,
  on?: string,
): string[] {
  if (cells.some(({ coordinates }) => Object.keys(coordinates).join() !== "mesos")) return [];
  const names = cells.flatMap(({ coordinates }) => coordinates.mesos ?? []);
  const judged = amongKnownVersions(names).flatMap((tag) =>
    cells.filter(
      (cell) =>
        cell.coordinates.mesos === tag && !isMoot(cell) && ["passed", "failed"].includes(cell.verdict),
    ),
  );
  const change = judged.findIndex(({ verdict }) => verdict !== judged[0]?.verdict);
  if (change < 0) return [];
  const pair = judged
    .slice(change - 1, change + 1)
    .map(({ verdict, coordinates: { mesos = "" } }) => ({ verdict, mesos }));
  if (new Set(pair.map(({ mesos }) => findVersion(mesos)?.commit ?? mesos)).size === 1) return [];
  const [older = "", newer = ""] = pair.map(({ mesos }) => mesos);
  if (seriesBetween(older, newer, names).length <= 2) return [];
  const ends = pair.flatMap(({ verdict, mesos }) => [verdict === "passed" ? "--good" : "--bad", mesos]);
  const words = [
    ...ends,
    ...(on === undefined ? [] : ["--on", on]),
    ...(out === defaultOut ? [] : ["--out", out]),
  ];
  return [`to find the version that changed the result: ${advise("bisect", file, ...words)}`];
}

/** Suggests `compare` after `--rerun`, whose report has no comparison because it lacks the cells that passed. */
function compareStep(
  cells: readonly CellResult[],
  earlier: readonly CellResult[],
  { out = defaultOut, previous }: { readonly out?: string; readonly previous?: string } = {},
): string[] {
  const failed = cells.find(({ verdict, difference }) => verdict === "failed" && difference === undefined);
  const passed = failed && nearestPassing(failed, earlier);
  if (failed === undefined || passed === undefined) return [];
  const run = previous === undefined ? "" : `${runFolderOf(previous)}/`;
  const words = [failed.displayName, run + passed.displayName, ...(out === defaultOut ? [] : ["--out", out])];
  return [`to compare it with a cell that passed earlier: ${advise("compare", ...words)}`];
}

/** Returns a note about the clusters that `--reuse` left running, including how to remove them. */
export function warmNote(cells: readonly Pick<CellResult, "cluster">[]): string[] {
  // The cells of a sweep may share their clusters.
  const clusters = new Set(cells.flatMap(({ cluster }) => cluster ?? []));
  const warm = [...clusters].filter((cluster) => readWarm(cluster) !== undefined).length;
  if (warm === 0) return [];
  const what = `${warm} ${plural(warm, "cluster stays", "clusters stay")}`;
  return [`${what} warm; to remove all warm clusters: ${advise("down", "--warm")}`];
}
