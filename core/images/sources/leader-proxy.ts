import * as path from "node:path";
import { packageRoot } from "../../system/paths";
import { buildOnNode } from "../node-base";
import type { FoundImage, ImageOptions } from "../registry/look-up";

/** The image of the proxy behind leader.mesos. */
export function leaderProxyImage(options: ImageOptions): Promise<FoundImage> {
  return buildOnNode(
    {
      name: "leader",
      what: "leader.mesos",
      folder: path.join(packageRoot, "images", "leader"),
      files: { "leader-proxy.cjs": path.join(packageRoot, "dist", "leader-proxy.cjs") },
    },
    options,
  );
}
