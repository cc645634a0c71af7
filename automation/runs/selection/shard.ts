// Pure.
/** The part of a matrix that one of several parallel jobs runs. */
export interface Shard {
  /** This job's number, counted from 1. */
  readonly index: number;
  /** The number of jobs. */
  readonly count: number;
}

/** Parses `2/3`. Returns undefined for an invalid shard such as `4/3`. */
export function parseShard(text: string): Shard | undefined {
  const [, index = 0, count = 0] = (/^(\d{1,4})\/(\d{1,4})$/.exec(text) ?? []).map(Number);
  return index >= 1 && index <= count ? { index, count } : undefined;
}

/** Whether a shard gets the item at this position. Items are dealt out in turn, and without a shard all are taken. */
export function isInShard(position: number, shard: Shard | undefined): boolean {
  return shard === undefined || position % shard.count === shard.index - 1;
}
