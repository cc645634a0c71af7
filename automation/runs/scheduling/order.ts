import type { RunReport } from "../../report/report-types.generated";

/** How many seconds each cell took in an earlier run, keyed by display name. */
export type Timings = ReadonlyMap<string, number>;

/** Extracts the cells' durations from an earlier report, leaving out cells that never started or were skipped. */
export function timingsOf({ cells }: RunReport): Timings {
  return new Map(
    cells
      .filter(({ started, verdict }) => started !== null && verdict !== "skipped")
      .map(({ displayName, seconds }) => [displayName, seconds]),
  );
}

/**
 * Sorts the slowest cells first, so that no slow cell is left running alone at the end. A cell with no known
 * duration counts as the slowest. Cells with equal durations stay in file order.
 * @param first the display names of cells that go before all others
 */
export function longestFirst<Item extends { readonly displayName: string }>(
  items: readonly Item[],
  timings: Timings,
  first: ReadonlySet<string> = new Set(),
): readonly Item[] {
  const seconds = ({ displayName }: Item): number => timings.get(displayName) ?? Number.POSITIVE_INFINITY;
  const rank = ({ displayName }: Item): number => (first.has(displayName) ? 0 : 1);
  return items.toSorted(
    (a, b) => rank(a) - rank(b) || (seconds(a) === seconds(b) ? 0 : seconds(b) - seconds(a)),
  );
}

/**
 * Returns the position of the first cell with the shortest wait for its cluster. A cell in `first` still goes before
 * all others.
 * @param waits ranks the cells that would have to wait, by display name; higher is longer
 */
export function soonestReady(
  waiting: readonly { readonly displayName: string }[],
  waits: ReadonlyMap<string, number>,
  first: ReadonlySet<string> = new Set(),
): number {
  const urgent = waiting.some(({ displayName }) => first.has(displayName));
  const ranks = waiting.map(({ displayName }) =>
    urgent && !first.has(displayName) ? Infinity : (waits.get(displayName) ?? 0),
  );
  return ranks.indexOf(Math.min(...ranks));
}
