import * as path from "node:path";
import { findRelayImage } from "../../engine/relay/relay";
import { packageRoot } from "../../system/paths";
import { buildOnNode } from "../node-base";
import type { FoundImage, ImageOptions } from "../registry/look-up";

/** Returns the relay container's image, building it first if the engine does not have it. */
export async function provideRelayImage(options: Omit<ImageOptions, "refresh">): Promise<string> {
  return (await findRelayImage()) ?? (await relayImage({ ...options, refresh: false })).id;
}

/** Builds the relay image. The relay lets this process reach a cluster from outside the engine's network. */
export function relayImage(options: ImageOptions): Promise<FoundImage> {
  const folder = path.join(packageRoot, "images", "relay");
  return buildOnNode(
    { name: "relay", what: "the relay into the engine's network", folder, files: {} },
    { ...options, platform: undefined },
  );
}
