import { referencesFor } from "../../../../config/images/references";
import { readFileSync } from "node:fs";
import { chmod, writeFile } from "node:fs/promises";
import * as path from "node:path";
import type { MesosDnsSpec } from "../../../../config/spec";
import { mesosDnsBuilt, mesosDnsImages } from "../../../../mesos/services/mesos-dns";
import { packageRoot } from "../../../system/paths";
import { PreconditionError } from "../../../../engine/precondition";
import { runDownloadJob } from "../build/download-job";
import { packageFunctions } from "../build/package-functions";
import { baseImage, presentBase } from "../debian-base";
import { buildOnce, buildReference, findImage, type BuildContext } from "../engine-images";
import { architectureOf, enginePlatform } from "../platform";
import { containerProxy } from "../proxy/container-proxy";
import { thisMachine } from "../proxy/machine";
import { unavailable } from "../registry/failures";
import { found, isFailed, publishedOrBuilt, type Found, type ImageOptions } from "../registry/look-up";
import { goFailure, goSettings } from "./go-settings";
import { isOwn, ownImage } from "./user-image";

const folder = path.join(packageRoot, "images", "mesos-dns");
const sources = {
  "run.sh": path.join(folder, "compile.sh"),
  "go.mod": path.join(folder, "go.mod"),
  "go.sum": path.join(folder, "go.sum"),
  ...packageFunctions,
};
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
  const image = await buildOnce(context(await baseImage(options), options), options);
  return found(image.reference, image, "build");
}

async function findExistingBuild(options: ImageOptions): Promise<Found | undefined> {
  const base = await presentBase(options);
  if (base === undefined) return undefined;
  const reference = buildReference(context(base, options));
  const image = await findImage(reference);
  return image === undefined ? undefined : found(reference, image, "build");
}

function context(base: string, options: ImageOptions): BuildContext {
  return {
    name: "mesos-dns",
    files: { Dockerfile: path.join(folder, "Dockerfile"), ...sources },
    args: { BASE: base },
    generate: async (into) => {
      const program = path.join(into, "mesos-dns");
      await writeFile(program, await compile(options));
      await chmod(program, 0o755);
    },
  };
}

/** Compiles on the engine's own platform, so that hosts with another processor need no emulation. */
async function compile(options: ImageOptions): Promise<Buffer> {
  const native = await enginePlatform();
  const proxy = await containerProxy();
  const settings = goSettings(thisMachine(), proxy);
  const results = await runDownloadJob(
    {
      ...settings,
      name: `Mesos-DNS ${mesosDnsBuilt}`,
      image: await baseImage(options, native),
      env: { ...settings.env, GOARCH: architectureOf(options.platform ?? native) },
      files: {
        ...settings.files,
        ...Object.fromEntries(Object.entries(sources).map(([name, file]) => [name, readFileSync(file)])),
      },
      explain: (output) => goFailure(output, proxy),
    },
    options,
  );
  const program = results.get("mesos-dns");
  if (program === undefined) throw new Error("compile.sh succeeded without writing mesos-dns");
  return program;
}
