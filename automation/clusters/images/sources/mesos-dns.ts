import { referencesFor } from "../../../../config/images/references";
import { existsSync, realpathSync } from "node:fs";
import * as path from "node:path";
import type { MesosDnsSpec } from "../../../../config/spec";
import { mesosDnsBuilt, mesosDnsImages } from "../../../../mesos/services/mesos-dns";
import { packageRoot } from "../../../system/paths";
import { hasSetUp, setUpCommand } from "../../../system/set-up-command";
import { PreconditionError } from "../../../../engine/precondition";
import { baseImage, presentBase } from "../debian-base";
import { buildOnce, buildReference, findImage, type BuildContext } from "../engine-images";
import { enginePlatform, samePlatform } from "../platform";
import { unavailable } from "../registry/failures";
import { found, isFailed, publishedOrBuilt, type Found, type ImageOptions } from "../registry/look-up";
import { machineOf } from "./install-tree/elf";
import { isOwn, ownImage } from "./user-image";

const customImageExample = 'image: { custom: { repository: my/mesos-dns, tag: "{version}" } }';

/**
 * Finds the Mesos-DNS image. By default this uses the published image if the engine or a registry has it, and otherwise
 * builds an image from the Go module.
 */
export async function mesosDnsImage(
  { version, image }: Pick<MesosDnsSpec, "version" | "image">,
  options: ImageOptions,
): Promise<Found> {
  const release = version.replace(/^v/, "");
  if (image?.kind === "go") return built(release, options);
  if (image !== undefined && isOwn(image)) return ownImage(image, options);
  const tag = mesosDnsImages.tags[release];
  const buildable = image === undefined && release === mesosDnsBuilt;
  const ofModule = { before: () => findExistingBuild(options), make: () => built(release, options) };
  if (tag === undefined) {
    if (buildable) return built(release, options);
    throw new PreconditionError(
      `${mesosDnsImages.repository} has no image of Mesos-DNS ${release} (it has ${Object.keys(mesosDnsImages.tags).join(", ")})\nwrite mesosDns: { ${customImageExample} }`,
    );
  }
  const references = referencesFor(`${mesosDnsImages.repository}:${tag}`, options.registry);
  const answer = await publishedOrBuilt(references, buildable ? ofModule : undefined, options);
  if (!isFailed(answer)) return answer;
  throw await unavailable(
    answer,
    options,
    `use version ${mesosDnsBuilt}, which can be built, or write mesosDns: { ${customImageExample} }`,
  );
}

async function built(release: string, options: ImageOptions): Promise<Found> {
  if (release !== mesosDnsBuilt) {
    throw new PreconditionError(
      `only Mesos-DNS ${mesosDnsBuilt} can be built from its Go module, not ${release}\nwrite version: "${mesosDnsBuilt}", or mesosDns: { ${customImageExample} }`,
    );
  }
  if (!existsSync(program())) {
    const remedy = hasSetUp()
      ? `run: ${setUpCommand()} --only mesos-dns`
      : `write mesosDns: { ${customImageExample} }`;
    throw new PreconditionError(`Mesos-DNS ${release} is not built yet\n${remedy}`);
  }
  // The set-up compiles the program for this machine's processor.
  const platform = `linux/${(await machineOf(program())) ?? ""}`;
  const wanted = options.platform ?? (await enginePlatform());
  if (!samePlatform(platform, wanted)) {
    throw new PreconditionError(
      `Mesos-DNS ${release} was built here for ${platform}, not ${wanted}\nwrite mesosDns: { ${customImageExample} }`,
    );
  }
  const image = await buildOnce(context(await baseImage(options)), options);
  return found(image.reference, image, "build");
}

async function findExistingBuild(options: ImageOptions): Promise<Found | undefined> {
  const base = await presentBase(options);
  if (base === undefined || !existsSync(program())) return undefined;
  const reference = buildReference(context(base));
  const image = await findImage(reference);
  return image === undefined ? undefined : found(reference, image, "build");
}

/** Returns the path of a link to the Mesos-DNS binary, which is built when this project is installed. */
function program(): string {
  return path.join(packageRoot, "dist", "mesos-dns");
}

function context(base: string): BuildContext {
  return {
    name: "mesos-dns",
    files: {
      Dockerfile: path.join(packageRoot, "images", "mesos-dns", "Dockerfile"),
      "mesos-dns": realpathSync(program()),
    },
    args: { BASE: base },
  };
}
