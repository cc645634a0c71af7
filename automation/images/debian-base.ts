import { referencesFor } from "../../config/images/references";
import { PreconditionError } from "../../engine/precondition";
import { findImage } from "./engine-images";
import { isFailed, lookUp, type ImageOptions } from "./registry/look-up";

/** The set-up makes this one with debootstrap where no registry answers. */
export const localBase = "mesos-matrix/debian:bookworm";
const official = "debian:bookworm-slim";

/** Answers of one look for a cluster's images, nearly all of which stand on it. */
const known = new WeakMap<ImageOptions, Promise<string>>();

/** Id of the Debian image under all images that we build. A newer one is not asked for: it would replace them all. */
export function baseImage(options: ImageOptions): Promise<string> {
  const found = known.get(options) ?? findBase(options);
  known.set(options, found);
  return found;
}

async function findBase(options: ImageOptions): Promise<string> {
  const local = await findImage(localBase);
  if (local !== undefined) return local.id;
  const references = referencesFor(official, options.registry);
  const answer = await lookUp(references, { ...options, refresh: false });
  if (!isFailed(answer)) return answer.id;
  throw new PreconditionError(
    `the engine has no ${localBase}, and no registry serves ${references.join(" or ")}; run: node packages/toolchain/setup.js --only base-image`,
  );
}
