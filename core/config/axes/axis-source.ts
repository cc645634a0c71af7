import { sourceHas } from "../../mesos/images/availability";
import { type Path, startsWith } from "../../validation/fault";
import { sourceName } from "../images/image-source";
import { isMapping, valueAt } from "../../base/json";

/** The source of the images for a version axis. A version range skips any version that the source does not provide. */
export interface AxisSource {
  /** The source's name, as it appears at the start of a message. */
  readonly name: string;
  /** Whether the source has an image of this version. Also true if that is unknown. */
  readonly has: (version: string) => boolean;
}

/** The fallback for an image source whose contents are unknown. It is assumed to have every version. */
const anySource: AxisSource = { name: "the image source", has: () => true };

/**
 * Determines where the images for a version axis come from, so that ranges can skip versions that have no image.
 * @param cluster the raw cluster config
 * @param varies whether another axis varies the image source
 */
export function axisSource(cluster: unknown, targets: readonly Path[], varies: boolean): AxisSource {
  if (targets[0]?.[0] === "libmesos")
    return { name: "libmesos", has: (version) => sourceHas("apache", version) === true };
  // Assume that every version is available if the image source varies between cells, or if the user has configured a
  // registry.
  if (varies || valueAt(cluster, ["registry"]) !== undefined) return anySource;
  const groups = isMapping(cluster) && Array.isArray(cluster.agents) ? cluster.agents.length : 1;
  const holders: Path[] = [["masters"], ...Array.from({ length: groups }, (_, i) => ["agents", i])];
  const common = valueAt(cluster, ["mesos", "image"]);
  const sources = holders
    .filter((holder) =>
      targets.some((target) =>
        target[0] === "mesos"
          ? valueAt(cluster, [...holder, "version"]) === undefined
          : startsWith(target, holder),
      ),
    )
    .map((holder) => valueAt(cluster, [...holder, "image"]) ?? common);
  const names = [
    ...new Set(
      sources.flatMap((source) => {
        const name = sourceName(source);
        return source !== undefined && name === undefined ? [] : [name];
      }),
    ),
  ];
  const written = names.filter((name) => name !== undefined);
  return {
    name: written.length === 0 ? "image: mesosphere or apache" : `image: ${written.join(" and ")}`,
    has: (version) => names.every((name) => sourceHas(name, version) !== false),
  };
}
