import { waitUntil } from "../base/wait";
import { inspectNetworks, listNetworks } from "./docker-queries";
import type { DockerVersion } from "./docker-types";
import { isPodman } from "./podman";

/**
 * Whether the engine has a bug that miscounts a network's containers when several exit at once. The engine then refuses
 * to remove the empty network until Docker is restarted. The bug was fixed in Docker 28.1. Source: moby/moby
 * libnetwork/endpoint_cnt.go, libnetwork/network.go.
 */
export function hasEndpointCountBug(version: DockerVersion): boolean {
  const [major = 0, minor = 0] = version.Version.split(".").map(Number);
  return !isPodman(version) && !(major > 28 || (major === 28 && minor >= 1));
}

/**
 * Waits until the local engine has a network, or until its creation has ended.
 * @param creation settles when Pulumi's provider reports the result, which takes it two more seconds
 * @returns the name
 */
export async function awaitNetwork(name: string, creation: Promise<unknown>): Promise<string> {
  const ended = new AbortController();
  const options = { timeoutSeconds: Infinity, pauseMilliseconds: 30, signal: ended.signal };
  const listed = waitUntil(
    () => listNetworks({ name: [`^${name}$`] }),
    (found) => found.length > 0,
    options,
  );
  // If the engine fails, the creation reports that.
  await Promise.race([creation, listed.catch(() => creation)]).finally(() => ended.abort());
  return name;
}

/** Returns the names of the running containers that are attached to a network. */
export async function containersIn(network: string, engine?: string): Promise<string[]> {
  const [inspected] = await inspectNetworks([network], { engine });
  return Object.values(inspected?.Containers ?? {}).map(({ Name }) => Name);
}

/** Explains why a network could not be removed. @param message Docker's error message */
export async function networkRemovalFailure(
  network: string,
  message: string,
  engine?: string,
): Promise<string> {
  const lostCount =
    message.includes("has active endpoints") && (await containersIn(network, engine)).length === 0;
  return lostCount
    ? "it is empty, but Docker reports active endpoints, a bug before 28.1; restart Docker, then remove the cluster again"
    : message;
}
