/**
 * Returns the candidate that the user most likely meant by `word`, or undefined if none is close. Ignores case, `-`,
 * `_` and spaces, so `ready_timeout` matches `readyTimeout`.
 */
export function nearest(word: string, candidates: readonly string[]): string | undefined {
  return nearestOf(word, candidates, 1)[0];
}

/** Returns up to `limit` distinct candidates that are similar to `word`, closest first. */
export function nearestOf(word: string, candidates: readonly string[], limit: number): string[] {
  if (word.length > 64) return [];
  const wanted = fold(word);
  const allowed = Math.max(1, Math.floor(wanted.length / 3));
  // The distance is at least the difference in length, which is far cheaper to compute.
  return [...new Set(candidates)]
    .filter((candidate) => Math.abs(fold(candidate).length - wanted.length) <= allowed)
    .map((candidate) => ({ candidate, distance: editDistance(wanted, fold(candidate)) }))
    .filter(({ distance }) => distance <= allowed)
    .sort((a, b) => a.distance - b.distance)
    .slice(0, limit)
    .map(({ candidate }) => candidate);
}

/** The number of insertions, deletions, substitutions and adjacent swaps that turn `a` into `b`. */
export function editDistance(a: string, b: string): number {
  const rows: number[][] = [Array.from({ length: b.length + 1 }, (_, j) => j)];
  const at = (i: number, j: number): number => rows[i]?.[j] ?? 0;
  for (let i = 1; i <= a.length; i++) {
    const row = [i];
    rows.push(row);
    for (let j = 1; j <= b.length; j++) {
      const swapped = i > 1 && j > 1 && a[i - 1] === b[j - 2] && a[i - 2] === b[j - 1];
      row.push(
        Math.min(
          at(i - 1, j) + 1,
          at(i, j - 1) + 1,
          at(i - 1, j - 1) + (a[i - 1] === b[j - 1] ? 0 : 1),
          swapped ? at(i - 2, j - 2) + 1 : Number.POSITIVE_INFINITY,
        ),
      );
    }
  }
  return at(a.length, b.length);
}

function fold(word: string): string {
  return word.toLowerCase().replace(/[-_\s]/g, "");
}
