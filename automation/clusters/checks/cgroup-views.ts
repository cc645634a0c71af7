import type { ClusterSpec } from "../../../config/spec";
import { inspectImages } from "../../../engine/docker-queries";
import { PreconditionError } from "../../../engine/precondition";
import { deployedLibrary, needsCgroupView } from "../../../plan/containers/cgroup-view";
import { type CgroupViewInputs, imageOf, type PlanInputs } from "../../../plan/inputs";
import type { ClusterPlan } from "../../../plan/types";
import type { ImageOptions } from "../images/registry/look-up";
import { cgroupViewLibrary } from "../images/sources/cgroup-view";

/** Maps Docker's architecture names to the names that the C compiler uses. */
const processors: Readonly<Record<string, string>> = { amd64: "x86_64", arm64: "aarch64" };

/**
 * Builds the preload library that each agent group needs to run Docker tasks on cgroup v2. The result is
 * keyed by group.
 */
export async function cgroupViews(
  spec: ClusterSpec,
  images: PlanInputs["images"],
  deployed: ClusterPlan | undefined,
  options: ImageOptions,
): Promise<Record<string, CgroupViewInputs>> {
  const views: Record<string, CgroupViewInputs> = {};
  for (const [g, group] of spec.agents.entries()) {
    if (!needsCgroupView(spec, group)) continue;
    const owner = `agents[${g}]`;
    const { id, platform } = imageOf(images, owner);
    const processor = processors[platform.split("/")[1] ?? ""];
    if (processor === undefined) {
      throw new PreconditionError(
        `${owner} cannot run Docker tasks on cgroup v2 with an image for ${platform}\n` +
          "use an image for amd64 or arm64, or a host with cgroup v1",
      );
    }
    const library = deployedLibrary(deployed, processor) ?? (await cgroupViewLibrary(processor, options));
    views[owner] = { processor, library, imagePreload: await preloadOf(id, deployed) };
  }
  return views;
}

async function preloadOf(image: string, deployed: ClusterPlan | undefined): Promise<string | undefined> {
  const [found] = await inspectImages([image]);
  if (found === undefined) {
    // Only the hosts have the image. Its agents there list the image's libraries after ours.
    const agent = deployed?.containers.find((one) => one.role === "agent" && one.image === image);
    return agent?.env.LD_PRELOAD?.split(":").slice(1).join(":");
  }
  const prefix = "LD_PRELOAD=";
  return found.Config?.Env?.findLast((variable) => variable.startsWith(prefix))?.slice(prefix.length);
}
