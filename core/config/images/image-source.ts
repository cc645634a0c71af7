import type { ImageVendor } from "../../mesos/images/images";
import { isMapping } from "../../base/json";
import { filled } from "../../validation/image-rules";
import type { OwnImageInput, OwnMesosImageInput } from "./image-schema";
import type { AgentGroupSpec, ImageSource, OwnImage } from "../../model/spec/spec";

/**
 * Returns the name of a built-in image source, whether it is written as a string or as a mapping. Returns undefined for
 * a custom or missing image.
 */
export function sourceName(image: unknown): string | undefined {
  if (typeof image === "string") return image;
  return isMapping(image) && image.clusterd !== undefined ? "clusterd" : undefined;
}

/** Converts an `image` setting to a Mesos image source, filling in the version. */
export function buildImage(input: string | OwnMesosImageInput, version: string): ImageSource {
  if (typeof input === "string") return { kind: input as "apache" | "clusterd" | "simulator" | ImageVendor };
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

/** Builds the source of a custom image, substituting the version. */
export function buildOwnImage({ custom, archive, build }: OwnImageInput, version: string): OwnImage {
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
