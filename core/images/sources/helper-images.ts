// Our own small images, each built from one folder of images/.
import * as path from "node:path";
import { packageRoot } from "../../system/paths";
import { buildOnNode } from "../node-base";
import { found, type FoundImage, type ImageOptions } from "../registry/look-up";
import { baseImage, packageFunctions } from "../debian-base";
import { buildOnce } from "../build/build-once";
import type { BuiltImage } from "../engine-images";
import { findRelayImage } from "../../connection/relay/relay";
import { docker } from "../../engine/docker";
import type { Preloaded } from "../../model/node-paths";
import { enginePlatform } from "../platform";

/** The image of the proxy behind leader.mesos. */
export function leaderProxyImage(options: ImageOptions): Promise<FoundImage> {
  return buildOnNode(
    {
      name: "leader",
      what: "leader.mesos",
      folder: path.join(packageRoot, "images", "leader"),
      files: { "leader-proxy.cjs": path.join(packageRoot, "dist", "leader-proxy.cjs") },
    },
    options,
  );
}

/** Returns the relay container's image, building it first if the engine does not have it. */
export async function provideRelayImage(options: Omit<ImageOptions, "refresh">): Promise<string> {
  return (await findRelayImage()) ?? (await relayImage({ ...options, refresh: false })).id;
}

/** Builds the relay image. The relay lets this process reach a cluster from outside the engine's network. */
export function relayImage(options: ImageOptions): Promise<FoundImage> {
  const folder = path.join(packageRoot, "images", "relay");
  return buildOnNode(
    { name: "relay", what: "the relay into the engine's network", folder, files: {} },
    { ...options, platform: undefined },
  );
}

/** The image of the proxy between agents and the Docker engine. */
export async function dockerProxyImage(options: ImageOptions): Promise<FoundImage> {
  const image = await buildOnNode(
    {
      name: "docker-proxy",
      what: "the proxy for Docker tasks",
      folder: path.join(packageRoot, "images", "docker-tasks"),
      files: { "docker-proxy.cjs": path.join(packageRoot, "dist", "docker-proxy.cjs") },
    },
    options,
  );
  return { ...image, attachesTasks: true, bindsVolumes: true };
}

/** Builds the image that an app names with `${MESOS_MATRIX_TASK_IMAGE}`. */
export async function taskImage(options: ImageOptions): Promise<FoundImage> {
  const image = await buildOnDebian("task", ["Dockerfile"], options, packageFunctions);
  return found(image.reference, image, "build");
}

/** Builds the image with Debian's dnsmasq, through which tasks query Mesos-DNS. */
export async function resolverImage(options: ImageOptions): Promise<FoundImage> {
  const image = await buildOnDebian("resolver", ["Dockerfile"], options);
  return found(image.reference, image, "build");
}

/** Returns the image with the tools that drills use to inject network faults. */
export function drillToolsImage(options: ImageOptions): Promise<BuiltImage> {
  return buildOnDebian("drill", ["Dockerfile", "deafen.pl", "gate.pl"], options);
}

async function buildOnDebian(
  name: string,
  own: readonly string[],
  options: ImageOptions,
  shared = {},
): Promise<BuiltImage> {
  const files = Object.fromEntries(own.map((file) => [file, path.join(packageRoot, "images", name, file)]));
  return buildOnce(
    { name, files: { ...files, ...shared }, args: { BASE: await baseImage(options) } },
    options,
  );
}

const preloadSources = path.join(packageRoot, "images", "preload");

/** Caches the compiled libraries by image id and name, because all cells of a matrix need the same ones. */
const libraries = new Map<string, string>();

/**
 * A library of images/preload, in base64. It is compiled once per engine.
 * @param processor `x86_64` or `aarch64`
 */
export async function preloadLibrary(
  name: Preloaded,
  processor: string,
  options: ImageOptions,
): Promise<string> {
  const names = ["Dockerfile", "build.sh", "cgroup-view.c", "key-log.c"];
  const { id } = await buildOnce(
    {
      name: "preload",
      files: Object.fromEntries(names.map((file) => [file, path.join(preloadSources, file)])),
      args: { BASE: await baseImage(options, await enginePlatform()), PROCESSOR: processor },
    },
    options,
  );
  const print = ["run", "--rm", "--network", "none", id, `${name}.so`];
  const library =
    libraries.get(`${id} ${name}`) ?? (await docker(print, { timeout: 60, signal: options.signal })).trim();
  libraries.set(`${id} ${name}`, library);
  return library;
}
