import type { ClusterSpec } from "../model/spec/spec";
import { bindMountArgs, docker, isMissingBindSource, type WorkOptions } from "../engine/docker";
import { engineAddress } from "../engine/docker-address";
import { PreconditionError } from "../base/errors";
import { registryOf } from "../images/registry/look-up";
import { provideRelayImage } from "../images/sources/helper-images";
import { selectedMachine } from "../system/machine-selection";
import { isDefaultBridgeRouted } from "../checks/bridge-route";

/** Caches the mount sources that have already been verified as accessible to the engine. */
const visible = new Set<string>();

/**
 * Builds the relay image if the local engine runs in a virtual machine or another container. Readiness checks need it,
 * and run in separate processes that cannot build it. Such an engine may not see the cluster's mount sources, so this
 * also tries them in a container of that image.
 * @throws PreconditionError if the relay image is needed but cannot be built, or the engine cannot access a
 * mount
 */
export async function prepareRelay(
  spec: Pick<ClusterSpec, "registry" | "masters" | "agents">,
  work: WorkOptions,
): Promise<void> {
  // Its login reaches the containers, and it gets copies of the mounts.
  if (selectedMachine() !== undefined) return;
  const remote = /^(tcp|ssh):/.test((await engineAddress()) ?? process.env.DOCKER_HOST ?? "");
  const routed = await isDefaultBridgeRouted(spec, work);
  // Skip the relay container only if the engine is both local and reachable. Reachability alone is not enough: a
  // remote engine can appear reachable if an engine on this machine uses the same bridge addresses.
  if (routed && !remote) return;
  let image: string;
  try {
    image = await provideRelayImage({ ...work, registry: registryOf(spec.registry) });
  } catch (error) {
    // The cluster may work without a relay on macOS and Windows, where the engine's VM forwards published ports.
    const mayWorkAnyway = routed || process.platform !== "linux";
    if (!mayWorkAnyway || !(error instanceof PreconditionError)) throw error;
    work.onProgress(`continuing without a relay: ${error.message}`);
    return;
  }
  const sources = [spec.masters, ...spec.agents].flatMap(({ mounts = [] }) =>
    mounts.map(({ source }) => source),
  );
  await requireVisibleToEngine(
    [...new Set(sources)].filter((source) => !visible.has(source)),
    image,
  );
}

async function requireVisibleToEngine(sources: readonly string[], image: string): Promise<void> {
  const invisible: string[] = [];
  for (const source of sources) {
    const mount = bindMountArgs({ source, target: "/mnt/probe", readOnly: true });
    try {
      await docker(["run", "--rm", "--network", "none", ...mount, image, "true"], { timeout: 60 });
      visible.add(source);
    } catch (error) {
      if (!isMissingBindSource(error)) throw error;
      invisible.push(source);
    }
  }
  if (invisible.length === 0) return;
  throw new PreconditionError(
    `mounts: the Docker engine runs elsewhere and cannot see ${invisible.join(", ")}\n` +
      "share the path with the engine under the same name, or put the files into an image (image: { build: ... })",
  );
}
