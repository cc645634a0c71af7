import { existsSync } from "node:fs";
import * as path from "node:path";
import { amongKnownVersions } from "../../../core/model/spec/version-order";
import { errorMessage } from "../../../core/base/errors";
import { findVersion } from "../../../core/mesos/versions";
import { explainFailure, listChanges } from "../../observation/difference/compare";
import type { RecordedRun } from "../../observation/difference/cases";
import { exchangeFile, readExchange } from "../../observation/exchange/message";
import { confoundersOf } from "./confounders";
import {
  blamesVersion,
  casesOf,
  hasLead,
  ownFailure,
  testStart,
  tiedFindings,
  answersOf,
} from "../../report/explanation";
import type { CellDifference, CellResult, RunReport } from "../../report/report-types.generated";
import { unknownCause } from "../../report/summary";
import { isMoot } from "./verdicts";
import { drillAxis, stepAxis } from "../../../core/model/spec/drill-spec";
import { isPass, type StoredCell } from "../../report/judged-cell";
import { refusedRequests } from "./refusals";

/**
 * Compares each failed cell of a run with the nearest passing one, and each passing candidate with the nearest
 * passing release. Cells without a record stay as they are.
 * @param confirm the command that repeats the run with a retry
 */
export function withDifferences(report: RunReport, confirm?: string): RunReport {
  const { out } = report;
  const recorded = report.cells.filter((cell) => existsSync(recordOf({ cell, out })));
  const untested = new Set(report.cells.flatMap((cell) => (cell.untested === true ? cell.name : [])));
  const explained = (cell: CellResult): CellResult => {
    const isRecorded = recorded.includes(cell);
    const nearest = isRecorded
      ? (nearestPassing(cell, recorded) ?? nearestRelease(cell, recorded))
      : undefined;
    const own = isRecorded && cell.verdict === "failed" ? lastAttempt({ cell, out }) : undefined;
    const compared = nearest && differenceOf({ cell, out }, { cell: nearest, out }, own);
    if (isPass(cell) && compared !== undefined) return { ...cell, changes: compared };
    const refusals = own?.exchange === undefined ? [] : refusedRequests(own.exchange);
    const { difference, changes, ...rest } = { ...cell, ...(refusals.length === 0 ? {} : { refusals }) };
    if (compared !== undefined) return { ...rest, difference: compared, cause: causeBeside(compared, cell) };
    // A merge may reveal that one of the two cells which a shard compared was not tested.
    const isStale = cell.untested === true || untested.has((difference ?? changes)?.against.name ?? "");
    return isStale ? rest : { ...cell, ...rest };
  };
  // This needs no record. The cell that was compared comes first, because the findings are about it.
  const qualified = (stored: CellResult): CellResult => {
    const { confounders: _, ...cell } = stored;
    const other =
      report.cells.find(({ name }) => name === cell.difference?.against.name) ??
      nearestPassing(cell, report.cells);
    const confounders = other === undefined ? [] : confoundersOf(cell, other);
    return confounders.length === 0 ? cell : { ...cell, confounders };
  };
  const cells = report.cells
    .map(explained)
    .map(qualified)
    .map(withAnswers)
    .map((cell) => (confirm !== undefined && hasLead(cell) ? { ...cell, confirm } : cell));
  return { ...report, cells };
}

/** Replaces the answers that a shard gave, because a merged run may have compared other cells. */
function withAnswers(stored: CellResult): CellResult {
  const { answers: _, ...cell } = stored;
  const answers = answersOf(cell);
  return answers.length === 0 ? cell : { ...cell, answers };
}

/** Drops a known cause that blames the version, unless the comparison, which has more evidence, agrees with it. */
function causeBeside(difference: CellDifference, { cause }: CellResult): CellResult["cause"] {
  if (cause === null || !blamesVersion(cause) || difference.outcome === "unknown") return cause;
  const [subject = ""] = /\/[\w./-]*\w|\w+_\w+|\b[A-Z]{4,}\b/.exec(cause.text) ?? [];
  const agrees = tiedFindings(difference).some(({ text }) => text.includes(subject));
  return agrees ? cause : { id: unknownCause, text: "not known" };
}

/**
 * Chooses the passing cell to compare a failed one with: the one that agrees on the most other axes, then the
 * closest in the order of Mesos' versions, then the older. A cell with another drill or step had other faults, and never counts.
 */
export function nearestPassing(failed: CellResult, cells: readonly CellResult[]): CellResult | undefined {
  if (failed.verdict !== "failed" || isMoot(failed)) return undefined;
  const drilled = cells.filter(({ coordinates }) =>
    [drillAxis, stepAxis].every((axis) => coordinates[axis] === failed.coordinates[axis]),
  );
  return byDistance(failed, drilled)[0]?.cell;
}

/** For a passing cell that does not run a release, chooses the closest passing release that agrees on all other axes. */
function nearestRelease(candidate: CellResult, cells: readonly CellResult[]): CellResult | undefined {
  if (!wasTestedAndPassed(candidate) || isRelease(candidate)) return undefined;
  return byDistance(candidate, cells.filter(isRelease)).find(({ unlike }) => unlike === 0)?.cell;
}

function isRelease({ coordinates }: CellResult): boolean {
  return findVersion(coordinates.mesos ?? "")?.kind === "release";
}

function wasTestedAndPassed(cell: CellResult): boolean {
  return isPass(cell) && !isMoot(cell);
}

/** Sorts the passing cells by how much they resemble a cell. */
function byDistance(
  from: CellResult,
  cells: readonly CellResult[],
): { readonly cell: CellResult; readonly unlike: number }[] {
  const names = [from, ...cells].flatMap(({ coordinates }) => coordinates.mesos ?? []);
  const places = new Map(amongKnownVersions(names).map((name, place) => [name, place]));
  const placeOf = ({ coordinates }: CellResult): number => places.get(coordinates.mesos ?? "") ?? 0;
  const axes = Object.keys(from.coordinates).filter((axis) => axis !== "mesos");
  return cells
    .filter(wasTestedAndPassed)
    .map((cell) => ({
      cell,
      unlike:
        axes.filter((axis) => cell.coordinates[axis] !== from.coordinates[axis]).length +
        (cell.simulated === from.simulated ? 0 : 0.5) +
        (cell.verdict === "flaky" && !isPass(from) ? 0.25 : 0),
      away: placeOf(cell) - placeOf(from),
    }))
    .sort((a, b) => a.unlike - b.unlike || Math.abs(a.away) - Math.abs(b.away) || a.away - b.away);
}

/** Compares two cells' records. Returns undefined if neither has one, as with `test.record: false`. */
export function differenceOf(
  one: StoredCell,
  other: StoredCell,
  here: RecordedRun = lastAttempt(one),
): CellDifference | undefined {
  const there = lastAttempt(other);
  if (here.exchange === undefined && there.exchange === undefined) return undefined;
  const against = { name: other.cell.name, displayName: other.cell.displayName };
  try {
    if (isPass(one.cell)) return { against, ...listChanges(here, there) };
    return { against, ...explainFailure(here, there, confirmingAttempts(one, other.cell)) };
  } catch (error) {
    // The verdicts and the reports matter more than this comparison.
    const notes = [`the comparison failed, which is a bug in mesos-matrix: ${errorMessage(error)}`];
    return { against, outcome: "unknown", findings: [], notes };
  }
}

export function lastAttempt(stored: StoredCell): RecordedRun {
  const { displayName: name, reason, tests } = stored.cell;
  const started = testStart(stored.cell);
  return {
    exchange: readExchange(recordOf(stored)),
    name,
    failure: ownFailure(reason),
    cases: casesOf(tests, started),
    started,
  };
}

/**
 * Reads the earlier failed attempts one by one. They confirm nothing if the test also failed in the other cell, or if
 * something else may have made every attempt fail.
 */
export function* confirmingAttempts(
  { cell, out }: StoredCell,
  other: CellResult | undefined,
): Generator<RecordedRun> {
  if (other !== undefined && confoundersOf(cell, other).length > 0) return;
  for (const [i, { verdict, reason, tests, started }] of cell.attempts.entries()) {
    if (verdict !== "failed" || other?.attempts.some((one) => one.verdict === "failed") === true) continue;
    const exchange = readExchange(path.join(out, cell.name, `attempt-${i + 1}`, exchangeFile));
    yield { exchange, failure: ownFailure(reason), cases: casesOf(tests, started), started };
  }
}

export function recordOf({ cell, out }: StoredCell): string {
  return path.join(out, cell.name, exchangeFile);
}
