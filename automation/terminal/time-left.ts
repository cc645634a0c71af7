import { sum } from "../../core/base/collections";

/**
 * Estimates the seconds until the last cell finishes, based on the cells that have finished. Returns undefined
 * if no cell has finished yet.
 * @param cells.times the durations of the finished cells
 * @param cells.running the seconds since each running cell started
 */
export function secondsLeft(cells: {
  readonly times: readonly number[];
  readonly running: readonly number[];
  readonly waiting: number;
  readonly slots: number;
}): number | undefined {
  const { times, running, waiting, slots } = cells;
  if (times.length === 0) return undefined;
  const usual = sum(times) / times.length;
  const rest = running.map((seconds) => Math.max(0, usual - seconds));
  const work = sum(rest) + waiting * usual;
  // The estimate must be at least the time that the slowest remaining cell needs, because running cells in
  // parallel does not make any one of them faster.
  return Math.max(work / slots, ...rest, waiting > 0 ? usual : 0);
}

/** Formats an estimate, such as `about 40 s left` or `about 3 min left`. */
export function formatTimeLeft(seconds: number): string {
  return seconds < 90
    ? `about ${Math.max(1, Math.round(seconds / 10)) * 10} s left`
    : `about ${Math.round(seconds / 60)} min left`;
}
