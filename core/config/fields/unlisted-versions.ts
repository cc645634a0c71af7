import { nearestVersionsOf } from "../../mesos/images/availability";
import { isVersion, findVersion, tagKind, nearestVersions } from "../../mesos/versions";
import { sourceName, isOwnImage } from "../images/image-source";
import { type Fault, formatPath, type Path, show, type View } from "../../validation/fault";
import { valueAt } from "../../base/json";
import { oneOf } from "../../base/text";
import { commonVersionPath } from "./mesos-commit";
import { withoutTagPrefixes } from "./version-tags";

/** The masters or one group of agents in a raw cluster config, with what they inherit from `mesos`. */
export interface WrittenNode {
  /** `["masters"]` or `["agents", 0]`. */
  readonly path: Path;
  /** The path of the key that sets their version. */
  readonly versionPath: Path;
  /** Undefined if the version is missing or malformed. */
  readonly version: string | undefined;
  /** Whether they run a commit, or a version that the table lacks. */
  readonly unlisted: boolean;
  /** Undefined for the default source. */
  readonly image: unknown;
}

/** Lists the masters and each group of agents. Works on the raw value, which may have failed the schema check. */
export function writtenNodes(cluster: unknown): WrittenNode[] {
  const at = (path: Path): unknown => valueAt(cluster, path);
  const agents = at(["agents"]);
  const groups = Array.isArray(agents) ? agents.length : 1;
  const paths: Path[] = [["masters"], ...Array.from({ length: groups }, (_, i) => ["agents", i])];
  return paths.map((path) => {
    const versionPath = at([...path, "version"]) == null ? commonVersionPath(cluster) : [...path, "version"];
    const written = at(versionPath);
    const version = typeof written === "string" && isVersion(written) ? written : undefined;
    const unlisted =
      version !== undefined && (versionPath.at(-1) === "base" || findVersion(version) === undefined);
    return { path, versionPath, version, unlisted, image: at([...path, "image"]) ?? at(["mesos", "image"]) };
  });
}

/** Lists the nodes that run a build that the tables do not describe in any of these raw cluster configs: `agents[0]`. */
export function unlistedNodes(clusters: readonly View[]): string[] {
  const nodes = clusters.flatMap((cluster) => writtenNodes(withoutTagPrefixes(cluster).value));
  return [...new Set(nodes.filter(({ unlisted }) => unlisted).map(({ path }) => formatPath(path)))];
}

/** Reports versions that the table lacks, unless the user brings an image of them. */
export function unlistedVersionFaults(view: View): Fault[] {
  const faults = writtenNodes(view.value).flatMap((node): Fault[] => {
    const { version, versionPath, image } = node;
    // The image of a commit is checked in mesos-commit.ts.
    if (version === undefined || findVersion(version) !== undefined || versionPath.at(-1) === "base")
      return [];
    const isClusterd = tagKind(version) === "clusterd";
    if (sourceName(image) === "clusterd" ? isClusterd : isOwnImage(image)) return [];
    const source =
      image === undefined ? "there is no default image of it" : `image: ${imageName(image)} lacks it`;
    const example = isClusterd ? "clusterd" : '"my/mesos:{version}"';
    const nearest =
      sourceName(image) === "clusterd" ? nearestVersionsOf("clusterd", version) : nearestVersions(version);
    return [
      {
        path: view.toDocument(versionPath),
        at: "value",
        message: `${show(version)} is not a known Mesos version, and ${source}`,
        remedy: `the nearest are ${oneOf(nearest)}. To bring a build of it, name its image, such as ${example} (docs/candidates.md)`,
      },
    ];
  });
  return faults.filter(
    (fault, i) => faults.findIndex(({ path }) => formatPath(path) === formatPath(fault.path)) === i,
  );
}

function imageName(image: unknown): string {
  const name = sourceName(image);
  return name !== undefined && /^\w+$/.test(name) ? name : show(image);
}
