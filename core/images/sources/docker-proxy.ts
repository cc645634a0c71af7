import * as path from "node:path";
import { packageRoot } from "../../system/paths";
import { buildOnNode } from "../node-base";
import type { FoundImage, ImageOptions } from "../registry/look-up";

/** The image of the proxy between agents and the Docker engine. */
export async function dockerProxyImage(options: ImageOptions): Promise<FoundImage> {
  const image = await buildOnNode(
    {
      name: "docker-proxy",
      what: "the proxy for Docker tasks",
      folder: path.join(packageRoot, "images", "docker-tasks"),
      files: { "docker-proxy.cjs": path.join(packageRoot, "dist", "docker-proxy.cjs") },
    },
    options,
  );
  return { ...image, attachesTasks: true };
}
