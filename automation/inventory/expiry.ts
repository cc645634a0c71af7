import type { ClusterSpec, TestSpec } from "../../config/spec";

const day = 24 * 3600;

/** The ISO time this many seconds after `now`. */
export function after(now: Date, seconds: number): string {
  return new Date(now.getTime() + seconds * 1000).toISOString();
}

/** Returns when a cluster created by `up` expires: after its `ttl`, or never. */
export function clusterExpiry({ ttl }: Pick<ClusterSpec, "ttl">, now: Date): string | undefined {
  return ttl === undefined ? undefined : after(now, ttl);
}

/**
 * Returns the new expiry for a cluster that must live at least until `wished`. A cluster that has no expiry
 * is not given one.
 */
export function extendedExpiry(expires: string | undefined, wished: string): string | undefined {
  return expires === undefined || expires > wished ? expires : wished;
}

/**
 * Returns when a cell's cluster expires: after its `ttl`, or else after a day or twice the readiness and test
 * timeouts, whichever is longer. This ensures that a shared machine is eventually cleaned up, even if the
 * runner dies.
 */
export function cellExpiry(
  { ttl, readyTimeout }: Pick<ClusterSpec, "ttl" | "readyTimeout">,
  { timeout }: Pick<TestSpec, "timeout">,
  now: Date,
): string {
  return after(now, ttl ?? Math.max(day, 2 * (readyTimeout + timeout)));
}
