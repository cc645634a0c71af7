import fc from "fast-check";

/** Divides the runs of a slow property among four tests, which each stay far below the time limit of a unit test. */
export function batchesOf(runs: number): { readonly seed: number; readonly numRuns: number }[] {
  const { seed = 1 } = fc.readConfigureGlobal();
  return [0, 1, 2, 3].map((batch) => ({ seed: seed + batch, numRuns: runs / 4 }));
}
