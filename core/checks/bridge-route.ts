// Finds out whether this process can reach the local engine's containers at their own addresses.
import { randomUUID } from "node:crypto";
import { PassThrough } from "node:stream";
import type { ClusterSpec } from "../model/spec/spec";
import { dockerStream, type WorkOptions } from "../engine/docker";
import { inspectNetworks } from "../engine/docker-queries";
import { isRouted } from "../system/routes";
import { ipNumber, ipText } from "../model/subnet";
import { baseImage } from "../images/debian-base";
import { registryOf } from "../images/registry/look-up";
import type { PullOptions } from "../images/registry/pull";
import { engineFacts } from "./engine-review";
import { selectedMachine } from "../system/machine-selection";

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
