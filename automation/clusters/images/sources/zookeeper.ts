import { referencesFor } from "../../../../config/images/references";
import * as path from "node:path";
import type { ZookeeperSpec } from "../../../../config/spec";
import { defaultZookeeper } from "../../../../mesos/services/zookeeper";
import { packageRoot } from "../../../system/paths";
import { packageFunctions } from "../build/package-functions";
import { baseImage, presentBase } from "../debian-base";
import { buildOnce, buildReference, findImage, type BuildContext } from "../engine-images";
import { unavailable } from "../registry/failures";
import { found, isFailed, publishedOrBuilt, type Found, type ImageOptions } from "../registry/look-up";
import { ownImage } from "./user-image";

/** The ZooKeeper version in Debian 12. */
const packaged = "3.8.0";

/**
 * Recommends the release line, whose image is still rebuilt. The Java in the official image of 3.8.0 itself crashes under
 * cgroup v2 on Linux 6.12 and later (https://github.com/thingsboard/thingsboard/issues/12773).
 */
export const zookeeperRemedy = `Debian has a package of ${defaultZookeeper}: write zookeeper: {version: "${defaultZookeeper}"}, or leave the version out`;

/**
 * Finds the ZooKeeper image. The order of preference is the user's own image, the official image from the engine or a
 * registry, and an image built from Debian's package.
 */
export async function zookeeperImage(
  { version, image }: Pick<ZookeeperSpec, "version" | "image">,
  options: ImageOptions,
): Promise<Found> {
  if (image !== undefined) return ownImage(image, options);
  const wanted = version ?? defaultZookeeper;
  const references = referencesFor(`zookeeper:${wanted}`, options.registry);
  const buildable = packaged === wanted || packaged.startsWith(`${wanted}.`);
  const packagedOne = { before: () => findExistingBuild(options), make: () => packagedZookeeper(options) };
  const answer = await publishedOrBuilt(references, buildable ? packagedOne : undefined, options);
  if (!isFailed(answer)) return answer;
  throw await unavailable(answer, options, zookeeperRemedy);
}

/** The name of the ZooKeeper image built from Debian's package, whether or not it exists yet. */
export async function packagedZookeeperReference(options: ImageOptions): Promise<string> {
  return buildReference(await context(options));
}

/** Builds the ZooKeeper image from Debian's package, even if a registry is reachable. */
export async function packagedZookeeper(options: ImageOptions): Promise<Found> {
  const image = await buildOnce(await context(options), options);
  return found(image.reference, image, "build");
}

async function findExistingBuild(options: ImageOptions): Promise<Found | undefined> {
  if ((await presentBase(options)) === undefined) return undefined;
  const reference = await packagedZookeeperReference(options);
  const image = await findImage(reference);
  return image === undefined ? undefined : found(reference, image, "build");
}

async function context(options: ImageOptions): Promise<BuildContext> {
  const folder = path.join(packageRoot, "images", "zookeeper");
  const names = ["Dockerfile", "archive.sh", "entrypoint.sh", "install.sh", "zkCli.sh"];
  return {
    name: "zookeeper",
    files: {
      ...Object.fromEntries(names.map((name) => [name, path.join(folder, name)])),
      ...packageFunctions,
    },
    args: { BASE: await baseImage(options) },
  };
}
