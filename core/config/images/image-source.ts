import { existsSync } from "node:fs";
import type { ImageVendor } from "../../mesos/images/images";
import { isMapping } from "../../base/json";
import { filled } from "../../validation/image-rules";
import type { OwnImageInput, OwnMesosImageInput } from "./image-schema";
import type { AgentGroupSpec, ClusterSpec, ImageSource, OwnImage, TestSpec } from "../../model/spec/spec";
import { referencePattern, splitReference } from "../../validation/docker-names";

/**
 * Returns the name of a built-in image source, whether it is written as a string or as a mapping. Returns undefined for
 * a custom or missing image.
 */
export function sourceName(image: unknown): string | undefined {
  if (typeof image === "string") return referencePattern.test(image) ? undefined : image;
  return isMapping(image) && image.clusterd !== undefined ? "clusterd" : undefined;
}

/** Whether an `image` setting is the user's own image or build, instead of one of our sources. */
export function isOwnImage(image: unknown): boolean {
  return (typeof image === "string" || isMapping(image)) && sourceName(image) === undefined;
}

/** Converts an `image` setting to a Mesos image source, filling in the version. */
export function buildImage(input: string | OwnMesosImageInput, version: string): ImageSource {
  if (typeof input === "string")
    return referencePattern.test(input)
      ? buildOwnImage(input, version)
      : { kind: input as "apache" | "clusterd" | "simulator" | ImageVendor };
  const { clusterd, deb, installTree } = input;
  if (clusterd !== undefined) return { kind: "clusterd", ...clusterd };
  if (deb !== undefined) {
    const { file, base } = typeof deb === "string" ? { file: deb, base: undefined } : deb;
    return {
      kind: "deb",
      file: filled(file, version),
      base: base === undefined ? undefined : filled(base, version),
    };
  }
  if (installTree === undefined) return buildOwnImage(input, version);
  const { folder, base } =
    typeof installTree === "string" ? { folder: installTree, base: undefined } : installTree;
  return {
    kind: "installTree",
    folder: filled(folder, version),
    base: base === undefined ? undefined : filled(base, version),
  };
}

/**
 * Whether the nodes' Mesos can be copied into a running container of `image: apache`. That holds for a tree or a package
 * on our own Debian, unless the nodes need further software.
 */
export function isPortable({
  image,
  install,
  java,
}: Pick<AgentGroupSpec, "image" | "install" | "java">): boolean {
  const isOnDebian = (image.kind === "deb" || image.kind === "installTree") && image.base === undefined;
  return isOnDebian && install === undefined && java === undefined;
}

/** Converts the `image` setting of a program other than Mesos, which has these `sources`. */
export function serviceImage<Source extends string>(
  input: string | OwnImageInput | undefined,
  version: string,
  sources: readonly Source[],
): OwnImage | { readonly kind: Source } | undefined {
  if (input === undefined) return undefined;
  const kind = sources.find((source) => source === input);
  return kind === undefined ? buildOwnImage(input, version) : { kind };
}

/** Builds the source of a custom image, substituting the version. */
export function buildOwnImage(input: string | OwnImageInput, version: string): OwnImage {
  if (typeof input === "string") return { kind: "custom", ...splitReference(filled(input, version)) };
  const { custom, archive, build } = input;
  if (custom !== undefined) {
    const { repository, tag } = custom;
    return { kind: "custom", repository: filled(repository, version), tag: filled(tag, version) };
  }
  if (build !== undefined) {
    const args = Object.entries(build.args ?? {}).map(([name, text]) => [name, filled(text, version)]);
    return {
      kind: "build",
      context: filled(build.context, version),
      dockerfile: build.dockerfile === undefined ? undefined : filled(build.dockerfile, version),
      args: Object.fromEntries(args) as Record<string, string>,
    };
  }
  return { kind: "archive", file: filled(archive ?? "", version) };
}

/** Returns the image in which a cluster's test runs. As in a container's, `{version}` is that of the masters. */
export function testImageOf({ image }: TestSpec, { masters }: ClusterSpec): TestSpec["image"] {
  return typeof image === "string" ? filled(image, masters.version) : image;
}

/** An image source of any kind. It has a path if the source is a local file or folder. */
export interface AnyImageSource {
  readonly kind: string;
  readonly file?: string;
  readonly context?: string;
  readonly dockerfile?: string | undefined;
  readonly inline?: string;
  readonly folder?: string;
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
