import { allVersions, rulesOf, twinOf } from "../versions";
import { apacheLibrary } from "./apache";
import { clusterdPackages } from "./clusterd";
import { isVendor, vendorImage, vendors } from "./images";

/**
 * Picks the default image source for a version. Clusterd releases use Clusterd's packages. Other versions use a known
 * Mesosphere image or, failing that, Apache's published library. If neither is known to exist, the source is still
 * Mesosphere's repository.
 */
export function defaultSource(version: string): "mesosphere" | "apache" | "clusterd" {
  if (clusterdPackages(version) !== undefined) return "clusterd";
  const known = vendorImage("mesosphere", "master", version) !== undefined;
  return known || apacheLibrary(version) === undefined ? "mesosphere" : "apache";
}

/**
 * Whether an image source is known to provide a Mesos version. Returns undefined for the simulator and for custom
 * images, which may contain any version.
 * @param source the source's name, or undefined for the default
 */
export function sourceHas(source: string | undefined, version: string): boolean | undefined {
  if (source === undefined) return sourceHas(defaultSource(version), version);
  if (source === "apache") return apacheLibrary(version) !== undefined;
  if (source === "clusterd") return clusterdPackages(version) !== undefined;
  return isVendor(source) ? vendorImage(source, "master", version) !== undefined : undefined;
}

/** Sources of third-party images, or of images built from third-party packages. */
export const publishedSources: readonly string[] = [...vendors, "apache", "clusterd"];

/** Whether we know what the images of a source contain. The user's own image may bring further files and variables. */
export function isKnownImage(source: string | undefined): boolean {
  return source === "simulator" || publishedSources.includes(source ?? "");
}

/** Lists the image sources that are known to provide a real (not simulated) Mesos of this version. */
export function realSources(version: string): string[] {
  return publishedSources.filter((source) => sourceHas(source, version) === true);
}

/** Lists the available Mesos versions nearest to `wanted`, nearest first. Two tags of one commit are listed once. */
export function nearestWith(has: (version: string) => boolean, wanted: string, count = 3): string[] {
  const tags = allVersions().map(({ tag }) => tag);
  // The closest version to a release candidate is its final release.
  const release = wanted.replace(/-rc\d+$/, "");
  const distance = (tag: string): number =>
    tag === release ? 0 : Math.abs(tags.indexOf(tag) - tags.indexOf(rulesOf(wanted)?.tag ?? wanted));
  const hasTwin = (tag: string): boolean => {
    const twin = twinOf(tag);
    return twin !== undefined && has(twin);
  };
  return tags
    .filter((tag) => tag !== "master" && has(tag))
    .filter((tag) => !tag.includes("-rc") || !hasTwin(tag))
    .sort((a, b) => distance(a) - distance(b))
    .slice(0, count);
}

/**
 * Lists the versions closest to `wanted` that an image source provides, closest first.
 * @param source the source's name, or undefined to use each version's default source
 */
export function nearestVersionsOf(source: string | undefined, wanted: string, count?: number): string[] {
  return nearestWith((version) => sourceHas(source, version) === true, wanted, count);
}
