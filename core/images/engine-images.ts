import { createHash } from "node:crypto";
import { readFileSync } from "node:fs";
import { DockerError, type WorkOptions } from "../engine/docker";
import { inspectImages } from "../engine/docker-queries";
import type { DockerImage } from "../engine/docker-types";
import { PreconditionError } from "../base/errors";
import { copyIntoContext, withContextFolder } from "./build/context";
import { buildPrefix, dockerBuild, type DockerBuild } from "./build/docker-build";
import { withBuildLock } from "./one-builder";
import { enginePlatform } from "./platform";

/**
 * A version number that is included in every image's content hash. Increase it when the same input files
 * start to produce a different image, so that new clusters do not reuse the old image. In version 1, images
 * inherited their file modes from the git checkout.
 */
const buildFormat = 2;

/** An image in an engine's store. */
export interface EngineImage {
  /**
   * The image id (`sha256:...`). This is normally the digest of the image's config. In containerd's image store,
   * it is the digest of the manifest.
   */
  readonly id: string;
  /** A fingerprint that, unlike the id, is the same on every engine. */
  readonly content: string;
  /** One `repository@sha256:...` entry for each registry that the image was pulled from. */
  readonly digests: readonly string[];
  /** All names (`repository:tag`) of the image. */
  readonly tags: readonly string[];
  /** The image's platform, such as `linux/amd64`. */
  readonly platform: string;
}

/**
 * Looks up an image by reference or id. Returns undefined if the engine does not have the image.
 * @param engine defaults to the user's engine
 */
export async function findImage(reference: string, engine?: string): Promise<EngineImage | undefined> {
  const [found] = await inspectImages([reference], { engine });
  if (found === undefined) return undefined;
  const names = { id: found.Id, digests: found.RepoDigests ?? [], tags: found.RepoTags ?? [] };
  if (found.Architecture === "") {
    // Use the engine's platform if the image reports none, because the image was pulled for that platform. With
    // containerd's image store, a pull skips layers that another image has already unpacked, and the engine then
    // reports no metadata even though it can run the image.
    return { ...names, content: found.Id, platform: await enginePlatform(engine) };
  }
  const platform = [found.Os, found.Architecture, found.Variant ?? ""].filter((part) => part !== "");
  return { ...names, content: contentOf(found), platform: platform.join("/") };
}

function contentOf({ Created, RootFS, Config }: DockerImage): string {
  const { Env, Entrypoint, Cmd, User, WorkingDir } = Config ?? {};
  const parts = [Created, RootFS.Layers, Env, Entrypoint, Cmd, User, WorkingDir];
  // Normalise missing values, because engines represent them in different ways.
  return JSON.stringify(parts.map((part) => part ?? ""));
}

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
 * Repeats a `docker load` that lost a race. If two loads create the same name at once, containerd's image store
 * refuses one of them. The name exists from then on, so a second try cannot lose again.
 */
export async function withLoadRetry<T>(load: () => Promise<T>): Promise<T> {
  try {
    return await load();
  } catch (error) {
    if (
      error instanceof DockerError &&
      /AlreadyExists: image|image "\S+": already exists/.test(error.message)
    )
      return load();
    throw error;
  }
}

/** Extracts the image names and ids from the output of `docker load`. */
export function loadedImages(output: string): string[] {
  return [...output.matchAll(/^Loaded image(?: ID)?: (\S+)$/gm)].map(([, name = ""]) => name);
}

/**
 * Builds one of our images, unless the engine already has an image built from the same inputs.
 * @throws BuildError
 */
export async function buildOnce(context: BuildContext, options: WorkOptions): Promise<BuiltImage> {
  const reference = buildReference(context);
  const { name, files, args, network } = context;
  return findOrBuild(reference, options, () => {
    options.say(`building ${name}`);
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
  return (await present()) ?? withBuildLock(reference, options, async () => (await present()) ?? make());
}

/** A locally built image and its name. */
export interface BuiltImage extends EngineImage {
  readonly reference: string;
}

/** Builds an image, even if the engine already has it. @throws BuildError */
export async function build(request: DockerBuild, options: WorkOptions): Promise<BuiltImage> {
  await dockerBuild(request, options);
  return inspectBuiltImage(request.reference);
}

/** Inspects an image that was just built. */
export async function inspectBuiltImage(reference: string): Promise<BuiltImage> {
  const built = await findImage(reference);
  if (built !== undefined) return { reference, ...built };
  throw new PreconditionError(
    `docker built ${reference}, but the engine does not have it.\nCheck that no other program removes images.`,
  );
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
