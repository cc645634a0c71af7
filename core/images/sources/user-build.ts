import { lstatSync } from "node:fs";
import { lstat, readFile, realpath, stat, writeFile } from "node:fs/promises";
import * as path from "node:path";
import type { OwnImage } from "../../model/spec/spec";
import { looseText } from "../../base/decode";
import { PreconditionError } from "../../base/errors";
import { withContextFolder } from "../build/context";
import { contentHash, filesIn, type HashedFile } from "../content-hash";
import { build, inspectBuiltImage } from "../engine-images";
import { enginePlatform, samePlatform } from "../platform";
import { found, type FoundImage, type ImageOptions } from "../registry/look-up";
import { baseImage } from "../debian-base";
import { allFiles } from "./build-context";
import { currentImage, markCurrent } from "./build-inputs";
import { imagesIn } from "./dockerfile";
import { asFirstSeen, onLocalEngine, sendImage } from "../from-this-machine";
import { withBuildLock } from "../one-builder";
import { engineVersion, inspectImages } from "../../engine/docker-queries";
import { selectedMachine } from "../../system/machine-selection";

type Build = Extract<OwnImage, { kind: "build" }>;
type ListFiles = (context: string, dockerfile: string, withFolders: boolean) => Promise<string[]>;

/** A Dockerfile with this argument gets the name of our Debian image, which exists even without a registry. */
const baseArgument = "MESOS_MATRIX_DEBIAN";

/**
 * Builds the user's Dockerfile. Docker's cache decides what is built anew, and Docker is not even asked as long as
 * nothing that a build reads has changed.
 * @param listFiles chooses the files that count. A node's image counts all, because another name would replace the node.
 */
export function userBuild(
  source: Build,
  options: ImageOptions,
  listFiles: ListFiles = allFiles,
): Promise<FoundImage> {
  const { context, dockerfile = "Dockerfile", inline } = source;
  if (inline === undefined) return buildFrom(path.join(context, dockerfile), source, options, listFiles);
  return withContextFolder(async (folder) => {
    const file = path.join(folder, "Dockerfile");
    await writeFile(file, inline);
    return buildFrom(file, source, options, listFiles);
  });
}

async function buildFrom(
  file: string,
  source: Build,
  options: ImageOptions,
  listFiles: ListFiles,
): Promise<FoundImage> {
  const { context, dockerfile = "Dockerfile", args, target } = source;
  if ((await stat(context).catch(() => undefined))?.isDirectory() !== true)
    throw new PreconditionError(
      `build: there is no folder ${path.resolve(context)}\ncorrect the path of context:`,
    );
  if ((await stat(file).catch(() => undefined))?.isFile() !== true)
    throw new PreconditionError(
      `build: there is no ${path.resolve(file)}\nset dockerfile: to its path relative to the context`,
    );
  const entries = await listFiles(context, file, true).catch(explainUnreadable);
  const listed = filesIn(context, entries).map(withStat);
  const stats = listed.map((one) => one.stat);
  const files: HashedFile[] = listed.filter((one) => !one.stat.isDirectory());
  const names = files.map(({ name }) => name);
  // Docker also reads a Dockerfile that is outside the context, or that a link in it points to.
  if (!names.includes(path.relative(context, file)) || (await lstat(file)).isSymbolicLink())
    files.push({ name: dockerfile, file: await realpath(file) });
  const platform = await otherPlatform(options);
  const recipe = looseText(await readFile(file));
  const asksForDebian = recipe.includes(baseArgument) && !(baseArgument in args);
  const base = asksForDebian ? await baseImage(options, platform) : undefined;
  const settings = [
    JSON.stringify(Object.entries(args).sort()),
    ...(platform === undefined ? [] : [platform]),
    ...(target === undefined ? [] : [`target ${target}`]),
    ...(base === undefined ? [] : [base]),
  ];
  const hash = await contentHash(files, dockerfile, ...settings).catch(explainUnreadable);
  const reference = `mesos-matrix/build:${hash}`;
  // A node's labels have that name, so it must not depend on more. A second tag covers the rest of what a build reads.
  const inputs = {
    reference,
    entries,
    stats,
    images: imagesIn(recipe, { ...(base && { [baseArgument]: base }), ...args }),
  };
  if (await needsLocalImages(inputs.images?.filter((name) => name !== base))) {
    const here = { ...options, platform: options.platform ?? (await enginePlatform()) };
    const built = await asFirstSeen(JSON.stringify([source, here.platform]), async () => {
      const image = await withBuildLock(`the image of ${context}`, options, () =>
        buildFrom(file, source, here, listFiles),
      );
      return { ...(await inspectBuiltImage(image.id)), reference: image.reference };
    });
    if (built !== undefined) return found(built.reference, await sendImage(built, options), "build");
  }
  const present = options.refresh ? undefined : await currentImage(inputs);
  if (present !== undefined) return found(reference, present, "build");
  options.onProgress(`building ${reference} of ${context}`);
  const headline = "build: the image cannot be built:";
  const built = await build(
    {
      reference,
      name: reference,
      headline,
      context,
      dockerfile: file,
      isProject: true,
      args,
      platform,
      target,
      base,
      baseArgument,
    },
    options,
  );
  await markCurrent(built.id, inputs);
  return found(reference, built, "build");
}

/**
 * Whether a build for another machine must run on this one. A Dockerfile names its images by tag, and the other machine's
 * tags may be anyone's.
 * @param images undefined if only Docker can tell
 */
async function needsLocalImages(images: readonly string[] | undefined): Promise<boolean> {
  if (selectedMachine() === undefined) return false;
  const found = await onLocalEngine<readonly object[]>(async () =>
    images === undefined ? [await engineVersion()] : inspectImages(images),
  );
  return found !== undefined && found.length > 0;
}

/** A promise for each file of a large context would cost more than hashing it. */
function withStat({ name, file }: HashedFile): Required<HashedFile> {
  try {
    return { name, file, stat: lstatSync(file) };
  } catch (error) {
    return explainUnreadable(error);
  }
}

function explainUnreadable(error: unknown): never {
  const { code, path: file = "" } = error as NodeJS.ErrnoException;
  if (code !== "EACCES") throw error;
  throw new PreconditionError(
    `build: ${path.resolve(file)} is in the context, but cannot be read\nmake it readable or move it; a container's or test's build also skips what .dockerignore lists`,
    { cause: error },
  );
}

/** The platform to build for, unless it is the engine's. A local cluster follows `docker build` in the user's shell. */
async function otherPlatform({
  platform = process.env.DOCKER_DEFAULT_PLATFORM,
}: ImageOptions): Promise<string | undefined> {
  if (platform === undefined || platform === "") return undefined;
  return samePlatform(platform, await enginePlatform()) ? undefined : platform;
}
