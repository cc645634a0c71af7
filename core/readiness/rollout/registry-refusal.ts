import { registryFeatures } from "../../mesos/upgrades";
import { atLeast, isVersion } from "../../mesos/versions";
import type { ReadinessNode } from "../../model/plan";
import type { HostLinks } from "../../connection/host-links";
import { askNode } from "../../observation/ask";
import type { NodeObservation } from "../../observation/observation";

interface Registry {
  readonly minimum_capabilities?: readonly { readonly capability: string }[];
}

/**
 * Returns an error message if the masters cannot be downgraded because their registry uses features that the older
 * release rejects or drops, or because the leader does not show whether it does.
 * @param leader the observed state of the leader; if undefined, the check is skipped
 * @param next the masters to be changed
 */
export async function registryRefusal(
  leader: NodeObservation | undefined,
  next: readonly ReadinessNode[],
  links: HostLinks,
): Promise<string | undefined> {
  if (leader === undefined) return undefined;
  const isBefore = (version: string | undefined, since: string): boolean =>
    version !== undefined && isVersion(version) && !atLeast(version, since);
  const unsupported = next.flatMap(({ version = "" }) =>
    registryFeatures.filter(({ since }) => isBefore(version, since)).map((one) => ({ ...one, version })),
  );
  if (unsupported.length === 0) return undefined;
  const { value: registry, failure } = await askNode<Registry>(leader, "/registrar(1)/registry", links);
  if (failure !== undefined) {
    // A leader that lacks a feature itself cannot have used it.
    const risk = unsupported.find(({ since }) => !isBefore(leader.version, since));
    return (
      risk &&
      `not changed: ${failure}, so masters of Mesos ${risk.version} might refuse or lose data in the registry\ncheck that its credentials and ACLs allow that endpoint, then try again`
    );
  }
  const held = new Set((registry.minimum_capabilities ?? []).map(({ capability }) => capability));
  const lines = unsupported
    .filter(({ capability }) => held.has(capability))
    .map(
      ({ version, capability, what, remedy }) =>
        `masters of Mesos ${version} would refuse or lose data in the registry: ${what} (${capability})\n${remedy}, then try again`,
    );
  return lines.length === 0 ? undefined : `not changed: ${[...new Set(lines)].join("\n")}`;
}
