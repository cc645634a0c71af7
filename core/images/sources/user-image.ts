import { existsSync } from "node:fs";
import { referencesFor } from "../../config/images/references";
import type { OwnImage } from "../../config/spec";
import { archiveImage } from "./archive";
import { unavailable } from "../registry/failures";
import { isFailed, lookUp, type FoundImage, type ImageOptions } from "../registry/look-up";
import { userBuild } from "./user-build";

/** An image source of any kind. It has a path if the source is a local file or folder. */
export interface AnyImageSource {
  readonly kind: string;
  readonly file?: string;
  readonly context?: string;
  readonly dockerfile?: string | undefined;
  readonly inline?: string;
  readonly folder?: string;
}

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

/** The source's local file or folder, if it is of a kind that has one. */
export function pathOf(source: AnyImageSource | undefined): string | undefined {
  return source?.file ?? source?.context ?? source?.folder;
}

/** Whether the source is an existing local file or folder. */
export function hasFiles(source: AnyImageSource | undefined): boolean {
  const path = pathOf(source);
  return path !== undefined && existsSync(path);
}

/** Whether to use the source of another tag of the same commit, because only that one has files. */
export function prefersTwin(source: AnyImageSource | undefined, twin: AnyImageSource | undefined): boolean {
  return !hasFiles(source) && hasFiles(twin);
}

/** Alternatives to suggest when an image is unavailable. */
export const otherSources =
  "other sources: custom: {repository, tag}, archive: a saved image, build: a Dockerfile, " +
  "deb: a package, installTree: a make install, registry: a mirror, or image: simulator (not a real Mesos)";
