import { createReadStream } from "node:fs";
import { listedName, referencesFor } from "../../model/spec/image-references";
import type { OwnImage } from "../../model/spec/spec";
import { unavailable } from "../registry/failures";
import { found, type FoundImage, type ImageOptions, isFailed, lookUp } from "../registry/look-up";
import { userBuild } from "./user-build";
import { stat } from "node:fs/promises";
import * as path from "node:path";
import { docker, DockerError, dockerStream, NoEngineError, type WorkOptions } from "../../engine/docker";
import { PreconditionError } from "../../base/errors";
import { type AnyImageSource, hasFiles } from "../../config/images/image-source";
import { contentHash } from "../content-hash";
import { findImage, loadedImages, withLoadRetry } from "../engine-images";
import { selectedMachine } from "../../system/machine-selection";
import { restoreTag } from "../registry/for-platform";
import { isOwnName, tagStamps, userTags } from "../tags";
import { measured, megabytes } from "../transfer-progress";

/** Finds, loads or builds a user-supplied image. @throws PreconditionError if it is unavailable */
export async function ownImage(source: OwnImage, options: ImageOptions): Promise<FoundImage> {
  switch (source.kind) {
    case "custom": {
      const references = referencesFor(`${source.repository}:${source.tag}`, options.registry);
      const answer = await lookUp(references, options);
      if (!isFailed(answer)) return answer;
      throw await unavailable(answer, options, otherSources);
    }
    case "archive":
      return archiveImage(source.file, options);
    case "build":
      return userBuild(source, options);
  }
}

/** Whether the source is a user-supplied image: `custom`, `archive` or `build`. */
export function isOwn(image: { readonly kind: string }): image is OwnImage {
  return image.kind === "custom" || image.kind === "archive" || image.kind === "build";
}

/** Whether to use the source of another tag of the same commit, because only that one has files. */
export function prefersTwin(source: AnyImageSource | undefined, twin: AnyImageSource | undefined): boolean {
  return !hasFiles(source) && hasFiles(twin);
}

/** Alternatives to suggest when an image is unavailable. */
export const otherSources =
  "other sources: image: REPOSITORY:TAG, archive: a saved image, build: a Dockerfile, " +
  "deb: a package, installTree: a make install, registry: a mirror, or image: simulator (not a real Mesos)";

/** The timeout for `docker load`, in seconds. */
const loadTimeout = 900;

/** Loads the image in a `docker save` archive, unless the engine already has one with the same content. */
async function archiveImage(file: string, options: WorkOptions): Promise<FoundImage> {
  const size = await sizeOf(file);
  const reference = `mesos-matrix/archive:${await contentHash([{ name: "archive", file }])}`;
  const present = await findImage(reference);
  if (present !== undefined) return found(reference, present, "archive");
  options.onProgress(`loading ${file} (${megabytes(size)} MB)`);
  // The archive's names would replace those on another machine, on which others may rely.
  const before = selectedMachine() && (await tagStamps(await userTags()));
  const { id, names } = await load(file, size, options);
  await docker(["image", "tag", id, reference]);
  for (const name of before === undefined ? [] : names.filter((one) => !isOwnName(one)))
    await restoreTag(name, before?.get(listedName(name))?.split(" ")[0]);
  const image = await findImage(reference);
  if (image === undefined) throw new Error(`docker loaded ${file}, but the engine does not have its image`);
  return found(reference, image, "archive");
}

async function sizeOf(file: string): Promise<number> {
  const stats = await stat(file).catch(() => undefined);
  const remedy = `create one with docker save -o ${path.basename(file)} IMAGE`;
  if (stats === undefined)
    throw new PreconditionError(`archive: there is no file ${path.resolve(file)}\n${remedy}`);
  if (!stats.isFile())
    throw new PreconditionError(
      `archive: ${path.resolve(file)} is not a file, and must be a saved image\n${remedy}`,
    );
  return stats.size;
}

async function load(
  file: string,
  size: number,
  options: WorkOptions,
): Promise<{ readonly id: string; readonly names: readonly string[] }> {
  let text: string;
  try {
    text = await withLoadRetry(() => {
      const stdin = createReadStream(file).pipe(measured(`loading ${file}`, size, options.onProgress));
      return dockerStream(["load"], { timeout: loadTimeout, signal: options.signal, stdin });
    });
  } catch (error) {
    if (!(error instanceof DockerError) || error instanceof NoEngineError) throw error;
    throw new PreconditionError(
      `archive: the engine does not accept ${file} as a saved image (${error.message})\ncreate one with docker save`,
      { cause: error },
    );
  }
  const loaded = loadedImages(text);
  const ids = new Set<string>();
  for (const name of loaded) ids.add((await findImage(name))?.id ?? name);
  const [id, ...others] = ids;
  if (id !== undefined && others.length === 0)
    return { id, names: loaded.filter((name) => !name.startsWith("sha256:")) };
  throw new PreconditionError(
    ids.size === 0
      ? `archive: ${file} contains no image\ncreate one with docker save`
      : `archive: ${file} contains ${ids.size} images (${loaded.join(", ")})\nsave only the one you need`,
  );
}
