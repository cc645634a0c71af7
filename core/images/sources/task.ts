import * as path from "node:path";
import { packageRoot } from "../../system/paths";
import { packageFunctions } from "../build/package-functions";
import { baseImage } from "../debian-base";
import { buildOnce } from "../engine-images";
import { found, type FoundImage, type ImageOptions } from "../registry/look-up";

/** Builds the image that an app names with `${MESOS_MATRIX_TASK_IMAGE}`. */
export async function taskImage(options: ImageOptions): Promise<FoundImage> {
  const files = { Dockerfile: path.join(packageRoot, "images", "task", "Dockerfile"), ...packageFunctions };
  const image = await buildOnce({ name: "task", files, args: { BASE: await baseImage(options) } }, options);
  return found(image.reference, image, "build");
}
