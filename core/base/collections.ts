/** `Map.groupBy`, with a type that says that no group is empty. */
export function groupBy<T>(items: Iterable<T>, keyOf: (item: T) => string): Map<string, [T, ...T[]]> {
  return Map.groupBy(items, (item) => keyOf(item)) as Map<string, [T, ...T[]]>;
}

export function sum(numbers: readonly number[]): number {
  return numbers.reduce((total, number) => total + number, 0);
}

/** Runs a query on a few items at a time, because an engine may have thousands of images, and each takes a connection. */
export async function inBatches<T, R>(
  all: readonly T[],
  query: (some: readonly T[]) => Promise<R[]>,
): Promise<R[]> {
  const size = 8;
  const found: R[] = [];
  for (let at = 0; at < all.length; at += size) found.push(...(await query(all.slice(at, at + size))));
  return found;
}

/** A buffer that keeps only the most recent items. Its size is limited because a test may print millions of lines. */
export class Newest<T> {
  #items: T[] = [];
  #count = 0;

  constructor(readonly most: number) {}

  add(item: T): void {
    this.#count++;
    this.#items.push(item);
    // Trim in batches: shifting the array on every call would dominate the cost per line.
    if (this.#items.length >= 2 * this.most) this.#items = this.items();
  }

  items(): T[] {
    return this.#items.slice(-this.most);
  }

  /** The number of older items that were dropped. */
  get leftOut(): number {
    return Math.max(0, this.#count - this.most);
  }
}

/** Returns 1, 2, ... up to the count. */
export function numbers(count: number): number[] {
  return Array.from({ length: count }, (_, i) => i + 1);
}
