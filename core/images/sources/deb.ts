import { realpath, stat } from "node:fs/promises";
import * as path from "node:path";
import { printable } from "../../base/text";
import type { DebSource } from "../../model/spec/spec";
import { PreconditionError } from "../../base/errors";
import { packageRoot } from "../../system/paths";
import { BuildError } from "../build/build-error";
import { contentHash } from "../content-hash";
import { buildOnce } from "../build/build-once";
import { found, type FoundImage, type ImageOptions } from "../registry/look-up";
import { chosenBase } from "./install-tree/install-tree";

/** install.sh starts the lines of its own error messages with this. */
const reasonMark = "!!! ";

/**
 * Builds an image with the user's Debian package and its dependencies. The result is cached on the engine by content.
 * @throws PreconditionError if the package is for another processor or system, has no Mesos, or cannot be installed
 */
export async function debImage({ file, base }: DebSource, options: ImageOptions): Promise<FoundImage> {
  if ((await stat(file).catch(() => undefined))?.isFile() !== true) {
    throw new PreconditionError(
      `deb: there is no file ${path.resolve(file)}\nname the .deb file that the build wrote`,
    );
  }
  const real = await realpath(file);
  const script = (folder: string, name: string): [string, string] => [
    name,
    path.join(packageRoot, "images", folder, name),
  ];
  const files = Object.fromEntries([
    ...["Dockerfile", "install.sh"].map((name) => script("deb", name)),
    // Clusterd's packages declare only a part of what Mesos needs, and other packages are no better.
    ...["prepare.sh", "docker.sh"].map((name) => script("clusterd", name)),
  ]);
  try {
    const image = await buildOnce(
      {
        name: "deb",
        files: { ...files, "package.deb": real },
        known: { "package.deb": await contentHash([{ name: "package.deb", file: real }]) },
        args: { BASE: await chosenBase("deb", base, options) },
      },
      options,
    );
    return found(image.reference, image, "build");
  } catch (error) {
    if (!(error instanceof BuildError)) throw error;
    const reasons = error.failure.output.flatMap((line) =>
      line.startsWith(reasonMark) ? printable(line.slice(reasonMark.length)) : [],
    );
    const why = reasons.length === 0 ? `cannot be installed:${error.details}` : reasons.join("\n");
    throw new PreconditionError(`deb: ${file} ${why}`, { cause: error });
  }
}
