import { supportsCgroupV2 } from "../../config/compatibility/host";
import { usesDocker } from "../../model/spec/nodes";
import type { AgentGroupSpec, ClusterSpec } from "../../model/spec/spec";
import type { PreloadInputs } from "../../model/inputs";
import type { ContainerEnvironment } from "./environment";
import { withPreload } from "./preload";
import { preloadFolder } from "../../model/node-paths";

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
