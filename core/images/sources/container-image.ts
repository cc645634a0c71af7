import { cp, lstat, realpath, stat, writeFile } from "node:fs/promises";
import * as path from "node:path";
import type { ContainerSpec, MountSpec, OwnImage } from "../../model/spec/spec";
import { docker } from "../../engine/docker";
import { type FoundImage, found, type ImageOptions, isFailed, lookUp } from "../registry/look-up";
import { unavailable } from "../registry/failures";
import { referencesFor } from "../../model/spec/image-references";
import { PreconditionError } from "../../base/errors";
import { buildPrefix } from "../build/docker-build";
import { inspectImages } from "../../engine/docker-queries";
import type { ResolvedImage } from "../../model/inputs";
import { withContextFolder } from "../build/context";
import { contentHash } from "../content-hash";
import { build } from "../engine-images";
import { ownFilesOf, unignoredFiles } from "./build-context";
import { userBuild } from "./user-build";
import { sectionOf } from "../../model/logical-names";

/**
 * Finds or builds the image of one of the user's containers.
 * @param section the container's place in the config, for messages
 * @throws PreconditionError
 */
export async function containerImage(
  section: string,
  source: OwnImage,
  options: ImageOptions,
): Promise<FoundImage> {
  try {
    return await (source.kind === "build"
      ? userBuild(source, options, unignoredFiles).then(namedAfterId)
      : pulled(source, options));
  } catch (error) {
    if (error instanceof PreconditionError) error.message = `${section}: ${error.message}`;
    throw error;
  }
}

/** Prepares the image of a container, with what the container needs beyond its source. */
export async function imageFor(container: ContainerSpec, options: ImageOptions): Promise<FoundImage> {
  const { name, image: source, copies, extendsEntrypoint, platform = options.platform } = container;
  const base = await containerImage(sectionOf(name), source, { ...options, platform });
  const image = copies === undefined ? base : await namedAfterId(await withCopies(base, copies, options));
  if (extendsEntrypoint !== true) return image;
  const [inspected] = await inspectImages([image.id]);
  return { ...image, entrypoint: inspected?.Config?.Entrypoint ?? [] };
}

/** Adds the volumes that an image declares. One that only the hosts have stays as it was pinned. */
export async function withDeclaredVolumes(image: ResolvedImage): Promise<ResolvedImage> {
  const [inspected] = await inspectImages([image.id]);
  const paths = Object.keys(inspected?.Config?.Volumes ?? {}).map((one) => path.posix.resolve("/", one));
  return paths.length === 0 ? image : { ...image, volumes: [...new Set(paths)].sort() };
}

/** The context is often the whole project, and a change to a file that the image lacks must not replace the container. */
async function namedAfterId(image: FoundImage): Promise<FoundImage> {
  const reference = `${buildPrefix}container:${image.id.replace("sha256:", "").slice(0, 12)}`;
  await docker(["tag", image.id, reference]);
  return { ...image, reference };
}

/** Copies what a container on another machine cannot mount into its image. The files keep their owner, as in a mount. */
function withCopies(
  base: FoundImage,
  copies: readonly MountSpec[],
  options: ImageOptions,
): Promise<FoundImage> {
  return withContextFolder(async (context) => {
    const lines = ["ARG BASE", "FROM ${BASE}"];
    for (const [i, { source: written, target }] of copies.entries()) {
      const source = await realpath(written);
      const filter = async (file: string): Promise<boolean> =>
        file === source || ownFilesOf(source)(path.relative(source, file), (await lstat(file)).isDirectory());
      await cp(source, path.join(context, String(i)), { recursive: true, verbatimSymlinks: true, filter });
      const { uid, gid } = await stat(source);
      lines.push(`COPY --chown=${uid}:${gid} ${JSON.stringify([String(i), target.replaceAll("$", "\\$")])}`);
    }
    await writeFile(path.join(context, "Dockerfile"), `${lines.join("\n")}\n`);
    const reference = `${buildPrefix}build:${await contentHash([], base.id, JSON.stringify(copies))}`;
    const headline = "the mounted files cannot be copied into the image:";
    const built = await build({ reference, name: reference, headline, context, base: base.id }, options);
    return found(reference, built, "build");
  });
}

async function pulled(source: OwnImage, options: ImageOptions): Promise<FoundImage> {
  if (source.kind !== "custom") throw new Error(`a container cannot have an image of kind ${source.kind}`);
  const answer = await lookUp(referencesFor(`${source.repository}:${source.tag}`, options.registry), options);
  if (!isFailed(answer)) return answer;
  throw await unavailable(
    answer,
    options,
    "other sources: build: a Dockerfile, registry: a mirror, or docker load",
  );
}
