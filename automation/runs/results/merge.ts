import { ConfigError, type Problem, problemIn } from "../../../core/validation/problem";
import { printable } from "../../../core/base/text";
import { hadFramework, judgeContact, runExitCode } from "./verdicts";
import type { CellResult, RunReport } from "../../report/run-report";
import { isLaterStep } from "./later-step";

/** A report and the folder that it was read from. */
export interface ShardReport {
  readonly folder: string;
  readonly report: RunReport;
}

/**
 * Merges the reports of a run's shards into one. The result equals the report of an unsharded run, apart from
 * `out`. Its exit code is never 0 if a cell is missing from every shard, or if a resource was left behind.
 * This function does no I/O.
 * @param out the folder that the result will be written to
 * @throws ConfigError if the reports are for different matrices, or two contain the same cell
 */
export function mergeReports(shards: readonly ShardReport[], out: string): RunReport {
  const [first, ...others] = shards;
  if (first === undefined) throw new Error("there is nothing to merge");
  // A sweep whose baseline failed is one cell, and may have many in another shard, so the numbering differs.
  const sweeps = shards.flatMap(({ report }) => report.cells.filter(({ sweep }) => sweep));
  const isRenumbered = sweeps.some(({ verdict }) => verdict !== "refused");
  const later = shards.flatMap(({ report }) => report.cells.filter(isLaterStep)).length;
  const problems = [
    ...others.flatMap((other) => foreign(first, other, isRenumbered)),
    ...twice(shards, isRenumbered || later > 0),
  ];
  if (problems.length > 0) throw new ConfigError(problems);
  const reports = shards.map(({ report }) => report);
  const strict = reports.some((report) => report.strict);
  const untested = (["fail", "warn"] as const).find((value) => reports.some((one) => one.untested === value));
  // Reports up to 0.10.0 may lack the setting. It was then `warn`, unless the run was strict.
  const inEffect = untested ?? (strict ? "fail" : "warn");
  // A shard does not know whether the cells of other shards had a framework.
  const frameworkSeen = reports.some((report) => report.cells.some(hadFramework));
  const all = reports
    .flatMap((report) => report.cells.map((cell) => judgeContact(cell, frameworkSeen, inEffect)))
    .sort((a, b) => a.index - b.index);
  const cells = sweeps.length + later > 0 ? withEachSweepOnce(all) : all;
  const total = Math.max(cells.length, ...reports.map((report) => commonTotal(report) + later));
  const exitCode = runExitCode(cells, total);
  const warnings = distinct(reports.flatMap((report) => report.warnings));
  const whole = cells.length === total && warnings.length === 0;
  return {
    schema: 1,
    run: distinct(reports.map(({ run }) => run)).join("+"),
    matrix: first.report.matrix,
    out,
    // Find the earliest start time. ISO times of equal length can be sorted as strings.
    started: reports.map(({ started }) => started).sort()[0] ?? "",
    ended:
      reports
        .map(({ ended }) => ended)
        .sort()
        .at(-1) ?? "",
    images: longest(reports.flatMap(({ images }) => (images === null ? [] : [images]))),
    total,
    cells,
    warnings,
    exitCode: exitCode === 0 && !whole ? 1 : exitCode,
    ...(strict && { strict }),
    ...(untested && { untested }),
  };
}

/**
 * Returns the longest image preparation time of any shard. The times are not added up, because the shards
 * prepare the same images in parallel.
 */
function longest(images: readonly NonNullable<RunReport["images"]>[]): RunReport["images"] {
  return images.toSorted((a, b) => b.seconds - a.seconds || (a.started < b.started ? -1 : 1))[0] ?? null;
}

/** Keeps one cell for each sweep without steps, preferably one that has evidence, and numbers the cells again. */
function withEachSweepOnce(cells: readonly CellResult[]): CellResult[] {
  const best = new Map<string, CellResult>();
  for (const cell of cells) if (best.get(cell.displayName)?.started == null) best.set(cell.displayName, cell);
  return [...best.values()].map((cell, index) => ({ ...cell, index }));
}

/** Counts the cells that all shards of a run agree on. */
function commonTotal({ total, cells }: RunReport): number {
  return total - cells.filter(isLaterStep).length;
}

function foreign(first: ShardReport, other: ShardReport, isRenumbered: boolean): ConfigError["problems"] {
  const { folder } = other;
  const { matrix, total } = other.report;
  const { report } = first;
  const differs =
    matrix !== report.matrix
      ? `is from the matrix ${printable(matrix)}, and ${first.folder} is from ${printable(report.matrix)}`
      : commonTotal(other.report) !== commonTotal(report) && !isRenumbered
        ? `is from a run of ${total} cells, and ${first.folder} is from one of ${report.total}`
        : undefined;
  return differs === undefined ? [] : [problem(folder, differs, "merge the shards of one run")];
}

function twice(shards: readonly ShardReport[], isRenumbered: boolean): ConfigError["problems"] {
  // Shards that found different steps for a sweep may give the same cell different indexes.
  const owners = new Map<number | string, string>();
  const ownerOf = ({ index, displayName }: CellResult): string | undefined =>
    (isRenumbered ? undefined : owners.get(index)) ?? owners.get(displayName);
  return shards.flatMap(({ folder, report }) => {
    const again = report.cells.filter((cell) => cell.sweep !== true && ownerOf(cell) !== undefined);
    const problems = again.map((cell) =>
      problem(
        folder,
        `has the cell ${printable(cell.displayName)}, which is in ${ownerOf(cell) ?? ""} too`,
        "leave one of the two folders out",
      ),
    );
    for (const { index, displayName } of report.cells) owners.set(index, folder).set(displayName, folder);
    return problems;
  });
}

function problem(file: string, message: string, remedy: string): Problem {
  return problemIn(file, "", message, remedy);
}

function distinct(values: readonly string[]): string[] {
  return [...new Set(values)].sort();
}
