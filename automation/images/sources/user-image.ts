import { referencesFor } from "../../../config/images/references";
import type { OwnImage } from "../../../config/spec";
import { PreconditionError } from "../../../engine/precondition";
import { archiveImage } from "./archive";
import { failureText } from "../registry/failures";
import { isFailed, lookUp, type Found, type ImageOptions } from "../registry/look-up";
import { userBuild } from "./user-build";

/** Finds, loads or builds an image of the user's own. @throws PreconditionError where it cannot be had */
export async function ownImage(source: OwnImage, options: ImageOptions): Promise<Found> {
  switch (source.kind) {
    case "custom": {
      const references = referencesFor(`${source.repository}:${source.tag}`, options.registry);
      const answer = await lookUp(references, options);
      if (!isFailed(answer)) return answer;
      throw new PreconditionError(`${await failureText(answer, options)}; ${otherSources}`);
    }
    case "archive":
      return archiveImage(source.file, options);
    case "build":
      return userBuild(source, options);
  }
}

/** Whether an image's source is one of the user's own, of which `ownImage` knows. */
export function isOwn(image: { readonly kind: string }): image is OwnImage {
  return image.kind === "custom" || image.kind === "archive" || image.kind === "build";
}

/** What else may be written where an image cannot be had. */
export const otherSources =
  "other sources: custom: {repository, tag}, archive: a saved image, build: a Dockerfile, " +
  "installTree: a make install, registry: a mirror, or image: simulator (a stand-in, not a real Mesos)";
