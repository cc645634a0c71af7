import * as path from "node:path";
import { javaEnvironment, type JavaChoice } from "../../mesos/images/java";
import { packageRoot } from "../../system/paths";
import { buildOnce } from "../build/build-once";
import type { BuiltImage } from "../engine-images";
import { enginePlatform, architectureOf } from "../platform";
import { found, type ImageAnswer, type ImageOptions } from "../registry/look-up";
import { programsImage } from "./apache/apache";
import { openjdkImage } from "./openjdk";

const folder = path.join(packageRoot, "images", "java");

/** Adds a Java runtime to an agent's image. For `image: apache`, all Mesos releases share one Java installation. */
export async function withJava(
  image: ImageAnswer,
  options: ImageOptions,
  java: JavaChoice = true,
): Promise<ImageAnswer> {
  if (image.keeper === undefined) {
    const built = await installJava(image, java, options);
    return { ...image, ...found(built.reference, built, "build") };
  }
  const shared = await installJava(await programsImage(options), java, options);
  const built = await buildOnce(
    {
      name: "apache-java",
      files: { Dockerfile: path.join(folder, "Dockerfile.release") },
      args: { BASE: shared.id, RELEASE: image.reference },
    },
    options,
  );
  return { ...image, ...found(built.reference, built, "build"), env: javaEnvironment(java) };
}

async function installJava(
  base: Pick<BuiltImage, "id" | "platform">,
  java: JavaChoice,
  options: ImageOptions,
): Promise<BuiltImage> {
  const at = (name: string): string => path.join(folder, name);
  if (java === true) {
    const files = { Dockerfile: at("Dockerfile"), "install.sh": at("install.sh") };
    return buildOnce({ name: "java", files, args: { BASE: base.id } }, options);
  }
  // containerd's image store reports no platform for some images.
  const platform =
    architectureOf(base.platform) === "" ? (options.platform ?? (await enginePlatform())) : base.platform;
  const openjdk = await openjdkImage(java, platform, options);
  return buildOnce(
    {
      name: "java",
      version: String(java),
      files: { Dockerfile: at("Dockerfile.version"), "select.sh": at("select.sh") },
      args: { BASE: base.id, OPENJDK: openjdk.reference, JDK: javaEnvironment(java).JAVA_HOME },
    },
    options,
  );
}
