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
 * Sorts idle clusters into eviction order. Clusters of other matrices come first, least recently used first.
 * The current matrix's clusters follow in the opposite order. Its cells always run in the same sequence, so its
 * least recently used cluster will be needed next.
 */
export function evictionOrder<Idle extends Pick<WarmRecord, "lastUsed">>(
  idle: readonly Idle[],
  isOwn: (cluster: Idle) => boolean,
): Idle[] {
  const oldestFirst = idle.toSorted((a, b) => a.lastUsed.localeCompare(b.lastUsed));
  return [...oldestFirst.filter((one) => !isOwn(one)), ...oldestFirst.filter(isOwn).reverse()];
}
