import { referencesFor } from "../../config/images/references";
import { PreconditionError } from "../../engine/precondition";
import { findImage } from "./engine-images";
import { pull, type PullOptions } from "./registry/pull";

/** The fallback Debian image. If no registry is reachable during installation, it is built with debootstrap. */
export const localBase = "mesos-matrix/debian:bookworm";
const official = "debian:bookworm-slim";

/** Caches the base image's id while a cluster's images are being resolved, because nearly every image needs it. */
const known = new WeakMap<PullOptions, Promise<string>>();

/**
 * Returns the id of the Debian image that all our images are built on. The base image is never updated, because every
 * other image would then have to be rebuilt.
 */
export function baseImage(options: PullOptions): Promise<string> {
  const found = known.get(options) ?? findBase(options);
  known.set(options, found);
  return found;
}

/**
 * Finds or pulls the Debian base image. This cannot use `lookUp`, because `lookUp` itself needs the base
 * image to convert schema 1 images.
 */
async function findBase(options: PullOptions): Promise<string> {
  const references = referencesFor(official, options.registry);
  for (const reference of [localBase, ...references]) {
    const image = await findImage(reference);
    if (image !== undefined) return image.id;
  }
  for (const reference of references) {
    await pull(reference, options.registry, options);
    const image = await findImage(reference);
    if (image !== undefined) return image.id;
  }
  throw new PreconditionError(
    `the engine has no ${localBase}, and no registry serves ${references.join(" or ")}\nrun: node packages/toolchain/setup.js --only base-image`,
  );
}
