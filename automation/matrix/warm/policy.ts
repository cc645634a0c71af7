// Pure functions that decide when warm clusters are reset, removed or evicted.
import { isBusy, type WarmRecord } from "../../inventory/warm-record";

/** How many seconds an unused cluster is kept, unless `--idle-timeout` overrides that. */
export const defaultIdleTimeout = 30 * 60;

/**
 * Decides whether an unlocked warm cluster is due to be reset or removed.
 * @param extended the ISO expiry time that was set with `extend`, if any
 */
export function dueMaintenance(
  { state, idleUntil, resetAt = "" }: Pick<WarmRecord, "state" | "idleUntil" | "resetAt">,
  now: Date,
  extended = "",
): "removal" | "reset" | undefined {
  const time = now.toISOString();
  if (isBusy(state) || (idleUntil <= time && extended <= time)) return "removal";
  return state === "used" && resetAt <= time ? "reset" : undefined;
}

/**
 * Sorts idle clusters into eviction order. Clusters of other matrices come first, starting with the least recently
 * used. The current matrix's clusters follow, starting with the most recently used. This is because a matrix
 * always runs its cells in the same order, so it needs its least recently used cluster next.
 */
export function evictionOrder<Idle extends Pick<WarmRecord, "lastUsed">>(
  idle: readonly Idle[],
  isOwn: (cluster: Idle) => boolean,
): Idle[] {
  const oldestFirst = idle.toSorted((a, b) => a.lastUsed.localeCompare(b.lastUsed));
  return [...oldestFirst.filter((one) => !isOwn(one)), ...oldestFirst.filter(isOwn).reverse()];
}
