import { referencesFor } from "../../model/spec/image-references";
import * as path from "node:path";
import type { LoadBalancerSpec } from "../../model/spec/spec";
import { marathonLbImage } from "../../mesos/services/load-balancers";
import { packageRoot } from "../../system/paths";
import { PreconditionError } from "../../base/errors";
import { unavailable } from "../registry/failures";
import { isFailed, lookUp, type FoundImage, type ImageOptions } from "../registry/look-up";
import { buildOnNode } from "../node-base";
import { isOwn, ownImage } from "./user-image";

/** The HAProxy version in Debian 12. */
const packaged = "2.6";

/**
 * Finds the load balancer's image: marathon-lb, a custom image, or a locally built HAProxy image. In the last
 * case, our own script generates the HAProxy config from Marathon's apps.
 */
export async function loadBalancerImage(
  { version, image }: Pick<LoadBalancerSpec, "version" | "image">,
  options: ImageOptions,
): Promise<FoundImage> {
  if (image.kind === "haproxy") return bridgeImage(version, options);
  if (isOwn(image)) return ownImage(image, options);
  const answer = await lookUp(referencesFor(marathonLbImage(version ?? ""), options.registry), options);
  if (!isFailed(answer)) return answer;
  throw await unavailable(
    answer,
    options,
    "write loadBalancer: { image: haproxy }, which is built here, or image: REPOSITORY:TAG",
  );
}

async function bridgeImage(version: string | undefined, options: ImageOptions): Promise<FoundImage> {
  if (version !== undefined && version !== packaged && !version.startsWith(`${packaged}.`)) {
    throw new PreconditionError(
      `loadBalancer: { image: haproxy } runs Debian's HAProxy ${packaged}, not ${version}\nleave the version out, or use an image of your own`,
    );
  }
  return buildOnNode(
    {
      name: "load-balancer",
      what: "the load balancer's bridge",
      folder: path.join(packageRoot, "images", "load-balancer"),
      files: { "bridge.cjs": path.join(packageRoot, "dist", "bridge.cjs") },
    },
    options,
  );
}
