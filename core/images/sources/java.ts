import * as path from "node:path";
import { javaEnvironment } from "../../mesos/images/libmesos";
import { packageRoot } from "../../system/paths";
import { buildOnce } from "../build/build-once";
import type { BuiltImage } from "../engine-images";
import { found, type ImageAnswer, type ImageOptions } from "../registry/look-up";
import { programsImage } from "./apache/apache";

const folder = path.join(packageRoot, "images", "java");

/** Adds a Java runtime to an agent's image. For `image: apache`, all Mesos releases share one Java installation. */
export async function withJava(image: ImageAnswer, options: ImageOptions): Promise<ImageAnswer> {
  if (image.keeper === undefined) {
    const built = await installJava(image.id, options);
    return { ...image, ...found(built.reference, built, "build") };
  }
  const shared = await installJava((await programsImage(options)).id, options);
  const built = await buildOnce(
    {
      name: "apache-java",
      files: { Dockerfile: path.join(folder, "Dockerfile.release") },
      args: { BASE: shared.id, RELEASE: image.reference },
    },
    options,
  );
  return { ...image, ...found(built.reference, built, "build"), env: javaEnvironment };
}

function installJava(base: string, options: ImageOptions): Promise<BuiltImage> {
  const files = Object.fromEntries(
    ["Dockerfile", "install.sh"].map((name) => [name, path.join(folder, name)]),
  );
  return buildOnce({ name: "java", files, args: { BASE: base } }, options);
}
