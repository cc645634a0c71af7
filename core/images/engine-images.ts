import { DockerError, type WorkOptions } from "../engine/docker";
import { inspectImages } from "../engine/docker-queries";
import type { DockerImage } from "../engine/docker-types";
import { PreconditionError } from "../base/errors";
import { buildPrefix, dockerBuild, type DockerBuild } from "./build/docker-build";
import { enginePlatform } from "./platform";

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

/** The name that we give another machine's copy of an image, since `docker image prune` removes unnamed images. */
export function sentName(id: string): string {
  return `${buildPrefix}sent:${id.replace("sha256:", "").slice(0, 12)}`;
}

function contentOf({ Created, RootFS, Config }: DockerImage): string {
  const { Env, Entrypoint, Cmd, User, WorkingDir } = Config ?? {};
  const parts = [Created, RootFS.Layers, Env, Entrypoint, Cmd, User, WorkingDir];
  // Normalise missing values, because engines represent them in different ways.
  return JSON.stringify(parts.map((part) => part ?? ""));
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
