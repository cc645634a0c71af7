import { referencesFor } from "../../../model/spec/image-references";
import { readdir } from "node:fs/promises";
import * as path from "node:path";
import type { ImageSource } from "../../../model/spec/spec";
import { isReusable } from "../../../../legacy/data/install-tree";
import type { MesosRole } from "../../../mesos/flags/flags";
import { packageRoot } from "../../../system/paths";
import { PreconditionError } from "../../../base/errors";
import { baseImage } from "../../debian-base";
import { contentHash } from "../../content-hash";
import { findImage } from "../../engine-images";
import { architectureOf, enginePlatform } from "../../platform";
import { unavailable } from "../../registry/failures";
import { readTree, type InstallTree } from "./layout";
import { sharedLibraries } from "./libraries";
import { hostLibraryFolder, inImage, pack, type Packed } from "./pack";
import { found, isFailed, lookUp, type FoundImage, type ImageOptions } from "../../registry/look-up";
import { agentProgram, masterProgram } from "../../../model/node-paths";

/**
 * Builds an image from the user's `make install` output, along with the shared libraries it needs from this
 * machine. The result is cached on the engine by content.
 * @throws PreconditionError listing every missing library, before Docker is contacted
 */
export async function installTreeImage(
  source: Extract<ImageSource, { kind: "installTree" }>,
  role: MesosRole,
  version: string,
  options: ImageOptions,
): Promise<FoundImage> {
  const tree = await readTree(source.folder, [role === "master" ? masterProgram : agentProgram(version)]);
  const libraries = await librariesOf(tree, options);
  await refuseOtherProcessor(tree, options);
  const base = await chosenBase("installTree", source.base, options);
  const own = path.join(packageRoot, "images", "install-tree");
  const packed = [
    ...tree.files.map((file) => ({ name: inImage(tree, file), file: path.join(tree.folder, file) })),
    ...libraries,
    { name: "opt/mesos-matrix/check-linked.sh", file: path.join(own, "check-linked.sh") },
  ];
  const dockerfile = path.join(own, "Dockerfile");
  const hash = await contentHash([...packed, { name: "Dockerfile", file: dockerfile }], base);
  const reference = `mesos-matrix/install-tree:${hash}`;
  const present = await findImage(reference);
  if (present !== undefined && (await isReusable(reference, options)))
    return found(reference, present, "installTree");
  options.onProgress(
    `packing ${source.folder} with ${libraries.length} libraries of this machine into ${reference}`,
  );
  return found(reference, await pack(reference, tree, packed, base, options), "installTree");
}

/**
 * Finds the libraries that the install tree needs from this machine.
 * @throws PreconditionError listing all missing libraries
 */
async function librariesOf(tree: InstallTree, options: ImageOptions): Promise<Packed[]> {
  const files = tree.binaries.map(({ file }) => file);
  const needs = await sharedLibraries(tree.folder, files, tree.libraries);
  if (needs.missing.length > 0) {
    throw new PreconditionError(
      `installTree: ${tree.folder} needs libraries that this machine does not have: ${needs.missing.join("; ")}\n` +
        "install the packages that provide them, or use the machine on which it was built",
    );
  }
  const direct = [...needs.found].map(([name, file]) => ({ name: `${hostLibraryFolder}/${name}`, file }));
  const modules = await saslModules(needs.found.get("libsasl2.so.2"));
  if (modules.length === 0) return direct;
  const further = await sharedLibraries("/", modules, []);
  if (further.missing.length > 0)
    options.onProgress(`the SASL modules are missing ${further.missing.join("; ")}`);
  const known = new Set(needs.found.keys());
  return [
    ...direct,
    ...modules.map((file) => ({ name: file.replace(/^\//, ""), file })),
    ...[...further.found].flatMap(([name, file]) =>
      known.has(name) ? [] : [{ name: `${hostLibraryFolder}/${name}`, file }],
    ),
  ];
}

/**
 * Finds the SASL modules. Mesos loads them at runtime for authentication, so no binary lists them as
 * dependencies. Source: apache/mesos src/authentication/cram_md5.
 */
async function saslModules(library: string | undefined): Promise<string[]> {
  if (library === undefined) return [];
  const folder = path.join(path.dirname(library), "sasl2");
  const names = await readdir(folder).catch(() => []);
  return names.filter((name) => name.includes(".so")).map((name) => path.join(folder, name));
}

async function refuseOtherProcessor(
  { folder, binaries }: InstallTree,
  { platform }: ImageOptions,
): Promise<void> {
  const engine = architectureOf(platform ?? (await enginePlatform()));
  const other = binaries.find(({ machine }) => machine !== engine);
  if (other === undefined) return;
  throw new PreconditionError(
    `installTree: ${path.join(folder, other.file)} is built for ${other.machine}, and the ${platform === undefined ? "engine's" : "hosts'"} containers run on ${engine}`,
  );
}

/**
 * Returns the id of the base image that the user named, or else of our Debian.
 * @param source the key of the image source, for the error message
 */
export async function chosenBase(
  source: string,
  reference: string | undefined,
  options: ImageOptions,
): Promise<string> {
  if (reference === undefined) return baseImage(options);
  const answer = await lookUp(referencesFor(reference, options.registry), options);
  if (!isFailed(answer)) return answer.id;
  throw await unavailable(answer, options, "", `${source}: base: `);
}
