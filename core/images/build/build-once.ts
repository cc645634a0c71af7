import { createHash } from "node:crypto";
import { readFileSync } from "node:fs";
import type { WorkOptions } from "../../engine/docker";
import { build, type BuiltImage, findImage } from "../engine-images";
import { sendOwnImage } from "../from-this-machine";
import { withBuildLock } from "../one-builder";
import { BuildError } from "./build-error";
import { copyIntoContext, withContextFolder } from "./context";
import { buildPrefix } from "./docker-build";

/**
 * A version number that is included in every image's content hash. Increase it when the same input files
 * start to produce a different image, so that new clusters do not reuse the old image. In version 1, images
 * inherited their file modes from the git checkout.
 */
const buildFormat = 2;

export interface BuildContext {
  /**
   * The image's name. The full reference is `mesos-matrix/<name>:<hash>`, where the hash covers the files and
   * build arguments.
   */
  readonly name: string;
  /** The release of the image's program, which precedes the hash in the tag. */
  readonly version?: string;
  /** The files of the build context, as a map from file name to path on this machine. */
  readonly files: Readonly<Record<string, string>>;
  /** The build arguments. The `BASE` argument may be an image id. */
  readonly args: Readonly<Record<string, string>>;
  /**
   * Strings to hash in place of files that are slow to read, keyed by file name. For example, a version number
   * can stand for a large binary.
   */
  readonly known?: Readonly<Record<string, string>>;
  /** Set to `host` if the build must reach loopback addresses on the host. Defaults to the engine's network. */
  readonly network?: "host" | undefined;
  /** Adds files to the context's folder just before a build. They are not hashed, so they must follow from `files` and `version`. */
  readonly generate?: ((folder: string) => Promise<void>) | undefined;
}

/**
 * Builds one of our images, unless the engine already has an image built from the same inputs.
 * @throws BuildError
 */
export async function buildOnce(context: BuildContext, options: WorkOptions): Promise<BuiltImage> {
  const reference = buildReference(context);
  const { name, files, args, network } = context;
  return findOrBuild(reference, options, () => {
    options.onProgress(`building ${name}`);
    return withContextFolder(async (folder) => {
      await copyIntoContext(folder, files);
      await context.generate?.(folder);
      const headline = `the ${name} image cannot be built:`;
      return build({ reference, name, headline, context: folder, base: args.BASE, args, network }, options);
    });
  });
}

/** Returns an image, building it first if the engine lacks it. Only one process builds it; any others wait. */
export async function findOrBuild(
  reference: string,
  options: WorkOptions,
  make: () => Promise<BuiltImage>,
): Promise<BuiltImage> {
  const present = async (): Promise<BuiltImage | undefined> => {
    const image = await findImage(reference);
    return image === undefined ? undefined : { reference, ...image };
  };
  try {
    return (
      (await present()) ?? (await withBuildLock(reference, options, async () => (await present()) ?? make()))
    );
  } catch (error) {
    if (!(error instanceof BuildError)) throw error;
    // Another machine may be unable to download what this one has already built into the same image.
    await sendOwnImage([reference], options);
    const sent = await present();
    if (sent === undefined) throw error;
    return sent;
  }
}

/** Returns the name that an image built from this context would have. */
export function buildReference(context: BuildContext): string {
  const version = context.version === undefined ? "" : `${context.version}-`;
  return `${buildPrefix}${context.name}:${version}${contentHash(context)}`;
}

function contentHash(context: BuildContext): string {
  const hash = createHash("sha256").update(JSON.stringify([buildFormat, context.args]));
  for (const [name, file] of Object.entries(context.files).sort()) {
    hash.update(`\0${name}\0`).update(context.known?.[name] ?? readFileSync(file));
  }
  return hash.digest("hex").slice(0, 12);
}
