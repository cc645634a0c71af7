import * as path from "node:path";
import { docker } from "../../../../engine/docker";
import { packageRoot } from "../../../system/paths";
import { baseImage } from "../debian-base";
import { buildOnce } from "../engine-images";
import { enginePlatform } from "../platform";
import type { ImageOptions } from "../registry/look-up";

const folder = path.join(packageRoot, "images", "cgroup-view");

/** Caches the compiled library by image id, because all cells of a matrix need the same library. */
const libraries = new Map<string, string>();

/**
 * The library that agents preload on cgroup v2, in base64. It is compiled once per engine.
 * @param processor `x86_64` or `aarch64`
 */
export async function cgroupViewLibrary(processor: string, options: ImageOptions): Promise<string> {
  const names = ["Dockerfile", "build.sh", "cgroup-view.c"];
  const { id } = await buildOnce(
    {
      name: "cgroup-view",
      files: Object.fromEntries(names.map((name) => [name, path.join(folder, name)])),
      args: { BASE: await baseImage(options, await enginePlatform()), PROCESSOR: processor },
    },
    options,
  );
  const library =
    libraries.get(id) ??
    (await docker(["run", "--rm", "--network", "none", id], { timeout: 60, signal: options.signal })).trim();
  libraries.set(id, library);
  return library;
}
