import { referencesFor } from "../../model/spec/image-references";
import type { MarathonSpec } from "../../model/spec/spec";
import { unavailable } from "../registry/failures";
import { isFailed, lookUp, type ImageAnswer, type ImageOptions } from "../registry/look-up";
import { isOwn, ownImage } from "./user-image";
import { simulatedImage } from "./simulator";

/**
 * Marathon's published images, whose tags start with `v`. Source:
 * https://hub.docker.com/r/mesosphere/marathon/tags.
 */
const vendor = "mesosphere/marathon";

/** Finds Marathon's image, checking the engine first and then the registry. */
export async function marathonImage(
  { image, version }: Pick<MarathonSpec, "image" | "version">,
  options: ImageOptions,
): Promise<ImageAnswer> {
  if (image.kind === "simulator") return simulatedImage({ SIMULATED_MARATHON: version }, options);
  if (isOwn(image)) return { ...(await ownImage(image, options)), env: {} };
  const answer = await lookUp(referencesFor(`${vendor}:v${version}`, options.registry), options);
  if (!isFailed(answer)) return { ...answer, env: {} };
  throw await unavailable(
    answer,
    options,
    "other sources: marathon: { image: simulator } (a stand-in, not a real Marathon), or image: REPOSITORY:TAG for your own image",
  );
}
