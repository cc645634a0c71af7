// Decides when warm clusters are reset, removed or evicted. Pure.
import type { WarmRecord } from "../../../core/records/warm-record";
import { isBusy } from "../../../core/records/record-kinds";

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
 * How long a caretaker may sleep. A sweep leaves dozens of them, and their polling would slow down its tests. A run wakes
 * the caretaker when it asks for a reset.
 */
export function secondsUntilCheck(
  { state, resetAt = "" }: Pick<WarmRecord, "state" | "resetAt">,
  now: Date,
): number {
  const shortest = 0.25;
  const longest = 3;
  const untilReset = state === "used" ? (Date.parse(resetAt) - now.getTime()) / 1000 || 0 : longest;
  return Math.min(Math.max(untilReset, shortest), longest);
}

/**
 * Whether another reset can start without slowing down the running tests. Each reset keeps about one processor busy.
 * @param idleProcessors how many were idle, on average, during the test that has just ended
 */
export function hasRoomForReset(
  idleProcessors: number,
  clusters: readonly Pick<WarmRecord, "state" | "idleUntil" | "resetAt">[],
  now: Date,
): boolean {
  const resets = clusters.filter((one) => one.state === "resetting" || dueMaintenance(one, now) === "reset");
  return idleProcessors - resets.length >= 1;
}

/**
 * Ranks cells by how long they would wait for their best cluster: 0 if it is ready, 1 if its reset has begun, and 2 if
 * that is still to come.
 */
export function resetWaits(clusters: readonly Pick<WarmRecord, "cell" | "state">[]): Map<string, number> {
  const waits = new Map<string, number>();
  for (const { cell, state } of clusters) {
    const wait = ["ready", "resetting", "used"].indexOf(state);
    if (wait >= 0) waits.set(cell, Math.min(wait, waits.get(cell) ?? wait));
  }
  return waits;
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
