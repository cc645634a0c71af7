import * as path from "node:path";
import type { ResolvedImage } from "../../model/inputs";
import { packageRoot } from "../../system/paths";
import { buildOnce } from "../build/build-once";
import { packageFunctions } from "../debian-base";
import { findImage } from "../engine-images";
import { samePlatform } from "../platform";
import { found, type ImageAnswer, type ImageOptions } from "../registry/look-up";
import { programsImage } from "./apache/apache";

const folder = path.join(packageRoot, "images", "carrier");

/**
 * Builds an image like that of `image: apache`, but with the programs and libraries of the user's build. Containers of
 * either image can switch to the other's Mesos while their tasks run.
 * @param current the image of the nodes that are to run the build
 */
export async function carrierImage(
  build: ImageAnswer,
  current: ResolvedImage,
  options: ImageOptions,
): Promise<ImageAnswer> {
  // On an engine that emulates the current image, the build may be for the engine's own processor.
  if (!samePlatform(build.platform, current.platform)) return build;
  // An update of mesos-matrix changes the image's other layers, which must not restart a running Mesos.
  if (current.carries === build.id && (await findImage(current.id)) !== undefined) {
    const { asked: _asked, ...same } = current;
    return same;
  }
  const names = ["Dockerfile", "collect.sh", "relocate.sh"];
  const image = await buildOnce(
    {
      name: "carrier",
      files: {
        ...Object.fromEntries(names.map((name) => [name, path.join(folder, name)])),
        ...packageFunctions,
      },
      args: { BASE: (await programsImage(options)).id, BUILD: build.reference },
    },
    options,
  );
  return { ...build, ...found(image.reference, image, "build"), keeper: true, carries: build.id };
}
