import { existsSync } from "node:fs";
import * as path from "node:path";
import { amongKnownVersions } from "../../../config/axes/version-order";
import { errorMessage } from "../../../engine/error-message";
import { findVersion } from "../../../mesos/versions";
import { compareExchanges, listChanges } from "../../exchange/difference/compare";
import { exchangeFile, readExchange } from "../../exchange/message";
import type { CellDifference, CellResult, RunReport } from "../../report/run-report";
import { isMoot, isPass } from "./verdicts";

/** A cell, and the folder of its run. */
export interface StoredCell {
  readonly cell: CellResult;
  readonly out: string;
}

/**
 * Compares each failed cell of a run with the nearest passing one, and each passing candidate with the nearest
 * passing release. Cells without a record stay as they are.
 */
export function withDifferences(report: RunReport): RunReport {
  const { out } = report;
  const recorded = report.cells.filter((cell) => existsSync(recordOf({ cell, out })));
  const untested = new Set(report.cells.flatMap((cell) => (cell.untested === true ? cell.name : [])));
  const cells = report.cells.map((cell) => {
    const key = isPass(cell) ? "changes" : "difference";
    const nearest = recorded.includes(cell)
      ? (nearestPassing(cell, recorded) ?? nearestRelease(cell, recorded))
      : undefined;
    const compared = nearest && differenceOf({ cell, out }, { cell: nearest, out });
    if (compared !== undefined) return { ...cell, [key]: compared };
    // A merge may reveal that one of the two cells which a shard compared was not tested.
    const { difference, changes, ...rest } = cell;
    return cell.untested === true || untested.has((difference ?? changes)?.against.name ?? "") ? rest : cell;
  });
  return { ...report, cells };
}

/**
 * Chooses the passing cell to compare a failed one with: the one that agrees on the most other axes, then the
 * closest in the order of Mesos' versions, then the older. A cell with another drill had other faults, and never counts.
 */
export function nearestPassing(failed: CellResult, cells: readonly CellResult[]): CellResult | undefined {
  if (failed.verdict !== "failed" || isMoot(failed)) return undefined;
  const drilled = cells.filter(({ coordinates }) => coordinates.drill === failed.coordinates.drill);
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
        (cell.simulated === from.simulated ? 0 : 0.5),
      away: placeOf(cell) - placeOf(from),
    }))
    .sort((a, b) => a.unlike - b.unlike || Math.abs(a.away) - Math.abs(b.away) || a.away - b.away);
}

/** Compares two cells' records. Returns undefined if neither has one, as with `test.record: false`. */
export function differenceOf(failed: StoredCell, passed: StoredCell): CellDifference | undefined {
  const [here, there] = [failed, passed].map((one) => readExchange(recordOf(one)));
  if (here === undefined && there === undefined) return undefined;
  const against = { name: passed.cell.name, displayName: passed.cell.displayName };
  const names = { failed: failed.cell.displayName, passed: passed.cell.displayName };
  try {
    if (isPass(failed.cell)) return { against, ...listChanges(here, there, [names.failed, names.passed]) };
    return { against, ...compareExchanges(here, there, { failure: failed.cell.reason, names }) };
  } catch (error) {
    // The verdicts and the reports matter more than this comparison.
    const notes = [`the comparison failed, which is a bug in mesos-matrix: ${errorMessage(error)}`];
    return { against, outcome: "unknown", findings: [], notes };
  }
}

export function recordOf({ cell, out }: StoredCell): string {
  return path.join(out, cell.name, exchangeFile);
}
