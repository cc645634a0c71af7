// Remembers, as a tag, what Docker last built an image from, so that an unchanged image costs no build.
import type { Stats } from "node:fs";
import { docker } from "../../engine/docker";
import { inspectImages } from "../../engine/docker-queries";
import type { DockerImage } from "../../engine/docker-types";
import { isNewerThanInputs } from "../../../legacy/data/images";
import { contentHash } from "../content-hash";
import { findImage, type EngineImage } from "../engine-images";

export interface BuildInputs {
  /** The image's name, which covers the contents of the files and the arguments. */
  readonly reference: string;
  /** The files and folders of the context. */
  readonly entries: readonly string[];
  readonly stats: readonly Stats[];
  /** The images that the Dockerfile reads. Undefined if that is not known. */
  readonly images: readonly string[] | undefined;
}

/** Returns the image that a build would give, if the engine is known to have it. */
export async function currentImage(inputs: BuildInputs): Promise<EngineImage | undefined> {
  const { reference, images } = inputs;
  if (images === undefined) return undefined;
  const [named, bases] = await Promise.all([findImage(reference), basesOf(images)]);
  if (named === undefined) return undefined;
  if (named.tags.some((tag) => tag.includes(`${reference}-`))) {
    const mark = await markOf(inputs, bases);
    return named.tags.some((tag) => tag.endsWith(mark)) ? named : undefined;
  }
  if (!(await isNewerThanInputs(reference, inputs.stats, bases))) return undefined;
  await markCurrent(named.id, inputs);
  return named;
}

/** Call this after the build, which may have pulled a base image. */
export async function markCurrent(id: string, inputs: BuildInputs): Promise<void> {
  await docker(["tag", id, await markOf(inputs, await basesOf(inputs.images ?? []))]);
}

/** An image that only a registry has is undefined. */
function basesOf(images: readonly string[]): Promise<(DockerImage | undefined)[]> {
  return Promise.all(images.map(async (name) => (await inspectImages([name]))[0]));
}

async function markOf(
  { reference, entries, stats }: BuildInputs,
  bases: readonly (DockerImage | undefined)[],
): Promise<string> {
  const modes = entries.map((name, i) => `${name} ${stats[i]?.mode ?? 0}`);
  return `${reference}-${await contentHash([], JSON.stringify([modes, bases.map((base) => base?.Id)]))}`;
}
