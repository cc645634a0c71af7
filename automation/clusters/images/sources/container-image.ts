import type { OwnImage } from "../../../../config/spec";
import { docker } from "../../../../engine/docker";
import type { Found, ImageOptions } from "../registry/look-up";
import { unavailable } from "../registry/failures";
import { isFailed, lookUp } from "../registry/look-up";
import { referencesFor } from "../../../../config/images/references";
import { PreconditionError } from "../../../../engine/precondition";
import { buildPrefix } from "../build/docker-build";
import { unignoredFiles } from "./build-context";
import { userBuild } from "./user-build";

/**
 * Finds or builds the image of one of the user's containers.
 * @param section the container's place in the config, for messages
 * @throws PreconditionError
 */
export async function containerImage(
  section: string,
  source: OwnImage,
  options: ImageOptions,
): Promise<Found> {
  try {
    return await (source.kind === "build" ? built(source, options) : pulled(source, options));
  } catch (error) {
    if (error instanceof PreconditionError) error.message = `${section}: ${error.message}`;
    throw error;
  }
}

/**
 * Names the image after its id. The context is often the whole project, and a change to a file that the image does not
 * contain must not replace the container.
 */
async function built(source: Extract<OwnImage, { kind: "build" }>, options: ImageOptions): Promise<Found> {
  const image = await userBuild(source, options, unignoredFiles);
  const reference = `${buildPrefix}container:${image.id.replace("sha256:", "").slice(0, 12)}`;
  await docker(["tag", image.id, reference]);
  return { ...image, reference };
}

async function pulled(source: OwnImage, options: ImageOptions): Promise<Found> {
  if (source.kind !== "custom") throw new Error(`a container cannot have an image of kind ${source.kind}`);
  const answer = await lookUp(referencesFor(`${source.repository}:${source.tag}`, options.registry), options);
  if (!isFailed(answer)) return answer;
  throw await unavailable(
    answer,
    options,
    "other sources: build: a Dockerfile, registry: a mirror, or docker load",
  );
}
