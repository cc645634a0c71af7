import { referencesFor } from "../../model/spec/image-references";
import { chmod, writeFile } from "node:fs/promises";
import * as path from "node:path";
import type { ZookeeperSpec } from "../../model/spec/spec";
import { defaultZookeeper } from "../../mesos/services/zookeeper";
import {
  builtZookeepers,
  zookeeperRelease,
  type ZookeeperRelease,
} from "../../mesos/services/zookeeper-jars";
import { PreconditionError } from "../../base/errors";
import { packageRoot } from "../../system/paths";
import { baseImage, packageFunctions, presentBase } from "../debian-base";
import { buildOnce, buildReference, type BuildContext } from "../build/build-once";
import { findImage } from "../engine-images";
import { unavailable } from "../registry/failures";
import {
  found,
  isFailed,
  publishedOrBuilt,
  type Fallback,
  type FoundImage,
  type ImageOptions,
} from "../registry/look-up";
import { downloadJars } from "./maven/jars";
import { ownImage } from "./user-image";

/** The ZooKeeper version in Debian 12. */
const packaged = "3.8.0";

/** Recommends the release line, whose image is still rebuilt. */
const zookeeperRemedy = `without a registry, use ${builtZookeepers().join(", ")}, or a line, as in zookeeper: {version: "${defaultZookeeper}"}`;

/**
 * Finds the ZooKeeper image. The order of preference is the user's own image, the official image from the engine or a
 * registry, and an image built from Debian's package or Apache's jars.
 */
export async function zookeeperImage(
  { version, image }: Pick<ZookeeperSpec, "version" | "image">,
  options: ImageOptions,
): Promise<FoundImage> {
  const wanted = version ?? defaultZookeeper;
  if (image?.kind === "apache") {
    const release = zookeeperRelease(wanted);
    if (release !== undefined) return apacheZookeeper(release, options);
    throw new PreconditionError(`image: apache has no ZooKeeper ${wanted}\n${zookeeperRemedy}`);
  }
  if (image !== undefined) return ownImage(image, options);
  const references = referencesFor(`zookeeper:${wanted}`, options.registry);
  const answer = await publishedOrBuilt(references, fallbackFor(wanted, options), options);
  if (!isFailed(answer)) return answer;
  throw await unavailable(answer, options, zookeeperRemedy);
}

/** The name of the ZooKeeper image built from Debian's package, whether or not it exists yet. */
export async function packagedZookeeperReference(options: ImageOptions): Promise<string> {
  return buildReference(await context(options));
}

/** Builds the ZooKeeper image from Debian's package, even if a registry is reachable. */
export async function packagedZookeeper(options: ImageOptions): Promise<FoundImage> {
  const image = await buildOnce(await context(options), options);
  return found(image.reference, image, "build");
}

/** Prefers Debian's package, because an image of Apache's jars is built on top of it. */
function fallbackFor(version: string, options: ImageOptions): Fallback | undefined {
  if (packaged === version || packaged.startsWith(`${version}.`))
    return { before: () => findPackaged(options), make: () => packagedZookeeper(options) };
  const release = zookeeperRelease(version);
  if (release === undefined) return undefined;
  return {
    // An earlier build must not hide the official image, because it may have been made for `image: apache`.
    before: () => Promise.resolve(undefined),
    make: () => apacheZookeeper(release, options),
  };
}

async function findPackaged(options: ImageOptions): Promise<FoundImage | undefined> {
  if ((await presentBase(options)) === undefined) return undefined;
  const reference = await packagedZookeeperReference(options);
  const image = await findImage(reference);
  return image === undefined ? undefined : found(reference, image, "build");
}

async function apacheZookeeper(release: ZookeeperRelease, options: ImageOptions): Promise<FoundImage> {
  const base = await packagedZookeeper(options);
  const image = await buildOnce(apacheContext(release, base.id, options), options);
  return found(image.reference, image, "build");
}

function apacheContext(
  { version, jars }: ZookeeperRelease,
  base: string,
  options: ImageOptions,
): BuildContext {
  const folder = path.join(packageRoot, "images", "zookeeper", "apache");
  const names = ["Dockerfile", "entrypoint.sh", "install.sh", "zkCli.sh"];
  return {
    name: "zookeeper",
    version,
    files: Object.fromEntries(names.map((name) => [name, path.join(folder, name)])),
    args: { BASE: base },
    generate: async (into) => {
      const request = { name: `ZooKeeper ${version}`, jars, java: base };
      for (const [name, content] of await downloadJars(request, options)) {
        await writeFile(path.join(into, name), content);
        await chmod(path.join(into, name), 0o644);
      }
    },
  };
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
