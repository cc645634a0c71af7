import { lstat, realpath, stat } from "node:fs/promises";
import * as path from "node:path";
import type { OwnImage } from "../../../config/spec";
import { PreconditionError } from "../../../engine/precondition";
import { contentHash, filesBelow } from "../content-hash";
import { build, findImage } from "../engine-images";
import { enginePlatform, samePlatform } from "../platform";
import { found, type Found, type ImageOptions } from "../registry/look-up";

/** Builds the user's Dockerfile. The image is reused for as long as that file and the build context are unchanged. */
export async function userBuild(
  { context, dockerfile = "Dockerfile", args }: Extract<OwnImage, { kind: "build" }>,
  options: ImageOptions,
): Promise<Found> {
  const file = path.join(context, dockerfile);
  if ((await stat(context).catch(() => undefined))?.isDirectory() !== true)
    throw new PreconditionError(
      `build: there is no folder ${path.resolve(context)}\ncorrect the path of context:`,
    );
  if ((await stat(file).catch(() => undefined))?.isFile() !== true)
    throw new PreconditionError(
      `build: there is no ${path.resolve(file)}\nset dockerfile: to its path relative to the context`,
    );
  const names = await filesBelow(context, (relative) => relative !== ".git");
  const files = names.map((name) => ({ name, file: path.join(context, name) }));
  // Docker also reads a Dockerfile that is outside the context, or that a link in it points to.
  if (!names.includes(path.relative(context, file)) || (await lstat(file)).isSymbolicLink())
    files.push({ name: dockerfile, file: await realpath(file) });
  const platform = await otherPlatform(options);
  const settings = [
    JSON.stringify(Object.entries(args).sort()),
    ...(platform === undefined ? [] : [platform]),
  ];
  const hash = await contentHash(files, dockerfile, ...settings);
  const reference = `mesos-matrix/build:${hash}`;
  const present = options.refresh ? undefined : await findImage(reference);
  if (present !== undefined) return found(reference, present, "build");
  options.say(`building ${reference} of ${context}`);
  const headline = "build: the image cannot be built:";
  const built = await build(
    { reference, name: reference, headline, context, dockerfile: file, args, platform },
    options,
  );
  return found(reference, built, "build");
}

/** The platform to build for, unless it is the engine's. A local cluster follows `docker build` in the user's shell. */
async function otherPlatform({
  platform = process.env.DOCKER_DEFAULT_PLATFORM,
}: ImageOptions): Promise<string | undefined> {
  if (platform === undefined || platform === "") return undefined;
  return samePlatform(platform, await enginePlatform()) ? undefined : platform;
}
