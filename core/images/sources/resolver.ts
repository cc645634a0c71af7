import * as path from "node:path";
import { packageRoot } from "../../system/paths";
import { baseImage } from "../debian-base";
import { buildOnce } from "../engine-images";
import { found, type FoundImage, type ImageOptions } from "../registry/look-up";

/** Builds the image with Debian's dnsmasq, through which tasks query Mesos-DNS. */
export async function resolverImage(options: ImageOptions): Promise<FoundImage> {
  const files = { Dockerfile: path.join(packageRoot, "images", "resolver", "Dockerfile") };
  const image = await buildOnce(
    { name: "resolver", files, args: { BASE: await baseImage(options) } },
    options,
  );
  return found(image.reference, image, "build");
}
