import { createHash } from "node:crypto";
import type { EngineImage } from "../../engine-images";
import { splitRepository } from "../tags";

// Docker records no registry digest for a loaded image. To preserve the original manifest's digest, we give a converted
// image a second name with that digest as its tag.

const prefix = "mesos-matrix/converted-";

/**
 * Returns the name of the local repository for images converted from `repository`. Each converted image is tagged
 * with its original digest.
 */
export function convertedRepository(repository: string): string {
  const { host, name } = splitRepository(repository);
  return prefix + createHash("sha256").update(`${host}/${name}`).digest("hex").slice(0, 12);
}

/** Returns the original image's `repository@sha256:...`, if this image was converted from that repository. */
export function originalDigest(repository: string, { tags }: Pick<EngineImage, "tags">): string | undefined {
  const start = `${convertedRepository(repository)}:`;
  const digest = tags.find((tag) => tag.startsWith(start))?.slice(start.length);
  return digest === undefined ? undefined : `${repository}@sha256:${digest}`;
}

export function isConverted({ tags }: Pick<EngineImage, "tags">): boolean {
  return tags.some((tag) => tag.startsWith(prefix));
}
