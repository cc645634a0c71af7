import type { Container, Image } from "./engine-types";

/**
 * Mesos reads some fields that newer engines omit:
 * - an image's `ContainerConfig` (removed in API 1.45)
 * - an image's entrypoint and environment variables, if they are empty (1.52)
 * - a container's address on the default network (1.52)
 *
 * Sources: apache/mesos src/docker/docker.cpp, moby/moby api/docs/CHANGELOG.md.
 */

/** Adds the image fields that Mesos expects. */
export function withLegacyImageFields<T extends Image>(image: T): T {
  const Config = { Cmd: null, Entrypoint: null, Env: null, ...image.Config };
  return { ...image, Config, ContainerConfig: image.ContainerConfig ?? Config };
}

/** Adds the container fields that Mesos expects. */
export function withLegacyContainerFields<T extends Container>(container: T): T {
  const { NetworkSettings } = container;
  const { IPAddress = "", GlobalIPv6Address = "" } = NetworkSettings.Networks?.bridge ?? {};
  return { ...container, NetworkSettings: { IPAddress, GlobalIPv6Address, ...NetworkSettings } };
}
