import { createHash } from "node:crypto";
import { readFileSync } from "node:fs";
import { writeFile } from "node:fs/promises";
import * as path from "node:path";
import { packageRoot } from "../../system/paths";
import { copyIntoContext, withContextFolder } from "../build/context";
import { findOrBuild } from "../build/build-once";
import { build } from "../engine-images";
import { found, type ImageAnswer, type ImageOptions } from "../registry/look-up";

const dockerfile = path.join(packageRoot, "images", "agent-software", "Dockerfile");

/**
 * Builds an image by running the `install:` script on a base image. The result is reused for as long as the base image
 * and the script are unchanged.
 */
export async function withSoftware(
  image: ImageAnswer,
  install: string | undefined,
  options: ImageOptions,
): Promise<ImageAnswer> {
  if (install === undefined) return image;
  const reference = softwareReference(image.id, install);
  const built = await findOrBuild(reference, options, () => {
    options.onProgress(`building ${reference}: ${image.reference} with install:`);
    return withContextFolder(async (context) => {
      await copyIntoContext(context, { Dockerfile: dockerfile });
      await writeFile(path.join(context, "install.sh"), install);
      const headline = "install: the image cannot be built:";
      return build({ reference, name: "agent-software", headline, context, base: image.id }, options);
    });
  });
  const { env, sameCommitAs } = image;
  return {
    ...found(reference, built, "build"),
    env,
    ...(sameCommitAs === undefined ? {} : { sameCommitAs }),
  };
}

/** Returns the name of the image that results from running this script on this base image. */
function softwareReference(base: string, install: string): string {
  const hash = createHash("sha256")
    .update(JSON.stringify([base, install]))
    .update(readFileSync(dockerfile));
  return `mesos-matrix/agent-software:${hash.digest("hex").slice(0, 12)}`;
}
