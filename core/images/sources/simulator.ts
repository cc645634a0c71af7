import * as path from "node:path";
import { packageRoot } from "../../system/paths";
import type { ImageAnswer, FoundImage, ImageOptions } from "../registry/look-up";
import { buildOnNode } from "../node-base";
import { perEngine } from "../../system/machine-selection";

/** Caches the simulator's image for each platform, because the same image serves every Mesos version. */
const built = perEngine(() => new Map<string | undefined, Promise<FoundImage>>());

/** The simulator's image, configured to act as Mesos `version`. */
export function simulatorImage(version: string, options: ImageOptions): Promise<ImageAnswer> {
  return simulatedImage({ SIMULATED_MESOS: version }, options);
}

/** Returns the simulator's image together with `env`, the variables that select what is simulated. */
export async function simulatedImage(env: ImageAnswer["env"], options: ImageOptions): Promise<ImageAnswer> {
  const image =
    built().get(options.platform) ??
    build(options).catch((error: unknown) => {
      built().delete(options.platform);
      throw error;
    });
  built().set(options.platform, image);
  return { ...(await image), env };
}

function build(options: ImageOptions): Promise<FoundImage> {
  const folder = path.join(packageRoot, "images", "simulator");
  const programs = ["mesos-master", "mesos-agent", "mesos-slave", "marathon"];
  return buildOnNode(
    {
      name: "simulator",
      what: "the simulator",
      folder,
      files: {
        ...Object.fromEntries(programs.map((name) => [name, path.join(folder, name)])),
        "simulator.cjs": path.join(packageRoot, "dist", "simulator.cjs"),
      },
    },
    options,
  );
}
