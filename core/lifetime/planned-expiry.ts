import type { ClusterSpec } from "../model/spec/spec";
import { byOwner } from "../model/identity";
import { LABEL } from "../model/labels";
import { readIdentity, readSnapshot } from "../inventory/deployed";
import { type ClusterObject, listObjects } from "../inventory/engine-labels";
import { clusterExpiry } from "../records/expiry";

/**
 * Returns the expiry time of a stack's cluster. An existing cluster keeps its original expiry. Otherwise, every
 * `up` would compute a new timestamp and cause Pulumi to replace the containers.
 */
export async function plannedExpiry(
  spec: Pick<ClusterSpec, "name" | "ttl" | "target">,
): Promise<string | undefined> {
  if (spec.ttl === undefined) return undefined;
  // A remote cluster's labels are read from the state, because its hosts may be unknown or unreachable.
  const existing =
    spec.target.kind === "local" ? await onThisEngine(spec.name) : await readSnapshot(spec.name);
  return existing === undefined ? clusterExpiry(spec, new Date()) : existing.labels[LABEL.expires];
}

/**
 * Whether `mesos-matrix:expires` decides a cluster's expiry. An existing cluster that has none, or has it from its `ttl`,
 * may have been created without that key: 0.7.0 ignored it in a copy of the stack's settings.
 */
export function followsConfig(
  { ttl }: Pick<ClusterSpec, "ttl">,
  existing: { readonly expires?: string | undefined } | undefined,
): boolean {
  return existing === undefined || (ttl === undefined && existing.expires !== undefined);
}

/** Finds an object that the stack has created. The state alone cannot tell, because `gc` may have removed them all. */
async function onThisEngine(name: string): Promise<ClusterObject | undefined> {
  const { ownIds } = await readIdentity(name, undefined);
  const { own } = byOwner(await listObjects(name), ownIds);
  return own.find(({ labels }) => LABEL.run in labels && !(LABEL.lease in labels));
}
