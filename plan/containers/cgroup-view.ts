import { supportsCgroupV2 } from "../../config/compatibility/host";
import { usesDocker } from "../../config/compatibility/settings";
import type { AgentGroupSpec, ClusterSpec } from "../../config/spec";
import type { CgroupViewInputs } from "../inputs";
import type { ClusterPlan } from "../types";
import type { ContainerEnvironment } from "./environment";

/** The cgroup-view library's directory in the container. Must match images/cgroup-view/cgroup-view.c. */
const folder = "/etc/mesos-matrix/cgroup-view";

const libraryPath = (processor: string): string => `${folder}/${processor}.so`;

/**
 * Whether a group's agents need to preload the cgroup-view library (images/cgroup-view) on a host that has only cgroup
 * v2.
 */
export function needsCgroupView(spec: ClusterSpec, group: AgentGroupSpec): boolean {
  return usesDocker(spec, group) && group.image.kind !== "simulator" && !supportsCgroupV2(spec, group);
}

/**
 * Adds the cgroup-view library to an agent's container. It comes first in LD_PRELOAD, before any libraries that the
 * user or the image preloads.
 */
export function withCgroupView(
  { env, uploads }: ContainerEnvironment,
  { processor, library, imagePreload }: CgroupViewInputs,
): ContainerEnvironment {
  const path = libraryPath(processor);
  const others = env.LD_PRELOAD ?? imagePreload ?? "";
  return {
    env: { ...env, LD_PRELOAD: others === "" ? path : `${path}:${others}` },
    uploads: [
      ...uploads,
      { path, content: library, base64: true },
      // A substitute for /proc/cgroups. Its columns are name, hierarchy, number of cgroups, and enabled.
      { path: `${folder}/cgroups`, content: "cpu\t1\t1\t1\n" },
    ],
  };
}

/**
 * Returns the cgroup-view library that a running cluster already has. It is reused, because a rebuilt library with
 * different bytes would make Pulumi replace the agents.
 */
export function deployedLibrary(deployed: ClusterPlan | undefined, processor: string): string | undefined {
  const uploads = deployed?.containers.flatMap((container) => container.uploads) ?? [];
  const found = uploads.find(({ path }) => path === libraryPath(processor));
  return found !== undefined && "content" in found ? found.content : undefined;
}
