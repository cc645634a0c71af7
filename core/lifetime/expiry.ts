// Computes when a cluster expires. Pure.
import type { Ownership } from "../model/inputs";
import type { ClusterSpec, TestSpec } from "../model/spec/spec";
import { after } from "../model/identity";

const day = 24 * 3600;

/**
 * Gives a lasting cluster the lifetime of its settings. A new or changed `ttl` counts from now, so that no edit makes a
 * cluster expire at once.
 * @param fixed the expiry of a cluster without a `ttl`
 */
export function withLifetime(
  ownership: Ownership,
  ttl: number | undefined,
  now: Date,
  fixed?: string,
): Ownership {
  const { lifetime, ...labelled } = ownership;
  if (ownership.owner !== undefined || (ttl !== undefined && ttl === lifetime?.ttl)) return ownership;
  if (ttl !== undefined) return { ...labelled, lifetime: { ttl, expires: after(now, ttl) } };
  // Once a cluster has had a lifetime, its plan must go on overriding the copies on other machines.
  if (lifetime === undefined && fixed === labelled.expires) return labelled;
  return { ...labelled, lifetime: fixed === undefined ? {} : { expires: fixed } };
}

/**
 * Whether an expiry came from this `ttl`. Earlier releases did not store it, and computed the expiry some time before they
 * created the cluster's first object.
 */
export function cameFrom(expires: string, ttl: number, created: string): boolean {
  const delay = (Date.parse(created) - Date.parse(expires)) / 1000 + ttl;
  // Docker may round the time down to a second.
  return delay > -2 && delay <= Math.min(1800, ttl / 4);
}

/** Returns the expiry of a lasting cluster that is created now. Without a `ttl`, it never expires. */
export function firstExpiry(
  ttl: number | undefined,
  now: Date,
  fixed?: string,
): Pick<Ownership, "expires" | "lifetime"> {
  if (ttl === undefined) return { expires: fixed };
  const expires = fixed ?? after(now, ttl);
  return { expires, lifetime: { ttl, expires } };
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
