import { LABEL } from "../../../plan/labels";
import type { ClusterSpec } from "../../../config/spec";
import { labelledClusters } from "./labelled-clusters";
import { ownState } from "../pulumi/program-state";
import { clusterExpiry } from "./expiry";

/**
 * Returns the expiry time of a stack's cluster. An existing cluster keeps its original expiry. Otherwise, every
 * `up` would compute a new timestamp and cause Pulumi to replace the containers.
 */
export async function plannedExpiry(
  spec: Pick<ClusterSpec, "name" | "ttl" | "target">,
): Promise<string | undefined> {
  if (spec.ttl === undefined) return undefined;
  const existing = spec.target.kind === "local" ? await onThisEngine(spec.name) : await onHosts(spec.name);
  return existing === undefined ? clusterExpiry(spec, new Date()) : existing.plannedExpiry;
}

/** The expiry of an existing cluster, or undefined if the cluster does not exist yet. */
type Existing = { readonly plannedExpiry: string | undefined } | undefined;

async function onThisEngine(name: string): Promise<Existing> {
  return (await labelledClusters()).find((cluster) => cluster.name === name);
}

/**
 * Reads a remote cluster's expiry from Pulumi's state, because the cluster's hosts may be unknown or unreachable.
 * The expiry is taken from the volume labels, which are in the state even if the cluster's first update failed.
 */
async function onHosts(name: string): Promise<Existing> {
  const labels = (await ownState())
    .filter(({ type }) => type === "docker:index/volume:Volume")
    .map(({ outputs }) => (outputs?.labels ?? []) as readonly { label: string; value: string }[])
    .find((all) => all.some(({ label, value }) => label === LABEL.cluster && value === name));
  return labels && { plannedExpiry: labels.find(({ label }) => label === LABEL.expires)?.value };
}
