import type { ClusterSpec } from "../model/spec/spec";
import { docker, DockerError } from "../engine/docker";
import { engineFacts } from "./engine-review";
import { perEngine } from "../system/machine-selection";

/** All cells of a run share the answer. */
const cache = perEngine((): { limit?: number } => ({}));

/**
 * Finds out how many files a container may open on a rootless engine, which cannot grant more than its own limit.
 * Returns undefined for other engines, so that they are spared the trial container.
 * @param image an image with a shell
 */
export async function openFilesLimit(
  { target }: Pick<ClusterSpec, "target">,
  image: string,
  signal: AbortSignal | undefined,
): Promise<number | undefined> {
  if (target.kind !== "local" || (await engineFacts()).rootless !== true) return undefined;
  const trial = ["run", "--rm", "--network", "none", "--entrypoint", "sh", image, "-c", "ulimit -Hn"];
  const known = cache();
  try {
    known.limit ??= Number(await docker(trial, { signal, timeout: 60 }));
  } catch (error) {
    // If the image cannot run, its own container reports why.
    if (!(error instanceof DockerError)) throw error;
  }
  return known.limit !== undefined && known.limit > 0 ? known.limit : undefined;
}
