import type { PreloadInputs } from "../../model/inputs";
import type { ClusterPlan, ContainerPlan } from "../../model/plan";
import { type Preloaded, preloadFolder, root } from "../../model/node-paths";
import { supportsCgroupV2, usesDocker } from "../../model/spec/nodes";
import type { AgentGroupSpec, ClusterSpec } from "../../model/spec/spec";
import type { ContainerEnvironment } from "./environment";

type Contents = Pick<ContainerPlan, "env" | "uploads">;

/** Adds one of our libraries to a container. It comes before any that the user or the image preloads. */
export function withPreload(
  { env, uploads }: Contents,
  name: Preloaded,
  { processor, library, imagePreload }: PreloadInputs,
): Contents {
  const path = libraryPath(name, processor);
  const others = env.LD_PRELOAD ?? imagePreload ?? "";
  return {
    env: { ...env, LD_PRELOAD: others === "" ? path : `${path}:${others}` },
    uploads: [...uploads, { path, content: library, base64: true }],
  };
}

/** Returns the libraries that a container preloads apart from ours. */
export function otherPreloads({ env }: Pick<ContainerPlan, "env">): string | undefined {
  return env.LD_PRELOAD?.split(":")
    .filter((path) => !path.startsWith(`${root}/`))
    .join(":");
}

/**
 * Returns a library that a running cluster already has. It is reused, because a rebuilt library with different bytes
 * would make Pulumi replace the nodes.
 */
export function deployedLibrary(
  deployed: ClusterPlan | undefined,
  name: Preloaded,
  processor: string,
): string | undefined {
  const uploads = deployed?.containers.flatMap((container) => container.uploads) ?? [];
  const found = uploads.find(({ path }) => path === libraryPath(name, processor));
  return found !== undefined && "content" in found ? found.content : undefined;
}

/** Whether a group's agents need to preload the cgroup-view library on a host that has only cgroup v2. */
export function needsCgroupView(spec: ClusterSpec, group: AgentGroupSpec): boolean {
  return usesDocker(spec, group) && group.image.kind !== "simulator" && !supportsCgroupV2(spec, group);
}

/** Adds images/preload/cgroup-view.c to an agent's container. It takes effect only if the agent is linked dynamically. */
export function withCgroupView(own: ContainerEnvironment, inputs: PreloadInputs): ContainerEnvironment {
  const { env, uploads } = withPreload(own, "cgroup-view", inputs);
  // A substitute for /proc/cgroups. Its columns are name, hierarchy, number of cgroups, and enabled.
  const cgroups = { path: `${preloadFolder("cgroup-view")}/cgroups`, content: "cpu\t1\t1\t1\n" };
  return { env, uploads: [...uploads, cgroups] };
}

function libraryPath(name: Preloaded, processor: string): string {
  return `${preloadFolder(name)}/${processor}.so`;
}
