import type { Stats } from "node:fs";
import { inspectImages } from "../../core/engine/docker-queries";
import type { DockerImage } from "../../core/engine/docker-types";

/**
 * Releases up to 0.5.0 left no mark of a build's inputs, so compare times instead. A new build could replace a running
 * container without need.
 */
export async function isNewerThanInputs(
  reference: string,
  stats: readonly Stats[],
  bases: readonly (DockerImage | undefined)[],
): Promise<boolean> {
  const built = Date.parse((await inspectImages([reference]))[0]?.Created ?? "");
  const times = [
    ...stats.flatMap((stat) => (stat.isDirectory() ? [] : stat.ctimeMs)),
    ...bases
      .flatMap((base) => [base?.Created, base?.Metadata?.LastTagTime])
      .map((time) => Date.parse(time ?? "0")),
  ];
  return times.every((time) => time <= built);
}
