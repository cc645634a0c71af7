// The baselines that a drill at a message needs before it, and the cells that a sweep turns into. Pure.
import { crc32 } from "node:zlib";
import { drillAxis, type MessageMoment, stepAxis } from "../../../core/model/spec/drill-spec";
import { momentText } from "../../../core/drills/message-moment";
import type { CellSpec, MatrixSpec } from "../../../core/model/spec/spec";
import { groupBy } from "../../../core/base/collections";
import { lingerSeconds, needsBaseline } from "../../../core/drills/baseline";
import { aboutSweep } from "../../report/summary";
import type { PlannedCells, RunCell } from "../selection/planned-cells";
import { chooseCells, type ChosenCell, isInShard, type Selection } from "../selection/selection";
import { isLaterStep } from "../results/later-step";
import { changesTasks, type Omission } from "../../drills/baselines/coverage";
import type { Baseline } from "../../drills/baselines/learn";

/** The baselines of a run, by the family of cells that shares each. */
export type Baselines = ReadonlyMap<string, Baseline>;

/** The most cells that one cell's sweep turns into. */
const maxSteps = 40;

const noCall = "no scheduler outside the cluster's nodes sent a call in the runs without a fault";

/** Names a cell without its drill and step. The cells with the same such name share their baseline. */
export function familyOf({ coordinates }: CellSpec): string {
  const pairs = Object.entries(coordinates).filter(([axis]) => axis !== drillAxis && axis !== stepAxis);
  return [...pairs.map(([axis, value]) => `${axis}=${value}`), `${stepAxis}=*`].join(" ");
}

/** Returns two cells without a fault for each family that needs a baseline. */
export function baselineCells(chosen: readonly ChosenCell[]): PlannedCells {
  const lingers = ({ cell: { drill } }: ChosenCell): number =>
    drill === undefined ? 0 : lingerSeconds(drill);
  const needy = chosen.filter(({ cell }) => needsBaseline(cell));
  // A baseline must last as long as the slowest of its drills needs.
  const families = [...groupBy(needy, ({ cell }) => familyOf(cell))].map(
    ([family, all]) => [family, all.reduce((a, b) => (lingers(a) > lingers(b) ? a : b))] as const,
  );
  const cells = families.flatMap(([family, { cell, index: source }]) =>
    ["never", "never again"].map((value, run) => {
      const coordinates = { ...cell.coordinates, [stepAxis]: value };
      const displayName = family.replace(/\*$/, value);
      return {
        source,
        cell: {
          ...cell,
          ...sharing(cell),
          coordinates,
          displayName,
          isBaseline: true as const,
          ...(run > 0 && { isSecondBaseline: true as const }),
        },
      };
    }),
  );
  return { cells: cells.map((one, index) => ({ ...one, index })), total: cells.length };
}

/**
 * Returns the cells that a shard runs, now that the baselines are known. Each shard has its own baselines, and they may
 * fail in only one. So which shard gets a cell does not depend on the steps of any other cell's sweep.
 * @param chosen the shard's cells before the baselines
 * @throws ConfigError if the selection names only steps that do not exist
 */
export function planCells(
  matrix: Pick<MatrixSpec, "cells">,
  chosen: readonly ChosenCell[],
  baselines: Baselines,
  { shard, ...filters }: Selection,
): PlannedCells {
  const derived = new Map<string, RunCell[]>();
  for (const { cell } of chosen) {
    const baseline = needsBaseline(cell) ? baselines.get(familyOf(cell)) : undefined;
    derived.set(cell.displayName, baseline === undefined ? [cell] : cellsAfter(cell, baseline));
  }
  // Later occurrences often depend on timing, so a shard counts only its own, and picks them by their names.
  const all = matrix.cells.flatMap((cell) => derived.get(cell.displayName) ?? cell);
  const selected = chooseCells({ cells: all }, filters).cells;
  const cells = selected
    .filter(({ cell }) => !isLaterStep(cell) || isInShard(crc32(cell.displayName), shard))
    .map((one, index) => ({ ...one, index }));
  const origins = new Map<CellSpec, string>(
    [...derived].flatMap(([name, steps]) => steps.map((step) => [step, name] as const)),
  );
  const byOrigin = groupBy(cells, ({ cell }) => origins.get(cell) ?? "");
  // Only the selected steps are divided. Otherwise `--only` could pick those of a single shard.
  const own = chosen.flatMap(({ cell: { displayName }, index: source }) =>
    (byOrigin.get(displayName) ?? [])
      .filter(
        ({ cell }, step) =>
          cell.displayName === displayName || isLaterStep(cell) || isInShard(source + step, shard),
      )
      .map((one) => ({ ...one, source })),
  );
  return { cells: own, total: cells.length };
}

/** Gives a cell what its baseline has shown, and turns a sweep into one cell for each step. */
function cellsAfter(cell: RunCell, baseline: Baseline): RunCell[] {
  const { drill } = cell;
  if (drill === undefined) return [cell];
  const { evidence } = baseline;
  if (baseline.kind === "failed") return [{ ...cell, obstacle: { judged: baseline.judged, evidence } }];
  const impossible = (why: string): RunCell[] => {
    const reason = `the drill ${drill.name} never began: ${why}`;
    return [{ ...cell, obstacle: { judged: { verdict: "failed", reason, exitCode: 5 }, evidence } }];
  };
  const ready = { ...cell, ...sharing(cell), expected: baseline.expected };
  if (baseline.kind === "incomplete") return drill.when === "every" ? impossible(baseline.why) : [ready];
  if (baseline.steps.length === 0) return impossible(noCall);
  if (drill.when !== "every") return [{ ...ready, omittedSteps: baseline.uncompared }];
  const hasAfter = baseline.hasAnswers || drill.name !== "message-lost";
  // After an event, the scheduler goes on until its next call, and the moment before that call covers it.
  const moments = baseline.steps.flatMap((step) =>
    (step.kind === "call" && hasAfter ? (["before", "after"] as const) : (["before"] as const)).map(
      (delivery): MessageMoment => ({ ...step, delivery }),
    ),
  );
  const omissions: Omission[] = [
    ...baseline.leftOut,
    ...(hasAfter
      ? []
      : [{ text: `${aboutSweep} the steps after a call, because libmesos gets no answer to lose` }]),
    ...excess(moments.slice(maxSteps)),
  ];
  const isPartial = omissions.some(({ remedy }) => remedy !== undefined);
  const omittedSteps = [
    ...baseline.uncompared,
    ...omissions.map(({ text, remedy }) =>
      remedy === undefined || drill.waivesCoverage
        ? text
        : `${text}\n  ${remedy}\n  every step fails for this, unless the drill has waive: [coverage]`,
    ),
  ];
  return moments.slice(0, maxSteps).map((when) => ({
    ...ready,
    drill: { ...drill, when },
    expected: { ...baseline.expected, isSwept: true, ...(isPartial && { isPartial }) },
    omittedSteps,
    coordinates: { ...cell.coordinates, [stepAxis]: momentText(when) },
    displayName: `${cell.displayName} ${stepAxis}=${momentText(when)}`,
  }));
}

function excess(moments: readonly MessageMoment[]): Omission[] {
  if (moments.length === 0) return [];
  const text = `${aboutSweep} what exceeds its ${maxSteps} cells: ${moments.map(momentText).join(", ")}`;
  return [{ text, remedy: moments.some(changesTasks) ? "divide the work among several tests" : undefined }];
}

/**
 * A warm cluster of its own spares a step the reset in the next run. But if the cluster has an image built from the
 * user's sources, the next edit discards it, so those steps gain more by taking turns on a few clusters.
 */
function sharing(cell: CellSpec): Pick<RunCell, "family"> {
  const isBuilt = cell.cluster.containers?.some(({ image }) => image.kind === "build") === true;
  return isBuilt ? { family: familyOf(cell) } : {};
}
