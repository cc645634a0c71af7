import type { ClusterSpec } from "../model/spec/spec";
import { inspectImages } from "../engine/docker-queries";
import type { WorkOptions } from "../engine/docker";
import { errorMessage, PreconditionError } from "../base/errors";
import { deployedLibrary, needsCgroupView, otherPreloads } from "../plan/containers/preload";
import { imageOf, type PlanInputs, type PreloadInputs, type ResolvedImage } from "../model/inputs";
import type { ClusterPlan } from "../model/plan";
import { type ImageOptions, registryOf } from "../images/registry/look-up";
import { preloadLibrary } from "../images/sources/helper-images";
import { sectionsWithTls } from "../model/spec/nodes";
import type { Preloaded } from "../model/node-paths";

/** A library for each config section that needs it. */
export type Preloads = Readonly<Record<string, PreloadInputs>>;

/** Maps Docker's architecture names to the names that the C compiler uses. */
const processors: Readonly<Record<string, string>> = { amd64: "x86_64", arm64: "aarch64" };

/** Builds the library that each agent group needs to run Docker tasks on cgroup v2. */
export async function cgroupViews(
  spec: ClusterSpec,
  images: PlanInputs["images"],
  deployed: ClusterPlan | undefined,
  options: ImageOptions,
): Promise<Preloads> {
  const views: Record<string, PreloadInputs> = {};
  for (const [g, group] of spec.agents.entries()) {
    if (!needsCgroupView(spec, group)) continue;
    const owner = `agents[${g}]`;
    const image = imageOf(images, owner);
    const view = await preloadFor("cgroup-view", image, deployed, options);
    if (view === undefined) {
      throw new PreconditionError(
        `${owner} cannot run Docker tasks on cgroup v2 with an image for ${image.platform}\n` +
          "use an image for amd64 or arm64, or a host with cgroup v1",
      );
    }
    views[owner] = view;
  }
  return views;
}

/** Builds the library with which nodes log their TLS session keys. Without it, a cell runs with a gap in its record. */
export async function keyLogs(
  spec: ClusterSpec,
  images: PlanInputs["images"],
  deployed: ClusterPlan | undefined,
  { onProgress, signal }: WorkOptions,
): Promise<Preloads> {
  const logs: Record<string, PreloadInputs> = {};
  try {
    for (const section of sectionsWithTls(spec)) {
      const options = { onProgress, signal, refresh: false, registry: registryOf(spec.registry) };
      const log = await preloadFor("key-log", imageOf(images, section), deployed, options);
      if (log !== undefined) logs[section] = log;
    }
  } catch (error) {
    signal?.throwIfAborted();
    onProgress(`warning: TLS traffic cannot be recorded: ${errorMessage(error).split("\n", 1)[0] ?? ""}`);
  }
  return logs;
}

/** Returns undefined if we cannot compile for the image's processor. */
async function preloadFor(
  name: Preloaded,
  { id, platform }: ResolvedImage,
  deployed: ClusterPlan | undefined,
  options: ImageOptions,
): Promise<PreloadInputs | undefined> {
  const processor = processors[platform.split("/")[1] ?? ""];
  if (processor === undefined) return undefined;
  const library =
    deployedLibrary(deployed, name, processor) ?? (await preloadLibrary(name, processor, options));
  return { processor, library, imagePreload: await preloadOf(id, deployed) };
}

async function preloadOf(image: string, deployed: ClusterPlan | undefined): Promise<string | undefined> {
  const [found] = await inspectImages([image]);
  if (found === undefined) {
    // Only the hosts have the image. Its nodes there list the image's libraries after ours.
    const node = deployed?.containers.find((one) => one.image === image && "LD_PRELOAD" in one.env);
    return node && otherPreloads(node);
  }
  const prefix = "LD_PRELOAD=";
  return found.Config?.Env?.findLast((variable) => variable.startsWith(prefix))?.slice(prefix.length);
}
