import { copyFile, readFile } from "node:fs/promises";
import * as path from "node:path";
import { errorMessage, PreconditionError } from "../base/errors";
import { referencesFor } from "../model/spec/image-references";
import { packageRoot } from "../system/paths";
import { baseImage, packageFunctions } from "./debian-base";
import { buildOnce, buildReference, type BuildContext } from "./build/build-once";
import { BuildError } from "./build/build-error";
import { findImage } from "./engine-images";
import { architectureOf, enginePlatform } from "./platform";
import { unavailable } from "./registry/failures";
import { found, isFailed, lookUp, type FoundImage, type ImageOptions } from "./registry/look-up";

const officialNode = "node:26-bookworm-slim";

/** One of our images that runs Node programs. */
export interface NodeImage {
  /** The image's repository, in the form `mesos-matrix/<name>`. */
  readonly name: string;
  /** Names the feature that needs this image, for the error message if Node is unavailable. */
  readonly what: string;
  /** The folder with the `Dockerfile`, whose `BASE` has Node. */
  readonly folder: string;
  /** Files to put next to the Dockerfile, as a map from name to local path. */
  readonly files: Readonly<Record<string, string>>;
}

/** Builds a Node-based image unless the engine already has it. */
export async function buildOnNode(image: NodeImage, options: ImageOptions): Promise<FoundImage> {
  const built = await buildOnce(onBase(image, await baseFor(image, options)), options);
  return found(built.reference, built, "build");
}

/**
 * Returns the id of an image with Node. For this machine's platform, that is Debian with the Node that runs
 * this process. For another, or if that cannot be built, the official image is pulled.
 */
async function baseFor(image: NodeImage, options: ImageOptions): Promise<string> {
  const platform = options.platform ?? (await enginePlatform());
  const isNative =
    process.platform === "linux" && architectureOf(platform) === process.arch.replace("x64", "amd64");
  if (!isNative) return officialImage(image, platform, options);
  const Dockerfile = path.join(packageRoot, "images", "node", "Dockerfile");
  const context = {
    name: "node",
    files: { ...packageFunctions, Dockerfile, node: process.execPath },
    // Any supported Node will do, so an update of the user's Node changes no image.
    known: { node: "26 or newer" },
    args: { BASE: await baseImage(options) },
    generate: addLibatomic,
  };
  const own = await findImage(buildReference(context));
  if (own !== undefined) return own.id;
  // If the build failed in an earlier run, do not wait for it again.
  for (const reference of referencesFor(officialNode, options.registry)) {
    const base = await findImage(reference);
    if (base?.platform === platform && (await isBuilt(onBase(image, base.id)))) return base.id;
  }
  try {
    return (await buildOnce(context, options)).id;
  } catch (error) {
    options.signal?.throwIfAborted();
    if (!(error instanceof BuildError)) throw error;
    const message = errorMessage(error);
    options.onProgress(`${message.split("\n")[0]?.replace(/:$/, "") ?? ""}; trying ${officialNode}`);
    return officialImage(image, platform, options, message);
  }
}

/** Copies the libatomic that this process has loaded, if any, into a build context. */
async function addLibatomic(folder: string): Promise<void> {
  const maps = await readFile("/proc/self/maps", "utf8").catch(() => "");
  const library = /\/.*\/libatomic\.so\.1[\d.]*$/m.exec(maps)?.[0];
  if (library !== undefined) await copyFile(library, path.join(folder, "libatomic.so.1"));
}

async function isBuilt(context: BuildContext): Promise<boolean> {
  return (await findImage(buildReference(context))) !== undefined;
}

function onBase({ name, folder, files }: NodeImage, base: string): BuildContext {
  return { name, files: { ...files, Dockerfile: path.join(folder, "Dockerfile") }, args: { BASE: base } };
}

/** @param failure why our own image could not be built */
async function officialImage(
  image: NodeImage,
  platform: string,
  options: ImageOptions,
  failure?: string,
): Promise<string> {
  const references = referencesFor(officialNode, options.registry);
  const answer = await lookUp(references, { ...options, platform, refresh: false });
  if (!isFailed(answer)) return answer.id;
  const remedy = "pull it on a machine that reaches a registry, and load it here";
  const { message } = await unavailable(answer, { ...options, platform }, remedy);
  const reasons = failure === undefined ? message : `${failure}\n${message}`;
  throw new PreconditionError(`${image.what} needs Node for ${platform}: ${reasons}`);
}
