import { byNumbers } from "../../base/text";
import { repositoriesFor } from "../../model/spec/image-references";
import { PreconditionError } from "../../base/errors";
import type { MesosRole } from "../../mesos/flags/flags";
import { apacheLibrary } from "../../mesos/images/apache";
import { nearestVersionsOf, sourceHas } from "../../mesos/images/availability";
import { isTagOf, type ImageVendor, vendorTags } from "../../mesos/images/images";
import { twinOf } from "../../mesos/versions";
import { samePlatform, x86 } from "../platform";
import { unavailable } from "../registry/failures";
import { isFailed, lookUp, type FoundImage, type ImageOptions } from "../registry/look-up";
import { isFailedDownload, type PullFailure } from "../registry/pull";
import { listTags, splitRepository } from "../registry/tags";
import { apacheImage } from "./apache/apache";
import { otherSources } from "./user-image";

/**
 * Finds a vendor's image. Tries the known tags first, then the tags that the registry lists for the version's
 * commit. If no registry responds and the user did not choose this vendor, builds the same commit locally.
 */
export async function vendorsImage(
  { kind: vendor, usual = false }: { readonly kind: ImageVendor; readonly usual?: boolean },
  role: MesosRole,
  version: string,
  options: ImageOptions,
): Promise<FoundImage> {
  const { repository, tags } = vendorTags(vendor, role, version);
  const repositories = repositoriesFor(repository, options.registry);
  const references = (tags: readonly string[]): string[] =>
    repositories.flatMap((name) => tags.map((tag) => `${name}:${tag}`));
  const known = await lookUp(references(tags), options);
  if (!isFailed(known)) return withTwin(known, vendor, version);
  if (known.some(isFailedDownload)) throw await unavailable(known, options, "");
  if (usual && known.every(({ why }) => why === "unreachable") && canBeBuilt(version, options)) {
    options.onProgress(
      `no registry answers for ${references(tags).join(" or ")}, so Mesos ${version} is built here`,
    );
    return apacheImage(version, options);
  }
  const untried = (await listedTags(vendor, version, repositories, options)).filter(
    (tag) => !tags.includes(tag),
  );
  const listed = await lookUp(references(untried), options);
  if (!isFailed(listed)) return withTwin(listed, vendor, version);
  const failures = [...known, ...listed];
  const hasNone = sourceHas(vendor, version) === false;
  if (
    hasNone &&
    apacheLibrary(version) === undefined &&
    failures.every(({ why }) => ["absent", "unreachable"].includes(why))
  )
    throw noImage(version, usual ? undefined : vendor, failures);
  const alternatives = [
    ...(canBeBuilt(version, options) ? ["image: apache builds this release here"] : []),
    ...(hasNone
      ? [`the nearest versions of ${vendor} are ${nearestVersionsOf(vendor, version).join(", ")}`]
      : []),
    otherSources,
  ];
  throw await unavailable(failures, options, alternatives.join("\n"));
}

/**
 * Builds the error for a Mesos version that has no image, as is the case for most release candidates.
 * @param vendor undefined if the user did not choose a vendor
 */
function noImage(
  version: string,
  vendor: ImageVendor | undefined,
  failures: readonly PullFailure[],
): PreconditionError {
  const silent = failures.find(({ why }) => why === "unreachable");
  const host = silent === undefined ? "" : ` (${splitRepository(silent.reference).host} did not answer)`;
  const nearest = nearestVersionsOf(vendor, version).join(", ");
  return new PreconditionError(
    [
      `no ${vendor ?? "real"} image of Mesos ${version} was found${host}; the nearest are ${nearest}`,
      "To use your own build: image: { installTree: FOLDER }, or custom, archive, build",
      "To use the simulator, which is not Mesos: image: simulator",
    ].join("\n"),
  );
}

function withTwin(image: FoundImage, vendor: ImageVendor, version: string): FoundImage {
  const twin = twinOf(version);
  const tag = image.reference.slice(image.reference.lastIndexOf(":") + 1);
  return twin === undefined || isTagOf(vendor, tag, version) ? image : { ...image, sameCommitAs: twin };
}

/** Whether this Mesos version can be built locally. Apache publishes the Mesos library for x86-64 only. */
function canBeBuilt(version: string, { platform = x86 }: ImageOptions): boolean {
  return apacheLibrary(version) !== undefined && samePlatform(platform, x86);
}

/**
 * Lists the registry's tags for this version, followed by the tags of other versions with the same commit. Newer
 * builds come first.
 */
async function listedTags(
  vendor: ImageVendor,
  version: string,
  repositories: readonly string[],
  options: ImageOptions,
): Promise<string[]> {
  const tags = new Set<string>();
  for (const repository of repositories) {
    const list = await listTags(repository, options.registry);
    if ("tags" in list) for (const tag of list.tags) tags.add(tag);
  }
  const newestFirst = [...tags].sort((a, b) => byNumbers(b, a));
  return [
    ...new Set(
      [version, twinOf(version) ?? version].flatMap((name) =>
        newestFirst.filter((tag) => isTagOf(vendor, tag, name)).slice(0, 3),
      ),
    ),
  ];
}
