import * as path from "node:path";
import { docker } from "../../engine/docker";
import { packageRoot } from "../../system/paths";
import { baseImage } from "../debian-base";
import { buildOnce } from "../build/build-once";
import { enginePlatform } from "../platform";
import type { ImageOptions } from "../registry/look-up";
import type { Preloaded } from "../../model/node-paths";

const folder = path.join(packageRoot, "images", "preload");

/** Caches the compiled libraries by image id and name, because all cells of a matrix need the same ones. */
const libraries = new Map<string, string>();

/**
 * A library of images/preload, in base64. It is compiled once per engine.
 * @param processor `x86_64` or `aarch64`
 */
export async function preloadLibrary(
  name: Preloaded,
  processor: string,
  options: ImageOptions,
): Promise<string> {
  const names = ["Dockerfile", "build.sh", "cgroup-view.c", "key-log.c"];
  const { id } = await buildOnce(
    {
      name: "preload",
      files: Object.fromEntries(names.map((file) => [file, path.join(folder, file)])),
      args: { BASE: await baseImage(options, await enginePlatform()), PROCESSOR: processor },
    },
    options,
  );
  const print = ["run", "--rm", "--network", "none", id, `${name}.so`];
  const library =
    libraries.get(`${id} ${name}`) ?? (await docker(print, { timeout: 60, signal: options.signal })).trim();
  libraries.set(`${id} ${name}`, library);
  return library;
}
