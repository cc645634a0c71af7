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
