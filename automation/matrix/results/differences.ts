import { existsSync } from "node:fs";
import * as path from "node:path";
import { errorMessage } from "../../../engine/error-message";
import { allVersions } from "../../../mesos/versions";
import { compareExchanges } from "../../exchange/difference/compare";
import { exchangeFile, readExchange } from "../../exchange/message";
import type { CellDifference, CellResult, RunReport } from "../../report/run-report";

/** A cell, and the folder of its run. */
export interface StoredCell {
  readonly cell: CellResult;
  readonly out: string;
}

/** Compares each failed cell of a run with the nearest passing one. Cells without a record stay as they are. */
export function withDifferences(report: RunReport): RunReport {
  const { out } = report;
  const recorded = report.cells.filter((cell) => existsSync(recordOf({ cell, out })));
  const untested = new Set(report.cells.flatMap((cell) => (cell.untested === true ? cell.name : [])));
  const cells = report.cells.map((cell) => {
    const nearest = recorded.includes(cell) ? nearestPassing(cell, recorded) : undefined;
    const difference = nearest && differenceOf({ cell, out }, { cell: nearest, out });
    if (difference !== undefined) return { ...cell, difference };
    // A merge may reveal that the cell which a shard compared this one with was not tested.
    const { difference: earlier, ...rest } = cell;
    return untested.has(earlier?.against.name ?? "") ? rest : cell;
  });
  return { ...report, cells };
}

/**
 * Chooses the passing cell to compare a failed one with: the one that agrees on the most other axes, then the
 * closest in the order of Mesos' versions, then the older. A cell with another drill had other faults, and never counts.
 */
export function nearestPassing(failed: CellResult, cells: readonly CellResult[]): CellResult | undefined {
  if (failed.verdict !== "failed") return undefined;
  const places = new Map(allVersions().map(({ tag }, place) => [tag, place]));
  const placeOf = ({ coordinates }: CellResult): number => places.get(coordinates.mesos ?? "") ?? 0;
  const axes = Object.keys(failed.coordinates).filter((axis) => axis !== "mesos");
  return cells
    .filter(({ verdict, untested }) => (verdict === "passed" || verdict === "flaky") && untested !== true)
    .filter(({ coordinates }) => coordinates.drill === failed.coordinates.drill)
    .map((cell) => ({
      cell,
      unlike:
        axes.filter((axis) => cell.coordinates[axis] !== failed.coordinates[axis]).length +
        (cell.simulated === failed.simulated ? 0 : 0.5),
      away: placeOf(cell) - placeOf(failed),
    }))
    .sort((a, b) => a.unlike - b.unlike || Math.abs(a.away) - Math.abs(b.away) || a.away - b.away)[0]?.cell;
}

/** Compares two cells' records. Returns undefined if neither has one, as with `test.record: false`. */
export function differenceOf(failed: StoredCell, passed: StoredCell): CellDifference | undefined {
  const [here, there] = [failed, passed].map((one) => readExchange(recordOf(one)));
  if (here === undefined && there === undefined) return undefined;
  const against = { name: passed.cell.name, displayName: passed.cell.displayName };
  const names = { failed: failed.cell.displayName, passed: passed.cell.displayName };
  try {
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
