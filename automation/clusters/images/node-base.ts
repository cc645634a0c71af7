import { existsSync, readFileSync } from "node:fs";
import * as path from "node:path";
import { referencesFor } from "../../../config/images/references";
import { PreconditionError } from "../../../engine/precondition";
import { packageRoot } from "../../system/paths";
import { baseImage } from "./debian-base";
import { buildOnce } from "./engine-images";
import { architectureOf, enginePlatform } from "./platform";
import { unavailable } from "./registry/failures";
import { found, isFailed, lookUp, type Found, type ImageOptions } from "./registry/look-up";

const officialNode = "node:24-bookworm-slim";

/** One of our images that runs Node programs. */
export interface NodeImage {
  /** The image's repository, in the form `mesos-matrix/<name>`. */
  readonly name: string;
  /** Names the feature that needs this image, for the error message if Node is unavailable. */
  readonly what: string;
  /**
   * The folder with `Dockerfile`, which adds Node to Debian, and `Dockerfile.on-node`, which builds on the
   * Node image.
   */
  readonly folder: string;
  /** Files to put next to the Dockerfile, as a map from name to local path. */
  readonly files: Readonly<Record<string, string>>;
}

/**
 * Builds a Node-based image unless the engine already has it. If npm has installed a Node binary for the image's
 * platform along with this package, the build uses that. Otherwise a Node image is pulled.
 */
export async function buildOnNode(
  { name, what, folder, files }: NodeImage,
  options: ImageOptions,
): Promise<Found> {
  const platform = options.platform ?? (await enginePlatform());
  const architecture = architectureOf(platform);
  const packaged = `node-linux-${architecture === "amd64" ? "x64" : architecture}`;
  const candidates = [
    path.join(packageRoot, "node_modules", packaged),
    path.join(packageRoot, "dist", packaged),
  ];
  const node = candidates.find((candidate) => existsSync(path.join(candidate, "bin", "node")));
  const base = node === undefined ? await registryNode(what, platform, options) : await baseImage(options);
  const ours =
    node === undefined
      ? { files: { Dockerfile: path.join(folder, "Dockerfile.on-node") } }
      : {
          files: { Dockerfile: path.join(folder, "Dockerfile"), node: path.join(node, "bin", "node") },
          known: { node: readFileSync(path.join(node, "package.json"), "utf8") },
        };
  const context = { name, ...ours, files: { ...files, ...ours.files }, args: { BASE: base } };
  const built = await buildOnce(context, options);
  return found(built.reference, built, "build");
}

async function registryNode(what: string, platform: string, options: ImageOptions): Promise<string> {
  const references = referencesFor(officialNode, options.registry);
  const answer = await lookUp(references, { ...options, platform, refresh: false });
  if (!isFailed(answer)) return answer.id;
  const remedy = "pull it on a machine that reaches a registry, and load it here";
  const { message } = await unavailable(answer, { ...options, platform }, remedy);
  throw new PreconditionError(`${what} needs Node for ${platform}: ${message}`);
}
