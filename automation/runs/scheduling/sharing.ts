import { isDeepStrictEqual } from "node:util";
import type { Family } from "../../clusters/warm/shared-clusters";
import { familyOf } from "../baselines/cells";
import type { RunSettings } from "../run-options";
import { isSweep, type ChosenCell } from "../selection/selection";

/**
 * Decides which cells take turns on the same clusters. A sweep's baselines and steps all belong to its family.
 * @returns the family of each such cell, by its index
 */
export function sharingFamilies(
  cells: readonly ChosenCell[],
  { reuse, keep, lookAhead }: Pick<RunSettings, "reuse" | "keep" | "lookAhead">,
): ReadonlyMap<number, Family> {
  const families = new Map<number, Family>();
  // `--look-ahead never` promises that a cell's cluster is gone before the next cell takes its place.
  if (reuse || keep === "always" || lookAhead === "never") return families;
  for (const { cell, index } of cells) {
    if (!isSweep(cell) || cell.cluster.target.kind !== "local") continue;
    // Compare the clusters too, because a matrix can give one drill other settings.
    const own = { name: familyOf(cell), cluster: { ...cell.cluster, name: "" } };
    families.set(index, [...families.values()].find((one) => isDeepStrictEqual(one, own)) ?? own);
  }
  return families;
}
