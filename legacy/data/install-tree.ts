import type { ImageOptions } from "../../core/images/registry/look-up";
import { linkerConfig, runIn } from "../../core/images/sources/install-tree/pack";

/**
 * Whether an existing image can be reused. Older mesos-matrix releases built the image with the user's umask,
 * so its files may be readable only by root. Such an image is rebuilt only on request, because a running
 * cluster may still be using it.
 */
export async function isReusable(reference: string, { refresh, onProgress }: ImageOptions): Promise<boolean> {
  const mode = await runIn(reference, "stat", ["-c", "%a", `/${linkerConfig}`]);
  if ((Number.parseInt(mode, 8) & 0o004) !== 0) return true;
  if (!refresh) onProgress(`only root can use the files in ${reference}; --refresh-images packs it again`);
  return !refresh;
}
