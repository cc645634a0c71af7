import type { ClusterSpec } from "../config/spec";
import { docker, DockerError } from "../engine/docker";
import { engineFacts } from "./engine-review";

/** All cells of a run share the answer. */
let known: number | undefined;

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
  try {
    known ??= Number(await docker(trial, { signal, timeout: 60 }));
  } catch (error) {
    // If the image cannot run, its own container reports why.
    if (!(error instanceof DockerError)) throw error;
  }
  return known !== undefined && known > 0 ? known : undefined;
}
