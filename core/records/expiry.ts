import type { ClusterSpec, TestSpec } from "../model/spec/spec";

const day = 24 * 3600;

/** Adds `seconds` to `now` and returns the result as an ISO timestamp. */
export function after(now: Date, seconds: number): string {
  return new Date(now.getTime() + seconds * 1000).toISOString();
}

/** Returns the expiry time of a cluster created by `up`. A cluster without a `ttl` never expires. */
export function clusterExpiry({ ttl }: Pick<ClusterSpec, "ttl">, now: Date): string | undefined {
  return ttl === undefined ? undefined : after(now, ttl);
}

/**
 * Returns the later of the current expiry and the requested time, `wished`. A cluster that never expires is
 * not affected.
 */
export function extendedExpiry(expires: string | undefined, wished: string): string | undefined {
  return expires === undefined || expires > wished ? expires : wished;
}

/**
 * Returns the expiry time of a cell's cluster. The lifetime is `ttl` if that is set. Otherwise it is twice the
 * sum of the readiness and test timeouts, but at least one day. The expiry ensures that a shared machine is
 * eventually cleaned up, even if the runner dies.
 */
export function cellExpiry(
  { ttl, readyTimeout }: Pick<ClusterSpec, "ttl" | "readyTimeout">,
  { timeout }: Pick<TestSpec, "timeout">,
  now: Date,
): string {
  return after(now, ttl ?? Math.max(day, 2 * (readyTimeout + timeout)));
}
