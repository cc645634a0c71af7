import * as path from "node:path";
import { packageRoot } from "../../system/paths";
import { baseImage } from "../debian-base";
import { buildOnce, type BuiltImage } from "../engine-images";
import type { ImageOptions } from "../registry/look-up";

const folder = path.join(packageRoot, "images", "drill");

/** Returns the image with the tools that drills use to inject network faults. */
export async function drillToolsImage(options: ImageOptions): Promise<BuiltImage> {
  const files = Object.fromEntries(
    ["Dockerfile", "deafen.pl", "gate.pl"].map((name) => [name, path.join(folder, name)]),
  );
  return buildOnce({ name: "drill", files, args: { BASE: await baseImage(options) } }, options);
}
