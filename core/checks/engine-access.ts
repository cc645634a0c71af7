import { randomUUID } from "node:crypto";
import { PassThrough } from "node:stream";
import type { ClusterSpec } from "../model/spec/spec";
import { bindMountArgs, docker, dockerStream, isMissingBindSource, type WorkOptions } from "../engine/docker";
import { engineAddress } from "../engine/docker-address";
import { inspectNetworks } from "../engine/docker-queries";
import { PreconditionError } from "../base/errors";
import { ipNumber, ipText } from "../model/subnet";
import { baseImage } from "../images/debian-base";
import { registryOf } from "../images/registry/look-up";
import type { PullOptions } from "../images/registry/pull";
import { provideRelayImage } from "../images/sources/helper-images";
import { engineFacts } from "./engine-review";
import { selectedMachine } from "../system/machine-selection";
import { isRouted } from "../system/routes";

/** Caches the mount sources that have already been verified as accessible to the engine. */
const visible = new Set<string>();

/**
 * Prepares access to a local engine that may run in a virtual machine or another container. Builds the relay
 * image in advance, because readiness checks run in separate processes that cannot build it. Also checks that
 * the engine can access the cluster's mount sources.
 * @throws PreconditionError if the relay image is needed but cannot be built, or the engine cannot access a
 * mount
 */
export async function prepareAccess(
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

/**
 * Whether this process can reach the engine's default bridge. The bridge is tested because the cluster's own
 * network does not exist yet.
 */
export async function isDefaultBridgeRouted(
  { registry }: Pick<ClusterSpec, "registry">,
  { onProgress, signal }: WorkOptions,
): Promise<boolean> {
  if (selectedMachine() !== undefined) return false;
  const { podman, rootless } = await engineFacts();
  if (podman === undefined) return hasRouteToBridge();
  // A rootless Podman has its own network namespace, so a bridge that we can reach would be that of root's Podman.
  if (rootless === true) return false;
  routedToPodman ??= await hasRouteToBridgeInUse({ onProgress, signal, registry: registryOf(registry) });
  return routedToPodman;
}

let routedToPodman: boolean | undefined;

/** Podman creates a bridge only while a container uses it, so this starts one. */
async function hasRouteToBridgeInUse(options: PullOptions): Promise<boolean> {
  const stdin = new PassThrough();
  let routed: Promise<boolean> | undefined;
  const onLine = (): void => {
    routed = hasRouteToBridge()
      .catch(() => false)
      .finally(() => stdin.end());
  };
  const name = `mesos-matrix-probe-${randomUUID()}`;
  const run = [
    "run",
    "--rm",
    "--interactive",
    "--name",
    name,
    "--network",
    "bridge",
    await baseImage(options),
  ];
  await dockerStream([...run, "sh", "-c", "echo up; cat"], {
    timeout: 60,
    signal: options.signal,
    stdin,
    onLine,
  });
  return routed ?? false;
}

async function hasRouteToBridge(): Promise<boolean> {
  const [bridge] = await inspectNetworks(["bridge"]);
  const config = bridge?.IPAM.Config?.find(({ Subnet }) => Subnet?.includes("."));
  if (config?.Subnet === undefined) return false;
  // Derive the gateway from the subnet if necessary, because a new engine reports none until its first restart.
  const gateway = config.Gateway ?? ipText(ipNumber(config.Subnet.split("/")[0] ?? "") + 1);
  return isRouted(ipText(ipNumber(gateway) + 1), gateway);
}
