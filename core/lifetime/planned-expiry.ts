// The expiry of a lasting cluster after an update.
import type { ClusterSpec } from "../model/spec/spec";
import { byOwner } from "../model/identity";
import type { Ownership } from "../model/inputs";
import { LABEL } from "../model/labels";
import { readIdentity } from "../inventory/deployed";
import { onEngines } from "../inventory/all-engines";
import { listObjects } from "../inventory/engine-labels";
import { cameFrom, firstExpiry, withLifetime } from "./expiry";

/**
 * Gives an existing cluster the lifetime of its settings. It keeps its labels, so that Pulumi replaces nothing.
 * @param fixed the expiry of a cluster without a `ttl`
 */
export async function updatedOwnership(
  { name, ttl }: Pick<ClusterSpec, "name" | "ttl">,
  existing: Ownership,
  fixed?: string,
): Promise<Ownership> {
  const { expires, lifetime, owner } = existing;
  if (ttl !== undefined && expires !== undefined && (lifetime ?? owner) === undefined) {
    const { found } = await onEngines(name, ({ engine }) => listObjects(name, engine));
    const own = found
      .flat()
      .filter(({ labels, created }) => labels[LABEL.expires] === expires && created !== "");
    const first = own.toSorted((a, b) => Date.parse(a.created) - Date.parse(b.created))[0];
    if (first !== undefined && cameFrom(expires, ttl, first.created)) return existing;
  }
  return withLifetime(existing, ttl, new Date(), fixed);
}

/**
 * Does the same for a cluster of a Pulumi program, which may be new.
 * @param configured the labels for a new cluster. Its `expires` is that of `mesos-matrix:expires`.
 */
export async function ownershipInStack(
  spec: Pick<ClusterSpec, "name" | "ttl">,
  existing: Ownership | undefined,
  configured: Ownership,
): Promise<Ownership> {
  if (existing === undefined)
    return { ...configured, ...firstExpiry(spec.ttl, new Date(), configured.expires) };
  // A cluster without an expiry may have been created without that key: 0.7.0 ignored it in a copy of the stack's settings.
  return updatedOwnership(spec, existing, existing.expires === undefined ? undefined : configured.expires);
}

/** Whether `gc` has removed a local cluster that the running program's stack still has. Its `ttl` then begins anew. */
export async function wasCollected({
  name,
  ttl,
  target,
}: Pick<ClusterSpec, "name" | "ttl" | "target">): Promise<boolean> {
  if (ttl === undefined || target.kind !== "local") return false;
  const { ownIds } = await readIdentity(name, undefined);
  const { own } = byOwner(await listObjects(name), ownIds);
  return !own.some(({ labels }) => LABEL.run in labels && !(LABEL.lease in labels));
}
