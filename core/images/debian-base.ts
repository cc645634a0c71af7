import * as path from "node:path";
import { referencesFor } from "../model/spec/image-references";
import { PreconditionError } from "../base/errors";
import { packageRoot } from "../system/paths";
import { enginePlatform, samePlatform } from "./platform";
import { unavailable } from "./registry/failures";
import { copyName, findFor, pullFor } from "./registry/for-platform";
import { pull, type PullFailure, type PullOptions } from "./registry/pull";
import { hasSetUp, setUpCommand } from "../system/set-up-command";
import { sendOwnImage } from "./from-this-machine";

/** The build context's entry for the shell functions that download and unpack Debian's packages. */
export const packageFunctions = { "packages.sh": path.join(packageRoot, "images", "debian", "packages.sh") };

/** The fallback Debian image. If no registry is reachable during installation, it is built with debootstrap. */
export const localBase = "mesos-matrix/debian:bookworm";
const official = "debian:bookworm-slim";

/**
 * Caches the base image's id for each platform while a cluster's images are being resolved, because nearly every image
 * needs it.
 */
const known = new WeakMap<PullOptions, Map<string, Promise<string>>>();

function knownIds(options: PullOptions): Map<string, Promise<string>> {
  const ids = known.getOrInsert(options, new Map());
  return ids;
}

/**
 * Returns the id of the Debian image that all our images are built on. The base image is never updated, because every
 * other image would then have to be rebuilt.
 * @param platform defaults to that of the options, and then to the engine's
 */
export async function baseImage(options: PullOptions, platform = options.platform): Promise<string> {
  const wanted = platform ?? (await enginePlatform());
  const ids = knownIds(options);
  const found = ids.get(wanted) ?? provideBase(options, wanted);
  ids.set(wanted, found);
  return found;
}

/** Returns the base image's id if the engine already has it. */
export async function presentBase(options: PullOptions): Promise<string | undefined> {
  const wanted = options.platform ?? (await enginePlatform());
  const ids = knownIds(options);
  if (ids.has(wanted)) return ids.get(wanted)?.catch(() => undefined);
  for (const reference of [localBase, ...referencesFor(official, options.registry)]) {
    const image = await findFor(reference, wanted);
    if (image === undefined) continue;
    ids.set(wanted, Promise.resolve(image.id));
    return image.id;
  }
  return undefined;
}

/** The name under which the engine keeps the base image of another platform than its own. */
export function foreignBase(platform: string): string {
  return copyName(official, platform);
}

/**
 * Finds or pulls the Debian base image. This cannot use `lookUp`, because `lookUp` itself needs the base
 * image to convert schema 1 images.
 */
async function provideBase({ onProgress, signal, registry }: PullOptions, platform: string): Promise<string> {
  const options = { onProgress, signal, registry, platform };
  const present = await presentBase(options);
  if (present !== undefined) return present;
  const failures: PullFailure[] = [];
  for (const reference of referencesFor(official, registry)) {
    const download = (asked: string | undefined): Promise<PullFailure | undefined> =>
      pull(reference, registry, { onProgress, signal, platform: asked });
    const failure = await pullFor(reference, platform, download, options);
    const pulled = await presentBase(options);
    if (pulled !== undefined) return pulled;
    if (failure !== undefined) failures.push(failure);
  }
  await sendOwnImage([localBase, ...referencesFor(official, registry)], options);
  const sent = await presentBase(options);
  if (sent !== undefined) return sent;
  const { message } = await unavailable(failures, options, await otherSources(platform));
  throw new PreconditionError(`the base image for ${platform} is missing: ${message}`);
}

async function otherSources(platform: string): Promise<string> {
  const native = samePlatform(platform, await enginePlatform());
  if (native && hasSetUp()) return `set registry: to a mirror, or run: ${setUpCommand()} --only base-image`;
  return `set registry: to a mirror, or load the image as ${native ? official : foreignBase(platform)}`;
}
