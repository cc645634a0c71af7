import { errorMessage } from "../../../core/base/errors";
import { isoTime, secondsBetween, type Clock } from "./timeline";
import { beginReports, writeData, writeReports } from "./run-folder";
import { unstarted, type CellBasics } from "./cell-basics";
import { withDifferences } from "./differences";
import { hadFramework, judgeContact, runExitCode } from "./verdicts";
import type { CellResult, RunReport } from "../../report/run-report";

/**
 * Collects a run's results as they arrive. The run's folder has a valid `report.json` from the start. Cells
 * without a result are listed as skipped, which is accurate if the runner is killed at that point.
 */
export class RunRecord {
  readonly out: string;
  readonly #results = new Map<number, CellResult>();
  readonly #started: number;
  readonly #warnings: string[] = [];
  readonly #left: string[] = [];
  #images: RunReport["images"] = null;
  #planned: { readonly cells: readonly CellBasics[]; readonly total: number };
  #frameworkSeen: boolean;
  #abandoned: number | undefined;

  /** @throws PreconditionError if the reports cannot be written */
  constructor(
    readonly about: {
      readonly run: string;
      readonly matrix: string;
      readonly out: string;
      readonly cells: readonly CellBasics[];
      /** The number of cells across all shards. */
      readonly total: number;
      readonly strict?: boolean;
      readonly untested?: RunReport["untested"] | undefined;
      /** The command that repeats this run with a retry. */
      readonly confirm?: string | undefined;
      /** Earlier results of the same test, which show whether it normally has a framework. */
      readonly earlier?: readonly CellResult[];
    },
    readonly clock: Clock,
  ) {
    this.out = about.out;
    this.#planned = about;
    this.#frameworkSeen = about.earlier?.some(hadFramework) === true;
    this.#started = clock();
    beginReports(this.#report(), this.out);
  }

  /** Records that the images of more cells are ready. The preparation time is measured from the start of the run. */
  imagesReady(): void {
    const from = this.#started;
    this.#images = { started: isoTime(from), seconds: secondsBetween(from, this.clock()) };
  }

  /** Replaces the cells that are to run. Call this before the first result: a sweep's steps are not known earlier. */
  expect(cells: readonly CellBasics[], total: number): void {
    this.#planned = { cells: cells.toSorted((a, b) => a.index - b.index), total };
    this.#save();
  }

  /**
   * Adds a cell's result, or replaces it.
   * @returns the result as judged, and the cells that have now turned out to be untested
   */
  add(result: CellResult): { readonly judged: CellResult; readonly untested: readonly CellResult[] } {
    this.#results.set(result.index, result);
    this.#frameworkSeen ||= hadFramework(result);
    const untested = this.#judgeAgain();
    this.#save();
    return { judged: this.#results.get(result.index) ?? result, untested };
  }

  /**
   * Records that the test had a framework in a cell that has no result yet.
   * @returns the cells that have now turned out to be untested
   */
  sawFramework(): readonly CellResult[] {
    this.#frameworkSeen = true;
    const untested = this.#judgeAgain();
    if (untested.length > 0) this.#save();
    return untested;
  }

  /** The results so far, by index. */
  results(): CellResult[] {
    return [...this.#results.values()].sort((a, b) => a.index - b.index);
  }

  /** The names of the clusters whose cells are over, except those that are kept for the user. */
  finishedClusters(): string[] {
    return this.results().flatMap(({ kept, name, cluster = name }) => (kept ? [] : cluster));
  }

  /**
   * Records the cloud resources that could not be removed at the end of the run. Any such leftover makes the
   * run fail.
   */
  leave(things: readonly string[]): void {
    this.#left.push(...things.map((thing) => `could not be removed: ${thing}`));
  }

  /** Writes all reports for a run that ends with an error. The cells without a result are skipped because of it. */
  abandon(reason: string, exitCode: number): void {
    this.#abandoned = exitCode;
    for (const cell of this.#planned.cells.filter(({ index }) => !this.#results.has(index)))
      this.#results.set(cell.index, unstarted(cell, { verdict: "skipped", reason, exitCode }));
    this.end();
  }

  /** Writes all reports. A write failure becomes a warning, so that the verdicts are not lost. */
  end(): RunReport {
    const report = withDifferences(this.#report(), this.about.confirm);
    this.#guarded(() => {
      writeReports(report, this.out);
    });
    if (this.#warnings.length === 0) return report;
    return {
      ...report,
      warnings: [...report.warnings, ...this.#warnings],
      exitCode: report.exitCode === 0 ? 1 : report.exitCode,
    };
  }

  /** A cell's own judge knows only what the other cells had shown by the end of its test. */
  #judgeAgain(): CellResult[] {
    const untested = this.results()
      .filter((cell) => cell.untested !== true)
      .map((cell) => judgeContact(cell, this.#frameworkSeen, this.about.untested))
      .filter((cell) => cell.untested);
    for (const cell of untested) this.#results.set(cell.index, cell);
    return untested;
  }

  #save(): void {
    this.#guarded(() => {
      writeData(this.#report(), this.out);
    });
  }

  #guarded(write: () => void): void {
    try {
      write();
      this.#warnings.length = 0;
    } catch (error) {
      const reason = errorMessage(error);
      this.#warnings.splice(
        0,
        1,
        `the reports in ${this.out} are not complete: ${reason}\n  free some space there, or name another folder with --out`,
      );
    }
  }

  #report(): RunReport {
    const { run, matrix, out, strict, untested = "fail" } = this.about;
    const { cells, total } = this.#planned;
    const reason = "the run ended before this cell did";
    const results = cells.map(
      (cell) =>
        this.#results.get(cell.index) ?? unstarted(cell, { verdict: "skipped", reason, exitCode: 130 }),
    );
    const exitCode = (total === 0 ? this.#abandoned : undefined) ?? runExitCode(results, total);
    return {
      schema: 1,
      run,
      matrix,
      out,
      started: isoTime(this.#started),
      ended: isoTime(this.clock()),
      images: this.#images,
      total,
      cells: results,
      warnings: [...this.#left],
      exitCode: this.#left.length > 0 && exitCode === 0 ? 1 : exitCode,
      ...(strict === true ? { strict } : {}),
      untested,
    };
  }
}
