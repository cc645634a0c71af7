import { registryFeatures } from "../mesos/upgrades";
import { atLeast, isVersion } from "../mesos/versions";
import type { ReadinessNode } from "../plan/types";
import type { HostLinks } from "../engine/hosts";
import { queryNode } from "./ask";
import type { NodeObservation } from "./observation";

interface Registry {
  readonly minimum_capabilities?: readonly { readonly capability: string }[];
}

/**
 * Returns an error message if the masters cannot be downgraded because their registry uses features that the older
 * release rejects or drops.
 * @param leader the observed state of the leader; if undefined, the check is skipped
 * @param next the masters to be changed
 */
export async function registryRefusal(
  leader: NodeObservation | undefined,
  next: readonly ReadinessNode[],
  links: HostLinks,
): Promise<string | undefined> {
  const registry = (await queryNode(leader, "/registrar(1)/registry", links)) as Registry | undefined;
  const held = new Set((registry?.minimum_capabilities ?? []).map(({ capability }) => capability));
  const lines = next.flatMap(({ version = "" }) =>
    registryFeatures
      .filter(
        ({ capability, since }) => held.has(capability) && isVersion(version) && !atLeast(version, since),
      )
      .map(
        ({ capability, what, cure }) =>
          `masters of Mesos ${version} would refuse or lose data in the registry: ${what} (${capability})\n${cure}, then try again`,
      ),
  );
  return lines.length === 0 ? undefined : `not changed: ${[...new Set(lines)].join("\n")}`;
}
